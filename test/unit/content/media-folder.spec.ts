import assert from 'node:assert/strict'
import { mimeType } from '../../../src/adapters/files/share/mime-type.ts'
import { commonFolderOf, mediaKindOf } from '../../../src/content/index.ts'

describe('a new folder', () => {
  for (const [folder, names, kind] of [
    ['Music/Static', 'CD1/1.mp3 Bonus/1.mp3 clip.mp4 rip.log', 'album'],
    ['Music/Larks', 'Meadow/1.mp3 bio.txt', undefined],
    ['Work/game', 'beep.wav src/main.ts', undefined],
    ['Work/game/assets/img', 'hero.png', undefined],
    ['Work/run', 'plot.png analysis.py', undefined],
    ['Lab/Flow', 'CD4/gate.png CD8/gate.png', undefined],
    ['img', '1.jpg 1.cr2 2.mov route.gpx', 'photos']
  ] as const)
    it(`is ${kind ?? 'not media'} at ${folder}, with ${names}`, () => {
      const files = names.split(' ').map(path => ({ path, mime: mimeType(path) }))
      assert.equal(mediaKindOf(folder, files), kind)
    })

  it('is not the common folder of a sibling whose name starts with its own', () => {
    assert.equal(commonFolderOf('C/Week 1', 'C/Week 10/data'), 'C')
    assert.equal(commonFolderOf('C/Week 1/data', 'C/Week 1'), 'C/Week 1')
  })
})
