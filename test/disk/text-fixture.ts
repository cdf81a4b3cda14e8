/**
 * Helpers for searching the text of a `ShareFixture`'s shares.
 */
import { parseQuery } from '../../src/catalog/index.ts'
import type { Share } from '../../src/node/api/api.ts'
import type { CollectionText } from '../../src/node/network/library/text-ports.ts'
import { searchText, type TextStep } from '../../src/node/network/library/text-search.ts'
import type { Passage } from '../../src/wire/passage.ts'
import type { ShareFixture } from './share-fixture.ts'

export interface TextHit extends Partial<Passage> {
  names: string[]
}

/** Writes files into a folder, shares it with its text, and waits for the text. */
export async function shareDocuments(
  fixture: ShareFixture,
  files: Record<string, string | Uint8Array>,
  folder = 'docs'
): Promise<Share> {
  await Promise.all(
    Object.entries(files).map(([name, content]) => fixture.folder.write(`${folder}/${name}`, content))
  )
  const { id } = await fixture.shares.share(fixture.folder.join(folder), { text: true, secrets: true })
  await fixture.scan()
  return await fixture.shares.find(id)
}

export function textOf(fixture: ShareFixture, share: Pick<Share, 'id'>): CollectionText {
  return fixture.library.collections('owner').find(({ id }) => id === share.id)!.text!
}

/** Yields every step of a search. */
export function* textSteps(index: CollectionText, text: string, limit = 10): Generator<TextHit[]> {
  const query = parseQuery(`text:${text}`, 0)

  for (let cursor: string | undefined = ''; cursor !== undefined;) {
    const step: TextStep<unknown> = searchText([{ id: 'share', text: index }], query, { limit, cursor })
    yield step.found.map(({ entry }) => ({ names: [entry.name], ...entry.passage }))
    cursor = step.cursor
  }
}

export function textHits(index: CollectionText, text: string): TextHit[] {
  return [...textSteps(index, text)].flat().map(({ score: _, ...hit }) => hit)
}

/** Returns the sorted names of the matching files, each with its page if it has one. */
export function found(index: CollectionText, text: string): string[] {
  return textHits(index, text)
    .flatMap(({ names, page }) => names.map(name => (page ? `${name}#${page}` : name)))
    .sort()
}
