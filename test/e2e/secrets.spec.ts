import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { formatEncryptedLink } from '../../src/encryption/index.ts'
import { addressCid } from '../../src/send/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { send } from '../network/send-nodes.ts'
import { requires } from '../support/platform.ts'
import { codeOf, type SendCommands, SOON_MS, sendCommands } from '../support/send-commands.ts'

const { signal } = new AbortController()

describe('A node that handles secrets', function () {
  this.timeout(SOON_MS)
  let commands: SendCommands
  before(async () => {
    commands = await sendCommands()
  })
  after(() => commands[Symbol.asyncDispose]())

  async function untilFiles(folder: string, pattern: RegExp, arePresent: boolean): Promise<void> {
    const check = async (): Promise<boolean> =>
      (await readdir(folder, { recursive: true })).some(path => pattern.test(path)) === arePresent
    await eventually(check, { within: 30_000, what: `${pattern} in ${folder}: ${arePresent}` })
  }

  it('refuses to use a transfer code or an encrypted share link in a search, saved search or DHT lookup, which would reveal the secret', async () => {
    const { nodes, hub } = commands
    const { code } = await send(hub, [await nodes.write('note', 'note')])
    const link = formatEncryptedLink({
      cid: addressCid({ address: '' }),
      key: randomBytes(32),
      addresses: []
    })
    for (const text of [
      code,
      code.replaceAll('-', ' ').toUpperCase(),
      `p2pnode get ${code}x`,
      link,
      `<${link}>`
    ]) {
      await assert.rejects(Array.fromAsync(hub.node.search({ text }, { signal })), /would reveal/)
      await assert.rejects(hub.node.addWant(text), /would reveal/)
      await assert.rejects(hub.node.dht.closest(text, { signal }), /would reveal/)
    }
    const text = '2024-summer-holiday-photos'
    await Array.fromAsync(hub.node.search({ text }, { signal }))
    for await (const { event } of hub.node.events({ signal, sinceId: 0 }))
      if (event.type === 'search:started') return assert.equal(event.text, text)
  })

  it('leaves no data that was piped to `send` on disk when the sending process is killed', async function () {
    requires(this, 'a POSIX shell')
    const TMPDIR = join(commands.nodes.folder, 'tmp')
    await mkdir(TMPDIR)
    const prefix = ['bash', '-c', 'exec "$@" < <(echo my password)', '-']
    const sending = commands.run('ann', ['send', '--json'], { prefix, env: { TMPDIR } })
    await codeOf(sending)
    await untilFiles(TMPDIR, /text\.txt/, true)
    await sending.end('SIGKILL')
    await untilFiles(TMPDIR, /text\.txt/, false)
  })

  it('leaves no buffered data on disk when the receiving process is killed', async function () {
    requires(this, 'a POSIX shell')
    const { nodes, hub, run } = commands
    const { code } = await send(hub, [await nodes.write('film', randomBytes(8 * 1024 * 1024))])
    const printing = run('bob', ['cat', code], { env: { P2PNODE_DOWNLOAD_RATE: '100KB' } })
    await untilFiles(nodes.folder, /spool.*\.part/, true)
    await printing.end('SIGKILL')
    await untilFiles(nodes.folder, /spool.*\.part/, false)
  })
})
