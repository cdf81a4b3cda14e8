import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { run } from '../../../src/cli/main.ts'
import { aProcessContext } from '../../support/cli-context.ts'

interface Compose {
  services: Record<string, { command: string; volumes: string[]; build?: string }>
  volumes: Record<string, null>
}

describe('compose.yaml', () => {
  const { services, volumes } = parse(readFileSync('compose.yaml', 'utf8'), { merge: true }) as Compose

  it('starts each node with valid flags, and bootstraps only from declared services', async () => {
    assert.equal(Object.keys(services).length, 3)
    for (const { command } of Object.values(services)) {
      const [start, ...flags] = command.split(' ')
      assert.equal(start, 'start')
      const context = aProcessContext()
      assert.equal(await run(['--json', 'config', 'show', ...flags], context), 0, context.printed.err)
      const { settings } = JSON.parse(context.printed.out) as {
        settings: { name: string; value: string[] }[]
      }
      for (const address of settings.find(({ name }) => name === 'bootstrap')?.value ?? [])
        assert.ok((address.split('/')[2] as string) in services, address)
    }
  })

  it('builds the image once', () => {
    assert.deepEqual(
      Object.values(services).flatMap(({ build }) => build ?? []),
      ['.']
    )
  })

  it('keeps the downloads of each node in a named volume', () => {
    for (const [name, service] of Object.entries(services))
      assert.ok(service.volumes.includes(`${name}-downloads:/downloads`), name)
  })

  it('mounts only declared volumes and existing local paths', () => {
    for (const volume of Object.values(services).flatMap(service => service.volumes)) {
      const source = volume.split(':')[0] as string
      assert.ok(source.startsWith('.') ? existsSync(source) : source in volumes, volume)
    }
  })
})
