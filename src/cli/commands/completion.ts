/**
 * completion: generates a shell completion script from the same command definitions as the help.
 */
import type { Command } from 'commander'
import { parseChoice } from '../../node/api/typed-values.ts'
import type { ActionRunner, Context } from '../context.ts'
import { commandTreeOf } from '../reference/command-tree.ts'
import { completionScript, SHELLS } from '../reference/completion.ts'

export function addCompletionCommand(program: Command, run: ActionRunner): void {
  program
    .command('completion <shell>')
    .description('print a shell completion script')
    .addHelpText(
      'after',
      `\nShells: ${SHELLS.join(', ')}.\nThe first line of the script explains how to install it.`
    )
    .action(
      run(async ({ proc }: Context, shell: string) => {
        proc.stdout.write(completionScript(parseChoice('shell', shell, SHELLS), commandTreeOf(program)))
      })
    )
}
