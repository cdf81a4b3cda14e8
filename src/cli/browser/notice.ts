/**
 * Shows a message or prompt in the browser to a user who started the program without a terminal. Every user
 * of the web interface has a browser. The notice is served on loopback, so it needs no writable folder.
 */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { untilAborted } from '../../base/abort.ts'
import { escapeMarkup } from '../../base/markup.ts'
import { errorReport } from '../../client/errors.ts'
import { withoutInvitations } from '../../typed/invitation-text.ts'
import type { Context } from '../context.ts'
import { showInBrowser } from './opener.ts'

const SHOW_WITHIN_MS = 60_000
const ANSWER_WITHIN_MS = 600_000
const STYLE =
  'body{font:1.1rem/1.5 system-ui;max-width:40rem;margin:4rem auto;padding:0 1rem;color-scheme:light dark}' +
  'p{white-space:pre-wrap;overflow-wrap:anywhere}button{font:inherit;padding:.5rem 1rem;margin-right:1rem}'

export interface BrowserNotice {
  title: string
  text: string
  /** Labels of buttons. */
  choices?: readonly string[]
}

/**
 * Resolves when the notice has been shown or, if it has choices, answered.
 *
 * @returns the index of the choice; undefined without an answer
 */
export async function showBrowserNotice(
  { proc, signal }: Pick<Context, 'proc' | 'signal'>,
  { title, text, choices = [] }: BrowserNotice
): Promise<number | undefined> {
  const path = `/${crypto.randomUUID()}`
  const { promise, resolve } = Promise.withResolvers<number | undefined>()
  const buttons = choices.map(
    (label, i) => `<button formaction="${path}/${i}">${escapeMarkup(label)}</button>`
  )
  // Imported lazily, so that short commands start faster.
  const { createServer } = await import('node:http')
  const server = createServer(({ method, url }, response) => {
    const choice = method === 'POST' ? choices.findIndex((_, i) => url === `${path}/${i}`) : -1
    if (url !== path && choice < 0) return void response.writeHead(404).end()
    if (choice >= 0 || choices.length === 0)
      response.once('close', () => resolve(choice < 0 ? undefined : choice))
    response
      .writeHead(200, { 'content-type': 'text/html; charset=utf-8', connection: 'close' })
      .end(
        choice < 0
          ? page(title, text, `<form method="post">${buttons.join('')}</form>`)
          : page('p2pnode opens in a new tab', 'You can close this tab.')
      )
  })
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening', { signal })
    const { port } = server.address() as AddressInfo
    if (!(await showInBrowser(`http://127.0.0.1:${port}${path}`, proc))) return undefined
    const timeout = AbortSignal.timeout(choices.length > 0 ? ANSWER_WITHIN_MS : SHOW_WITHIN_MS)
    return (await Promise.race([promise, untilAborted(signal), untilAborted(timeout)])) ?? undefined
  } finally {
    server.close().closeAllConnections()
  }
}

/** Runs `work`, and shows its failure in the browser before it is reported as usual. */
export async function withFailureNotice(context: Context, work: () => Promise<number>): Promise<number> {
  try {
    return await work()
  } catch (error) {
    const text = withoutInvitations(errorReport(error).message)
    if (!context.signal.aborted) await showBrowserNotice(context, { title: 'p2pnode could not start', text })
    throw error
  }
}

function page(title: string, text: string, form = ''): string {
  const head = `<meta charset="utf-8"><title>${escapeMarkup(title)}</title><style>${STYLE}</style>`
  return `<!doctype html><html lang="en">${head}<h1>${escapeMarkup(title)}</h1><p>${escapeMarkup(text)}</p>${form}</html>`
}
