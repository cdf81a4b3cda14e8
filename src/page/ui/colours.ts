/**
 * The colour scheme, light or dark. It follows the system unless the user overrides it.
 */
import { effect, signal } from '@preact/signals'

export type ColourScheme = 'auto' | 'light' | 'dark'

const KEY = 'p2pnode-colours'
const SCHEMES: Readonly<Record<ColourScheme, string>> = { auto: 'light dark', light: 'light', dark: 'dark' }

export const colourScheme = signal<ColourScheme>((localStorage.getItem(KEY) as ColourScheme | null) ?? 'auto')

effect(() => {
  localStorage.setItem(KEY, colourScheme.value)
  document.documentElement.style.colorScheme = SCHEMES[colourScheme.value] ?? SCHEMES.auto
})
