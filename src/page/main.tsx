/**
 * Starts the page.
 */
import { render } from 'preact'
import { BASE, openSession } from './api/client.ts'
import { follow } from './api/live.ts'
import { App } from './app.tsx'
import { checkFirstRun } from './home/first-run.ts'
import { ignoreDoubleClicks } from './ui/double-click.ts'
import './style/page.css'

// Another program may have left one on this port, and it would answer for us. Those of a proxy's other sites stay.
void navigator.serviceWorker
  ?.getRegistrations()
  .then(all =>
    Promise.all(all.filter(({ scope }) => scope.startsWith(BASE.href)).map(one => one.unregister()))
  )

async function start(): Promise<void> {
  await openSession()
  render(<App />, document.getElementById('page') as HTMLElement)
  await Promise.all([checkFirstRun(), follow()])
}

addEventListener('hashchange', () => {
  // `p2pnode open` once more, in the same tab.
  if (/^#[\w-]{22}$/.test(location.hash)) location.reload()
})

ignoreDoubleClicks()
void start()
