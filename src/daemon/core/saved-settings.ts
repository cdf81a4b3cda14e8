/**
 * Settings that `config set` and the web interface save in the data folder. A flag, a variable or a config
 * file overrides them.
 */

import { homedir } from 'node:os'
import { isAbsolute, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import { JsonFile, type StateFileOptions } from '../../adapters/files/common/state-files.ts'
import { ensureFolderDurably } from '../../adapters/files/common/sync-folder.ts'
import { nodeOfFolder } from '../../adapters/system/group-node-folders.ts'
import { whyNotWritable } from '../../adapters/system/machine-check.ts'
import { MAX_RENDEZVOUS_NODES } from '../../base/rendezvous-nodes.ts'
import { badInputError, badValueError, conflictError } from '../../node/api/errors.ts'
import type { SettingValue, SettingView } from '../../node/api/setting-shapes.ts'
import { isInside } from '../../node/paths.ts'
import { dataPath } from '../../node/stored-state.ts'
import { checkAddresses } from './listening.ts'
import { nicknameOf, type ParsedOptions, settingsOf } from './options.ts'
import { type NamedSetting, SETTING_ROWS, type Settings } from './settings.ts'

const FILE = 'settings.json'
const TEXTS = z.record(z.string(), z.union([z.string(), z.array(z.string())]))
const ROWS = SETTING_ROWS.filter(({ savedAs }) => savedAs !== undefined)
/**
 * The settings used after the saved settings file was damaged. Resharing may have been off, and corruption
 * must not cause anything to be published.
 */
const AFTER_DAMAGE = { reshare: 'off', 'port-mapping': 'off' }
const UNSET_VALUE = /^(none|off|unlimited|0)?$/i

function settingsFileIn(data: string, options: StateFileOptions): JsonFile<z.infer<typeof TEXTS>> {
  return new JsonFile(dataPath(data, FILE), { schema: TEXTS, empty: {} }, options)
}

/** Returns the saved name of a stopped node, first saving `fallback` if no name is saved. */
export async function loadOrSaveNodeName(data: string, fallback?: string): Promise<string | undefined> {
  let isDamaged = false
  const file = settingsFileIn(data, {
    onCorrupt: () => {
      isDamaged = true
    }
  })

  const loaded = await file.load()
  const texts: z.infer<typeof TEXTS> = {
    ...(fallback && { name: fallback }),
    ...(isDamaged ? AFTER_DAMAGE : loaded)
  }

  if (!isDeepStrictEqual(texts, loaded)) await file.save(texts)
  return texts.name?.toString()
}

/** Saves the first setting of a new data folder. */
export async function saveDownloadsFolder(data: string, downloads: string): Promise<void> {
  await settingsFileIn(data, {}).save({ downloads })
}

export class SavedSettings {
  /** The options passed by the caller that started the node. Updated when the config file changes. */
  given: ParsedOptions
  readonly #file: JsonFile<z.infer<typeof TEXTS>>
  readonly #warnings: string[] = []
  #texts: z.infer<typeof TEXTS> = {}

  private constructor(given: ParsedOptions) {
    this.given = given
    const onCorrupt = (path: string): void =>
      void this.#warnings.push(
        `the saved settings were damaged and moved to ${path}; resharing and port mapping are now off`
      )
    this.#file = settingsFileIn(given.mainData ?? given.data, { onCorrupt })
  }

  /** @throws NodeError `disk` */
  static async open(given: ParsedOptions): Promise<SavedSettings> {
    const settings = new SavedSettings(given)
    await settings.#load()
    return settings
  }

  warnings(): string[] {
    return this.#warnings
  }

  /** Returns the options that the node would start with now, including the saved settings. */
  options(): ParsedOptions {
    const { given } = this
    const saved: Partial<Settings> = Object.fromEntries(
      ROWS.filter(row => this.isInEffect(row)).map(row => [
        row.key,
        parseSetting(row, this.#texts[row.name] ?? '')
      ])
    )

    const { uploadRate, peerUploadRate, downloadRate, pledge, downloads = given.downloads, ...plain } = saved
    const rates = {
      upload: uploadRate ?? given.rates?.upload ?? null,
      peerUpload: peerUploadRate ?? given.rates?.peerUpload ?? null,
      download: downloadRate ?? given.rates?.download ?? null
    }

    const pledged = pledge ? { pledge: { size: pledge, forAll: false, peers: [] } } : {}
    const unpublished = given.temporary ? { pledge: undefined } : {}
    return { ...given, ...plain, downloads, rates, ...pledged, ...unpublished }
  }

  /** Whether a setting has a saved value that is not overridden. */
  isInEffect(row: NamedSetting): boolean {
    return row.savedAs !== undefined && row.name in this.#texts && this.#fixedBy(row) === undefined
  }

  /** @param running - the options of the running node */
  list(running = this.options()): SettingView[] {
    const [next, current] = [this.options(), running].map(options =>
      settingsOf({ ...options, name: nicknameOf(options.name) })
    )

    return ROWS.map(row => ({
      name: row.name,
      kind: row.savedAs ?? 'text',
      help: row.onHelp ?? row.help,
      value: this.isInEffect(row) ? (this.#texts[row.name] ?? null) : textOf(next?.[row.key]),
      fixedBy: this.#fixedBy(row) ?? null,
      isSaved: row.name in this.#texts,
      needsRestart:
        row.savedAs !== 'rate' && !isDeepStrictEqual(textOf(next?.[row.key]), textOf(current?.[row.key]))
    }))
  }

  /** @returns the name as `list` spells it. @throws NodeError `bad-input`, `conflict` or `disk` */
  async set(name: string, value: SettingValue): Promise<string> {
    const row = rowNamed(name)
    const fixedBy = this.#fixedBy(row)
    const text = value === null ? undefined : await this.#validate(row, value)
    if (fixedBy !== undefined && text !== undefined)
      throw conflictError(
        `${row.name} is set by ${fixedBy}; to save a value, start the node without that override`
      )

    const { [row.name]: before, ...others } = this.#texts
    this.#texts = text === undefined ? others : { ...others, [row.name]: text }
    await this.#file.save(this.#texts).catch(error => {
      this.#texts = before === undefined ? others : { ...others, [row.name]: before }
      throw error
    })

    return row.name
  }

  /** Rereads the file, because restoring a backup may have saved the node's name in it. */
  async reload(): Promise<void> {
    this.#texts = { ...(await this.#file.load()) }

    // In a saved rate, `b` means bytes. Commands also read this file while its folder is not upgraded yet.
    for (const { name, savedAs } of ROWS) {
      const text = this.#texts[name]
      if (savedAs === 'rate' && typeof text === 'string') this.#texts[name] = text.replace('b', 'B')
    }
  }

  async #load(): Promise<void> {
    await this.reload()
    try {
      for (const row of ROWS) if (row.name in this.#texts) parseSetting(row, this.#texts[row.name] ?? '')
    } catch (error) {
      this.#file.quarantine(error)
    }
    if (this.#warnings.length === 0) return
    this.#texts = AFTER_DAMAGE
    await this.#file.save(this.#texts)
  }

  /** Validates and normalises a value. Returns undefined if the value means "none". */
  async #validate(row: NamedSetting, value: string | string[]): Promise<string | string[] | undefined> {
    const texts = [value].flat().map(text => text.trim())
    const [first = ''] = texts

    if (row.savedAs === 'list') {
      const items = texts.flatMap(text => text.split(/[\s,]+/)).filter(text => !UNSET_VALUE.test(text))
      const values = parseSetting(row, items) as string[]
      if (row.key === 'bootstrap') checkAddresses(row.key, values)
      else if (values.length > MAX_RENDEZVOUS_NODES)
        throw badInputError(row.name, `${row.name} takes at most ${MAX_RENDEZVOUS_NODES} nodes`)
      return items.length > 0 ? [...new Set(items)] : undefined
    }

    if (texts.length > 1)
      throw badInputError(
        row.name,
        `${row.name} takes one value; if the value contains spaces, put it in quotes`
      )
    if (first === '' || (['rate', 'size'].includes(row.savedAs ?? '') && UNSET_VALUE.test(first)))
      return undefined

    if (row.savedAs === 'path') return await this.#validateFolder(row.name, first)
    const result = parseSetting(row, first)
    return row.savedAs === 'switch' ? String(textOf(result)) : first
  }

  async #validateFolder(field: string, text: string): Promise<string> {
    const typed = text.replace(/^~(?=$|[/\\])/, homedir)
    if (!isAbsolute(typed))
      throw badValueError(field, text, 'an absolute path', '~/Downloads/p2pnode', 'relative-path')

    const path = resolve(typed)
    if (isInside(nodeOfFolder(this.given.data).mainFolder, path))
      throw badInputError(
        field,
        `${path} is inside the data folder of this node; choose another folder`,
        'data-folder'
      )

    const unwritable = await whyNotWritable(path)
    if (unwritable !== undefined) throw badInputError(field, unwritable.message, unwritable.reason)
    await ensureFolderDurably(path).catch((error: Error) => {
      throw badInputError(field, `${path} cannot be used as a folder: ${error.message}`, error)
    })

    return path
  }

  #fixedBy({ key }: NamedSetting): string | undefined {
    const { fixedBy } = this.given
    if (fixedBy !== undefined) return fixedBy[key]
    const value = settingsOf(this.given)[key]
    return value === true || textOf(value) === null ? undefined : 'the program that started this node'
  }
}

function rowNamed(typed: string): NamedSetting {
  const name = typed.replace(/^--/, '').replaceAll('_', '-').toLowerCase()
  const row = ROWS.find(each => each.name === name || each.key === typed)
  if (row !== undefined) return row
  const elsewhere = /^(trust|lan.)/.test(name) ? 'lan trust' : name.startsWith('block') ? 'block' : undefined
  const advice = elsewhere
    ? `use: p2pnode ${elsewhere}`
    : `valid settings: ${ROWS.map(each => each.name).join(', ')}. For other settings, use a flag, an environment variable or a config file`
  throw badInputError('name', `${typed} cannot be saved as a setting; ${advice}`)
}

function parseSetting({ name, parse, isList }: NamedSetting, text: string | string[]): unknown {
  return isList ? [text].flat().map(each => parse(name, each)) : parse(name, String(text))
}

function textOf(value: unknown): SettingValue {
  if (Array.isArray(value)) return value.length === 0 ? null : value.map(String)
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  return value == null ? null : String(value)
}
