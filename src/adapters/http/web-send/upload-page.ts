/**
 * The page that the QR code of `receive` opens: a file picker, a text field, and the progress of each upload.
 */

import { escapeMarkup } from '../../../base/markup.ts'
import { UPLOAD_STRINGS } from '../../../node/api/upload-strings.ts'
import { EXPIRY_GRACE_MS, type UploadAudience } from '../../../node/features/receive/receive-ports.ts'
import { readWebUiFile } from '../page/page-files.ts'
import { BASE_STYLE, contentSecurityPolicy, type PageLanguage, renderMobilePage } from './mobile-page.ts'

const STYLE = `${BASE_STYLE}
body { padding: 24px }
button, textarea { font: inherit; box-sizing: border-box; border: 1px solid GrayText; border-radius: 8px }
button { padding: 10px 16px; background: none; color: inherit; cursor: pointer }
button.button, #choose-folder, textarea, progress { width: 100% }
button:disabled { opacity: 0.5; cursor: default }
#choose-folder, #retry-all { margin-top: 8px }
#status { position: sticky; top: 0; background: Canvas }
#status p { margin: 0; outline: 0 }
#status p:not(:empty) { padding: 12px 0 4px; font-weight: 600 }
#status #notice:not(:empty) { margin-top: 8px; padding: 12px; border: 2px solid; border-radius: 8px; font-weight: 400 }
textarea { display: block; margin: 4px 0 8px; padding: 8px; resize: vertical }
form { margin: 24px 0 }
ul { list-style: none; margin: 8px 0 0; padding: 0 }
li { padding: 12px 0; border-bottom: 1px solid GrayText; overflow-wrap: anywhere }
li > bdi, li > span { display: block }
li > bdi { font-weight: 600 }
li > button { margin-top: 8px }
progress { accent-color: CanvasText }
.failed, .omitted { color: #b3261e }
@media (prefers-color-scheme: dark) { .failed, .omitted { color: #ffb4ab } }
`

/** @returns the page, and its content security policy */
export async function uploadPage(
  nickname: string,
  audience: UploadAudience | undefined,
  language: PageLanguage,
  remainingMs: number
): Promise<{ html: string; policy: string }> {
  const script = String(await readWebUiFile('upload.js'))
  const words = UPLOAD_STRINGS[language]
  const folder = audience?.kind === 'share' ? undefined : audience
  const [action, name] = folder ? [words.addTo, folder.name] : [words.title, nickname]
  const recipient = `<bdi>${escapeMarkup(folder?.recipient ?? '')}</bdi>`
  const body = `<h1>${action} <bdi>${escapeMarkup(name)}</bdi></h1>
${audience ? `<p><b>${words.audience[audience.kind].replace('{name}', () => recipient)}</b></p>` : ''}
<noscript><p>${words.needsScript}</p></noscript>
<input id="picker" type="file" multiple hidden>
<button id="choose" class="button">${words.choose}</button>
<input id="folder-picker" type="file" webkitdirectory hidden>
<button id="choose-folder">${words.chooseFolder}</button>
<p><small>${words.converted}</small></p>
<div id="status"><p id="summary" role="status" tabindex="-1"></p><p id="notice" role="alert"></p></div>
<button id="retry-all" hidden>${words.retryAll}</button>
<ul id="uploads" data-grace="${EXPIRY_GRACE_MS}" data-remaining="${remainingMs}" data-words="${escapeMarkup(JSON.stringify(words))}"></ul>
<form>
<label for="text">${words.text}</label>
<textarea id="text" rows="3" required></textarea>
<button>${words.sendText}</button>
</form>
<script>${script}</script>`
  const html = renderMobilePage({ language, title: `${action} ${name}`, style: STYLE, body })
  return { html, policy: contentSecurityPolicy(STYLE, script) }
}
