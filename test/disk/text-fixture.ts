/**
 * Helpers for searching the text of a `ShareFixture`'s shares.
 */
import { type ParsedQuery, parseQuery } from '../../src/catalog/index.ts'
import { queryWordsOf } from '../../src/catalog/words.ts'
import type { Share } from '../../src/node/api/api.ts'
import type { CollectionText } from '../../src/node/network/library/text-ports.ts'
import type { Passage } from '../../src/wire/passage.ts'
import type { ShareFixture } from './share-fixture.ts'

export interface TextHit extends Partial<Passage> {
  names: string[]
}

/** Parses the part of a query after `text:`, whose words keep their order and repeats. */
export function textQuery(text: string): ParsedQuery {
  const terms = text.split(' ').filter(term => !term.startsWith('-'))
  const words = terms.flatMap(term => (term.endsWith('*') ? term : queryWordsOf(term)))
  return { ...parseQuery(text, 0), words }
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

/** Yields every step of both rounds. */
export function* textSteps(index: CollectionText, text: string): Generator<TextHit[]> {
  const query = textQuery(text)

  for (const round of ['phrase', 'rest'] as const)
    for (let after: number | undefined, isLast = false; !isLast; ) {
      const step = index.search(query, { round, after })
      yield step.matches.map(({ entries, passage }) => ({
        names: entries.map(({ name }) => name),
        ...passage()
      }))
      after = step.matches.at(-1)?.position
      isLast = step.isLast
    }
}

export function textHits(index: CollectionText, text: string): TextHit[] {
  return [...textSteps(index, text)].flat().filter(hit => hit.text !== undefined)
}

/** Returns the sorted names of the matching files, each with its page if it has one. */
export function found(index: CollectionText, text: string): string[] {
  return textHits(index, text)
    .flatMap(({ names, page }) => names.map(name => (page ? `${name}#${page}` : name)))
    .sort()
}
