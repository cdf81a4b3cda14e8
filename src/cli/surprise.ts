/**
 * Announces an effect that the user may not expect.
 */
import { CliError } from '../client/errors.ts'
import type { Context } from './context.ts'
import { askYesNo } from './input/next-line.ts'
import { t } from './language/language.ts'

interface SurpriseOptions {
  yes?: boolean | undefined
  tell?: 'note' | 'warn'
  declined?: string | undefined
}

/**
 * Asks in a terminal whether to continue. A script, or a user who passed `--yes`, only gets the notice.
 *
 * @throws CliError with the message `declined` if the user declines
 */
export async function confirmSurprise(
  { proc, out }: Context,
  notice: string,
  { yes, tell = 'warn', declined = t`nothing was changed` }: SurpriseOptions
): Promise<void> {
  if (yes || out.json || proc.stdin.isTTY !== true || proc.stderr.isTTY !== true) return out[tell](notice)

  if (!(await askYesNo(proc, `${notice}\n${t('continue?')}`))) throw new CliError('conflict', declined)
}
