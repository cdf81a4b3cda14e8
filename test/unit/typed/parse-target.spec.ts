import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { formatLink, formatPlainLink, parsePastedLink } from '../../../src/content/index.ts'
import { formatEncryptedLink } from '../../../src/encryption/index.ts'
import { classifyInput } from '../../../src/page/ui/input-action.ts'
import { bootstrapAddressesIn, parseQueryOrTarget, parseTarget } from '../../../src/typed/parse-target.ts'
import { peersNamed } from '../../../src/typed/peer-name.ts'

const CID = 'bafybeihbojds4d2k23p45if4jilfa5jctur5qlatqqgxzrbremc66hvlau'
const PEER = '12D3KooWBtp1AcgwQyaJ7ZWyKQ3HRDUYdKdUqYjzJNqRj5nXXRYL'
const CODE = '4821-apricot-fox-violin'
const LINK = { cid: CID, name: 'Photos', size: 7, addresses: [`/ip4/10.0.0.1/tcp/4801/p2p/${PEER}`] }

describe('parsing typed or pasted text', () => {
  it('recovers a complete link at any line-wrap width', () => {
    const key = new Uint8Array(32).map((_, i) => i * 37)
    for (const name of ['Photos', 'beach day.jpeg', 'a_rather_long_name_of_a_folder_without_any_spaces'])
      for (const link of [formatPlainLink({ ...LINK, name }), formatEncryptedLink({ ...LINK, name, key })])
        for (let width = 60; width <= 80; width++)
          for (const gap of ['\n', '\r\n> ', ' ']) {
            const text = link.replace(new RegExp(`.{${width}}(?=.)`, 'g'), `$&${gap}`)
            assert.equal(parseQueryOrTarget(text).text, link, text)
            // If the last line is full width, the parser cannot tell whether the next word is part of the
            // name.
            if (link.length % width !== 0)
              assert.equal(parseQueryOrTarget(`${text}\nthanks`).text, link, text)
          }
  })

  it('parses a share link as a link even if its file name looks like a code, an invitation or another link', () => {
    for (const name of [CODE, 'p2pnode-group:abc', `p2p:${CID}`, 'x'.repeat(250)])
      for (const format of [formatLink, formatPlainLink]) {
        const { kind, text } = parseQueryOrTarget(format({ ...LINK, name }))
        assert.equal(kind, 'link')
        assert.equal(parsePastedLink(text).name, name)
      }
  })

  it('flags text that contains several links or codes', () => {
    const other = formatPlainLink({ ...LINK, name: 'Films' })
    for (const text of [`${formatPlainLink(LINK)}\n${other}`, `${CODE} or 1234-fox-fox-fox`])
      assert.partialDeepStrictEqual(parseQueryOrTarget(text), { isOneOfSeveral: true })
    assert.partialDeepStrictEqual(parseQueryOrTarget(`${CODE}\np2pnode get ${CODE}`), {
      isOneOfSeveral: false
    })
  })

  it('classifies ordinary file names as plain words, but a mistyped send code as a code and a truncated cid as a link', () => {
    const names = [
      'Makefile',
      '01 intro song.mp3',
      'Night Ferry (2019)',
      'docs/api.md',
      '2024 Photos',
      'Summer in Iceland'
    ]
    for (const name of [...names, '2024-apple-banana.zip', 'ana/2024-apple-banana', `${CID}.txt`])
      assert.equal(parseTarget(name).kind, 'words', name)
    const codes = [
      `${CODE}.txt`,
      'apricot fox violin',
      '482l apricot fox violin',
      '4821-apricot',
      '4821-qq-rr-ss'
    ]
    for (const text of codes) assert.equal(parseTarget(text).kind, 'code', text)
    for (const text of [CID.slice(0, 12), `${CID}/a.txt`]) assert.equal(parseTarget(text).kind, 'link', text)
    assert.equal(parseQueryOrTarget(`holiday cid:${CID}`).kind, 'words')
  })

  it('recognises a send code without its separators', () => {
    for (const text of ['4821apricotfoxviolin', '4821 ApricotFoxViolin', 'get 4821apricotfoxvoilin now'])
      assert.partialDeepStrictEqual(parseQueryOrTarget(text), { kind: 'code', text: CODE })
  })

  it('never treats parts of a send code as a search query', () => {
    const parts = [
      'voicemail-wielder',
      '“Voicemail_Wielder”.',
      'voicemailwielder',
      'snowsuit voicemail wielder',
      'snowsuit voicemail wielder 8861',
      '8861 snowsuit voicemail',
      '8861, voicemail, wielder',
      '8861-snowsuit',
      '8861snowsuit',
      '8861 family movie'
    ]
    for (const text of parts) assert.equal(parseQueryOrTarget(text).kind, 'code', text)
  })

  it('treats text as a query if it merely has words in common with a send code', () => {
    const queries = [
      '2024-family',
      '2019 zebra safari',
      '2019 zebra giraffe',
      '1080 movie',
      'voicemail wielder',
      'foxglove',
      'MutationObserver',
      'python-tutorial',
      'family guitar tutorial',
      'banana waffle -coconut',
      'banana coconut waffle recipe',
      'banana coconut waffle ext:pdf',
      'banana-waffle.pdf',
      './banana-waffle',
      'IMG 4821 zebra giraffe.jpg'
    ]
    for (const text of queries) assert.equal(parseQueryOrTarget(text).kind, 'words', text)
  })

  it('treats at most 5 % of random key fragments as search queries, but still treats random-looking file names as queries @slow', () => {
    for (const length of [24, 30, 36]) {
      const pieces = Array.from({ length: 1_000 }, (_, i) =>
        createHash('sha256').update(String(i)).digest('base64url').slice(0, length)
      )
      const missed = pieces.filter(piece => parseQueryOrTarget(piece).kind === 'words')
      assert.ok(missed.length <= (length < 30 ? 50 : 20), `${missed.length} pieces of ${length} characters`)
    }
    const names = [
      'DSC_0042-NewYork-2019-RAW-v2',
      'MyTaxReturn2023FinalV2Signed',
      'S01E02-TheOneWithTheDog-1080p-x264',
      'XMLHttpRequestUploadAPIv2Notes',
      'iPhone15ProMax_iOS17_Backup',
      'Q3_FY24_PnL_vs_Budget_EMEA_v7b',
      'en_US-x86_64-SDK-v10_2b-RC1',
      'ana/k2v657xBsOVe1PQRwOsHsw3bsG/notes.txt',
      'holiday-lecture-dQw4w9WgXcQ',
      '550e8400-e29b-41d4-a716-446655440000',
      'D41D8CD98F00B204E9800998ECF8427E'
    ]
    for (const name of names) assert.equal(parseQueryOrTarget(name).kind, 'words', name)
  })

  it('extracts the bootstrap addresses from a pasted command', () => {
    const command = `npx p2pnode get ${CODE} --bootstrap a.example:4801 --bootstrap '[::1]:9'`
    const bootstrap = ['a.example:4801', '[::1]:9']
    assert.deepEqual(bootstrapAddressesIn(command), bootstrap)
    assert.deepEqual(classifyInput(command), { action: 'fetch', target: CODE, isCode: true, bootstrap })
  })

  it('extracts the rendezvous addresses from a pasted command only for an Internet code', () => {
    const target = `${CODE}-apricot`
    const fetch = { action: 'fetch', target, isCode: true, bootstrap: [] }
    const flag = '--rendezvous dht.example:49737'
    assert.deepEqual(classifyInput(target), { ...fetch, rendezvous: [] })
    assert.deepEqual(classifyInput(`p2pnode get ${target} ${flag}`), {
      ...fetch,
      rendezvous: ['dht.example:49737']
    })
    assert.deepEqual(classifyInput(`p2pnode get ${CODE} ${flag}`), { ...fetch, target: CODE })
  })

  it('classifies arbitrary input without throwing', async () => {
    const pieces = fc.constantFrom(
      'p2p:',
      'p2pe%3A',
      CID,
      '%',
      '+name=',
      ' ',
      '\n> ',
      '/',
      CODE,
      'p2pnode-group:'
    )
    await fc.assert(
      fc.property(fc.array(fc.oneof(pieces, fc.string({ unit: 'binary' }))), parts => {
        assert.equal(typeof parseTarget(parts.join('')).text, 'string')
      })
    )
  })
})

describe('resolving a peer name', () => {
  const peers = [
    { peerId: 'id1111', nickname: 'Ana' },
    { peerId: 'id2222', nickname: 'ana' },
    { peerId: 'id3333', nickname: 'Zoe\u0308' },
    { peerId: 'id4444', nickname: 'id1111' },
    { peerId: 'id5555', nickname: 'a~b' }
  ]
  const cases: Record<string, string[]> = {
    ana: ['id2222'],
    ANA: ['id1111', 'id2222'],
    'ANA~1111': ['id1111'],
    '~3333': ['id3333'],
    ' zoë ': ['id3333'],
    id1111: ['id1111'],
    'a~b': ['id5555'],
    '': []
  }
  for (const [text, expected] of Object.entries(cases))
    it(`${JSON.stringify(text)} resolves to ${expected.join(' or ') || 'no peer'}`, () =>
      assert.deepEqual(
        peersNamed(text, peers).map(({ peerId }) => peerId),
        expected
      ))
})
