/**
 * A node in this process with its HTTP API on loopback, and clients of that API.
 */
import { TextThread } from '../../src/adapters/files/index.ts'
import { Passwords } from '../../src/adapters/http/accounts/passwords.ts'
import { Accounts, type Sessions, startApi } from '../../src/adapters/http/index.ts'
import type { NodeApi } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'

const PASSWORD = 'blue danube'

export const until = (check: () => unknown): Promise<unknown> =>
  eventually(async () => Boolean(await check()), { what: String(check) })

export class Caller {
  readonly url: string
  readonly token: string

  constructor(url: string, token: string) {
    this.url = url
    this.token = token
  }

  /**
   * Sends an authenticated request. A path without a leading slash is relative to /api/v1. A string body is
   * sent as a file.
   */
  fetch(method: string, path: string, body?: object | string): Promise<Response> {
    const isFile = typeof body === 'string'
    return fetch(new URL(path, `${this.url}/api/v1/`), {
      method,
      headers: {
        authorization: `Bearer ${this.token}`,
        ...(body && { 'content-type': isFile ? 'application/octet-stream' : 'application/json' })
      },
      body: isFile ? body : JSON.stringify(body)
    })
  }

  async call(method: string, path: string, body?: object | string) {
    const response = await this.fetch(method, path, body)
    const text = await response.text()
    return { status: response.status, text, json: text.startsWith('{') ? JSON.parse(text) : undefined }
  }

  /** Collects an event stream in the background. */
  async listen(method: string, path: string, sent?: object): Promise<{ text: string; isOver: boolean }> {
    const stream = { text: '', isOver: false }
    const { body } = await this.fetch(method, path, sent)
    const end = (): void => {
      stream.isOver = true
    }
    const write = (bytes: Uint8Array): void => {
      stream.text += Buffer.from(bytes)
    }
    body?.pipeTo(new WritableStream({ write })).then(end, end)
    return stream
  }

  /** Adds an account, and logs in to it. */
  async account(name: string, role: string): Promise<Caller> {
    await this.call('POST', 'users', { name, role, password: PASSWORD })
    const { json } = await this.call('POST', 'login', { user: name, password: PASSWORD })
    return new Caller(this.url, json.token)
  }
}

/** Starts an API without accounts. @returns a client authenticated as the owner */
export async function serve(
  node: NodeApi,
  resources: AsyncDisposableStack,
  sessions?: Sessions
): Promise<Caller> {
  const store = { load: async () => [], save: async () => undefined }
  const accounts = new Accounts(store, [], new Passwords({ N: 2, r: 1, p: 1 }))
  const documents = new TextThread({ onProblem: () => {} })
  resources.defer(() => documents.stop())
  const api = await startApi({
    node,
    documents,
    token: 'owner',
    accounts,
    sessions,
    host: '127.0.0.1',
    port: 0,
    explicit: true
  })
  resources.defer(() => api.close())
  return new Caller(api.url, 'owner')
}
