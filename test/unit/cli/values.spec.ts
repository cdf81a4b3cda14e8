import assert from 'node:assert/strict'
import { parseDurationMs, parseInteger } from '../../../src/cli/input/values.ts'
import type { CliError } from '../../../src/client/errors.ts'
import {
  parseChoice,
  parseHostPort,
  parseMultiaddr,
  parseRate,
  parseSizeBytes,
  parseYesNo
} from '../../../src/node/api/typed-values.ts'

const HOUR = 3_600_000

describe('option value parsing', () => {
  const durations: [string, number | undefined][] = [
    ['10', 10_000],
    ['10s', 10_000],
    ['1.5m', 90_000],
    ['1h', HOUR],
    ['250ms', 250],
    ['0', undefined],
    ['-5', undefined],
    ['2h', undefined],
    ['soon', undefined],
    ['', undefined]
  ]
  for (const [text, ms] of durations) {
    it(`parses the duration ${JSON.stringify(text)} as ${ms ?? 'invalid'}`, () => {
      if (ms === undefined) assert.throws(() => parseDurationMs('--timeout', text, HOUR))
      else assert.equal(parseDurationMs('--timeout', text, HOUR), ms)
    })
  }

  const sizes: [string, number | undefined][] = [
    ['0', 0],
    ['10', 10],
    ['10B', 10],
    ['10MB', 10_000_000],
    ['10m', 10_000_000],
    ['1.5GiB', 1_610_612_736],
    ['10 KiB', 10_240],
    ['10iB', undefined],
    ['-1', undefined],
    ['9999PB', undefined],
    ['big', undefined]
  ]
  for (const [text, bytes] of sizes) {
    it(`parses the size ${JSON.stringify(text)} as ${bytes ?? 'invalid'}`, () => {
      if (bytes === undefined) assert.throws(() => parseSizeBytes('--pledge', text))
      else assert.equal(parseSizeBytes('--pledge', text), bytes)
    })
  }

  it('refuses a rate that may mean bits, and gives both spellings in bytes', () => {
    for (const text of ['8Mb/s', '8Mb', '8 Mbps', '8mbit/s'])
      assert.throws(() => parseRate('--upload-rate', text), /write 1MB\/s .* or 8MB\/s /, text)
    for (const text of ['800Kb', '800kb/s'])
      assert.throws(() => parseRate('--upload-rate', text), /write 100KB\/s .* or 800KB\/s /, text)
    for (const text of ['8MB/s', '8M', '8mb', '8000kB/s']) assert.equal(parseRate('--upload-rate', text), 8e6)
  })

  const addresses: [string, { host: string; port: number } | undefined][] = [
    ['127.0.0.1:4800', { host: '127.0.0.1', port: 4_800 }],
    ['localhost:0', { host: 'localhost', port: 0 }],
    ['[::1]:80', { host: '::1', port: 80 }],
    ['4900', { host: '127.0.0.1', port: 4_900 }],
    ['::1:80', undefined],
    ['localhost', undefined],
    ['localhost:65536', undefined],
    ['http://localhost:1', undefined]
  ]
  for (const [text, expected] of addresses) {
    it(`parses the API address ${text} as ${JSON.stringify(expected) ?? 'invalid'}`, () => {
      if (expected === undefined) assert.throws(() => parseHostPort('--api', text))
      else assert.deepEqual(parseHostPort('--api', text), expected)
    })
  }

  it('includes the field, the value and a valid example in the error', () => {
    const field = (error: CliError) => {
      assert.equal(error.code, 'bad-input')
      assert.equal(error.field, 'ttl')
      assert.match(error.message, /--ttl.*1 to 7.*"8".*for example: 4/)
      return true
    }
    assert.throws(() => parseInteger('--ttl', '8', { min: 1, max: 7 }), field)
    assert.throws(() => parseInteger('--ttl', '1e0', { min: 1, max: 7 }))
    assert.throws(() => parseChoice('--strategy', 'fast', ['auto', 'flood']), /auto, flood/)
  })

  const ID = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'
  const nodes: [string, string | undefined][] = [
    ['/ip4/1.2.3.4/tcp/1', '/ip4/1.2.3.4/tcp/1'],
    ['192.168.1.20', '/ip4/192.168.1.20/tcp/4801'],
    ['192.168.1.20:80\r', '/ip4/192.168.1.20/tcp/80'],
    ['fd00::1', '/ip6/fd00::1/tcp/4801'],
    ['[::1]:80', '/ip6/::1/tcp/80'],
    ['ana.local', '/dns/ana.local/tcp/4801'],
    ['localhost', '/dns/localhost/tcp/4801'],
    ['ana:80', '/dns/ana/tcp/80'],
    [ID, `/p2p/${ID}`],
    ...[
      'ana',
      '4801',
      '1.2.3',
      '1.2.3.4:65536',
      '1.2.3.4:',
      'ana~vzBHj',
      '[ana]:80',
      'http://ana:80/files'
    ].map(text => [text, undefined] as [string, undefined]),
    ...['', '/', '/ip4', 'x/ip4/1'].map(text => [text, undefined] as [string, undefined])
  ]
  for (const [text, address] of nodes) {
    it(`parses ${JSON.stringify(text)} as ${address === undefined ? 'an invalid node address' : `the node address ${address}`}`, () => {
      if (address !== undefined) assert.equal(parseMultiaddr('address', text, ''), address)
      else
        assert.throws(
          () => parseMultiaddr('address', text, '1.2.3.4'),
          /address must be HOST:PORT.*1\.2\.3\.4/
        )
    })
  }

  it('parses boolean values', () => {
    assert.deepEqual(
      ['1', 'yes', 'TRUE', '0', 'off', '', undefined].map(text => parseYesNo('X', text)),
      [true, true, true, false, false, undefined, undefined]
    )
    assert.throws(() => parseYesNo('X', 'maybe'))
  })
})
