/**
 * Writes the overlapping libraries that the screenshots show. The titles are invented, and the tracks are
 * silent.
 */
import type { Page } from 'playwright-core'
import { docx, pdf, pptx, xlsx } from '../../test/support/documents.ts'
import { writeFiles } from '../../test/support/page-samples.ts'
import { taggedMp3 } from '../../test/support/tagged-mp3.ts'
import { cover, landscape } from './artwork.ts'

const ALBUMS: ReadonlyArray<[artist: string, title: string, owners: string[]]> = [
  ['The Marmalade Kites', 'Harbour Lights', ['ana', 'cleo']],
  ['The Marmalade Kites', 'Paper Weather', ['ana', 'ben']],
  ['The Marmalade Kites', 'Live at the Boathouse', ['dev']],
  ['The Marmalade Kites', 'North of Sunday', ['ana', 'cleo', 'dev']],
  ['The Marmalade Kites', 'A Year of Small Rooms', ['cleo']],
  ['Inés Valcorba', 'Salt and Almonds', ['ana']],
  ['Tern Valley Trio', 'The Long Thaw', ['cleo', 'dev']],
  ['Odile Ferrant', 'Night Tram', ['cleo']],
  ['Copper Heron', 'Slow Orbit', ['ben']]
]
const TRACKS = [
  'Last Ferry Home',
  'Salt on the Window',
  'Lanterns at Low Tide',
  'The Pilot’s Daughter',
  'Morning Nets',
  'Borrowed Bicycle',
  'Rain over Mill Street',
  'Postcard, Unsent',
  'Winter Timetable'
]
const MP3_FRAMES_PER_SECOND = 38

/** @param canvas - a blank page, which renders the covers */
export async function writeMusic(folder: string, owner: string, canvas: Page): Promise<string> {
  for (const [seed, [artist, album, owners]] of ALBUMS.entries()) {
    if (!owners.includes(owner)) continue
    const files: Record<string, Buffer> = { 'cover.jpg': await toJpeg(cover(seed, artist, album), canvas) }
    for (const [i, title] of TRACKS.slice(0, 5 + ((seed * 3) % 5)).entries()) {
      const seconds = 170 + ((seed * 53 + i * 37) % 120)
      const tags = { artist, album, title, track: String(i + 1) }
      files[`0${i + 1} ${title}.mp3`] = taggedMp3(tags, seconds * MP3_FRAMES_PER_SECOND)
    }
    await writeFiles(`${folder}/${artist}/${album}`, files)
  }
  return folder
}

/** Writes `count` pictures, numbered from `first`. */
export async function writePhotos(
  folder: string,
  first: number,
  count: number,
  canvas: Page
): Promise<string> {
  for (let number = first; number < first + count; number++)
    await writeFiles(folder, { [`IMG_${number}.jpg`]: await toJpeg(landscape(number), canvas) })
  return folder
}

/** Writes a project that differs from the other students' in one file. */
/** The documents of a course, by owner. Most of them mention a finger table. */
export const COURSE: Record<string, Record<string, string | Buffer>> = {
  'Marta Ruiz': {
    'Course/Lectures/Lecture 7 - Chord.pdf': pdf([
      'Chord',
      'Consistent hashing',
      'Each node keeps a finger table with m entries, so a lookup halves the distance.'
    ]),
    'Course/Lectures/Lecture 8 - Kademlia.pptx': pptx([
      'Kademlia',
      'Unlike a finger table, a bucket holds several contacts for each range of distances.'
    ]),
    'Course/Exercises/Sheet 4.docx': docx([
      'Draw the finger table of node 8 after node 26 has joined the ring.'
    ]),
    'Course/Labs/finger-table.py': 'def successor(key):\n    raise NotImplementedError\n'
  },
  'Carla Núñez': {
    'Notes/Week 7.md': 'A stale finger table makes a lookup slower, but never wrong.\n',
    'Notes/Hop counts.xlsx': xlsx(['Lookups with a complete finger table take 5 hops on average'])
  }
}

async function toJpeg(svg: string, canvas: Page): Promise<Buffer> {
  await canvas.setContent(svg)
  return await canvas.locator('svg').screenshot({ type: 'jpeg', quality: 95 })
}
