import assert from 'node:assert/strict'
import { LocalNodes } from './local-nodes.ts'

const SECRETS = [
  'Chrome Passwords.csv',
  'Contraseñas de Chrome (1).csv',
  'logins.csv',
  'bitwarden_export_20260101.json',
  'lastpass_vault_export.csv',
  '1PasswordExport-AB12.1pux',
  'github-recovery-codes.txt',
  'Backup-codes-ana.txt',
  'BitLocker Recovery Key 12AB.TXT',
  'ana_accessKeys.csv',
  'client_secret_123.apps.example.json',
  'Passwords.xlsx',
  'env.production',
  'prod.env',
  'prod.env.bak'
]
const HARMLESS = [
  'example.env',
  'prod.sample.env',
  'marks.csv',
  'Error recovery codes.pdf',
  'environment.txt'
]

describe('A share with password exports, recovery codes and cloud keys', () => {
  async function publishedWith(rules: string, names: string[]): Promise<string[]> {
    await using net = await LocalNodes.inMemory()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    for (const name of names) await net.write(`Documents/${name}`)
    await net.write('Documents/project-0123456789ab.json', '{"private_key": "-----BEGIN PRIVATE KEY-----"}')
    await net.write('Documents/.p2pignore', rules)

    await ana.scan((await ana.share(net.path('Documents'))).id)
    return (await ben.browse(ana.peerId)).flatMap(({ path }) => path.split('/')[1] ?? []).sort()
  }

  it('leaves them out, but not templates and similar names', async () => {
    assert.deepEqual(await publishedWith('', [...SECRETS, ...HARMLESS]), HARMLESS.toSorted())
  })

  it('publishes one only if a negated rule names it without a wildcard', async () => {
    const rules = ['!*.csv', '!prod.en?', '!**/demo.env', '!\\[1].env'].join('\n')

    assert.deepEqual(await publishedWith(rules, [...SECRETS, 'demo.env', '[1].env']), ['[1].env', 'demo.env'])
  })
})
