/**
 * Client of the local API: finds the node of a data folder and asks it.
 *
 * node:http and not fetch: fetch gives up on an answer that takes five minutes, and a scan may take an hour.
 */

import { once } from 'node:events'
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http'
import { type ApiAccess, readApiFile } from '../adapters/http/api-file.ts'
import { TERMINAL_HEADER } from '../adapters/http/terminal.ts'
import { isOlder } from '../adapters/system/version.ts'
import { EventParser } from '../base/event-parser.ts'
import { operationUrl, splitOperation } from '../base/operation-url.ts'
import { asReason } from '../base/reasons.ts'
import { shellSafeName } from '../base/shell-safe-name.ts'
import type {
  Arguments,
  EventOf,
  OperationInput,
  OperationName,
  OperationOutput,
  OperationsWith
} from '../node/api/operations.ts'
import { CliError, type ErrorReport } from './errors.ts'
import { type ApiDescription, type HttpCall, routeOf, supportedCall } from './older-node.ts'

/** An `import` would ask the module for all that it exports, and so load `fetch`, which takes a command longer than all it does. */
const { request } = process.getBuiltinModule('node:http')

/** Errors of a socket to which nobody listens, or not any more. */
const GONE = new Set([
  'ECONNREFUSED',
  'ECONNRESET',
  'EPIPE',
  'ENOTFOUND',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ETIMEDOUT'
])

/** Every release has these routes, so they need no check. */
const UNIVERSAL = new Set(['GET /openapi.json', 'GET /status', 'POST /leave'])

export class ApiClient {
  readonly #access: ApiAccess
  readonly #advice: string
  readonly #signal: AbortSignal
  readonly #terminal: string
  #description: ApiDescription | undefined

  /**
   * @param advice - what is said when the node does not answer
   * @param terminal - whose rows are meant; empty for none
   */
  constructor(access: ApiAccess, advice: string, signal: AbortSignal, terminal = '') {
    this.#access = access
    this.#advice = advice
    this.#signal = signal
    this.#terminal = terminal
  }

  get url(): string {
    return this.#access.url
  }

  /** The same node by another address that leads to it. */
  at(url: string): ApiClient {
    return new ApiClient({ ...this.#access, url }, this.#advice, this.#signal, this.#terminal)
  }

  /** False if the node is too old for the operation, or for one of its query parameters. */
  async supports(name: OperationName, parameter?: string): Promise<boolean> {
    const description = await this.#olderApi(name)
    if (description === undefined) return true
    const route = routeOf(description, name)
    return parameter === undefined
      ? route !== undefined
      : route?.parameters?.some(each => each.name === parameter) === true
  }

  /** The OpenAPI document of a node that may be too old for the operation. */
  async #olderApi(name: string): Promise<ApiDescription | undefined> {
    const { version } = this.#access
    if (UNIVERSAL.has(name) || (version !== undefined && !isOlder(version))) return undefined
    this.#description ??= (await this.ask('GET /openapi.json')) as ApiDescription
    return this.#description
  }

  /** @throws CliError as the node says, `conflict` if it is too old for the request, or `not-running` */
  async ask<Name extends OperationsWith<'output'>>(
    name: Name,
    ...[call]: Arguments<OperationInput<Name>>
  ): Promise<OperationOutput<Name>> {
    const response = await this.#send(name, 'application/json', call)
    return JSON.parse(await this.#text(response))
  }

  /** @throws CliError as the node says, now or in the middle, or `not-running` when the stream breaks off */
  async *events<Name extends OperationsWith<'events'>>(
    name: Name,
    ...[call]: Arguments<OperationInput<Name>>
  ): AsyncGenerator<EventOf<Name>> {
    const response = await this.#send(name, 'text/event-stream', call)
    try {
      const parser = new EventParser()
      for await (const text of response.setEncoding('utf8')) {
        for (const { data } of parser.add(text)) {
          const event = JSON.parse(data)
          if (event.type === 'error') throw remoteError(event)
          yield event
        }
      }
    } catch (error) {
      throw this.#explained(error)
    } finally {
      response.destroy()
    }
  }

  /**
   * The bytes of a file from `start` on, as they come.
   *
   * @param onTag - told the entity tag of the answer, before the first byte
   * @throws CliError as the node says, before the first byte; `cut` when the answer breaks off
   */
  async *bytes(
    call: OperationInput<'GET /content/:cid'>,
    start: number,
    onTag: (etag: string | undefined) => void
  ): AsyncGenerator<Uint8Array> {
    const range: Record<string, string> = start === 0 ? {} : { range: `bytes=${start}-` }
    const response = await this.#send('GET /content/:cid', '*/*', call, range)
    onTag(response.headers.etag)
    try {
      for await (const chunk of response) yield chunk as Buffer
    } catch (cause) {
      this.#signal.throwIfAborted()
      throw new CliError('cut', 'the node stopped sending data', { cause })
    } finally {
      response.destroy()
    }
  }

  /** Over TLS the one certificate of the node is right, and no other: its name may be another one than that of loopback. */
  async #request(url: URL, options: RequestOptions): Promise<ClientRequest> {
    if (url.protocol === 'http:') return request(url, options)
    const https = await import('node:https')
    const ca = this.#access.certificate
    const trust = { ca, allowPartialTrustChain: true, checkServerIdentity: () => undefined }
    return https.request(url, { ...options, ...trust })
  }

  async #send(
    name: string,
    accept: string,
    call: HttpCall = {},
    more: Readonly<Record<string, string>> = {}
  ): Promise<IncomingMessage> {
    const older = await this.#olderApi(name)
    const { body, ...parts } = older === undefined ? call : supportedCall(older, name, call)
    const url = new URL(`/api/v1${operationUrl(name, parts)}`, this.#access.url)
    const [method] = splitOperation(name)
    const headers: Record<string, string> = {
      accept,
      authorization: `Bearer ${this.#access.token}`,
      [TERMINAL_HEADER]: this.#terminal,
      ...more
    }
    const text = body === undefined ? undefined : JSON.stringify(body)
    if (text !== undefined) {
      headers['content-type'] = 'application/json'
      // Without it Node sends no body with DELETE.
      headers['content-length'] = String(Buffer.byteLength(text))
    }
    const asked = await this.#request(url, { method, headers, agent: false, signal: this.#signal })
    try {
      asked.end(text)
      const [response] = (await once(asked, 'response')) as [IncomingMessage]
      // Aborting after the answer began fails the request once more; the answer's own error tells it.
      asked.on('error', () => undefined)
      if ((response.statusCode ?? 500) < 400) return response
      throw errorOf(await this.#text(response), response.statusCode)
    } catch (error) {
      throw this.#explained(error)
    }
  }

  async #text(response: IncomingMessage): Promise<string> {
    const chunks: Buffer[] = []
    try {
      for await (const chunk of response) chunks.push(chunk as Buffer)
    } catch (error) {
      throw this.#explained(error)
    }
    return Buffer.concat(chunks).toString('utf8')
  }

  #explained(error: unknown): unknown {
    this.#signal.throwIfAborted()
    if (GONE.has((error as NodeJS.ErrnoException).code ?? ''))
      return new CliError('not-running', this.#advice, { cause: error })
    return error
  }
}

/** What people call the peers that are connected, by PeerId. */
export async function nicknames(client: ApiClient): Promise<Map<string, string | null>> {
  const { peers } = await client.ask('GET /peers')
  return new Map(peers.map(({ peerId, nickname }) => [peerId, nickname]))
}

/**
 * @param start - the command that starts a node with this folder
 * @throws CliError `not-running` when no node has left its address in `dataFolder`
 */
export async function openClient(
  dataFolder: string,
  signal: AbortSignal,
  terminal?: string,
  start = `p2pnode start --data "${shellSafeName(dataFolder, 'PATH')}"`
): Promise<ApiClient> {
  const advice = `no node is running with the data folder ${dataFolder}\nstart one with: ${start}`
  const access = await readApiFile(dataFolder).catch(cause => {
    const message = `cannot access the node with the data folder ${dataFolder}: ${(cause as Error).message}`
    throw new CliError('disk', message, { cause })
  })
  if (access === undefined) throw new CliError('not-running', advice)
  return new ApiClient(access, advice, signal, terminal)
}

function remoteError({ code, message, field, reason }: ErrorReport): CliError {
  return new CliError(code, message, { field, reason: asReason(reason) })
}

function errorOf(text: string, status: number | undefined): CliError {
  try {
    const body = JSON.parse(text) as ErrorReport
    if (body.type === 'error') return remoteError(body)
  } catch {
    // Not ours: another program has taken the port.
  }
  return new CliError(
    'not-running',
    `another program is responding at the address of this node (HTTP ${status})`
  )
}
