import assert from 'node:assert/strict'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseOptions } from '../../src/daemon/core/library-options.ts'

const FOLDERS = { data: 'data', downloads: 'got' }

describe('the parser of the library’s options', () => {
  it('accepts the same text as the command-line flags', () => {
    const options = parseOptions({
      ...FOLDERS,
      bootstrap: ['127.0.0.1:7000'],
      listen: 'localhost:0',
      shares: ['./music', '~/films'],
      relay: 'off',
      pledge: '1GB',
      pledgeFor: 'all',
      uploadRate: '2MB/s'
    })
    assert.deepEqual(options.bootstrap, ['/ip4/127.0.0.1/tcp/7000'])
    assert.deepEqual(options.listen, ['/ip4/127.0.0.1/tcp/0'])
    assert.deepEqual(options.shares, [resolve('music'), join(homedir(), 'films')])
    assert.deepEqual([options.relay, options.rates?.upload, options.downloads], [0, 2e6, resolve('got')])
    assert.deepEqual(options.pledge, { size: 1e9, forAll: true, peers: [] })
  })

  it('passes already parsed values through, including values that no command-line flag accepts', () => {
    const pledge = { size: 5, forAll: false, peers: ['12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'] }
    const options = parseOptions({
      ...FOLDERS,
      pledge,
      rates: { download: 100 },
      listen: [],
      lan: false,
      maxNeighbours: 2
    })
    assert.deepEqual(options.pledge, pledge)
    assert.deepEqual(
      [options.rates?.download, options.listen, options.lan, options.maxNeighbours],
      [100, [], false, 2]
    )
  })

  it('accepts host names, and names the invalid field in errors', () => {
    assert.deepEqual(
      parseOptions({ ...FOLDERS, bootstrap: ['my_nas', 'león.example', 'wss://nas'] }).bootstrap,
      ['/dns/my_nas/tcp/4801', '/dns/xn--len-hna.example/tcp/4801', '/dns/nas/tcp/443/tls/ws']
    )
    assert.throws(() => parseOptions({ ...FOLDERS, bootstrap: ['ana!'] }), {
      field: 'bootstrap',
      message: /HOST:PORT/
    })
    assert.throws(() => parseOptions({ data: 'data' } as typeof FOLDERS), {
      field: 'downloads',
      message: /must be a path/
    })
  })
})
