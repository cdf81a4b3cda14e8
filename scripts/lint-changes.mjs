/**
 * Lints the files that differ from the last commit, without the slow rule that needs types. `npm run lint`
 * checks everything.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { createRequire } from 'node:module'

const namesOf = (...args) => execFileSync('git', [...args, '-z'], { encoding: 'utf8' }).split('\0')
const changed = [
  ...namesOf('diff', 'HEAD', '--name-only', '--diff-filter=d'),
  ...namesOf('ls-files', '--others', '--exclude-standard')
].filter(Boolean)

// `check` would analyse the whole project even if it skips that rule.
const COMMANDS = [['lint', '--error-on-warnings', '--skip=nursery/noFloatingPromises'], ['format']]
const biome = createRequire(import.meta.url).resolve('@biomejs/biome/bin/biome')

for (const command of changed.length > 0 ? COMMANDS : []) {
  const args = [biome, ...command, '--no-errors-on-unmatched', ...changed]
  if (spawnSync(process.execPath, args, { stdio: 'inherit' }).status !== 0) process.exitCode = 1
}
