/** Preload with --import: the process runs as if node-datachannel were not installed. */
import { registerHooks } from 'node:module'

registerHooks({
  resolve: (name, context, next) => next(name === 'node-datachannel' ? `${name}-missing` : name, context)
})
