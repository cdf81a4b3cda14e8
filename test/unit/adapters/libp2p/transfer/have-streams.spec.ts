import assert from 'node:assert/strict'
import { encodeFrame, FrameStream } from '../../../../../src/adapters/libp2p/streams.ts'
import { reportPieces, watchPieces } from '../../../../../src/adapters/libp2p/transfer/have-streams.ts'
import { PieceLog } from '../../../../../src/node/files/download/sources/piece-log.ts'
import { encodeFileMessage, type FileMessage, type PieceRun } from '../../../../../src/wire/file-message.ts'
import * as pb from '../../../../../src/wire/generated/file.js'
import { closePairs, MAX_FRAME_BYTES, pair } from '../stream-pair.ts'

const ROOT = 'bafkreidgvpkjawlxz6sffxzwgooowe5yt7i6wsyg236mfoks77nywkptdq'
const { signal } = new AbortController()

describe('the `have` protocol', () => {
  afterEach(closePairs)

  async function watch(log: PieceLog, onPieces: (runs: readonly PieceRun[]) => void, isAllowed = () => true) {
    const [far, near] = await pair()
    const serving = reportPieces(near, signal, {
      pieceLogOf: () => ({ log, isAllowed }),
      has: async () => false
    })
    const frames = new FrameStream(far, { maxFrameBytes: MAX_FRAME_BYTES })
    const outcome = await watchPieces(frames, ROOT, { total: log.total, onPieces, signal })
    await serving
    return outcome
  }

  it('reports the available pieces, then each new piece, until the download is complete', async () => {
    const log = new PieceLog(4)
    for (const piece of [1, 2]) log.add(piece)
    const later = [0, 3]
    const reports: unknown[] = []
    const outcome = await watch(log, runs => {
      reports.push(runs.map(({ first, count }) => [first, count]))
      if (later.length > 0) log.add(later.shift()!)
    })
    assert.deepEqual([outcome, reports], [{ kind: 'complete' }, [[[1, 2]], [[0, 1]], [[3, 1]]]])
  })

  it('ends when the download stops', async () => {
    const log = new PieceLog(4)
    assert.deepEqual(await watch(log, () => log.close()), { kind: 'ended' })
  })

  it('reports nothing more to a peer that has lost its access', async () => {
    const log = new PieceLog(4)
    let reports = 0
    assert.deepEqual(
      await watch(
        log,
        () => log.add(reports++),
        () => reports === 0
      ),
      { kind: 'ended' }
    )
    assert.equal(reports, 1)
  })

  it('does not treat a stream that ends before its request as malformed', async () => {
    const [far, near] = await pair()
    await far.close()
    await reportPieces(near, signal, { pieceLogOf: () => undefined, has: async () => false })
  })

  const pieces = (total: number, ...runs: PieceRun[]) =>
    encodeFileMessage({ type: 'pieces', id: 1, total, runs })
  const INVALID_REPORTS: Record<string, Uint8Array[]> = {
    'a wrong piece count': [pieces(11)],
    'repeated reports of the same pieces': [
      pieces(10, { first: 0, count: 9 }),
      pieces(10, { first: 0, count: 9 })
    ],
    'empty reports': [pieces(10), pieces(10)],
    'a run beyond the end': [
      pb.FileMessage.encode({ pieces: { id: 1, total: 10, runs: [{ first: 9, count: 2 ** 31 }] } })
    ],
    'a message of the wrong type': [
      encodeFileMessage({ type: 'sources', id: 1, sources: [] } satisfies FileMessage)
    ]
  }
  for (const [what, messages] of Object.entries(INVALID_REPORTS))
    it(`refuses ${what}`, async () => {
      const [far, near] = await pair()
      for (const message of messages) far.send(encodeFrame(message))
      const watching = watchPieces(near, ROOT, { total: 10, onPieces: () => undefined, signal })
      await assert.rejects(watching, { name: /^(Source|Wire)Error$/ })
    })
})
