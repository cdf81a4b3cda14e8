import assert from 'node:assert/strict'
import * as z from 'zod'
import { buildApi } from '../../../../src/adapters/http/index.ts'
import { compileValidator } from '../../../../src/adapters/http/validation.ts'
import { MAX_BODY_VALUES, MAX_SENT_PATHS } from '../../../../src/node/api/limits.ts'
import { FakeNode } from '../../../support/fake-node.ts'

const listOf = (item: string, count: number): string => `[${Array(count).fill(item)}]`

describe('the limits of a request body', () => {
  async function post(url: string, payload: string): Promise<[status: number, message: string]> {
    const api = buildApi({ node: new FakeNode(), token: 't' })
    const headers = { authorization: 'Bearer t', 'content-type': 'application/json' }
    const response = await api.inject({ method: 'POST', url: `/api/v1${url}`, headers, payload })
    await api.close()
    return [response.statusCode, response.json().message]
  }

  it('refuse too many values before the body is parsed', async () => {
    const unclosed = (items: string): Promise<unknown> => post('/downloads/batch', `{"items":${items}`)
    assert.deepEqual(await unclosed(listOf('1', MAX_SENT_PATHS + 1)), [
      413,
      'the request body has a list of more than 200000 items'
    ])
    assert.deepEqual(await unclosed(listOf(listOf('1', 1_000), MAX_BODY_VALUES / 1_000)), [
      413,
      'the request body has more than 500000 values'
    ])
  })

  it('do not count the punctuation in a string', async () => {
    const values = ['\\', `"${'['.repeat(40)}`, 1]
    assert.match((await post('/values', JSON.stringify({ values })))[1], /expected string, received number/)
  })

  it('keep the error short, however many fields are unknown', async () => {
    const fields = Array.from({ length: 5_000 }, (_, i) => `"field${i}":1`)
    const [status, message] = await post('/saved/compare', `{"items":[],${fields}}`)
    assert.deepEqual([status, message.length < 2_000], [400, true])
  })

  it('describe only the first invalid item of a list, at any depth, and its length before its items', () => {
    const item = z.object({ names: z.array(z.string().min(1)).optional() })
    const schema = z.object({ items: z.array(item).max(3) })
    const problemsOf = (items: unknown[]): unknown => {
      const result = compileValidator({ schema, method: 'POST', url: '/' })({ items })
      return (result as { error?: Array<{ instancePath: string }> }).error?.map(each => each.instancePath)
    }

    const bad = { names: ['a', '', ''] }
    assert.equal(problemsOf([{}, { names: ['a', 'b'] }]), undefined)
    assert.deepEqual(problemsOf([{}, bad, bad]), ['/items/1/names/1'])
    assert.deepEqual(problemsOf([bad, bad, bad, bad]), ['/items'])
  })
})
