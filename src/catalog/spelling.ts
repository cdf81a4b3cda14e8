/**
 * Words that differ by a typing mistake: a wrong, missing or extra letter, or two letters swapped.
 */

/** The letters of each alphabet that remain after the folding in words.ts. */
const ALPHABETS = [
  'abcdefghijklmnopqrstuvwxyz',
  'абвгдежзиклмнопрстуфхцчшщъыьэюяіє',
  'αβγδεζηθικλμνξοπρστυφχψω',
  'אבגדהוזחטיכךלמםנןסעפףצץקרשת',
  'ابتثجحخدذرزسشصضطظعغفقكلمنهويءپچژگ'
].map(letters => [...letters])
/** The longest word for which variants are generated. Each letter adds about fifty variants. */
const MAX_VARIED_LETTERS = 24

/**
 * Whether a word has at least three non-digits. A different number is not a typo, and a very short word
 * resembles too many others.
 */
export function isCorrectable(word: string): boolean {
  return word.replace(/\d/g, '').length >= 3
}

/** Returns the words that are one edit away from `word`. */
export function spellingVariantsOf(word: string): string[] {
  const letters = [...word]
  if (!isCorrectable(word) || letters.length > MAX_VARIED_LETTERS) return []
  const alphabet = ALPHABETS.find(each => letters.some(letter => each.includes(letter))) ?? []
  const variants = new Set<string>()
  for (let at = 0; at <= letters.length; at++) {
    const edit = (removed: number, ...added: string[]): void =>
      void variants.add(letters.toSpliced(at, removed, ...added).join(''))
    edit(1)
    edit(2, ...letters.slice(at, at + 2).reverse())
    for (const letter of alphabet) for (const removed of [0, 1]) edit(removed, letter)
  }
  variants.delete(word)
  return [...variants]
}

/** Returns the optimal string alignment distance, or some number above `max` if the distance exceeds it. */
export function editDistance(a: string, b: string, max: number): number {
  if (Math.abs(a.length - b.length) > max) return max + 1
  let at = 0
  while (at < a.length && a[at] === b[at]) at++
  if (at === a.length || at === b.length) return Math.abs(a.length - b.length)
  if (max === 0) return 1
  const after = (inA: number, inB: number): number =>
    editDistance(a.slice(at + inA), b.slice(at + inB), max - 1)
  const isSwapped = a[at] === b[at + 1] && a[at + 1] === b[at]
  return 1 + Math.min(after(1, 1), after(1, 0), after(0, 1), isSwapped ? after(2, 2) : Infinity)
}
