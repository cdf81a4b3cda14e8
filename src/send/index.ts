/**
 * Sending files with a code: the code format, and the proof that both sides know the code.
 */

export {
  addressCid,
  CodeError,
  EXAMPLE_CODE,
  formatCode,
  newCode,
  parseSendCode,
  type SendCode,
  topicOf
} from './code.ts'
export { CpaceError } from './cpace.ts'
export { CodeGuard, ExchangeInitiator, MAX_WRONG_TAGS } from './exchange.ts'
export { classifyReceipt, type DeliveryVerdict } from './receipt.ts'
