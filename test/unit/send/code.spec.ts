import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { cidText, sha256 } from '../../../src/content/index.ts'
import {
  addressCid,
  CodeError,
  EXAMPLE_CODE,
  formatCode,
  newCode,
  parseSendCode
} from '../../../src/send/index.ts'
import { CODE_WORDS } from '../../../src/typed/code-words.ts'
import { parseTarget } from '../../../src/typed/parse-target.ts'

const isCode = (text: string): boolean => parseTarget(text).kind === 'code'

describe('a send code (the access phrase of a transfer)', () => {
  it('has four digits and three words, of which the last two are the secret', () => {
    const random = seededRandom(7)
    const codes = Array.from({ length: 300 }, () => newCode(random))
    for (const code of codes) {
      const text = formatCode(code)
      assert.match(text, /^\d{4}-[a-z]+-[a-z]+-[a-z]+$/)
      assert.ok(isCode(text))
      assert.deepEqual(parseSendCode(text), code)
    }
    assert.equal(new Set(codes.map(({ secret }) => secret)).size, 300)
    const { address, secret } = parseSendCode(EXAMPLE_CODE)
    assert.deepEqual([address, secret], ['4821-apricot', 'fox-violin'])
  })

  it('has its public part (the address) hashed as specified in SPEC.md', () => {
    const digest = sha256(Buffer.from('p2pnode/send/1 4821-apricot'))
    assert.equal(addressCid({ address: '4821-apricot' }), cidText('raw', digest))
  })

  const typed: Record<string, string> = {
    capitals: '4821-Apricot-FOX-Violin',
    spaces: ' 4821 apricot  fox violin ',
    'no dash after the number': '4821apricot-fox-violin',
    'typographic dashes': '4821–apricot—fox‑violin.',
    'Arabic-Indic digits': '٤٨٢١-apricot-fox-violin',
    'full-width characters': '４８２１－ａｐｒｉｃｏｔ－ｆｏｘ－ｖｉｏｌｉｎ',
    'an accent': '4821-apricót-fox-violín',
    'a missing letter': '4821-apricot-fox-vilin',
    'an extra letter': '4821-apriccot-fox-violin',
    'a wrong letter': '4821-apricot-fix-violin',
    'a wrong letter in each word': '4821-apricor-fox-biolin',
    'letters swapped': '4821-apricot-fox-voilin'
  }
  for (const [what, text] of Object.entries(typed)) {
    it(`parses to the intended code when typed with ${what}`, () => {
      assert.ok(isCode(text))
      assert.equal(formatCode(parseSendCode(text)), EXAMPLE_CODE)
    })
  }

  it('parses to the intended code if the keyboard layout swaps y and z, or if “yoyo” is typed as “Yo-Yo”', () => {
    assert.equal(parseSendCode('0007-oyone-cozote-zozo').secret, 'coyote-yoyo')
    assert.equal(parseSendCode('0007-ozone-Yo-Yo-fox').secret, 'yoyo-fox')
  })

  it('is drawn from at least 1,200 words of the word list, excluding unpleasant words such as "obituary"', () => {
    const codes = Array.from({ length: CODE_WORDS.length }, (_, i) =>
      newCode({ next: () => 0, bytes: () => Buffer.from(i.toString(16).padStart(12, '0'), 'hex') })
    )
    const drawn = new Set(codes.flatMap(({ secret }) => secret.split('-')))
    assert.ok(drawn.size >= 1_200 && drawn.isSubsetOf(new Set(CODE_WORDS)))
    assert.ok(!drawn.has('leukemia') && !drawn.has('obituary'))
    assert.equal(parseSendCode('0000-fox-leukemia-obituary').secret, 'leukemia-obituary')
  })

  it('never parses to a different code if a word has one typo: the parser corrects the word or rejects the code', () => {
    for (const word of CODE_WORDS.filter((_, i) => i % 40 === 0)) {
      const swapped = `${word[1]}${word[0]}${word.slice(2)}`
      for (const typo of [word.slice(1), `${word}x`, `q${word.slice(1)}`, swapped]) {
        try {
          assert.equal(parseSendCode(`0000-fox-fox-${typo}`).secret, `fox-${word}`)
        } catch (error) {
          assert.ok(error instanceof CodeError, `${typo} for ${word}: ${error}`)
        }
      }
    }
  })

  it('is rejected with a specific error message if it is invalid', () => {
    for (const text of ['482-apricot-fox-violin', '4821-apricot-fox', '4821-apricot-fox-violin-fox-fox'])
      assert.throws(() => parseSendCode(text), /4 digits and 3 words, such as 4821-apricot-fox-violin/)
    assert.throws(
      () => parseSendCode('4821-apricot-fox-philharmonic'),
      /"philharmonic" is not a valid code word/
    )
  })

  it('has two swapped letters in a word corrected only if that word has no other typo', () => {
    assert.equal(parseSendCode('4821-apricot-ofx-officex').secret, 'fox-office')
    assert.throws(() => parseSendCode('4821-apricot-violin-ofanythingx'), CodeError)
  })

  it('is not confused with a row number, a cid, a link or a path', () => {
    const others = [
      '7',
      '4821',
      'bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy',
      'p2p:bafk+p=ip4/1'
    ]
    for (const text of [...others, '/ipfs/bafk', 'Qm12 ab', '']) assert.equal(isCode(text), false, text)
  })
})
