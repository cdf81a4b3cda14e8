/**
 * The node's warnings about a folder that is sent, put or uploaded.
 */
import { uiStrings } from '../words/ui-strings.ts'
import { explainWarning } from './attempt.ts'

export function Remarks({ remarks = [] }: { remarks: readonly string[] | undefined }) {
  return (
    <>
      {remarks.map(remark => (
        <p key={remark} class="trouble">
          {explainWarning(remark, uiStrings.value.remarkOf(remark))}
        </p>
      ))}
    </>
  )
}
