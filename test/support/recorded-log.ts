import pino from 'pino'
import { logLine } from '../../src/cli/render/log-line.ts'

export class RecordedLog {
  /** The JSON records, with all their fields. */
  readonly records: string[] = []
  readonly log = pino({ level: 'trace' }, { write: record => void this.records.push(record) })

  /** What a terminal shows, without the end of each PeerId. */
  get text(): string {
    return this.records.map(record => logLine(record, false).replace(/\b~\w{4}/g, '')).join('')
  }
}
