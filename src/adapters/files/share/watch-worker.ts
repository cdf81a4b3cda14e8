/**
 * Worker thread: holds the watches on one network disk. Starting a watch is synchronous, and waits for the
 * disk.
 */
import type { FSWatcher } from 'node:fs'
import { notifyMainThread, serveRequests } from '../../os/request-thread.ts'
import { errorCode } from '../common/disk-error.ts'
import { startWatch, type WatchCommand, type WatchEvent } from './system-watch.ts'

const watchers = new Map<number, FSWatcher>()

serveRequests(({ id, start }: WatchCommand): string | undefined => {
  watchers.get(id)?.close()
  watchers.delete(id)
  try {
    if (start)
      watchers.set(
        id,
        startWatch(...start, { onEvent: (...event) => notifyMainThread([id, ...event] satisfies WatchEvent) })
      )
    return undefined
  } catch (error) {
    return errorCode(error) ?? String(error)
  }
})
