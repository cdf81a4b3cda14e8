/**
 * The tags of a music file. On the wire they are beside its entry, whose encoding is fixed by the hashes of pages.
 */
import type { Entry } from './entry.ts'
import { WireError } from './errors.ts'
import * as form from './form.ts'
import type * as pb from './generated/search.js'
import { MAX_TAG_BYTES } from './limits.ts'

export const TAG_FIELDS = ['artist', 'album', 'title'] as const
export type TagField = (typeof TAG_FIELDS)[number]
export type Tags = { [Field in TagField]?: string | undefined }

export interface TaggedEntry extends Entry {
  tags?: Tags | undefined
}

const TEXT = form.orEmpty(
  form.checked(form.text(MAX_TAG_BYTES), text => !text.includes('\0')),
  form.NO_BYTES
)
const TAGS = form.record<Tags, pb.Tags>({ artist: TEXT, album: TEXT, title: TEXT })

/** The texts that are present. */
export function tagTexts(tags: Tags | undefined): string[] {
  return tags === undefined ? [] : TAG_FIELDS.flatMap(field => tags[field] ?? [])
}

export function withTags(entry: Entry, tags: Tags | undefined): TaggedEntry {
  return tagTexts(tags).length === 0 ? entry : { ...entry, tags }
}

/** Adds `tags` to a message with one entry. */
export function besideEntry<Value extends { entry: TaggedEntry }, Wire extends { tags?: pb.Tags }>(
  message: form.Form<Value, Wire>
): form.Form<Value, Wire> {
  return {
    ...message,
    toWire(value, field) {
      const wire = message.toWire(value, field)
      return value.entry.tags === undefined ? wire : { ...wire, tags: TAGS.toWire(value.entry.tags, 'tags') }
    },
    fromWire(wire, field) {
      const value = message.fromWire(wire, field)
      return wire.tags == null
        ? value
        : { ...value, entry: withTags(value.entry, TAGS.fromWire(wire.tags, 'tags')) }
    }
  }
}

/** Adds `tags` to a message with up to `max` entries: none, or one for each entry. */
export function besideEntries<Value extends { entries: TaggedEntry[] }, Wire extends { tags: pb.Tags[] }>(
  max: number,
  message: form.Form<Value, Wire>
): form.Form<Value, Wire> {
  const list = form.list(TAGS, max)
  return {
    limits: { ...message.limits, tags: max },
    toWire(value, field) {
      const all = value.entries.some(({ tags }) => tags) ? value.entries.map(({ tags }) => tags ?? {}) : []
      return { ...message.toWire(value, field), tags: list.toWire(all, 'tags') }
    },
    fromWire(wire, field) {
      const value = message.fromWire(wire, field)
      const all = list.fromWire(wire.tags, 'tags')
      if (all.length === 0) return value
      if (all.length !== value.entries.length) throw new WireError({ code: 'malformed', field: 'tags' })
      return { ...value, entries: value.entries.map((entry, i) => withTags(entry, all[i])) }
    }
  }
}
