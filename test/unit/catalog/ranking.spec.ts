import assert from 'node:assert/strict'
import { parseQuery } from '../../../src/catalog/query-text.ts'
import { rank } from '../../../src/catalog/ranking.ts'
import { entry } from './fixtures.ts'

describe('rank', () => {
  const ranked = (text: string, paths: string[]) =>
    rank(
      parseQuery(text, 0),
      paths.map(path => ({ entry: entry(path) }))
    ).map(hit => hit.entry.path)

  const cases: Array<{ name: string; text: string; best: string; other: string }> = [
    {
      name: 'a match in the file name before a match in a folder name',
      text: 'beach',
      best: 'x/beach 1.jpg',
      other: 'beach 2/x 1.jpg'
    },
    {
      name: 'a name that contains all query words before a name that lacks a query word',
      text: 'red sea',
      best: 'a/b red sea.txt',
      other: 'red/sea.txt'
    },
    {
      name: 'words in query order before words in another order',
      text: 'red sea',
      best: 'red sea a b.txt',
      other: 'sea red.txt'
    },
    {
      name: 'a shorter matching name before a longer matching name',
      text: 'sea',
      best: 'x/sea.txt',
      other: 'sea of red.txt'
    },
    {
      name: 'a shorter name first, even if its words split into more parts',
      text: 'sea',
      best: 'x/sea S01E02.txt',
      other: 'sea a b.txt'
    },
    {
      name: 'a partial-word match in the name before a match in the path',
      text: 'summer',
      best: 'x/SummerPlan.txt',
      other: 'summer days/x.txt'
    },
    {
      name: 'an exact file name before an exact folder name',
      text: 'red sea',
      best: 'x/Red Sea.jpg',
      other: 'red sea/a.jpg'
    },
    {
      name: 'an exact folder name before a name with the words in order',
      text: 'red sea',
      best: 'x/Red_Sea/y/z.jpg',
      other: 'red sea 2.jpg'
    },
    {
      name: 'a file whose folder name has the query words in order before a file whose own name has them out of order',
      text: 'red sea',
      best: 'the red sea in 1999/z.jpg',
      other: 'sea red.jpg'
    },
    {
      name: 'an exact song title with a track number prefix before a name with an extra word',
      text: 'red sea',
      best: 'z/1-03 Red Sea.mp3',
      other: 'red sea b.mp3'
    },
    {
      name: 'a file whose folder name and title consist of the query words before a name with additional words',
      text: 'cure love song',
      best: 'z/Cure/07 Love Song.mp3',
      other: 'cure for a song of love.mp3'
    },
    {
      name: 'the queried extension before other extensions',
      text: 'sea.mp3',
      best: 'z/sea.mp3',
      other: 'mp3/sea.jpg'
    },
    {
      name: 'an exact name first, regardless of how its number is written',
      text: 'lab 3',
      best: 'z/Lab03.pdf',
      other: 'lab 3 notes.pdf'
    },
    {
      name: 'the queried spelling before other spellings',
      text: 'lab 3',
      best: 'z/lab 3.pdf',
      other: 'Lab03.pdf'
    },
    {
      name: 'an exact name first, treating "&" as "and"',
      text: 'salt and pepper',
      best: 'z/Salt & Pepper.pdf',
      other: 'salt and pepper b.pdf'
    },
    {
      name: 'an exact name first if the query repeats words',
      text: 'new york new york',
      best: 'z/New York, New York.mp3',
      other: 'new york.mp3'
    }
  ]
  for (const { name, text, best, other } of cases) {
    it(`puts ${name}`, () => {
      assert.deepEqual(ranked(text, [other, best]), [best, other])
    })
  }

  it('treats each name in a multi-artist tag as a separate tag value', () => {
    const hits = [entry('a/ravel remix.mp3'), { ...entry('b/1.mp3'), tags: { artist: 'Argerich; Ravel' } }]
    assert.equal(
      rank(
        parseQuery('ravel', 0),
        hits.map(each => ({ entry: each }))
      )[0]?.entry.path,
      'b/1.mp3'
    )
  })

  it('breaks ties by path', () => {
    assert.deepEqual(ranked('sea', ['b/sea', 'a/sea', 'c/sea']), ['a/sea', 'b/sea', 'c/sea'])
  })

  it('keeps the input order, newest first, for a query without words', () => {
    assert.deepEqual(ranked('newer:7d', ['b', 'a', 'c']), ['b', 'a', 'c'])
  })

  it('keeps an album in track order, regardless of title length', () => {
    const album = [
      'abbey road/01 come together.mp3',
      'abbey road/02 something.mp3',
      'abbey road/03 maxwell s.mp3'
    ]
    assert.deepEqual(ranked('abbey road', album.toReversed()), album)
  })
})
