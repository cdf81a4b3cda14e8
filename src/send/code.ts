/**
 * The code with which a receiver fetches a transfer, e.g. `4821-apricot-fox-violin`. An Internet code has a
 * second address word.
 */

import type { Random } from '../base/ports.ts'
import type { Reason } from '../base/reasons.ts'
import { cidText, sha256 } from '../content/index.ts'
import { codeParts, nearestCodeWord } from '../typed/code-text.ts'
import { codeGenerationWords } from '../typed/code-words.ts'

/** A transfer code consists of a public number and address word, followed by the secret words. */
const NUMBER_DIGITS = 4
const SECRET_WORDS = 2
const WORDS = codeGenerationWords()
export const EXAMPLE_CODE = '4821-apricot-fox-violin'

export interface SendCode {
  /**
   * The public part of a transfer code, e.g. `4821-apricot`, by which the sender is looked up. Untrusted
   * peers may know it.
   */
  address: string
  /** The password of the key exchange, e.g. `fox-violin`. It never leaves this node. */
  secret: string
}

/** Thrown for text that is not a valid transfer code. */
export class CodeError extends Error {
  override readonly name = 'CodeError'
  readonly reason: Reason

  constructor(message: string, reason: Reason) {
    super(message)
    this.reason = reason
  }
}

export function newCode(random: Random, scope: 'lan' | 'internet' = 'lan'): SendCode {
  // With 48 random bits per draw, the modulo bias is negligible.
  const draw = (choices: number): number => Buffer.from(random.bytes(6)).readUIntBE(0, 6) % choices
  const word = (): string => WORDS[draw(WORDS.length)] as string
  const number = `${draw(10 ** NUMBER_DIGITS)}`.padStart(NUMBER_DIGITS, '0')
  const address = scope === 'lan' ? `${number}-${word()}` : `${number}-${word()}-${word()}`
  return { address, secret: `${word()}-${word()}` }
}

export function formatCode({ address, secret }: SendCode): string {
  return `${address}-${secret}`
}

/**
 * Parses a typed transfer code. Tolerates capitals, other separators, digits of other scripts and one typo
 * per word.
 * @throws CodeError
 */
export function parseSendCode(text: string): SendCode {
  const [number = '', ...typed] = codeParts(text)
  if (number.length !== NUMBER_DIGITS || ![1, 2].includes(typed.length - SECRET_WORDS) || !/^\d/.test(number))
    throw new CodeError(
      `a code has ${NUMBER_DIGITS} digits and ${1 + SECRET_WORDS} words, such as ${EXAMPLE_CODE}; an Internet code has ${2 + SECRET_WORDS} words`,
      'incomplete-code'
    )
  const words = typed.map(correctWord)
  const secret = words.splice(-SECRET_WORDS)
  return { address: [number, ...words].join('-'), secret: secret.join('-') }
}

/**
 * Returns the DHT topic under which an Internet code is announced, or undefined for a LAN code. It does not
 * reveal `addressCid`.
 */
export function dhtTopicOf({ address }: Pick<SendCode, 'address'>): Uint8Array | undefined {
  return address.split('-').length === 3
    ? sha256(Buffer.from(`p2pnode/rendezvous/1 send ${address}`))
    : undefined
}

/**
 * Returns the cid that represents a transfer code's public address on the network. It is the hash of a
 * synthetic text, not of shared content.
 */
export function addressCid({ address }: Pick<SendCode, 'address'>): string {
  return cidText('raw', sha256(Buffer.from(`p2pnode/send/1 ${address}`)))
}

function correctWord(typed: string): string {
  const corrected = nearestCodeWord(typed)
  if (corrected !== undefined) return corrected
  throw new CodeError(`"${typed}" is not a valid code word: check the spelling`, 'misspelled-code')
}
