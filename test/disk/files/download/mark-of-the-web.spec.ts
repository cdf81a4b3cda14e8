import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { MarkOfTheWeb } from '../../../../src/adapters/files/download/mark-of-the-web.ts'
import { diskPartFiles } from '../../../../src/adapters/files/index.ts'
import { IS_WINDOWS } from '../../../support/platform.ts'
import { temporaryFolder } from '../temporary.ts'

describe('the Mark of the Web on a downloaded file', () => {
  it('is written on Windows as a Zone.Identifier stream that names the Internet zone', async () => {
    await using folder = await temporaryFolder()
    const path = await folder.write('a.exe')
    assert.deepEqual(new MarkOfTheWeb({ platform: 'win32', listFolder: () => ['a.exe'] }).mark([path]), [])
    assert.equal(await readFile(`${path}:Zone.Identifier`, 'utf8'), '[ZoneTransfer]\r\nZoneId=3\r\n')
  })

  it('leaves no extra file on a file system without alternate data streams', async () => {
    await using folder = await temporaryFolder()
    const paths = [await folder.write('a'), await folder.write('b')]
    const failures = new MarkOfTheWeb({
      platform: 'win32',
      listFolder: () => ['a', 'a:Zone.Identifier']
    }).mark(paths)
    assert.match(failures.join(), /no alternate data streams/)
    assert.deepEqual(await readdir(folder.path), ['a', 'b'])
  })

  it('is set on macOS by one xattr quarantine command per batch of files, whose error is returned to the caller', () => {
    const commands: string[] = []
    const run = (program: string, args: string[]): void => {
      commands.push([program, ...args].join(' '))
      throw new Error('not permitted')
    }
    assert.deepEqual(new MarkOfTheWeb({ platform: 'linux', run }).mark(['/a']), [])
    assert.deepEqual(new MarkOfTheWeb({ platform: 'darwin', run }).mark(['/a', '/b']), ['not permitted'])
    assert.match(
      commands.join(),
      /^\/usr\/bin\/xattr -w com.apple.quarantine 0081;[\da-f]+;p2pnode; \/a \/b$/
    )
  })

  it("is applied without changing the file's modification time or leaving extra files in the folder", async () => {
    await using folder = await temporaryFolder()
    const errors: unknown[] = []
    const files = diskPartFiles(undefined, error => errors.push(error))
    const [target, attributes] = [folder.join('a'), { modified: 1e12 }]
    await files.finalizeSmallFiles([
      { id: '0123abcd', target, onExists: 'fail', bytes: Buffer.from('x'), attributes }
    ])
    await files.stop()
    assert.deepEqual(await readdir(folder.path), ['a'])
    assert.equal((await files.stat(target))?.mtimeMs, 1e12)
    if (IS_WINDOWS && errors.length === 0)
      assert.match(await readFile(`${target}:Zone.Identifier`, 'utf8'), /ZoneId=3/)
  })
})
