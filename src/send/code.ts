/**
 * The code that hands something to somebody: `4821-apricot-fox-violin`. An Internet code has a second address word.
 */

import type { Random } from '../base/ports.ts'
import type { Reason } from '../base/reasons.ts'
import { cidText, sha256 } from '../content/index.ts'
import { codeParts, nearestWord } from '../typed/code-text.ts'
import { wordsOfNewCodes } from '../typed/code-words.ts'

/** A number and a first word, which are no secret, then the secret. */
const NUMBER_DIGITS = 4
const SECRET_WORDS = 2
const WORDS = wordsOfNewCodes()
export const EXAMPLE_CODE = '4821-apricot-fox-violin'

export interface SendCode {
  /** `4821-apricot`: where the sender is looked for. Strangers may know it. */
  address: string
  /** `fox-violin`: the password of the exchange, which never leaves this node. */
  secret: string
}

/** A text that cannot be a code. */
export class CodeError extends Error {
  override readonly name = 'CodeError'
  readonly reason: Reason

  constructor(message: string, reason: Reason) {
    super(message)
    this.reason = reason
  }
}

export function newCode(random: Random, reach: 'lan' | 'internet' = 'lan'): SendCode {
  // 48 bits each: what is left of them over the last multiple favours no word that anybody could notice.
  const draw = (choices: number): number => Buffer.from(random.bytes(6)).readUIntBE(0, 6) % choices
  const word = (): string => WORDS[draw(WORDS.length)] as string
  const number = `${draw(10 ** NUMBER_DIGITS)}`.padStart(NUMBER_DIGITS, '0')
  const address = reach === 'lan' ? `${number}-${word()}` : `${number}-${word()}-${word()}`
  return { address, secret: `${word()}-${word()}` }
}

export function formatCode({ address, secret }: SendCode): string {
  return `${address}-${secret}`
}

/** Capitals, other signs for dashes, digits of other keyboards and one typo in a word are forgiven. @throws CodeError */
export function readCode(text: string): SendCode {
  const [number = '', ...typed] = codeParts(text)
  if (number.length !== NUMBER_DIGITS || ![1, 2].includes(typed.length - SECRET_WORDS) || !/^\d/.test(number))
    throw new CodeError(
      `a code has ${NUMBER_DIGITS} digits and ${1 + SECRET_WORDS} words, such as ${EXAMPLE_CODE}; an Internet code has ${2 + SECRET_WORDS} words`,
      'incomplete-code'
    )
  const words = typed.map(wordMeant)
  const secret = words.splice(-SECRET_WORDS)
  return { address: [number, ...words].join('-'), secret: secret.join('-') }
}

/** Where an Internet code is announced in the DHT; undefined for a LAN code. It does not reveal `addressCid`. */
export function topicOf({ address }: Pick<SendCode, 'address'>): Uint8Array | undefined {
  return address.split('-').length === 3
    ? sha256(Buffer.from(`p2pnode/rendezvous/1 send ${address}`))
    : undefined
}

/** The address as the network knows it: the cid of a text that nobody has. */
export function addressCid({ address }: Pick<SendCode, 'address'>): string {
  return cidText('raw', sha256(Buffer.from(`p2pnode/send/1 ${address}`)))
}

function wordMeant(typed: string): string {
  const meant = nearestWord(typed)
  if (meant !== undefined) return meant
  throw new CodeError(`"${typed}" is not a valid code word: check the spelling`, 'misspelled-code')
}
