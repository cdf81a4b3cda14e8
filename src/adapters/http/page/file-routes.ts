/**
 * What only a browser needs of files: to give some to the node, and to choose one of the node's machine.
 */
import { readdir, stat } from 'node:fs/promises'
import { homedir } from 'node:os'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { Readable } from 'node:stream'
import type { FastifyRequest } from 'fastify'
import * as z from 'zod'
import type { FileToAdd, NodeApi, PutRequest, Replica } from '../../../node/api/api.ts'
import { badInput } from '../../../node/api/errors.ts'
import { MAX_PARAM_LENGTH } from '../../../node/api/limits.ts'
import { replicaSchema } from '../../../node/api/replica-shapes.ts'
import { audienceBodySchema, idParamsSchema } from '../../../node/api/requests.ts'
import { dropEventSchema, sharedDropSchema } from '../../../node/api/shapes.ts'
import { MAX_COPIES } from '../../../wire/limits.ts'
import { checkRole } from '../accounts/rights.ts'
import { type Answers, asEvents } from '../answers.ts'
import { HttpError } from '../errors.ts'
import { containsHome, refuseAudience } from '../publishing.ts'
import { gives, says, streams } from '../route-docs.ts'
import type { Api } from '../routes.ts'
import type { Callers } from './session-routes.ts'

export const FILES_ROUTE = '/files'

/** Of one folder. */
const MAX_ENTRIES = 1_000
/** A body of which nothing came for so long has ended, ms. */
const STILL_MS = 60_000

const addedSchema = z
  .object({
    path: z.string(),
    size: z.number(),
    /** When copies were ordered; they are on their way. */
    replica: replicaSchema.optional()
  })
  .meta({ id: 'AddedFile' })
const droppedSchema = z.object({ path: z.string(), size: z.number(), item: z.string() })
const addQuerySchema = z.object({
  path: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .meta({ description: 'its name, with folders before it', examples: ['Iceland/lake.jpg'] }),
  replicas: z.coerce
    .number()
    .int()
    .min(1)
    .max(MAX_COPIES)
    .optional()
    .meta({ description: 'copies that other nodes are to keep; none without it', examples: [3] })
})
const listQuerySchema = z.object({
  path: z
    .string()
    .max(MAX_PARAM_LENGTH)
    .refine(isAbsolute, 'must be an absolute path')
    .optional()
    .meta({ description: 'the home folder without it', examples: ['/home/ana'] })
})
const listingSchema = z
  .object({
    path: z.string(),
    name: z.string(),
    parent: z.string().nullable(),
    /** Sharing it needs a confirmation. */
    holdsHome: z.boolean(),
    entries: z.array(
      z.object({ name: z.string(), path: z.string(), isFolder: z.boolean(), size: z.number() })
    ),
    /** That are not in `entries`. */
    more: z.number()
  })
  .meta({ id: 'Folder' })

export function addFileRoutes(
  app: Api,
  node: NodeApi,
  answers: Answers,
  { nodeFor, roleOf, accountOf }: Callers
): void {
  app.get(
    '/folders',
    {
      schema: {
        querystring: listQuerySchema,
        ...gives('what lies in a folder of this machine', listingSchema)
      }
    },
    request => listing(request.query.path ?? homedir())
  )
  app.post(
    '/drops',
    {
      schema: streams('opens a private place for uploads, for as long as the client listens', dropEventSchema)
    },
    (_, reply) => {
      const signal = answers.signal(reply)
      return answers.events(reply, signal, asEvents(node.drops.open({ signal })))
    }
  )
  app.post(
    '/drops/:id/share',
    {
      schema: {
        params: idParamsSchema,
        body: audienceBodySchema,
        ...gives('shares each file or folder of a drop', sharedDropSchema)
      }
    },
    (request, reply) => {
      const { to } = request.body
      if (to !== 'all') checkRole(roleOf(request), 'admin')
      return node.drops.share(request.params.id, {
        to,
        account: accountOf(request),
        signal: answers.signal(reply)
      })
    }
  )
  app.register(async inner => {
    const scope = inner as Api
    scope.addContentTypeParser('application/octet-stream', async (_: unknown, body: Readable) => body)
    scope.put(
      `/drops/:id${FILES_ROUTE}`,
      {
        schema: {
          params: idParamsSchema,
          querystring: addQuerySchema.pick({ path: true }),
          consumes: ['application/octet-stream'],
          ...says(201, 'adds the body to a drop as a file, and shares nothing', droppedSchema)
        }
      },
      async (request, reply) => {
        const file = { path: request.query.path, ...bodyOf(request) }
        return reply
          .code(201)
          .send(await node.drops.add(request.params.id, file, { signal: answers.signal(reply) }))
      }
    )
    scope.put(
      FILES_ROUTE,
      {
        preValidation: refuseAudience,
        schema: {
          querystring: addQuerySchema,
          consumes: ['application/octet-stream'],
          ...says(201, 'keeps the body as a file among the downloads, and shares it', addedSchema)
        }
      },
      async (request, reply) => {
        const signal = answers.signal(reply)
        const { path, replicas } = request.query
        const added = await nodeFor(request).addFile({ path, ...bodyOf(request) }, { signal })
        if (replicas === undefined) return reply.code(201).send(added)
        const replica = await ordered(node, { path: added.path, replicas }, signal)
        return reply.code(201).send({ ...added, replica })
      }
    )
  })
}

function bodyOf({ headers, body }: FastifyRequest): Omit<FileToAdd, 'path'> {
  const length = headers['content-length']
  const bytes = whileMoving((body as Readable | undefined) ?? Readable.from([]))
  return { bytes, size: length === undefined ? undefined : Number(length) }
}

/** The node goes on with the copies by itself. */
async function ordered(
  node: NodeApi,
  request: PutRequest,
  signal: AbortSignal
): Promise<Replica | undefined> {
  for await (const { type: _, leftOut: _none, ...replica } of node.replicas.put(request, { signal }))
    return replica
  return undefined
}

/** @throws HttpError when the sender has gone silent */
async function* whileMoving(body: Readable): AsyncGenerator<Uint8Array> {
  const still = new HttpError('bad-input', `nothing came for ${STILL_MS / 1_000} s`)
  const timer = setTimeout(() => body.destroy(still), STILL_MS)
  try {
    for await (const chunk of body) {
      timer.refresh()
      yield chunk as Buffer
      // The disk may have been slow.
      timer.refresh()
    }
  } finally {
    clearTimeout(timer)
  }
}

/** Folders first, without what is hidden. @throws NodeError `bad-input` when it cannot be read */
async function listing(given: string): Promise<z.infer<typeof listingSchema>> {
  const path = resolve(given)
  const found = await readdir(path, { withFileTypes: true }).catch(cause => {
    throw badInput('path', `${path} cannot be read: ${(cause as Error).message}`, cause as Error)
  })
  const shown = found.filter(({ name }) => !name.startsWith('.'))
  const entries = await Promise.all(
    shown.slice(0, MAX_ENTRIES).map(async ({ name }) => {
      const facts = await stat(join(path, name)).catch(() => undefined)
      if (!facts?.isDirectory() && !facts?.isFile()) return []
      return [{ name, path: join(path, name), isFolder: facts.isDirectory(), size: facts.size }]
    })
  )
  const parent = dirname(path)
  return {
    path,
    name: basename(path) || path,
    parent: parent === path ? null : parent,
    holdsHome: await containsHome(path),
    entries: entries
      .flat()
      .sort((a, b) => Number(b.isFolder) - Number(a.isFolder) || a.name.localeCompare(b.name)),
    more: Math.max(0, shown.length - MAX_ENTRIES)
  }
}
