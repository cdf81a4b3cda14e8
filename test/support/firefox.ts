/**
 * Drives the system's Firefox through WebDriver BiDi. Playwright needs commands that Firefox ESR lacks.
 */
import { spawn, spawnSync } from 'node:child_process'
import { on, once } from 'node:events'
import { eventually } from '../../src/testnet/index.ts'
import { writeFiles } from './page-samples.ts'

export const FIREFOX = ['firefox-esr', 'firefox'].find(name => spawnSync(name, ['--version']).status === 0)
/** Sound without a click or a sound card, and no host names. */
const PREFERENCES = {
  'media.autoplay.default': 0,
  'media.cubeb.force_mock_context': true,
  'network.dns.disabled': true,
  'network.proxy.type': 0,
  'intl.accept_languages': 'en'
}

export async function openFirefox(url: string, profile: string, resources: AsyncDisposableStack) {
  const settings = Object.entries(PREFERENCES).map(
    pair => `user_pref(${pair.map(each => JSON.stringify(each))});`
  )
  await writeFiles(profile, { 'user.js': settings.join('\n') })
  const child = spawn(FIREFOX!, ['--headless', '--profile', profile, '--remote-debugging-port=0'], {
    stdio: ['ignore', 'ignore', 'pipe']
  })
  resources.adopt(once(child, 'exit'), async exit => void (child.kill() && (await exit)))

  const output: string[] = []
  child.stderr.on('data', text => output.push(String(text)))
  const address = await eventually(() => /ws:\S+/.exec(output.join(''))![0], {
    within: 60_000,
    what: 'Firefox'
  })
  const socket = new WebSocket(`${address}/session`)
  await once(socket, 'open', { signal: AbortSignal.timeout(30_000) })

  let lastId = 0
  const command = async (method: string, params: object) => {
    const id = ++lastId
    socket.send(JSON.stringify({ id, method, params }))
    for await (const [{ data }] of on(socket, 'message', { signal: AbortSignal.timeout(60_000) })) {
      const response = JSON.parse(data)
      if (response.id === id) return response.result ?? Promise.reject(new Error(response.message))
    }
  }
  await command('session.new', { capabilities: {} })
  const target = { context: (await command('browsingContext.create', { type: 'tab' })).context }
  await command('browsingContext.navigate', { ...target, url, wait: 'complete' })

  /** Repeats an expression until it is truthy, and does not throw. */
  const until = (what: string) =>
    eventually(
      async () => {
        const { result } = await command('script.evaluate', {
          expression: `!!(${what})`,
          target,
          awaitPromise: false
        })
        return result?.value === true
      },
      { within: 60_000, what }
    )
  const find = (selector: string, text: string) =>
    `[...document.querySelectorAll('${selector}')].find(each => each.textContent.includes('${text}'))`

  return {
    until,
    shows: (selector: string, text: string) => until(find(selector, text)),
    click: (selector: string, text: string) => until(`!${find(selector, text)}.click()`)
  }
}
