import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MAX_FOLLOWED_FILES } from '../../src/node/files/download/jobs/folder-changes.ts'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { IS_SOAK } from './soak.ts'

const LONG = { within: 900_000 }
const FILES = IS_SOAK ? 200_000 : 5_000

function fill(root: string, from: number, to: number): void {
  for (let i = from; i < to; i++) {
    const folder = join(root, `${Math.floor(i / 500)}`)
    if (i % 500 === 0) mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, `${i}.txt`), `file ${i}`)
  }
}

describe(`A followed folder of ${FILES} files`, () => {
  it(`mirrors the publisher's edits and deletions${IS_SOAK ? ', refuses a folder version above the file limit' : ''}, and can be limited to a subfolder`, async function () {
    if (process.platform === 'win32') this.skip()
    await using net = await Testnet.start({ nodes: 2, isolation: 'process' })
    const [author, follower] = [net.node(0), net.node(1)]
    const original = join(net.folder, 'Archive')
    fill(original, 0, FILES)
    await author.share(original)
    const { link } = await eventually(() => author.link(original), LONG)
    const { path } = await follower.follow({ target: link })
    const reaches = (state: string, index = 0) =>
      eventually(async () => assert.equal((await follower.follows())[index]?.state, state), LONG)
    await reaches('up-to-date')

    rmSync(join(original, '9/4999.txt'))
    writeFileSync(join(original, '6/3000.txt'), 'changed')
    await eventually(() => assert.equal(readFileSync(join(path, '6/3000.txt'), 'utf8'), 'changed'), LONG)
    await reaches('up-to-date')
    execFileSync('diff', ['-r', '-x', '.p2pnode-trash', original, path])

    if (IS_SOAK) {
      // Added in one step, so that the follower does not fetch the versions in between.
      fill(join(net.folder, 'more'), FILES, MAX_FOLLOWED_FILES + 2)
      renameSync(join(net.folder, 'more'), join(original, 'more'))
      await reaches('failed')
      assert.match((await follower.follows())[0]?.error ?? '', /Archive has more than 250,000 files.*--only/)
    }

    const part = await follower.follow({ target: link, only: ['7/**'], output: join(net.folder, 'Part') })
    await reaches('up-to-date', 1)
    assert.equal(readdirSync(join(part.path, '7')).length, 500)
  })
})
