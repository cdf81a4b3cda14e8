/**
 * Tests that secrets are excluded from shares, and that harmless files with similar names are not.
 */

import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { rm, symlink, writeFile } from 'node:fs/promises'
import { Scanner } from '../../../../src/adapters/files/index.ts'
import { requires } from '../../../support/platform.ts'
import { ShareFixture } from '../../share-fixture.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

const signal = new AbortController().signal
const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const privatePem = privateKey.export({ type: 'pkcs8', format: 'pem' })
const publicPem = publicKey.export({ type: 'spki', format: 'pem' })
const certificate = publicPem.toString().replaceAll('PUBLIC KEY', 'CERTIFICATE')
const keePass = Buffer.from('03d9a29a67fb4bb500000400', 'hex')
const berkeleyDb = Buffer.concat([Buffer.alloc(12), Buffer.from('62310500', 'hex'), Buffer.alloc(100)])

async function scan(folder: TemporaryFolder, inside = '', leaveOutSecrets = true) {
  const shared: string[] = []
  const told: string[] = []
  for await (const found of new Scanner().scan(folder.path, { signal, inside, leaveOutSecrets })) {
    if (found.kind === 'file') shared.push(found.path)
    else if (found.kind === 'error') told.push(`${found.path}: ${found.message}`)
  }
  return { shared, told }
}

describe('Secret files (such as private keys) in a share', () => {
  const secrets: Record<string, [kind: string, content: string | Uint8Array]> = {
    'server.pem': ['a private key', privatePem],
    'chain.crt': ['a private key', `${certificate}${privatePem}`],
    'server.key': ['a private key', privateKey.export({ type: 'pkcs8', format: 'der' })],
    'old.der': ['a private key', privateKey.export({ type: 'sec1', format: 'der' })],
    'backup.asc': ['a private key', '-----BEGIN PGP PRIVATE KEY BLOCK-----\n\nlQ\n'],
    deploy_key: ['a private key', '-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNz\n'],
    'login.key': ['a private key', 'PuTTY-User-Key-File-3: ssh-ed25519\r\n'],
    id_rsa: ['a private key', 'x'],
    'ID_ED25519.bak': ['a private key', 'x'],
    'putty.ppk': ['a private key', 'x'],
    'bank.p12': ['a store of private keys', 'x'],
    'Bank (1).PFX': ['a store of private keys', 'x'],
    'release.jks': ['a store of private keys', 'x'],
    'Passwords.kdbx': ['a password database', keePass],
    'renamed.key': ['a password database', keePass],
    'wallet.dat': ['a wallet', berkeleyDb],
    'my-wallet-2014.backup': ['a wallet', berkeleyDb],
    'UTC--2020-01-01T00-00-00Z--ab': ['a wallet', '{"crypto":{"ciphertext":"00"}}']
  }
  for (const [name, [kind, content]] of Object.entries(secrets)) {
    it(`are not shared, and the scanner reports that ${name} looks like ${kind}`, async () => {
      await using folder = await temporaryFolder()
      await folder.write(`sub/${name}`, content)
      const told = [`sub/${name}: it looks like ${kind}; to share it, add the line !${name} to .p2pignore`]
      assert.deepEqual(await scan(folder), { shared: [], told })
      assert.deepEqual(await scan(folder, `sub/${name}`), { shared: [], told })
      assert.deepEqual(await scan(folder, '', false), { shared: [`sub/${name}`], told: [] })
    })
  }

  it('are not confused with certificates, public keys, presentations or notes', async () => {
    await using folder = await temporaryFolder()
    await folder.write('cert.pem', certificate)
    await folder.write('id_rsa.pub', 'ssh-rsa AAAA')
    await folder.write('notes on wallets.txt', 'Buy a wallet.')
    await folder.write('public.der', publicKey.export({ type: 'spki', format: 'der' }))
    await folder.write('public.pem', publicPem)
    await folder.write('slides.key', Buffer.from('504b0304', 'hex'))
    const { shared, told } = await scan(folder)
    assert.deepEqual([shared.length, told], [6, []])
  })

  it('are recognised as SSH private keys, whatever their name, if a .pub file of the same name is in their folder', async () => {
    await using folder = await temporaryFolder()
    await folder.write('github', '-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNz\n')
    await folder.write('github.pub', 'ssh-ed25519 AAAA')
    assert.deepEqual((await scan(folder)).shared, ['github.pub'])
    assert.deepEqual((await scan(folder, 'github')).shared, [])
  })

  it('are also excluded behind a symlink with a harmless name', async function () {
    requires(this, 'symbolic links')
    await using folder = await temporaryFolder()
    await folder.write('id_rsa')
    await symlink('id_rsa', folder.join('notes'))
    assert.deepEqual((await scan(folder)).shared, [])
  })

  it('are shared if a negated .p2pignore rule names them', async () => {
    await using folder = await temporaryFolder()
    for (const name of ['a/id_rsa', 'b/id_rsa']) await folder.write(name)
    await folder.write('a/.p2pignore', '!id_rsa')
    assert.deepEqual((await scan(folder)).shared, ['a/id_rsa'])
    await folder.write('.p2pignore', '!id_rsa')
    await rm(folder.join('a/.p2pignore'))
    assert.deepEqual((await scan(folder)).shared, ['a/id_rsa', 'b/id_rsa'])
  })

  it('are published if the user shares the file directly instead of its folder', async () => {
    await using folder = await temporaryFolder()
    const path = await folder.write('id_rsa')
    assert.deepEqual((await scan({ ...folder, path })).shared, [''])
  })

  it('are included only with the secrets option, and are otherwise reported as excluded', async () => {
    await using net = await ShareFixture.start()
    for (const name of ['a/id_rsa', 'a/photo.jpg', 'b/id_rsa']) await net.folder.write(name)
    await net.shares.share(net.folder.join('a'))
    await net.shares.share(net.folder.join('b'), { secrets: true })
    await net.scan()
    assert.deepEqual(net.paths, ['a/photo.jpg', 'b/id_rsa'])
    const [share] = net.shares.list()
    assert.match(
      share?.errors[0]?.message ?? '',
      /private key; to share it, add the line !id_rsa to \.p2pignore/
    )
    await net.folder.write('a/.p2pignore', '!id_rsa')
    await net.until(() => net.paths.includes('a/id_rsa'))
  })
})

describe("A backup of a group's private key in a shared folder", () => {
  it('is excluded if its name has no extension or contains "backup"', async function () {
    requires(this, 'POSIX file modes')
    await using folder = await temporaryFolder()
    const armour = '-----BEGIN P2PNODE GROUP PRIVATE KEY-----\ne30\n'
    await writeFile(folder.join('family'), armour, { mode: 0o600 })
    await writeFile(folder.join('Group backup.txt'), armour)
    await writeFile(folder.join('family.backup'), armour)
    await writeFile(folder.join('diary'), 'only text', { mode: 0o600 })
    const { shared, told } = await scan(folder)
    assert.deepEqual([shared, told.length], [['diary'], 3])
  })
})
