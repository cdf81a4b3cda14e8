/**
 * The `console` command: an interactive menu and prompt for the CLI commands.
 */
import type { Command } from 'commander'
import { CliError } from '../../client/errors.ts'
import type { ActionRunner, Context } from '../context.ts'
import { addStartOptions, type StartFlags } from '../input/start-options.ts'

interface ConsoleFlags extends StartFlags {
  lang?: string
}

export function addConsoleCommand(program: Command, run: ActionRunner): void {
  const openConsole = async (context: Context, flags: ConsoleFlags) => {
    if (context.out.json) {
      throw new CliError(
        'usage',
        'the console is interactive and does not support --json; use --json with the other commands',
        {
          field: 'json'
        }
      )
    }
    // Imported lazily, because no other command needs this module.
    const { runConsole } = await import('./console.ts')
    const cliCommands = program.commands.flatMap(command => [command.name(), ...command.aliases()])
    return await runConsole(context, flags, [...cliCommands, '--help'])
  }
  const command = program
    .command('console')
    .description('open an interactive console; starts a node if none is running')
    .option('--lang <language>', 'language: en or es (default: from the locale)')
  addStartOptions(command).action(run(openConsole))
}
