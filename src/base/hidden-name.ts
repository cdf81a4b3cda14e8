/**
 * Which file names count as hidden.
 */

/**
 * A leading dot hides a name, except in a title that begins with an ellipsis, such as `...And Quiet For All`.
 */
export function isHiddenName(name: string): boolean {
  return name.startsWith('.') && !/^\.{3}[\p{L} ]/u.test(name)
}

/** Whether a `/`-separated path, or a folder in it, has a hidden name. */
export function isHiddenPath(path: string): boolean {
  return (path.startsWith('.') || path.includes('/.')) && path.split('/').some(isHiddenName)
}
