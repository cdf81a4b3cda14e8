import assert from 'node:assert/strict'
import { once } from 'node:events'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { DataChannelConnection } from '../../../../../src/adapters/libp2p/reach/direct/data-channel-connection.ts'

const webrtc = await import('node-datachannel').catch(() => undefined)

describe(`DataChannelConnection${webrtc ? '' : ' [skipped: node-datachannel is not available]'}`, () => {
  it('aborts without an uncaught exception if streams are opened after its channel has closed', async function () {
    if (webrtc === undefined) this.skip()
    const { logger } = await createLibp2p({ start: false })
    const peer = new webrtc.PeerConnection('test', { iceServers: [], disableAutoNegotiation: true })
    const channel = peer.createDataChannel('test')
    const connection = new DataChannelConnection({
      channel,
      remoteAddr: multiaddr('/ip4/127.0.0.1/udp/1'),
      direction: 'outbound',
      log: logger.forComponent('test'),
      end: () => peer.close()
    })
    const muxer = yamux({ enableKeepAlive: false })().createStreamMuxer(connection)
    channel.close()
    await Promise.all([once(connection, 'close'), muxer.createStream(), muxer.createStream()])
    assert.equal(connection.status, 'aborted')
  })
})
