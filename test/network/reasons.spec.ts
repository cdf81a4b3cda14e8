import assert from 'node:assert/strict'
import { buildApi } from '../../src/adapters/http/index.ts'
import { EXAMPLE_CODE } from '../../src/send/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'
import { type LocalNode, LocalNodes } from './local-nodes.ts'

const { signal } = new AbortController()

describe('A real node reports an error reason', () => {
  let net: LocalNodes
  let ana: LocalNode

  async function reasonFor(command: string, ...words: string[]): Promise<unknown> {
    const { out, err } = await ana.cli(command, '--json', ...words)
    const last = JSON.parse(`${out}${err}`.trim().split('\n').at(-1) as string)
    return last.reason ?? last
  }

  async function sharedByNewNode(name: string): Promise<string> {
    const node = await net.join(name)
    const path = await net.write(`${name}.txt`)
    await node.share(path)
    await node.api.scan(undefined, { signal })
    return (await node.link(path)).link
  }

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana')
  })
  afterEach(() => net[Symbol.asyncDispose]())

  it('for invalid arguments of a command', async () => {
    assert.equal(await reasonFor('get', '4821-apricot-fox-qqqqq'), 'misspelled-code')
    assert.equal(await reasonFor('get', '4821-apricot-fox'), 'incomplete-code')
    assert.equal(await reasonFor('get', 'p2p:bafk'), 'invalid-link')
    assert.equal(await reasonFor('connect', 'no way'), 'invalid-address')
    assert.equal(await reasonFor('block', 'no way'), 'invalid-block-target')
    assert.equal(await reasonFor('config', 'set', 'download-rate', '1'), 'invalid-rate')
    assert.equal(await reasonFor('config', 'set', 'download-rate', '10Mb'), 'rate-in-bits')
    assert.equal(await reasonFor('config', 'set', 'pledge', 'big'), 'invalid-size')
    assert.equal(await reasonFor('config', 'set', 'name', 'n'.repeat(65)), 'invalid-node-name')
    await assert.rejects(ana.addValues(undefined, ['abc']), { reason: 'invalid-number' })
  })

  it('for invalid fields of a request', async () => {
    await using api = buildApi({ node: ana.api, token: 'a-token' })
    const headers = { authorization: 'Bearer a-token' }
    const post = async (path: string, payload: object) =>
      (await api.inject({ method: 'POST', url: `/api/v1/${path}`, headers, payload })).json()
    assert.equal((await post('shares', { path: 'notes' })).reason, 'relative-path')
    assert.equal((await post('users', { name: 'a b', password: 'long enough' })).reason, 'invalid-user-name')
    assert.equal((await post('users', { name: 'ana', password: 'short' })).reason, 'short-password')
  })

  it('for an expired search, a missing sender and a failed connection', async () => {
    await assert.rejects(ana.search({ after: 'last' }), { reason: 'search-expired' })
    await assert.rejects(ana.get({ target: EXAMPLE_CODE, timeoutMs: 100 }), { reason: 'sender-not-found' })
    const ben = await net.join('ben', {}, [])
    await ben.kill()
    assert.equal(await reasonFor('connect', ben.address), 'connection-failed')
  })

  it('for files that it does not share', async () => {
    const draft = await net.write('Docs/draft')
    await net.write('Docs/.p2pignore', 'draft')
    await net.write('Docs/letter')
    await net.write('Docs/id_rsa', `-----BEGIN OPENSSH PRIVATE KEY-----\n${'A'.repeat(70)}\n`)
    assert.equal(await reasonFor('unshare', net.path('Docs')), 'not-shared')
    await ana.share(net.path('Docs'))
    const [share] = await ana.api.scan(undefined, { signal })
    assert.partialDeepStrictEqual(share?.errors, [{ path: 'id_rsa', reason: 'possible-secret' }])
    await eventually(() => assert.rejects(ana.link(draft), { reason: 'left-out' }))
    const events = ana.api.send({ paths: [net.path('Docs')] }, { signal })[Symbol.asyncIterator]()
    const { value } = await events.next()
    await events.return?.()
    assert.partialDeepStrictEqual(value.errors, [{ path: 'Docs/draft', reason: 'ignored' }])
  })

  it('for blocked content', async () => {
    const target = await sharedByNewNode('ben')
    await ana.block((await ana.link(target)).cid)
    assert.equal(await reasonFor('get', target), 'blocked-content')
  })

  it('for a folder name that is too long for the disk', async function () {
    requires(this, 'POSIX file names')
    const output = net.path(`${'n'.repeat(300)}/file`)
    assert.equal(await reasonFor('get', await sharedByNewNode('ben'), '-o', output), 'name-too-long')
  })
})
