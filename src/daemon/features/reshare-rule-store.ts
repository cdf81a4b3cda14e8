/**
 * Stores the reshare rules in `reshare-rules.json`, and detects their loss.
 */
import { existsSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import * as z from 'zod'
import { diskError } from '../../adapters/files/common/disk-error.ts'
import { JournaledList } from '../../adapters/files/common/journaled-list.ts'
import { hadStore, writeFormatVersion } from '../../adapters/system/data-format.ts'
import { type ReshareRule, type ReshareRuleStore, ruleKey } from '../../node/files/placement/reshare-rules.ts'
import { dataPath } from '../../node/stored-state.ts'

const TEXT = z.string().optional()
const RULE = z.object({
  path: z.string().min(1),
  origin: z.object({ peer: TEXT, shareId: TEXT, shareName: TEXT, path: TEXT, cid: TEXT }).optional(),
  to: z.union([z.enum(['all', 'lan', 'nobody']), z.array(z.string())])
})

/** The caller must hold the data folder's lock. */
export function createReshareRuleStore(
  data: string,
  onCorrupt: (path: string, error: unknown) => void
): ReshareRuleStore {
  const path = dataPath(data, 'reshare-rules.json')
  const damageMarker = dataPath(data, 'reshare-rules.damaged')
  let isInFormatFile = false

  // The marker is empty, so that it can be written on a full disk.
  const markDamaged = (): void => {
    try {
      writeFileSync(damageMarker, '', { mode: 0o600, flush: true })
    } catch (error) {
      throw diskError(error, 'write', damageMarker)
    }
  }

  const list = new JournaledList<ReshareRule>(
    path,
    { schema: RULE, keyOf: ruleKey },
    {
      onCorrupt(aside, error) {
        markDamaged()
        onCorrupt(aside, error)
      }
    }
  )

  return {
    async load() {
      isInFormatFile = await hadStore(data, 'hasReshareRules')
      if (isInFormatFile && !existsSync(path)) markDamaged()
      const rules = await list.load()
      return { rules, isNew: !isInFormatFile, isDamaged: existsSync(damageMarker) }
    },
    async update(changed, removedKeys) {
      await list.update(changed, removedKeys)
      if (!existsSync(path)) await list.rewrite()
      if (isInFormatFile) return

      await writeFormatVersion(data, { hasReshareRules: true }).catch(error => {
        throw diskError(error, 'write', dataPath(data, 'format.json'))
      })
      isInFormatFile = true
    },
    async confirm() {
      await rm(damageMarker, { force: true }).catch(error => {
        throw diskError(error, 'write', damageMarker)
      })
    },
    compact: () => list.compact()
  }
}
