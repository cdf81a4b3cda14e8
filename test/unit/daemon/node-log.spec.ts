import assert from 'node:assert/strict'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { readFile } from 'node:fs/promises'
import { isProgrammingError, PROGRAMMING_ERROR_CHANNEL } from '../../../src/base/programming-error.ts'
import { nodeLog } from '../../../src/daemon/core/node-log.ts'
import { RecordedLog } from '../../support/recorded-log.ts'

describe('nodeLog', () => {
  it('logs a programming error once as an error, with a stack that forges no line', () => {
    const recorded = new RecordedLog()
    recorded.log.level = 'info'
    const log = nodeLog(recorded.log)

    for (const i of [1, 2]) log.step('downloads', new TypeError(`deliberate bug ${i}\n12:00:00 forged`))

    assert.equal(recorded.records.length, 1)
    assert.match(
      recorded.text,
      /error: internal error in downloads: deliberate bug 1.*\n +at .*node-log\.spec/s
    )
    assert.doesNotMatch(recorded.text, /^12:00:00 forged/m)
  })

  it('reports a programming error to the test suite without a logger', () => {
    const reports: unknown[] = []
    const onReport = (text: unknown): void => void reports.push(text)

    subscribe(PROGRAMMING_ERROR_CHANNEL, onReport)
    nodeLog(undefined).step('catalog', new ReferenceError('deliberate bug'))
    unsubscribe(PROGRAMMING_ERROR_CHANNEL, onReport)

    assert.equal(reports.length, 1)
  })

  it('expects the TypeErrors that invalid input causes', () => {
    const decode = (): string => new TextDecoder('utf8', { fatal: true }).decode(Uint8Array.of(255))
    for (const parse of [decode, () => new URL('?')])
      assert.throws(parse, error => !isProgrammingError(error))
  })

  it('gives a logger with only four methods one line, whatever the nickname', () => {
    const lines: unknown[] = []
    const write = (line: unknown): void => void lines.push(line)
    const log = nodeLog({ debug: write, info: write, warn: write, error: write })
    log.useNicknames(() => 'ben\nforged')

    log.debug('dial: 12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj, started')

    assert.deepEqual(lines, ['dial: ben forged~zBHj, started'])
  })

  it('omits paths and cids from errors at debug', async () => {
    const recorded = new RecordedLog()
    const cause = await readFile('/absent/diary.txt').catch(error => error)

    nodeLog(recorded.log).step('downloads', new Error(`no bafkrei${'a'.repeat(52)}`, { cause }))

    assert.match(recorded.text, /no \[hidden\]: ENOENT: open/)
    assert.doesNotMatch(recorded.records.join(), /diary|bafk/)
  })
})
