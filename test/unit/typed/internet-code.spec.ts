import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { withoutSecrets } from '../../../src/node/secrets.ts'
import { addressCid, dhtTopicOf, formatCode, newCode, parseSendCode } from '../../../src/send/index.ts'
import { parseTarget, rendezvousAddressesIn } from '../../../src/typed/parse-target.ts'

const LAN = '4821-apricot-fox-violin'
const INTERNET = '4821-apricot-laptop-fox-violin'

describe('an Internet code (the access phrase of a transfer beyond the LAN)', () => {
  it('has two words in its non-secret address and maps to a DHT topic, whereas a LAN code maps to no topic', () => {
    const code = newCode({ next: Math.random, bytes: length => randomBytes(length) }, 'internet')
    assert.deepEqual(parseSendCode(formatCode(code)), code)
    assert.deepEqual(parseSendCode(INTERNET), { address: '4821-apricot-laptop', secret: 'fox-violin' })
    assert.equal(dhtTopicOf(code)?.length, 32)
    assert.notEqual(addressCid(code), addressCid(parseSendCode(LAN)))
    assert.equal(dhtTopicOf(parseSendCode(LAN)), undefined)
  })

  for (const text of [
    INTERNET,
    INTERNET.toUpperCase(),
    ' 4821 apricot laptop fox violin\n',
    '4821, apricot, laptop, fox, violin',
    '4821-apricot-lpatop-fox-violn',
    '4821–apricot–laptop–fox–violin',
    `Run "p2pnode get ${INTERNET} --rendezvous dht.example.org:1" today.`,
    '> p2pnode get 4821-apricot-laptop-fox-\n> violin office'
  ])
    it(`is found in ${JSON.stringify(text)}`, () => {
      assert.deepEqual(parseTarget(text), { kind: 'code', text: INTERNET, isOneOfSeveral: false })
    })

  for (const text of [
    `${LAN} laptop`,
    `${LAN}\nlaptop`,
    `${LAN} - laptop`,
    `${LAN}—laptop`,
    `${LAN}.laptop`,
    `${LAN}%20laptop`,
    `${LAN}laptop`,
    `${LAN} --outside`,
    `${LAN}-thanks`,
    `laptop-${LAN}`,
    'use 4821 apricot fox violin laptop'
  ])
    it(`is not formed from a LAN code and adjacent text in ${JSON.stringify(text)}`, () => {
      assert.equal(parseTarget(text).text, LAN)
    })

  it('is chosen over a LAN code in the same text, and the parse result is flagged `isOneOfSeveral`', () => {
    assert.deepEqual(parseTarget(`${LAN} or ${INTERNET}`), {
      kind: 'code',
      text: INTERNET,
      isOneOfSeveral: true
    })
  })

  it('is fully redacted in logs, however it was typed', () => {
    for (const separator of ['-', ' ', '%20', '+'])
      assert.equal(withoutSecrets(`get ${INTERNET.replaceAll('-', separator)} failed`), 'get [hidden] failed')
    assert.equal(withoutSecrets('get 4821-apricot-laptop-fox-vviolinn'), 'get [hidden]')
    assert.equal(withoutSecrets(`get ${LAN} failed`), 'get [hidden] failed')
  })

  it('can be pasted inside a `get` command, and the parser then extracts that command’s --rendezvous addresses', () => {
    assert.deepEqual(
      rendezvousAddressesIn(`get ${INTERNET} --bootstrap a:1 --rendezvous b:2 --rendezvous=c:3`),
      ['b:2', 'c:3']
    )
  })
})
