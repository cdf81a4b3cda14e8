/**
 * Preload with --import: shifts the time that a node reads by the milliseconds in the file `clock` beside its
 * data folder.
 */
import { existsSync, readFileSync, watch } from 'node:fs'
import { join } from 'node:path'

const data = /--data[=\0]([^\0]+)/.exec(process.argv.join('\0'))?.[1]
if (data !== undefined) {
  const file = join(data, '../clock')
  const { now } = Date
  let shift = 0
  const read = () => {
    shift = existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0
  }
  read()
  watch(join(data, '..'), read).unref()
  Date.now = () => now() + shift
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length > 0 ? args : [Date.now()], newTarget)
  })
}
