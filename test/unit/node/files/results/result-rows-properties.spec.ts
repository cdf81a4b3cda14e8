import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import type { ResultRow } from '../../../../../src/node/api/api.ts'
import {
  cidOfText,
  isOnline,
  ModelPeers,
  type ModelShare,
  type Texts,
  textsBelow
} from '../../../../support/model-peers.ts'

const RUNS = { numRuns: 300 }
const FLAT: Texts[] = [
  { 'main.py': 'main', Makefile: 'make', 'task.txt': 'task' },
  { 'main.py': 'main', 'beep.wav': 'beep', 'cover.jpg': 'logo' },
  { '1.mp3': 'dawn', '2.mp3': 'noon', '3.mp3': 'dusk', 'cover.jpg': 'face' },
  { 'a.mp3': 'dawn', 'b.mp3': 'noon', 'rip.log': 'good' }
]
const NESTED: Texts[] = [
  { README: 'read', 'src/main.py': 'main', 'src/lib/io.py': 'read', 'sounds/beep.wav': 'beep' },
  { 'CD1/1.mp3': 'dawn', 'CD2/1.mp3': 'noon', 'scans/1.jpg': 'scan', 'cover.jpg': 'face' },
  { 'One/1.mp3': 'dawn', 'One/2.mp3': 'noon', 'Two/1.mp3': 'dusk', 'photo.jpg': 'band' }
]

interface Folder {
  peer: string
  name: string
  target: string
  files: Texts
  downloaded?: Texts
}

const edit = fc.tuple(fc.constantFrom('correct', 'add', 'delete'), fc.nat(3))

/** Every text has four characters, so that sizes prove nothing. */
function edited(files: Texts, [kind, index]: [string, number]): Texts {
  const paths = Object.keys(files)
  const path = paths[index % paths.length] as string
  if (kind === 'correct') return { ...files, [path]: `fix${index}` }
  if (kind === 'add') return { ...files, [path.replace(/[^/]*$/, 'new-$&')]: `new${index}` }
  return paths.length > 1
    ? Object.fromEntries(Object.entries(files).filter(([each]) => each !== path))
    : files
}

/**
 * Generates originals and downloads of versions of two templates. A download may be outdated, incomplete, or
 * both.
 */
function libraries(templates: Texts[]) {
  const plan = fc.record({
    peer: fc.constantFrom('ana', 'ben', 'cleo', 'dan', 'me', 'away'),
    name: fc.constantFrom('Unit A', 'Unit A', 'Unit B'),
    template: fc.nat(1),
    edits: fc.array(edit, { maxLength: 2 }),
    kind: fc.constantFrom('original', 'original', 'download', 'incomplete'),
    lost: fc.nat(3)
  })
  return fc
    .tuple(
      fc.shuffledSubarray(templates, { minLength: 2 }),
      fc.array(plan, { minLength: 3, maxLength: 12, size: 'max' })
    )
    .map(([chosen, plans]) => {
      const folders = plans.map(({ peer, name, template, edits, kind, lost }, i): Folder => {
        const files = edits.reduce(edited, chosen[template] as Texts)
        if (kind === 'original' || !isOnline(peer))
          return { peer, name, target: `${peer}/S${i}/${name}`, files }
        const left = kind === 'incomplete' ? edited(files, ['delete', lost]) : files
        return { peer, name, target: `${peer}/${name}`, files: left, downloaded: files }
      })
      return [...new Map(folders.map(folder => [folder.target, folder])).values()]
    })
}

function peersWith(folders: Folder[], isCached: boolean): ModelPeers {
  const shares = folders.map((folder): ModelShare => {
    if (folder.downloaded) return folder
    const files = Object.entries(folder.files).map(([path, text]) => [`${folder.name}/${path}`, text])
    return {
      peer: folder.peer,
      name: folder.target.split('/')[1] as string,
      files: Object.fromEntries(files)
    }
  })
  return new ModelPeers(shares, { catalogs: shares.filter(({ peer }) => isCached || !isOnline(peer)) })
}

// The oracle compares texts and paths directly. It shares no code with the product.
const isAlbum = (files: Texts) =>
  Object.keys(files).some(path => /(mp3|wav)$/.test(path)) &&
  Object.keys(files).every(path => /(mp3|wav|jpg|log|txt)$/.test(path))
const counted = (files: Texts) =>
  Object.entries(files).filter(([path]) => !(isAlbum(files) && path === 'cover.jpg'))
const contains = (a: Texts, b: Texts) =>
  counted(b).every(([path, text]) =>
    isAlbum(a) && isAlbum(b) ? counted(a).some(([, each]) => each === text) : a[path] === text
  )
const areEqual = (a: Folder, b: Folder) => contains(a.files, b.files) && contains(b.files, a.files)
/** A download of a folder fetches its cid, and so the author's files. */
const fetched = ({ files, downloaded = files }: Folder) => downloaded
const haveOneCid = (a: Folder, b: Folder) => isDeepStrictEqual(fetched(a), fetched(b))
const isIntact = (folder: Folder) => isDeepStrictEqual(folder.files, fetched(folder))
const isConfirmedOriginal = ({ downloaded, peer }: Folder) => !downloaded && isOnline(peer)
const hasTwoOriginalsOfOnePeer = (folders: Folder[]) => {
  const peers = folders.flatMap(({ peer, downloaded }) => (downloaded ? [] : peer))
  return new Set(peers).size < peers.length
}

function shownOf(row: ResultRow, folders: Folder[]) {
  const all = row.holders.map(
    ({ peerId, path }) => folders.find(({ target }) => target === `${peerId}/${path}`) as Folder
  )
  const whole = all.filter((_, i) => !row.holders[i]?.isPartial)
  return { row, all, whole, partial: all.filter(each => !whole.includes(each)), first: all[0] as Folder }
}
type Shown = ReturnType<typeof shownOf>

/** Returns the rows with a name of these equal folders that contain them, and have more. */
const largerRows = (equal: Folder[], rows: Shown[]) =>
  rows.filter(
    ({ first, whole }) =>
      whole.some(({ name }) => equal.some(each => each.name === name)) &&
      equal.every(each => contains(first.files, each.files) && !areEqual(first, each))
  )

const RULES: Record<string, (shown: Shown, rows: Shown[], folders: Folder[]) => void> = {
  'equal folders are one row, without two originals of one peer'({ all, whole, first }, rows) {
    assert.ok(whole.every(each => areEqual(first, each) || haveOneCid(first, each)))
    assert.ok(!hasTwoOriginalsOfOnePeer(all))

    const equal = rows.filter(other => isIntact(other.first) && areEqual(other.first, first))
    assert.ok(equal.length <= 1 || hasTwoOriginalsOfOnePeer(equal.flatMap(other => other.whole)))
  },

  'downloads and albums join the only larger row of their name'(shown, rows) {
    const { all, whole, partial, first } = shown
    for (const part of partial.filter(isIntact)) {
      assert.ok(contains(first.files, part.files))
      assert.ok(part.downloaded || (isAlbum(part.files) && whole.some(isConfirmedOriginal)))
      assert.ok(
        largerRows(
          partial.filter(each => areEqual(each, part)),
          rows
        ).includes(shown)
      )
      assert.ok(largerRows([part], rows).every(row => row === shown))
    }

    const [larger, another] = largerRows(whole, rows)
    if (larger === undefined || another !== undefined || !all.every(isIntact)) return
    const mayJoin =
      whole.every(({ downloaded }) => downloaded) ||
      (isAlbum(first.files) && larger.whole.some(isConfirmedOriginal))
    assert.ok(!mayJoin || hasTwoOriginalsOfOnePeer([...all, ...larger.all]))
  },

  'every folder is in one row, and rows of one name stand together, originals first'(shown, rows, folders) {
    const targets = (some: Folder[]) => some.map(({ target }) => target).sort()
    assert.deepEqual(targets(rows.flatMap(({ all }) => all)), targets(folders))

    const { row, whole, first } = shown
    assert.equal(
      row.isCopy === true,
      whole.every(({ downloaded }) => downloaded)
    )
    assert.deepEqual([row.files, row.modified], [Object.keys(first.files).length, 1])

    const standing = (each: Shown) =>
      Number(!each.whole.some(isConfirmedOriginal)) + Number(each.row.isCopy === true)
    const before = rows.slice(0, rows.indexOf(shown))
    const namesake = before.findLast(other => other.row.name === row.name)
    assert.ok(namesake === undefined || (namesake === before.at(-1) && standing(namesake) <= standing(shown)))
  },

  'a target has the whole content, and is a reachable original if there is one'({
    row,
    all,
    whole,
    partial,
    first
  }) {
    assert.equal(row.target, first.target)
    assert.ok(all.every(each => contains(fetched(first), each.files) || contains(first.files, each.files)))
    assert.equal(isConfirmedOriginal(first), whole.some(isConfirmedOriginal))
    assert.equal(
      isOnline(first.peer),
      whole.some(({ peer }) => isOnline(peer))
    )

    const waits = !isOnline(first.peer) && partial.some(({ peer }) => isOnline(peer) && peer !== 'me')
    assert.equal(row.offlineFiles !== undefined, waits && row.have !== 'all')
  },

  '"you have it" needs every file'({ row, first }, _, folders) {
    const own = folders.flatMap(({ peer, files }) => (peer === 'me' ? Object.values(files) : []))
    assert.equal(
      row.have === 'all',
      Object.values(first.files).every(text => own.includes(text))
    )
  }
}

describe('The rows of a search in generated libraries', function () {
  this.timeout(120_000)

  it('follow the five rules for folders @slow', async () =>
    await fc.assert(
      fc.property(libraries(FLAT), fc.boolean(), async (folders, isCached) => {
        const rows = (await peersWith(folders, isCached).rows('unit')).map(row => shownOf(row, folders))
        assert.ok(rows.length > 0)
        for (const shown of rows) for (const check of Object.values(RULES)) check(shown, rows, folders)
      }),
      RUNS
    ))

  it('tell two downloads apart that lack different files of one size', async () => {
    const downloaded = FLAT[0] as Texts
    const folders = ['ana', 'me'].map((peer, i): Folder => {
      const files = edited(downloaded, ['delete', i])
      return { peer, name: 'Unit A', target: `${peer}/Unit A`, files, downloaded }
    })

    const rows = await peersWith(folders, false).rows('unit')
    assert.partialDeepStrictEqual(rows, [{ target: 'ana/Unit A', have: 'some' }])
  })

  it('yield every matching file when all of them are downloaded as a range, on any number of pages @slow', async () =>
    await fc.assert(
      fc.property(
        libraries([...FLAT, ...NESTED]),
        fc.boolean(),
        fc.constantFrom(1, 3, 50),
        async (folders, isCached, limit) => {
          const peers = peersWith(folders, isCached)
          const rows = await peers.rows('unit', limit)
          const replaced = await peers.listed.replacementRows(new Map(rows.map(({ row }) => [row, {}])))

          const saved = rows
            .filter(({ row }) => !replaced.has(row))
            .flatMap(({ target, mime, holders: [holder] }) => {
              const path = mime === 'inode/directory' ? `${holder?.peerId}/${holder?.path}` : target
              const folder = folders.find(each => `${path}/`.startsWith(`${each.target}/`))
              if (folder === undefined) return target
              const inside = path.slice(folder.target.length + 1)
              return Object.values(inside === '' ? fetched(folder) : textsBelow(folder.files, inside)).map(
                cidOfText
              )
            })
          for (const { target, files } of folders)
            for (const [path, text] of Object.entries(files))
              assert.ok(
                path === 'cover.jpg' || saved.includes(cidOfText(text)),
                `${target}/${path} is missing`
              )
        }
      ),
      RUNS
    ))
})
