import assert from 'node:assert/strict'
import { checkNamingLaw } from '../network/model/naming-law.ts'
import { checkOfflineLaw } from '../network/model/offline-law.ts'
import { checkOriginLaw } from '../network/model/origin-law.ts'
import { checkSavingLaw } from '../network/model/saving-law.ts'
import { checkScopeLaw } from '../network/model/scope-law.ts'

const FIRST_SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 4)
const HISTORIES = process.env.P2PNODE_SOAK ? 1_000 : 60

const LAWS = [
  [
    'saving',
    checkSavingLaw,
    ['move', 'kill', 'wait', 'edit', 'cancel', 'unshare', 'restrict', 'follow', 'by old link']
  ],
  [
    'the offline owner',
    checkOfflineLaw,
    [
      'group',
      'edit',
      'unshare',
      'restrict',
      'withdraw',
      'restore',
      'update by link as of',
      'follow by path as of'
    ]
  ],
  [
    'one origin',
    checkOriginLaw,
    [
      'subfolder by holder',
      'partial by row',
      'course by name',
      'file by row',
      'slow',
      'wait',
      'updating holder',
      'overlap',
      'follow',
      'edit',
      'unshare',
      'update as of'
    ]
  ],
  ['scopes', checkScopeLaw, ['only', 'names', 'all', 'kill', 'cancel', 'move', 'update by name']],
  [
    'naming',
    checkNamingLaw,
    ['public', 'restricted', 'group', 'rename', 'offline', 'update by forged link', 'update by name']
  ]
] as const

for (const [law, check, required] of LAWS)
  describe(`The law of ${law}`, () => {
    it(`holds for ${HISTORIES} random histories from seed ${FIRST_SEED}`, async () => {
      const steps = new Set<string>()
      for (let i = 0; i < HISTORIES; i++) for (const step of await check(FIRST_SEED + i)) steps.add(step)

      for (const step of required) assert.ok(steps.has(step), `no history had the step "${step}"`)
    }).timeout(HISTORIES * 90_000)
  })
