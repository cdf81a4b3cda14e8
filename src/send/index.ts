/**
 * Handing something to somebody with a code: the code, and the proof that both sides know it.
 */

export {
  addressCid,
  CodeError,
  EXAMPLE_CODE,
  formatCode,
  newCode,
  readCode,
  type SendCode,
  topicOf
} from './code.ts'
export { CpaceError } from './cpace.ts'
export { Asking, CodeGuard, MAX_WRONG_TAGS } from './exchange.ts'
export { judgeReceipt, type Verdict } from './receipt.ts'
