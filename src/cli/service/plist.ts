/**
 * The subset of XML property lists that p2pnode writes: plist(5).
 */
import { escapeMarkup, unescapeMarkup } from '../../base/markup.ts'

type Value = string | boolean | readonly Value[] | { readonly [key: string]: Value }

export function plistText(root: Value): string {
  return `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
${element(root)}
</plist>
`
}

/** Reads an array of strings from a property list written by `plistText`. */
export function plistStrings(text: string, key: string): string[] {
  const [array = ''] = text.split(`<key>${key}</key>`)[1]?.split('</array>') ?? []
  return [...array.matchAll(/<string>([^<]*)<\/string>/g)].map(([, value = '']) => unescapeMarkup(value))
}

/** Reads a dictionary of strings from a property list written by `plistText`. */
export function plistDictionary(text: string, key: string): Record<string, string> {
  const [dictionary = ''] = text.split(`<key>${key}</key>`)[1]?.split('</dict>') ?? []
  const pairs = dictionary.matchAll(/<key>([^<]*)<\/key>\s*<string>([^<]*)<\/string>/g)
  return Object.fromEntries(pairs.map(([, name, value = '']) => [name, unescapeMarkup(value)]))
}

function element(value: Value): string {
  if (typeof value === 'boolean') return `<${value}/>`
  if (typeof value === 'string') return `<string>${escapeMarkup(value)}</string>`
  if (Array.isArray(value)) return ['<array>', ...value.map(element), '</array>'].join('\n')
  const entries = Object.entries(value).map(([key, each]) => `<key>${key}</key>${element(each)}`)
  return ['<dict>', ...entries, '</dict>'].join('\n')
}
