/**
 * What somebody sees who scans the QR code of a send: who sends what, and a button that saves it.
 */
import { createHash } from 'node:crypto'
import { formatBytes } from '../../../base/format-bytes.ts'

export interface Landing {
  /** Who sends. */
  nickname: string
  name: string
  /** Bytes. */
  size: number
  link: string
  /** As a browser says which ones it wants. */
  language: string
}

const WORDS = {
  en: {
    sends: 'sends you',
    save: 'Save',
    open: 'This connection is not encrypted: anyone on this network can intercept it.'
  },
  es: {
    sends: 'te envía',
    save: 'Guardar',
    open: 'Esta conexión no está cifrada: cualquier persona en esta red puede interceptarla.'
  }
}

const STYLE = `
:root { color-scheme: light dark; font: 17px/1.5 system-ui, sans-serif }
body { max-width: 480px; margin: 0 auto; padding: 15vh 24px }
h1 { font-size: 24px; overflow-wrap: anywhere }
a { display: block; padding: 16px; border-radius: 8px; background: CanvasText; color: Canvas; text-align: center; font-weight: 600; text-decoration: none }
`
export const POLICY = [
  "default-src 'none'",
  `style-src 'sha256-${createHash('sha256').update(STYLE).digest('base64')}'`,
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'"
].join('; ')

export function landingPage({ nickname, name, size, link, language }: Landing): string {
  const spoken = /^es\b/i.test(language) ? 'es' : 'en'
  const words = WORDS[spoken]
  return `<!doctype html>
<html lang="${spoken}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${asText(name)}</title>
<style>${STYLE}</style>
<p><bdi>${asText(nickname)}</bdi> ${words.sends}</p>
<h1><bdi>${asText(name)}</bdi></h1>
<p><a href="${link}" download>${words.save} (${formatBytes(size)})</a></p>
<p>${words.open}</p>
</html>
`
}

function asText(text: string): string {
  return text.replace(/[&<>"']/g, letter => `&#${letter.charCodeAt(0)};`)
}
