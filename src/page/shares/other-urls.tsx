/** Lists the addresses for a phone on this computer's further networks. */
import { uiStrings } from '../words/ui-strings.ts'

export function OtherUrls({ urls = [] }: { urls: string[] | undefined }) {
  if (urls.length === 0) return null

  return (
    <>
      <p>{uiStrings.value.receive.otherUrls}</p>
      {urls.map(url => (
        <p key={url} class="code">
          {url}
        </p>
      ))}
    </>
  )
}
