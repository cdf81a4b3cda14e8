/**
 * Fuzzes a real node with requests generated from its OpenAPI description, both valid and invalid.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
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
/** Routes that stop the node, and are therefore skipped. */
const STOPPING_ROUTES = /\/(leave|shutdown)$/
/**
 * Server errors that an isolated node may legitimately return, e.g. because no peer has the content or the
 * node is overloaded.
 */
const EXPECTED_SERVER_ERRORS = new Set([502, 503, 504])

type Responses = Record<number, z.ZodType | { content: Record<string, { schema: z.ZodType }> }>

describe('the HTTP API under fuzzing', () => {
  let folder: string
  let running: RunningNode
  let api: Api
  const responses = new Map<string, Responses>()

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-fuzz-'))
    await mkdir(join(folder, 'music'))
    await writeFile(join(folder, 'music', 'lake.txt'), 'cold and clear')
    const folders = { data: join(folder, 'data'), downloads: join(folder, 'downloads') }
    running = await createNode({ ...folders, lan: false, dial: false, listen: ['/ip4/127.0.0.1/tcp/0'] })
    const store = { load: async () => [], save: async () => undefined }
    const accounts = new Accounts(store, [], new Passwords({ N: 2, r: 1, p: 1 }))
    api = buildApi({ node: running.node, token: 'a-token', accounts })
    api.addHook('onRoute', ({ method, url, schema }) => {
      const path = url.replace(/:(\w+)/g, '{$1}')
      for (const verb of [method].flat()) responses.set(`${verb} ${path}`, schema?.response as Responses)
    })
    await api.ready()
  })

  after(async () => {
    await api.close()
    await running.stop()
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  it('responds as its description specifies, and never with an internal error', async () => {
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
    for (const { name, request } of operations.filter(({ name }) => !STOPPING_ROUTES.test(name)))
      await fc.assert(
        fc.property(request, async options => {
          const fault = await faultOf(name, options)
          assert.equal(fault, undefined, `${name}: ${fault}`)
        }),
        { numRuns: RUNS }
      )
  })

  /**
   * Sends a request and returns how the response violates the API description, or undefined if it conforms.
   */
  async function faultOf(name: string, options: InjectOptions): Promise<string | undefined> {
    const headers = { authorization: 'Bearer a-token', ...options.headers }
    const response = await api.inject({ ...options, headers, payloadAsStream: true })
    const { statusCode } = response
    const type = String(response.headers['content-type'])
    if (type.startsWith('text/event-stream')) {
      // Some event streams never end.
      response.stream().destroy()
      return undefined
    }
    const text = await readText(response.stream())
    if (statusCode >= 500 && !EXPECTED_SERVER_ERRORS.has(statusCode)) return `${statusCode} ${text}`
    // A failed restart stops the node, and the failure would be attributed to a later request.
    if (name.endsWith('/restart') && statusCode !== 200) return `${statusCode} ${text}`
    if (options.method === 'HEAD') return undefined
    const described = responses.get(name)?.[statusCode]
    if (statusCode >= 400)
      return errorSchema.strict().safeParse(JSON.parse(text)).error && `${statusCode} ${text}`
    if (described === undefined) return `${statusCode} is not described: ${text}`
    const schema = described instanceof z.ZodType ? described : described.content['application/json']?.schema
    if (schema === undefined || !type.startsWith('application/json')) return undefined
    // Parsing strips fields that the schema lacks, so the comparison detects undocumented fields.
    const json: unknown = JSON.parse(text)
    return isDeepStrictEqual(schema.safeParse(json).data, json) ? undefined : `not as described: ${text}`
  }
})
