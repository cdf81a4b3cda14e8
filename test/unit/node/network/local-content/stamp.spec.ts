import assert from 'node:assert/strict'
import { stableAttributesOfFsType } from '../../../../../src/adapters/os/disks.ts'
import { fileStampOf } from '../../../../../src/node/network/local-content/file-stamp.ts'

const FILE = { absolute: '/a', size: 5, mtimeNs: 6n, inode: 7n, birthtimeNs: 8n }

describe('A file stamp (size, times and inode number, used to detect changes)', () => {
  it('has the stored format, with a signed inode number', () => {
    assert.equal(fileStampOf(FILE), '5-6-7-8')
    assert.equal(fileStampOf({ ...FILE, inode: 2n ** 64n - 3n }), '5-6--3-8')
  })

  it('has only the size and mtime on a disk with unstable inode numbers', () => {
    assert.equal(fileStampOf({ ...FILE, isRenumbered: true }), '5-6')
  })

  const DISKS = [
    ['ext4', 'rw', true, true],
    ['ntfs3', 'rw', true, true],
    ['cifs', 'rw,serverino,mapposix', true, true],
    ['cifs', 'rw,mapposix', false, true],
    ['fuseblk', 'rw', false, true],
    ['fuse.sshfs', 'rw', false, true],
    ['vfat', 'rw', false, false],
    ['exfat', 'rw', false, false]
  ] as const
  for (const [type, options, inode, ctime] of DISKS)
    it(`uses only attributes that are stable on ${type} (${options})`, () =>
      assert.deepEqual(stableAttributesOfFsType(type, options), { inode, ctime }))
})
