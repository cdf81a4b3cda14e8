import assert from 'node:assert/strict'
import { pathFilterFor } from '../../../../../src/node/files/saving/only-patterns.ts'

describe('the --only file filter', () => {
  const cases: Array<[patterns: string[] | undefined, path: string, wanted: boolean]> = [
    [undefined, 'a/b.txt', true],
    [['*.jpg'], 'b.jpg', true],
    [['*.jpg'], 'a/b/c.jpg', true],
    [['*.jpg'], 'a/b.jpeg', false],
    [['photos'], 'photos/a/b.jpg', true],
    [['photos/'], 'photos/a.jpg', true],
    [['photos/'], 'old/photos/a.jpg', true],
    [['photos'], 'photo', false],
    [['photos/*.jpg'], 'photos/a.jpg', true],
    [['photos/*.jpg'], 'photos/b/a.jpg', false],
    [['photos/*.jpg'], 'old/photos/a.jpg', false],
    [['photos/**/*.jpg'], 'photos/b/c/a.jpg', true],
    [['/a.txt'], 'a.txt', true],
    [['/a.txt'], 'b/a.txt', false],
    [['?.txt', '*.md'], 'x/README.md', true],
    [['*.[ch]'], 'src/main.c', true],
    [['*.jpg'], 'IMG_0001.JPG', true],
    [['Photos/*.JPG'], 'photos/a.jpg', true],
    [['caf\u00e9.txt'], 'cafe\u0301.txt', true],
    [['Film [2009].mkv'], 'films/Film [2009].mkv', true],
    [['Film [2009]*'], 'Film [2009] (cut).mkv', true],
    [['{1a2b} +(d).txt'], '{1a2b} +(d).txt', true],
    [['docs\\*.md'], 'docs/a.md', true]
  ]
  for (const [patterns, path, wanted] of cases) {
    it(`treats ${path} as ${wanted ? 'wanted' : 'left out'} (patterns: ${patterns?.join(' ') ?? 'none'})`, () => {
      assert.equal(pathFilterFor(patterns)(path), wanted)
    })
  }

  it('matches patterns against both the remote name and the sanitised local name', () => {
    for (const pattern of ['a:b.txt', 'a_b.txt', 'x?y/a:b.txt', 'x?y'])
      assert.equal(pathFilterFor([pattern])('x_y/a_b.txt', 'x?y/a:b.txt'), true, pattern)
    assert.equal(pathFilterFor(['a:c.txt'])('x_y/a_b.txt', 'x?y/a:b.txt'), false)
  })
})
