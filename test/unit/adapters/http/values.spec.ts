import assert from 'node:assert/strict'
import type { InjectOptions } from 'fastify'
import { buildApi } from '../../../../src/adapters/http/index.ts'
import type { Api } from '../../../../src/adapters/http/operations.ts'
import { anAnswer } from '../../../support/api-samples.ts'
import { FakeNode } from '../../../support/fake-node.ts'

describe('the HTTP API for values and aggregates', () => {
  let node: FakeNode
  let api: Api

  beforeEach(() => {
    node = new FakeNode()
    api = buildApi({ node, token: 't' })
  })
  afterEach(() => api.close())

  const request = async (method: InjectOptions['method'], url: string, payload?: object) => {
    const headers = { authorization: 'Bearer t' }
    const response = await api.inject({ method, url: `/api/v1${url}`, headers, ...(payload && { payload }) })
    return { status: response.statusCode, json: response.json() }
  }

  it('adds, lists and removes values', async () => {
    const added = await request('POST', '/values', { name: 'a', values: ['12', '-3.5'] })
    assert.deepEqual(added, {
      status: 201,
      json: {
        values: [
          { name: 'a', value: '12' },
          { name: 'a', value: '-3.5' }
        ]
      }
    })
    await request('POST', '/values', { values: ['1'] })
    assert.equal((await request('GET', '/values')).json.values.length, 3)
    assert.equal((await request('GET', '/values?name=a')).json.values.length, 2)
    assert.deepEqual((await request('DELETE', '/values', { name: 'a', values: ['12'] })).json, {
      values: [{ name: 'a', value: '12' }]
    })
    assert.equal((await request('DELETE', '/values', { name: 'a', values: 'all' })).json.values.length, 1)
  })

  // RFC 9110, 9.3.5: content in a DELETE has no defined meaning, and some implementations reject or drop it.
  it('removes values given in the query string', async () => {
    await request('POST', '/values', { name: 'a', values: ['1', '-2.5', '3', '4'] })
    const left = async (url: string): Promise<string[]> => {
      await request('DELETE', url)
      return (await request('GET', '/values?name=a')).json.values.map((one: { value: string }) => one.value)
    }
    assert.deepEqual(await left('/values?name=a&values=1&values=-2.5'), ['3', '4'])
    assert.deepEqual(await left('/values?name=a&values=3'), ['4'])
    const { status, json } = await request('DELETE', '/values?name=a')
    assert.deepEqual([status, json.field], [400, 'values'])
    assert.deepEqual(await left('/values?name=a&values=all'), [])
  })

  it('runs an aggregate query over the network', async () => {
    const { status, json } = await request('GET', '/aggregate?op=max&name=a&audit=true&timeoutMs=500')
    assert.equal(status, 200)
    assert.deepEqual(json.contributions.length, 1)
    assert.deepEqual(node.calls, [['aggregate', { op: 'max', name: 'a', audit: true, timeoutMs: 500 }]])
    assert.deepEqual((await request('GET', '/aggregate?op=sum')).json, anAnswer())
  })

  it('returns an incomplete aggregate with status 200', async () => {
    const { status, json } = await request('GET', '/aggregate?op=sum&name=broken')
    assert.deepEqual([status, json.complete], [200, false])
  })

  const refused: [
    name: string,
    method: InjectOptions['method'],
    url: string,
    body: object | undefined,
    field: string
  ][] = [
    ['a JSON number, which could lose digits', 'POST', '/values', { values: [12] }, 'values'],
    ['a request to add an empty list of values', 'POST', '/values', { values: [] }, 'values'],
    ['a non-numeric value', 'POST', '/values', { values: ['abc'] }, 'values'],
    ['an empty name', 'POST', '/values', { name: '', values: ['1'] }, 'name'],
    ['a removal without values', 'DELETE', '/values', { name: 'a' }, 'values'],
    ['an unknown operation', 'GET', '/aggregate?op=median', undefined, 'op'],
    ['a timeout above the limit', 'GET', '/aggregate?op=sum&timeoutMs=120001', undefined, 'timeoutMs']
  ]
  for (const [name, method, url, body, field] of refused) {
    it(`refuses ${name}`, async () => {
      const { status, json } = await request(method, url, body)
      assert.deepEqual([status, json.field], [400, field])
    })
  }
})
