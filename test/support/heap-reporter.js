/**
 * Loaded into a node (`--import`): at SIGUSR2 it collects garbage and writes what is left, a line of JSON, to
 * stderr.
 */
import { getHeapCodeStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
const gc = runInNewContext('gc')
/**
 * As V8 does when memory runs out: it then drops compiled code, too, which it makes again when it is needed.
 */
const collect = () => gc({ type: 'major', execution: 'sync', flavor: 'last-resort' })

process.on('SIGUSR2', () => {
  collect()
  // What has a finalizer goes with the next look through everything.
  setTimeout(() => {
    collect()
    const handles = process
      .getActiveResourcesInfo()
      .filter(name => name !== 'Timeout' && name !== 'Immediate')
    // The longer a program runs, the more of it is compiled.
    const code = getHeapCodeStatistics()
    const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size
    const heapBytes = process.memoryUsage().heapUsed - codeBytes
    process.stderr.write(`${JSON.stringify({ type: 'heap', heapBytes, handles: handles.length })}\n`)
  }, 500)
})
