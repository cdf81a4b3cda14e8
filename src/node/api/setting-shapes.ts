/**
 * The JSON of the settings that are saved in the data folder.
 */
import * as z from 'zod'
import { MAX_PARAM_LENGTH } from './limits.ts'

const MAX_LIST_VALUES = 64
const text = z.string().max(MAX_PARAM_LENGTH)

/** A setting's value, in the format of its command-line flag. */
const valueSchema = z.union([text, z.array(text).max(MAX_LIST_VALUES)]).nullable()
export type SettingValue = z.infer<typeof valueSchema>

export const settingParamsSchema = z.object({ name: text.meta({ examples: ['upload-rate'] }) })
export const settingBodySchema = z.object({
  value: valueSchema.meta({
    description: 'the value, in the same format as the command-line flag; null restores the default',
    examples: ['2MB']
  })
})

export const settingSchema = z
  .object({
    name: z.string(),
    kind: z.enum(['text', 'path', 'rate', 'size', 'switch', 'list']),
    help: z.string(),
    /** Null means unset, or unlimited. */
    value: valueSchema,
    /** The flag, variable or config line that overrides a saved value. */
    fixedBy: z.string().nullable(),
    isSaved: z.boolean(),
    /** The running node still uses the previous value. */
    needsRestart: z.boolean()
  })
  .meta({ id: 'Setting' })
export type SettingView = z.infer<typeof settingSchema>

export interface SettingsApi {
  list(): SettingView[]
  /**
   * Saves a value, and applies it if that needs no restart.
   *
   * @throws NodeError `bad-input`, or `conflict` if a flag, variable or config line overrides the setting
   */
  set(name: string, value: SettingValue): Promise<SettingView>
}

export const loginStateSchema = z.object({
  available: z
    .boolean()
    .meta({ description: 'false if starting at login is not supported for this node or system' }),
  on: z.boolean()
})
export type LoginState = z.infer<typeof loginStateSchema>

/** Whether the node starts when its user logs in. Changing this setting neither starts nor stops the node. */
export interface LoginApi {
  state(): Promise<LoginState>
  set(isOn: boolean): Promise<LoginState>
}
