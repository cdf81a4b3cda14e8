/**
 * The duration and bitrate of tracks from a real encoder.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, statSync } from 'node:fs'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from '../network/local-nodes.ts'

const hasEncoder = spawnSync('ffmpeg', ['-version']).status === 0
/** Thirty seconds that begin with silence. */
const SOURCE = [
  '-f',
  'lavfi',
  '-i',
  'anoisesrc=d=28,adelay=2000',
  '-metadata',
  'track=3/9',
  '-metadata',
  'disc=2'
]
const KNOWN = {
  'vorbis.ogg': '-c:a libvorbis',
  'opus.opus': '-c:a libopus',
  'constant.mp3': '-b:a 128k -write_xing 0 -ar 44100',
  'low.mp3': '-b:a 32k -write_xing 0 -ar 22050',
  'variable.mp3': '-q:a 4',
  'average.mp3': '-abr 1 -b:a 128k',
  'aac.m4a': '',
  'lossless.flac': ''
}
const UNKNOWN = { 'headless.mp3': '-q:a 4 -write_xing 0', 'raw.aac': '' }

describe(`the audio metadata of a track${hasEncoder ? '' : ' [skipped: no ffmpeg in PATH]'}`, () => {
  it('has the correct duration and bitrate, or none if unknown, and the disc and track number', async function () {
    if (!hasEncoder) this.skip()
    await using net = await LocalNodes.onLoopback()
    mkdirSync(net.path('Music'))
    for (const [name, flags] of Object.entries({ ...KNOWN, ...UNKNOWN }))
      execFileSync('ffmpeg', [
        '-v',
        'error',
        ...SOURCE,
        ...flags.split(' ').filter(Boolean),
        net.path(`Music/${name}`)
      ])
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await ana.cli('share', '--wait', '--tags', net.path('Music'))
    await eventually(async () => {
      const { items } = await ben.api.list({ place: 'ana', path: 'Music' }, new AbortController())
      assert.equal(items.length, 10)
      for (const { name, duration, bitrate, disc, track } of items) {
        const real = (8 * statSync(net.path(`Music/${name}`)).size) / 30
        if (name in UNKNOWN) assert.deepEqual([duration, bitrate], [undefined, undefined], name)
        else
          assert.ok(
            duration === 30 && Math.abs(bitrate! / real - 1) < 0.1,
            `${name}: ${duration} s, ${bitrate} of ${real}`
          )
        if (name !== 'raw.aac') assert.deepEqual([disc, track], [2, 3], name)
      }
    }, WITHIN)
  })
})
