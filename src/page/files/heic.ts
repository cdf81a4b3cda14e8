/**
 * Detects whether this browser can decode HEIC, so that photos it cannot show are not fetched.
 */
import { signal } from '@preact/signals'

/** A complete single-colour HEIC image, in base64. */
const SAMPLE =
  'AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAAVZtZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAACJpbG9jAAAAAERAAAEAAQAAAAABegABAAAAAAAAABgAAAAjaWluZgAAAAAAAQAAABVpbmZlAgAAAAABAABodmMxAAAAAA5waXRtAAAAAAABAAAA1mlwcnAAAAC3aXBjbwAAAHhodmNDAQNwAAAAkAAAAAAAHvAA/P34+AAADwNgAAEAGEABDAH//wNwAAADAJAAAAMAAAMAHroCQGEAAQArQgEBA3AAAAMAkAAAAwAAAwAeoCCBBZbqSSmubgIaDAgAAAMAyAAAAwAIQGIAAQAHRAHBcrAiQAAAABNjb2xybmNseAABAA0ABoAAAAAUaXNwZQAAAAAAAABAAAAAQAAAABBwaXhpAAAAAAMICAgAAAAXaXBtYQAAAAAAAAABAAEEgQIDBAAAACBtZGF0AAAAFCgBrwQY/K7fI7Lqev4Lj+iAyMEw'

const isSupported = signal<boolean | undefined>(undefined)
let isProbed = false

export function isHeic(mime: string): boolean {
  return /^image\/hei[cf]$/.test(mime)
}

/**
 * Whether the browser can decode HEIC. Undefined until the probe has finished; components that called this
 * function then re-render.
 */
export function canDecodeHeic(): boolean | undefined {
  if (!isProbed) {
    isProbed = true
    const bytes = Uint8Array.from(atob(SAMPLE), letter => letter.charCodeAt(0))
    createImageBitmap(new Blob([bytes], { type: 'image/heic' })).then(
      picture => {
        picture.close()
        isSupported.value = true
      },
      error => {
        console.debug('this browser cannot decode HEIC', error)
        isSupported.value = false
      }
    )
  }
  return isSupported.value
}
