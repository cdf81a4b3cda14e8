/**
 * 0.9.0 could run a main node of 0.10.0. It recorded a gap in the privacy ledger only for that node, and could
 * clear it again. To notice this, 0.10.0 counted its own commits in the ledger and in a marker.
 */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { MAIN_NODE } from '../base/node-names.ts'
import type { Migration } from './migration.ts'

const MARKER = 'witnesses/private.db.groups'

export const GROUP_GAPS: Migration = {
  reads: [MARKER],
  async run({ data, withLedger }) {
    const expected = Number(await readFile(join(data, MARKER), 'utf8'))

    await withLedger(ledger => {
      const { groups, gap } = ledger
      if (groups === undefined) return

      if (gap !== undefined && !groups.gaps[MAIN_NODE]) ledger.setGap(gap)
      const { commits = 0 } = groups as { commits?: number }
      if (commits < expected) ledger.setGap('damaged', node => node !== MAIN_NODE)
    })

    await rm(join(data, MARKER))
  }
}
