/**
 * A real node is asked everything that its description allows, and much that it does not.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import fc from 'fast-check'
import type { InjectOptions } from 'fastify'
import { z } from 'zod'
import { Passwords } from '../../src/adapters/http/accounts/passwords.ts'
import { errorSchema } from '../../src/adapters/http/errors.ts'
import { Accounts, buildApi } from '../../src/adapters/http/index.ts'
import type { Api } from '../../src/adapters/http/operations.ts'
import { createNode, type RunningNode } from '../../src/daemon.ts'
import { type OpenApi, operationsOf } from '../support/api-requests.ts'
import { CID, PEER } from '../support/api-samples.ts'

const RUNS = 12
/** They end the node. */
const LAST = /\/(leave|shutdown)$/
/** What a node alone in the world may answer: nobody has it, or it is too much at once. */
const EXPECTED = new Set([502, 503, 504])

type Responses = Record<number, z.ZodType | { content: Record<string, { schema: z.ZodType }> }>

describe('the HTTP API, asked at random', () => {
  let folder: string
  let running: RunningNode
  let api: Api
  const responses = new Map<string, Responses>()

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-fuzz-'))
    await mkdir(join(folder, 'music'))
    await writeFile(join(folder, 'music', 'lake.txt'), 'cold and clear')
    const place = { data: join(folder, 'data'), downloads: join(folder, 'downloads') }
    running = await createNode({ ...place, lan: false, dial: false, listen: ['/ip4/127.0.0.1/tcp/0'] })
    const store = { load: async () => [], save: async () => undefined }
    const accounts = new Accounts(store, [], new Passwords({ N: 2, r: 1, p: 1 }))
    api = buildApi({ node: running.node, token: 'a-token', accounts })
    api.addHook('onRoute', ({ method, url, schema }) => {
      const path = url.replace(/:(\w+)/g, '{$1}')
      for (const one of [method].flat()) responses.set(`${one} ${path}`, schema?.response as Responses)
    })
    await api.ready()
  })

  after(async () => {
    await api.close()
    await running.stop()
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  it('answers as it says, and never with a fault of its own', async () => {
    const path = fc.constantFrom(
      join(folder, 'music'),
      join(folder, 'music/lake.txt'),
      join(folder, 'none'),
      'music',
      ''
    )
    const target = fc.constantFrom(CID, `p2p:${CID}`, '1', 'lake.txt', '4821-maple-ocean-violet', '', '\0')
    const operations = operationsOf(api.swagger() as unknown as OpenApi, {
      path,
      output: path,
      folder: path,
      paths: fc.array(path, { maxLength: 2 }),
      address: fc.constantFrom(
        '/ip4/127.0.0.1/tcp/1',
        `/ip4/127.0.0.1/tcp/1/p2p/${PEER}`,
        'nowhere',
        '/ip4/',
        ''
      ),
      target,
      file: fc.constantFrom('lake.txt', 'none', '', '\0'),
      cid: target,
      timeoutMs: fc.integer({ min: -1, max: 50 })
    })
    assert.ok(operations.length > 70)
    for (const { name, request } of operations.filter(({ name }) => !LAST.test(name)))
      await fc.assert(
        fc.asyncProperty(request, async options => {
          const fault = await faultOf(name, options)
          assert.equal(fault, undefined, `${name}: ${fault}`)
        }),
        { numRuns: RUNS }
      )
  })

  /** Why an answer is not what the description promises; undefined when it is. */
  async function faultOf(name: string, options: InjectOptions): Promise<string | undefined> {
    const headers = { authorization: 'Bearer a-token', ...options.headers }
    const answer = await api.inject({ ...options, headers, payloadAsStream: true })
    const { statusCode } = answer
    const type = String(answer.headers['content-type'])
    if (type.startsWith('text/event-stream')) {
      // Some have no end.
      answer.stream().destroy()
      return undefined
    }
    const text = await readText(answer.stream())
    if (statusCode >= 500 && !EXPECTED.has(statusCode)) return `${statusCode} ${text}`
    // A failed restart stops the node, and a later request would get the blame.
    if (name.endsWith('/restart') && statusCode !== 200) return `${statusCode} ${text}`
    if (options.method === 'HEAD') return undefined
    const said = responses.get(name)?.[statusCode]
    if (statusCode >= 400)
      return errorSchema.strict().safeParse(JSON.parse(text)).error && `${statusCode} ${text}`
    if (said === undefined) return `${statusCode} is not described: ${text}`
    const schema = said instanceof z.ZodType ? said : said.content['application/json']?.schema
    if (schema === undefined || !type.startsWith('application/json')) return undefined
    // What the schema does not have is gone from what it gives back.
    const json: unknown = JSON.parse(text)
    return isDeepStrictEqual(schema.safeParse(json).data, json) ? undefined : `not as described: ${text}`
  }
})
