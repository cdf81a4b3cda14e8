/**
 * Runs every pair of saving operations, with one step between them, and reports where the folders are and who
 * can see them. It uses only the released API, so that it also runs in the checkout of an earlier release.
 */
import assert from 'node:assert/strict'
import { relative, sep } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'
import { change, startOwner } from './saving-nodes.ts'

const OPERATIONS = ['get', 'parents', 'update', 'follow'] as const
const STEPS = ['nothing', 'cancel', 'unshare', 'restrict', 'restart'] as const
/**
 * The second operation names the same folder, its corrected version, or another student's project from the
 * same template.
 */
export const SECOND_FOLDERS = ['same', 'corrected', 'other'] as const

type Operation = (typeof OPERATIONS)[number]

/**
 * Returns `FIRST STEP SECOND: FIRST_PATH > SECOND_PATH [its numbered files]; audiences of the first and the
 * second main file`.
 */
export async function savingPairs(folder: (typeof SECOND_FOLDERS)[number]): Promise<string[]> {
  const cases = OPERATIONS.flatMap(first =>
    STEPS.flatMap(step => OPERATIONS.map(second => ({ first, step, second })))
  ).map((each, i) => ({ ...each, inside: `Work${i}/Lab${i}`, paths: [] as string[] }))
  const projects = (version: string) =>
    Object.fromEntries(
      cases.flatMap(({ inside }) =>
        ['a.py', 'b.py', 'main.py'].map(name => [
          `${inside}/${name}`,
          `${inside} ${name} ${name === 'main.py' ? version : ''}`
        ])
      )
    )

  await using net = await LocalNodes.onLoopback()
  const ana = await startOwner(net, 'ana', projects('first'))
  const cleo = await startOwner(net, 'cleo', folder === 'other' ? projects('second') : { 'note.txt': '' })
  let ben = await net.join('ben')
  const secondOwner = folder === 'other' ? cleo : ana

  const followsAreCurrent = () =>
    eventually(
      () =>
        assert.deepEqual(
          ben.api.follows.list().filter(({ state }) => state !== 'up-to-date'),
          []
        ),
      { within: 90_000 }
    )
  const save = async (operation: Operation, owner: LocalNode, inside: string): Promise<string> => {
    const target = `${owner.peerId}/Music/${inside}`
    const options = {
      ...(operation === 'parents' && { parents: true }),
      ...(operation === 'update' && { update: true })
    }
    const saving = operation === 'follow' ? ben.follow({ target }) : ben.get({ target, ...options })
    return await saving.then(
      ({ path }) => path,
      error => error.code
    )
  }
  const mainCidsOf = async (owner: LocalNode) =>
    new Map((await ben.browse(owner.peerId)).map(({ path, cid }) => [path, cid]))

  for (const each of cases) each.paths.push(await save(each.first, ana, each.inside))
  await followsAreCurrent()
  const firstCids = await mainCidsOf(ana)

  for (const {
    first,
    step,
    paths: [path = '']
  } of cases) {
    if (step === 'cancel' && first === 'follow') await ben.api.follows.remove(path)
    if (step === 'cancel')
      for (const { id } of ben.api.downloads().filter(each => each.path === path)) await ben.cancel(id)
    if (step === 'unshare') assert.equal((await ben.cli('unshare', path)).code, 0)
    if (step === 'restrict') assert.equal((await ben.cli('share', path, '--to', ana.peerId)).code, 0)
  }

  if (folder === 'corrected') {
    await change(net, ana, projects('second'))
    for (const { path } of ben.api.follows.list())
      await eventually(
        async () => assert.match((await net.read(relative(net.path(''), path)))['main.py'] ?? '', /second/),
        WITHIN
      )
  }

  for (const isRestarted of [false, true]) {
    if (isRestarted) ben = await ben.kill().then(() => net.join('ben'))
    await followsAreCurrent()
    for (const each of cases.filter(({ step }) => (step === 'restart') === isRestarted))
      each.paths.push(await save(each.second, secondOwner, each.inside))
    await followsAreCurrent()
  }

  await ben.api.scan(undefined, { signal: AbortSignal.timeout(60_000) })
  const secondCids = await mainCidsOf(secondOwner)
  const seenBy = async (peer: LocalNode) => new Set((await peer.browse(ben.peerId)).map(({ cid }) => cid))
  const audiences = [
    ['all', await seenBy(cleo)],
    ['ana', await seenBy(ana)]
  ] as const
  const saved = Object.keys(await net.read('ben/downloads'))
  const local = (path: string) => path.replace(net.path('ben/downloads') + sep, '').replaceAll(sep, '/')

  return cases.map(({ first, step, second, inside, paths }) => {
    const numbered = saved.includes(`${local(paths[1] ?? '')}/main (2).py`) ? ' [main (2).py]' : ''
    const seen = [firstCids, secondCids].map(
      cids => audiences.find(([, all]) => all.has(cids.get(`Music/${inside}/main.py`) ?? ''))?.[0] ?? 'nobody'
    )
    return `${first} ${step} ${second}: ${paths
      .map(local)
      .join(' > ')
      .replace(/(Work|Lab)\d+/g, '$1')}${numbered}; ${seen.join(', ')}`
  })
}
