import assert from 'node:assert/strict'
import { classifyReceipt, type DeliveryVerdict, type ReceiptContext } from '../../../src/send/receipt.ts'
import type { DeliveryReceipt } from '../../../src/wire/send-message.ts'

describe('classifyReceipt', () => {
  const cases: Array<[string, Partial<DeliveryReceipt & ReceiptContext>, DeliveryVerdict]> = [
    ['every byte, not yet saved', { all: false }, 'receiving'],
    ['a saved folder', { outcome: 'saved', hasEmptyFolders: true, hasStarted: false }, 'arrived'],
    ['a skipped empty file', { outcome: 'partial', all: false }, 'partial'],
    ['corrupt content', { outcome: 'corrupt', all: false }, 'failed'],
    ['an older receiver that finished', {}, 'arrived'],
    ['an older receiver with --only', { bytes: 3 }, 'partial'],
    ['an older receiver that skipped a larger file', { bytes: 30, hasStarted: false }, 'partial'],
    ['an older receiver that skipped a file of the same size', { hasStarted: false }, 'unverified'],
    ['an older receiver of empty folders', { hasEmptyFolders: true }, 'no-empty-folders']
  ]
  for (const [name, given, verdict] of cases) {
    it(`classifies the delivery report for ${name} as ${verdict}`, () => {
      const receipt = { bytes: 10, all: true, size: 10, hasEmptyFolders: false, hasStarted: true, ...given }
      assert.equal(classifyReceipt(receipt, receipt), verdict)
    })
  }
})
