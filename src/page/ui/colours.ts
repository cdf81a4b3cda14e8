/**
 * The colour scheme, light or dark. It follows the system unless the user overrides it.
 */
import { effect, signal } from '@preact/signals'

export type Colours = 'auto' | 'light' | 'dark'

const KEY = 'p2pnode-colours'
const SCHEMES: Readonly<Record<Colours, string>> = { auto: 'light dark', light: 'light', dark: 'dark' }

export const colours = signal<Colours>((localStorage.getItem(KEY) as Colours | null) ?? 'auto')

effect(() => {
  localStorage.setItem(KEY, colours.value)
  document.documentElement.style.colorScheme = SCHEMES[colours.value] ?? SCHEMES.auto
})
