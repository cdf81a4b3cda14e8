import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { Passwords } from '../../../../src/adapters/http/accounts/passwords.ts'
import { Accounts, buildApi } from '../../../../src/adapters/http/index.ts'
import type { Api } from '../../../../src/adapters/http/operations.ts'
import { aDownload } from '../../../support/api-samples.ts'
import { FakeNode } from '../../../support/fake-node.ts'

const TOKEN = 'a-token'

describe('/metrics', () => {
  let api: Api
  let accounts: Accounts

  beforeEach(() => {
    const node = new FakeNode()
    node.running.push(aDownload({ state: 'paused' }))
    Object.assign(node, {
      stats: () => ({ traffic: { 'sent wire': 7, 'received /a "b"\\': 5 }, search: { late: 2 } })
    })
    const store = { load: async () => [], save: async () => undefined }
    accounts = new Accounts(store, [], new Passwords({ N: 2, r: 1, p: 1 }))
    api = buildApi({ node, token: TOKEN, accounts })
  })

  afterEach(() => api.close())

  const scrape = async (authorization = `Bearer ${TOKEN}`) =>
    await api.inject({ url: '/metrics', headers: { authorization } })

  it('reports the state of the node', async () => {
    const { body, headers } = await scrape()
    assert.equal(headers['content-type'], 'text/plain; version=0.0.4; charset=utf-8')
    const lines = body.split('\n')
    for (const line of [
      'p2pnode_downloads{state="paused"} 1',
      'p2pnode_follows{state="up-to-date"} 1',
      'p2pnode_follows{state="needs-confirmation"} 0',
      'p2pnode_sent_bytes_total{protocol="wire"} 7',
      'p2pnode_received_bytes_total{protocol="/a \\"b\\"\\\\"} 5',
      'p2pnode_events_total{part="search",event="late"} 2'
    ])
      assert.ok(lines.includes(line), `${line} is not in\n${body}`)
  })

  it('reports the free space for each kind of folder, even one that does not exist yet', async () => {
    const { body } = await scrape()
    for (const folder of ['data', 'downloads', 'follows'])
      assert.match(body, new RegExp(`^p2pnode_disk_free_bytes{folder="${folder}"} [1-9]\\d*$`, 'm'))
  })

  it('passes promtool check metrics', async function () {
    const { body } = await scrape()
    const { error, status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
      input: body,
      encoding: 'utf8'
    })
    if (error !== undefined) {
      ;(this.test as { title: string }).title += ' [skipped: no promtool; Debian has it in prometheus]'
      this.skip()
    }
    assert.equal(status, 0, stdout + stderr)
  })

  it('includes every metric that the Grafana dashboard uses', async () => {
    const { body } = await scrape()
    const dashboard = readFileSync('docs/reference/grafana.json', 'utf8')
    const shown = new Set(dashboard.match(/\b(p2pnode|process)_[a-z_]+/g))
    assert.ok(shown.size > 10)
    for (const name of shown) assert.ok(body.includes(`# TYPE ${name} `), name)
  })

  it('is the only route that accepts Basic authentication, which Prometheus uses', async () => {
    await accounts.add('monitor', 'blue danube', 'viewer')
    const basic = (text: string) => `Basic ${Buffer.from(text).toString('base64')}`
    for (let i = 0; i < 10; i++) assert.equal((await scrape(basic('monitor:blue danube'))).statusCode, 200)
    assert.equal((await scrape(basic('monitor:blue'))).statusCode, 401)
    assert.equal((await scrape('')).statusCode, 401)
    const headers = { authorization: basic('monitor:blue danube') }
    assert.equal((await api.inject({ url: '/api/v1/status', headers })).statusCode, 401)
  })
})
