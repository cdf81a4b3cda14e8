/**
 * A short code that carries an invitation to someone on the local network, for as long as it is shown.
 */
import { useEffect, useState } from 'preact/hooks'
import { INVITATION_FILE_NAME } from '../../typed/invitation-text.ts'
import { streamEvents } from '../api/client.ts'
import { uploadText } from '../shares/dropped.ts'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function InvitationCode({ link, onUsed }: { link: string; onUsed(): void }) {
  const w = uiStrings.value.group
  const [{ code, isUsed, problem }, setState] = useState<{
    code?: string
    isUsed?: true
    problem?: ErrorText
  }>({})

  useEffect(() => {
    const ended = new AbortController()
    const { signal } = ended
    const send = async (): Promise<void> => {
      const { items, close } = await uploadText(link, INVITATION_FILE_NAME, signal)
      try {
        for await (const { data } of streamEvents('POST /sends', {
          body: { paths: items, outside: true },
          signal
        })) {
          if (data.type === 'code') setState({ code: data.code })
          if (data.type === 'done') {
            setState({ isUsed: true })
            onUsed()
          }
        }
      } finally {
        close()
      }
    }
    send().catch(error => signal.aborted || setState({ problem: explainError(error) }))
    return () => ended.abort()
  }, [link])

  return (
    <div role="status">
      {problem !== undefined && (
        <p class="trouble">
          {w.noCode} {problem}
        </p>
      )}
      {isUsed && <p>{w.codeUsed}</p>}
      {problem === undefined && !isUsed && (
        <>
          <p class="spoken" data-code={code}>
            {code ?? <ActivityIndicator />}
          </p>
          <p>{w.codeHelp}</p>
        </>
      )}
    </div>
  )
}
