/**
 * A client that openapi-typescript generates from the OpenAPI document of a running node. Needs npm's registry.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type ApiAccess, readApiFile } from '../../src/adapters/http/index.ts'
import { Testnet } from '../../src/testnet/index.ts'

it('a generated client compiles, and shares, finds and adds up', async () => {
  await using net = await Testnet.start({ nodes: 1, isolation: 'process' })
  const { folder } = net
  const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd: folder })
  const { url, token } = (await readApiFile(join(net.node(0).folder, 'data'))) as ApiAccess
  const headers = { authorization: `Bearer ${token}` }
  await writeFile(
    join(folder, 'api.json'),
    await (await fetch(`${url}/api/v1/openapi.json`, { headers })).text()
  )
  await writeFile(join(folder, 'package.json'), '{"type":"module"}')
  await writeFile(join(folder, 'lake.txt'), 'cold')
  await writeFile(
    join(folder, 'client.ts'),
    `import createClient from 'openapi-fetch'
    import type { paths } from './api.js'
    const api = createClient<paths>(${JSON.stringify({ baseUrl: url, headers })})
    await api.POST('/api/v1/shares', { body: { path: ${JSON.stringify(join(folder, 'lake.txt'))} } })
    await api.POST('/api/v1/shares/scan')
    await api.POST('/api/v1/values', { body: { values: ['40', '2'] } })
    const { data: found } = await api.GET('/api/v1/search', { params: { query: { text: 'lake' } } })
    const { data: sum } = await api.GET('/api/v1/aggregate', { params: { query: { op: 'sum' } } })
    console.log(typeof found === 'object' && 'hits' in found && Array.isArray(found.hits) && found.hits[0].name, sum?.value)`
  )
  await run('npm', 'install', 'openapi-typescript@7', 'openapi-fetch@0.14', 'typescript@5')
  await run('npx', 'openapi-typescript', 'api.json', '--output', 'api.d.ts', '--default-non-nullable=false')
  await run('npx', 'tsc', '--strict', '--module', 'nodenext', 'client.ts').catch(({ stdout }) =>
    assert.fail(stdout)
  )
  assert.equal((await run(process.execPath, 'client.js')).stdout, 'lake.txt 42\n')
})
