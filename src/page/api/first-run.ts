/**
 * Decides whether the web interface shows the welcome screen.
 */
import { signal } from '@preact/signals'
import { callApi, isAdmin, sessionState } from './client.ts'

export const firstRunStep = signal<'unknown' | 'name' | 'over'>('unknown')

/** Sets `firstRunStep`. A node is new if it has not been named and has no group, share or download. */
export async function checkFirstRun(): Promise<void> {
  const isNew = await isUnused().catch(error => {
    console.debug('the settings could not be read', error)
    return false
  })
  firstRunStep.value = isNew ? 'name' : 'over'
}

async function isUnused(): Promise<boolean> {
  if (!isAdmin.value || sessionState.value !== 'open') return false
  const name = (await callApi('GET /settings')).settings.find(each => each.name === 'name')
  if (name === undefined || name.isSaved || name.fixedBy !== null) return false
  const [{ group, shares }, { downloads }] = await Promise.all([
    callApi('GET /status'),
    callApi('GET /downloads')
  ])
  return group === null && shares.count + downloads.length === 0
}
