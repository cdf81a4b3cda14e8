/**
 * The entry point of the web UI.
 */
import { render } from 'preact'
import { BASE_URL, openSession } from './api/client.ts'
import { checkFirstRun } from './api/first-run.ts'
import { trackNodeState } from './api/live.ts'
import { App } from './app.tsx'
import { ignoreDoubleClicks } from './ui/double-click.ts'
import { loadLanguage } from './words/ui-strings.ts'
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
  await Promise.all([openSession(), loadLanguage()])
  render(<App />, document.getElementById('page') as HTMLElement)
  await Promise.all([checkFirstRun(), trackNodeState()])
}

addEventListener('hashchange', () => {
  // `p2pnode open` was run again and reused this tab, so reload to use the new login code.
  if (/^#[\w-]{22}$/.test(location.hash)) location.reload()
})

ignoreDoubleClicks()
void start()
