/**
 * Generates shell completion scripts. They embed all commands and flags, so completing starts no process.
 * Where no command is expected, the shell completes file names as usual.
 */
import { type CommandInfo, commandPathsOf, type Flag } from './command-tree.ts'

export const SHELLS = ['bash', 'zsh', 'fish', 'powershell'] as const
export type Shell = (typeof SHELLS)[number]

export function completionScript(shell: Shell, program: CommandInfo): string {
  return { bash, zsh, fish, powershell }[shell](withGlobalCompletions(program, program))
}

/** Adds the program's flags to every command, and the program's commands as subcommands of `help`. */
function withGlobalCompletions(info: CommandInfo, program: CommandInfo): CommandInfo {
  const flags = new Map([...program.flags, ...info.flags].map(flag => [flag.names[0], flag]))
  const subcommands =
    program.subcommands.includes(info) && info.names[0] === 'help'
      ? program.subcommands.map(command => ({ ...command, flags: [], subcommands: [] }))
      : info.subcommands.map(inner => withGlobalCompletions(inner, program))
  return { ...info, flags: [...flags.values()], subcommands }
}

/** Returns a shell `case` pattern that matches the program's flags that take a path. */
function pathFlags({ flags }: CommandInfo): string {
  return flags.flatMap(({ names, value }) => (value === undefined ? [] : names)).join('|')
}

function bash(program: CommandInfo): string {
  const paths = commandPathsOf(program)
  const cases = paths.map(([path, { subcommands, flags }]) => {
    const commands = subcommands.flatMap(({ names }) => names).join(' ')
    return `    '${path}') commands='${commands}'; flags='${flags.flatMap(({ names }) => names).join(' ')}' ;;`
  })
  return `# bash: eval "$(p2pnode completion bash)" in ~/.bashrc
_p2pnode() {
  local word=\${COMP_WORDS[COMP_CWORD]} place= commands= flags= i
  case \${COMP_WORDS[COMP_CWORD-1]} in ${pathFlags(program)}) COMPREPLY=(); return ;; esac
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$place \${COMP_WORDS[i]}" in ${anyOf(paths)}) place="$place \${COMP_WORDS[i]}" ;; esac
  done
  case "$place" in
${cases.join('\n')}
  esac
  if [[ $word == -* ]]; then commands=$flags; fi
  COMPREPLY=($(compgen -W "$commands" -- "$word"))
}
complete -o default -F _p2pnode p2pnode
`
}

function zsh(program: CommandInfo): string {
  const paths = commandPathsOf(program)
  const candidate = (name: string, description: string): string =>
    quoted(`${name.replaceAll(':', '\\:')}:${description}`)
  const cases = paths.map(([path, { subcommands, flags }]) => {
    const commands = subcommands.flatMap(({ names, description }) =>
      names.map(name => candidate(name, description))
    )
    const options = flags.flatMap(({ names, description }) => names.map(name => candidate(name, description)))
    return `    '${path}') commands=(${commands.join(' ')}); flags=(${options.join(' ')}) ;;`
  })
  return `#compdef p2pnode
# zsh: eval "$(p2pnode completion zsh)" in ~/.zshrc, after compinit
_p2pnode() {
  local place= word
  local -a commands flags
  case \${words[CURRENT-1]} in ${pathFlags(program)}) _files; return ;; esac
  for word in \${words[2,CURRENT-1]}; do
    case "$place $word" in ${anyOf(paths)}) place="$place $word" ;; esac
  done
  case "$place" in
${cases.join('\n')}
  esac
  if [[ $PREFIX == -* ]]; then _describe flag flags
  elif (( $#commands )); then _describe command commands
  else _files; fi
}
compdef _p2pnode p2pnode
`
}

function fish(program: CommandInfo): string {
  const rule = (path: string, rest: string): string => {
    const words = path.trim().split(' ').filter(Boolean)
    const seen = words.map(word => `__fish_seen_subcommand_from ${word}`).join('; and ')
    return `complete -c p2pnode -n ${quoted(seen || '__fish_use_subcommand')} ${rest}`
  }
  const option = ({ names, description, value }: Flag): string => {
    const marks = names.map(name => (name.startsWith('--') ? `-l ${name.slice(2)}` : `-s ${name.slice(1)}`))
    return [...marks, ...(value === undefined ? [] : ['-r']), `-d ${quoted(description)}`].join(' ')
  }
  const lines = commandPathsOf(program).flatMap(([path, { subcommands, flags }]) => [
    ...subcommands.flatMap(({ names, description }) =>
      names.map(name => rule(path, `-f -a ${name} -d ${quoted(description)}`))
    ),
    ...flags.filter(flag => !program.flags.includes(flag)).map(flag => rule(path, option(flag)))
  ])
  lines.push(...program.flags.map(flag => `complete -c p2pnode ${option(flag)}`))
  return `# fish: p2pnode completion fish > ~/.config/fish/completions/p2pnode.fish\n${lines.join('\n')}\n`
}

function powershell(program: CommandInfo): string {
  const paths = commandPathsOf(program).map(([path, { subcommands, flags }]) => {
    const all = [...subcommands, ...flags].flatMap(({ names }) => names.map(name => `'${name}'`))
    return `    '${path}' = @(${all.join(', ')})`
  })
  return `# PowerShell: p2pnode completion powershell | Out-String | Invoke-Expression, in $PROFILE
Register-ArgumentCompleter -Native -CommandName p2pnode -ScriptBlock {
  param($word, $line, $cursor)
  $places = @{
${paths.join('\n')}
  }
  $place = ''
  foreach ($part in $line.CommandElements | Select-Object -Skip 1) {
    if ($part.Extent.EndOffset -lt $cursor -and $places.ContainsKey("$place $part")) { $place = "$place $part" }
  }
  $places[$place] | Where-Object { $_ -like "$word*" -and ($_ -notlike '-*' -or $word -like '-*') }
}
`
}

/** Returns a shell `case` pattern that matches every command path. */
function anyOf(paths: ReturnType<typeof commandPathsOf>): string {
  return paths
    .slice(1)
    .map(([path]) => `'${path}'`)
    .join('|')
}

/** Quotes text as a single shell word. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`
}
