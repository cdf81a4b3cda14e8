/**
 * Fakes the platform and built-in modules for adapter tests. Call `stopPretending` after each test.
 */
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'

const { platform, arch } = process
/**
 * Callbacks that undo the replacements. The newest is first, because a function may be replaced more than
 * once.
 */
const undoes: Array<() => void> = []

export function pretendSystem(system: NodeJS.Platform, processor: NodeJS.Architecture = arch): void {
  Object.defineProperties(process, { platform: { value: system }, arch: { value: processor } })
}

/** Replaces a function of a built-in module, also for modules that import it by name. */
export function replaceBuiltin<Module extends object>(
  module: Module,
  name: keyof Module & string,
  replacement: (...args: never[]) => unknown
): void {
  const original = module[name]
  undoes.unshift(() => Object.assign(module, { [name]: original }))
  Object.assign(module, { [name]: replacement })
  syncBuiltinESMExports()
}

export function stopPretending(): void {
  pretendSystem(platform, arch)
  for (const undo of undoes.splice(0)) undo()
  mock.reset()
  syncBuiltinESMExports()
}
