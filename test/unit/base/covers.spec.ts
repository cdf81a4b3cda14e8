import assert from 'node:assert/strict'
import { mimeType } from '../../../src/adapters/files/share/mime-type.ts'
import { coverArtCandidates, folderKind } from '../../../src/base/covers.ts'

function childrenIn(paths: string[], folder: string) {
  const names = paths.flatMap(path =>
    path.startsWith(`${folder}/`) ? path.slice(folder.length + 1).replace(/\/.*/, '/') : []
  )
  return [...new Set(names)].sort().map(name => ({
    path: `${folder}/${name.replace('/', '')}`,
    mime: name.endsWith('/') ? 'inode/directory' : mimeType(name)
  }))
}

async function coverOf(files: string, folder = 'M/A'): Promise<string | undefined> {
  const paths = files.split(', ').map(path => `M/A/${path}`)
  const covers = coverArtCandidates(folder, childrenIn(paths, folder), async path => childrenIn(paths, path))
  return (await covers.next()).value?.path.slice('M/A/'.length)
}

function kindOf(files: string): ReturnType<typeof folderKind> {
  const paths = files.split(', ').map(path => `A/${path}`)
  return folderKind('A', childrenIn(paths, 'A'), async path => childrenIn(paths, path))
}

describe('the cover of a folder', () => {
  for (const [files, expected, folder] of [
    ['1.mp3, Cover Back.jpg, Cover Front.jpg', 'Cover Front.jpg'],
    ['1.mp3, AlbumArtSmall.jpg, AlbumArt_{0A}_Large.jpg, Folder.jpg', 'Folder.jpg'],
    ['1.mp3, back.jpg, Artwork/cd.jpg, Artwork/front.png', 'Artwork/front.png'],
    ['1.mp3, Discovery.jpg, Waterfront.jpg', '1.mp3'],
    ['1-CD/1.mp3, 2-CD/1.mp3, cover.jpg', 'cover.jpg', 'M/A/1-CD'],
    ['CD1/1.mp3, Scans/frontcover.jpg', 'Scans/frontcover.jpg', 'M/A/CD1'],
    ['CD1/1.mp3, CD1/folder.jpg, CD2/1.mp3', 'CD1/folder.jpg'],
    ['CD1/1.flac, CD2/1.flac', 'CD1/1.flac'],
    ['Album/1.mp3, folder.jpg', 'Album/1.mp3', 'M/A/Album'],
    ['IMG_1.heic, IMG_2.jpg, IMG_3.jpg, clip.mp4', 'IMG_2.jpg'],
    ['a.pdf, b.pdf, diagram.png', undefined],
    ['Album/1.mp3, Album/cover.jpg, Other/1.mp3', undefined]
  ] as const)
    it(`is ${expected} for the folder ${folder ?? 'M/A'}, given the files ${files}`, async () => {
      assert.equal(await coverOf(files, folder), expected)
    })
})

describe('the media kind of a folder (audio, image, video or document)', () => {
  it('is derived from the types of its files, including the files in disc subfolders such as CD1', async () => {
    assert.deepEqual(
      await Promise.all(
        [
          '1.mp3, a.jpg, b.jpg, a.log',
          'CD1/1.mp3',
          'a.jpg, b.mp4, c.jpg',
          'a.mkv, a.srt',
          'a.pdf, b.docx',
          'x/1.mp3, y/1.mp3, 1.mp3'
        ].map(kindOf)
      ),
      ['audio', 'audio', 'image', 'video', 'document', undefined]
    )
    assert.equal(await folderKind('A', [], async () => []), undefined)
  })

  it('is not audio if subfolders with the names of discs have no audio', async () => {
    assert.equal(await kindOf('CD4/a.fcs, CD8/a.fcs'), undefined)
    assert.equal(await coverOf('CD4/gate.png, CD8/gate.png'), undefined)
  })
})
