/**
 * Sending files with a code: the code format, and the proof that both sides know the code.
 */

export { MAX_WRONG_CODE_ATTEMPTS } from '../wire/limits.ts'
export {
  addressCid,
  CodeError,
  dhtTopicOf,
  EXAMPLE_CODE,
  formatCode,
  newCode,
  parseSendCode,
  type SendCode
} from './code.ts'
export { CpaceError } from './cpace.ts'
export { ExchangeInitiator, ExchangeResponder } from './exchange.ts'
export { classifyReceipt, type DeliveryVerdict } from './receipt.ts'
