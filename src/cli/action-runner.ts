/**
 * Runs a command's action with the context of the chosen node.
 */

import type { Command } from 'commander'
import { groupNodeNames } from '../adapters/system/group-node-folders.ts'
import { MAIN_NODE } from '../base/node-names.ts'
import { errorReport } from '../client/errors.ts'
import { EXIT_CODES } from '../client/exit-codes.ts'
import {
  type ActionRunner,
  type CommandAction,
  type CommonFlags,
  type Context,
  contextOf
} from './context.ts'
import { t } from './language/language.ts'
import type { Output } from './output.ts'
import type { ProcessContext } from './process-context.ts'

/**
 * @param onOutput - receives the command's `Output` as soon as the flags are parsed
 * @param onExitCode - receives the exit code
 */
export function createActionRunner(
  proc: ProcessContext,
  onOutput: (out: Output) => void,
  onExitCode: (code: number) => void
): ActionRunner {
  return <Args extends unknown[]>(action: CommandAction<Args>, options: { stream?: boolean } = {}) =>
    async (...given) => {
      // commander passes the arguments, the command's flags and the command itself.
      const command = given.pop() as Command
      const flags = command.optsWithGlobals<CommonFlags>()
      const file = flags.config ?? proc.env.P2PNODE_CONFIG
      // Imported lazily, because few invocations have a config file and reading one loads a parser.
      proc.config = file ? await (await import('./config/config-file.ts')).readConfig(file, proc) : undefined
      const open = (node?: string): Context => {
        const context = contextOf(proc, flags, node)
        context.out.streaming = options.stream === true
        onOutput(context.out)
        return context
      }

      const main = open()
      const hasChoice = flags.group !== undefined || groupNodeNames(main.mainFolder).length > 0
      await using node = hasChoice
        ? await (await import('./group-choice.ts')).chooseNode(main, {
            words: wordsOf(command),
            args: command.args,
            flags
          })
        : undefined
      const context = node === undefined ? main : open(node.name)

      try {
        onExitCode((await action(context, ...(given as Args))) ?? EXIT_CODES.done)
      } catch (error) {
        if (flags.group === undefined && node?.name === MAIN_NODE && isUnknownTarget(error))
          context.out.note(t('this command used the main node; for another group, add --group NAME'))
        throw error
      }
    }
}

function isUnknownTarget(error: unknown): boolean {
  const { code, field } = errorReport(error)
  return code === 'not-found' || (code === 'bad-input' && field === 'target')
}

function wordsOf(command: Command): string {
  return command.parent?.parent ? `${wordsOf(command.parent)} ${command.name()}` : command.name()
}
