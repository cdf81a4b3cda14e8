/**
 * Lets virtual time choose the date of a saved file that has none from its source. The real date would reach
 * catalogs and listings, and make two runs differ.
 */
const realNow = Date.now

let fixedDate: number | undefined

/**
 * Returns the modification time for a saved file, in ms. Undefined leaves the time at which it was written.
 */
export function dateOfSavedFile(fromSource: number | undefined): number | undefined {
  const isUsable = fromSource !== undefined && fromSource <= realNow()
  return isUsable ? fromSource : fixedDate
}

export function fixDateOfSavedFiles(date: number): Disposable {
  fixedDate = date
  return {
    [Symbol.dispose](): void {
      fixedDate = undefined
    }
  }
}
