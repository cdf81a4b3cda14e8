/**
 * Whether this browser can show HEIC. It is asked before a photo is fetched, so that none is fetched in vain.
 */
import { signal } from '@preact/signals'

/** A complete HEIC picture in one colour. */
const SAMPLE =
  'AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAAVZtZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAACJpbG9jAAAAAERAAAEAAQAAAAABegABAAAAAAAAABgAAAAjaWluZgAAAAAAAQAAABVpbmZlAgAAAAABAABodmMxAAAAAA5waXRtAAAAAAABAAAA1mlwcnAAAAC3aXBjbwAAAHhodmNDAQNwAAAAkAAAAAAAHvAA/P34+AAADwNgAAEAGEABDAH//wNwAAADAJAAAAMAAAMAHroCQGEAAQArQgEBA3AAAAMAkAAAAwAAAwAeoCCBBZbqSSmubgIaDAgAAAMAyAAAAwAIQGIAAQAHRAHBcrAiQAAAABNjb2xybmNseAABAA0ABoAAAAAUaXNwZQAAAAAAAABAAAAAQAAAABBwaXhpAAAAAAMICAgAAAAXaXBtYQAAAAAAAAABAAEEgQIDBAAAACBtZGF0AAAAFCgBrwQY/K7fI7Lqev4Lj+iAyMEw'

const answer = signal<boolean | undefined>(undefined)
let isAsked = false

export function isHeic(mime: string): boolean {
  return /^image\/hei[cf]$/.test(mime)
}

/** Undefined until the browser has tried. A component that calls this is drawn again then. */
export function showsHeic(): boolean | undefined {
  if (!isAsked) {
    isAsked = true
    const bytes = Uint8Array.from(atob(SAMPLE), letter => letter.charCodeAt(0))
    createImageBitmap(new Blob([bytes], { type: 'image/heic' })).then(
      picture => {
        picture.close()
        answer.value = true
      },
      error => {
        console.debug('this browser cannot decode HEIC', error)
        answer.value = false
      }
    )
  }
  return answer.value
}
