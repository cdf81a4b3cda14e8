/** Three words in a row. The pieces of a wrapped link are longer, or contain digits. */
const SENTENCE = /\s(?:\p{L}{1,12}[,;:]?\s{1,4}){2}\p{L}/u

/** A pasted link without the sentence that was copied after it. Its parameters stay whole, even where they contain spaces. */
export function withoutSentence(text: string): string {
  const last = text.lastIndexOf('=') + 1
  const at = text.slice(last).search(SENTENCE)
  return at < 0 ? text : text.slice(0, last + at)
}
