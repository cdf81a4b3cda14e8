/**
 * The entry point of the web UI.
 */

import { render } from 'preact'
import { MAIN_NODE } from '../base/node-names.ts'
import { ApiError, BASE_URL, callApi, isAdmin, NODE, openSession, sessionState } from './api/client.ts'
import { checkFirstRun } from './api/first-run.ts'
import { groupNodes, refreshGroupNodes } from './api/group-nodes.ts'
import { status, trackNodeState, wasNodeStopped } from './api/live.ts'
import { App } from './app.tsx'
import { ignoreDoubleClicks } from './ui/double-click.ts'
import { recoverLostFocus } from './ui/lost-focus.ts'
import { openNode, takeNodeNotice } from './ui/open-node.ts'
import { showToast, showWarningToast } from './ui/toast.tsx'
import { leavePage } from './ui/unfinished-work.ts'
import { loadLanguage, uiStrings } from './words/ui-strings.ts'
import './style/page.css'

// Unregister service workers that another program left on this port, because they would intercept this page's
// requests. Workers of other sites behind the same proxy are left alone.
void navigator.serviceWorker
  ?.getRegistrations()
  .then(all =>
    Promise.all(
      all
        .filter(({ scope }) => scope.startsWith(BASE_URL.href))
        .map(registration => registration.unregister())
    )
  )

async function start(): Promise<void> {
  const hasRoute = location.hash.startsWith('#/')
  await Promise.all([openSession(), loadLanguage()])
  if (NODE !== MAIN_NODE && !isAdmin.value) return openNode(MAIN_NODE)

  const first = hasRoute ? NODE : await firstNodeInUse()
  if (first !== NODE) return openNode(first)

  const notice = takeNodeNotice()
  if (notice?.isWarning) showWarningToast(notice.text)
  else if (notice) showToast(notice.text)

  render(<App />, document.getElementById('page') as HTMLElement)
  await Promise.all([checkFirstRun(), trackNodeState(onStreamError)])
}

/** Returns the first group's node instead of a main node that is in no group and shares nothing. */
async function firstNodeInUse(): Promise<string> {
  if (NODE !== MAIN_NODE || sessionState.value !== 'open') return NODE

  try {
    await refreshGroupNodes()
    const first = groupNodes.value.find(({ group, problem }) => group && !problem)?.name ?? NODE
    return first === NODE || (await callApi('GET /status')).shares.count > 0 ? NODE : first
  } catch (error) {
    console.debug('the groups could not be read', error)
    return NODE
  }
}

/** Returns to the main node if this page's node is not running. An open page waits for one that may restart. */
async function onStreamError(error: unknown): Promise<void> {
  console.debug('the event stream failed', error)
  if (!(error instanceof ApiError && error.reason === 'unknown-group-node') || wasNodeStopped.value) return

  try {
    await refreshGroupNodes()
    if (status.value !== undefined && groupNodes.value.some(({ name }) => name === NODE)) return
    openNode(MAIN_NODE, { text: uiStrings.value.groups.absent(status.value?.group?.name ?? NODE) })
  } catch (failure) {
    console.debug('the main node did not respond either', failure)
  }
}

addEventListener('hashchange', () => {
  // `p2pnode open` was run again and reused this tab, so reload to use the new login code.
  if (/^#[\w-]{22}$/.test(location.hash)) leavePage(() => location.reload())
})

ignoreDoubleClicks()
recoverLostFocus()
void start()
