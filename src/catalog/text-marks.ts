/**
 * The marks in extracted text that both its readers and the search know. Pure.
 */

/** The characters that have a raised or a lowered form. Normalisation turns each back into the plain one. */
export const SUPERSCRIPTS = '⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁼⁽⁾ᵃᵇᶜᵈᵉᶠᵍʰⁱʲᵏˡᵐⁿᵒᵖʳˢᵗᵘᵛʷˣʸᶻ'
export const SUBSCRIPTS = '₀₁₂₃₄₅₆₇₈₉₊₋₌₍₎ₐₑₕᵢⱼₖₗₘₙₒₚᵣₛₜᵤᵥₓ'

/**
 * A noncharacter that starts another spelling of the cell before it, up to the next space. That spelling is
 * searched, but never shown.
 */
export const OTHER_SPELLING = '\ufdd5'

/** Turns `~~two~~ ~~words~~` into `~~two words~~`, once the text will not be cut again. */
export function withStruckWordsJoined(text: string): string {
  return text.replace(/~~ ~~(?<=[^\s~].{5})(?=[^\s~])/g, ' ')
}
