/**
 * console: a menu and a prompt over the commands of the shell.
 */
import type { Command } from 'commander'
import { CliError } from '../../client/errors.ts'
import type { Context, Runner } from '../context.ts'
import { addStartOptions, type StartFlags } from '../input/start-options.ts'

interface ConsoleFlags extends StartFlags {
  lang?: string
}

export function addConsoleCommand(program: Command, run: Runner): void {
  const converse = async (context: Context, flags: ConsoleFlags) => {
    if (context.out.json) {
      throw new CliError(
        'usage',
        'the console is interactive and does not support --json; use --json with the other commands',
        {
          field: 'json'
        }
      )
    }
    // Only here: the other commands need none of it.
    const { runConsole } = await import('./console.ts')
    const shell = program.commands.flatMap(command => [command.name(), ...command.aliases()])
    return await runConsole(context, flags, [...shell, '--help'])
  }
  const command = program
    .command('console')
    .description('open an interactive console; starts a node if none is running')
    .option('--lang <language>', 'language: en or es (default: from the locale)')
  addStartOptions(command).action(run(converse))
}
