/**
 * Writes a formula on one line, with the brackets that its layout implied. It reads Office Math (ECMA-376,
 * part 1, 22.1), which RTF also uses, and MathML.
 */
import { SUPERSCRIPTS } from '../../../../catalog/text-marks.ts'
import { lowered, raised, struck } from './notation.ts'
import { TextBuilder } from './text-builder.ts'

/** Each element of MathML, as a structure of Office Math with the names of its arguments. */
const MATHML = new Map(
  `mfrac:f:num:den mroot:rad:e:deg msup:sSup:e:sup msub:sSub:e:sub msubsup:sSubSup:e:sub:sup munder:sSub:e:sub
  mover:limUpp:e:lim munderover:sSubSup:e:sub:sup mfenced:d
  mtable:m mtr:mr mlabeledtr:mr`
    .split(/\s+/)
    .map(entry => entry.split(':'))
    .map(([name, ...structure]) => [name, structure])
)
/** The combining form of each accent that MathML places above a term. */
const ACCENTS = new Map(
  '¯\u0305 ‾\u0305 ^\u0302 ˆ\u0302 ~\u0303 ˜\u0303 ˙\u0307 ¨\u0308 →\u20d7'
    .split(' ')
    .map(pair => [...pair] as [string, string])
)
/** Noncharacters that enclose a fraction until its neighbours are known. */
const FRACTION = /\ufdd3([^\ufdd3\ufdd4]*)\ufdd4/g
/** What may stand beside a fraction without seeming to belong to its numerator or denominator. */
const BESIDE_FRACTION = /^$|[=<>≤≥≈≠≡→⇒⇔+−±;,-]/
const FUNCTION = /^(?:(?:arc)?(?:sin|sen|cos|tan|cot|sec|csc)h?|log|ln|exp|lim|max|min|det|mod)$/
const OPERAND = /^(?:\d+(?:[.,]\d+)?|\p{L}\p{M}*|√?\(\))[\p{Lm}\p{No}]*$/u
const COMPOUND = new RegExp(`[/¦^]|[${SUPERSCRIPTS}]$`)

/** One element of a formula. Its reader adds text to `output`, and ends each child before the next. */
export class Term {
  readonly output = new TextBuilder()
  readonly parent: Term | undefined
  readonly #name: string
  /** The attributes of MathML, or the properties of Office Math. */
  readonly #properties: Record<string, string | undefined>
  readonly #children: Array<{ name: string; text: string }> = []

  constructor(name: string, parent: Term | undefined, properties: Record<string, string | undefined> = {}) {
    this.#name = name
    this.parent = parent
    this.#properties = { ...properties }
  }

  /** Adds the term to its parent, or the whole formula to the document. */
  end(document: TextBuilder | undefined): void {
    const { parent } = this
    if (parent === undefined) {
      document?.addWord(withFractions(this.#text()).trim())
    } else if (parent.#name.endsWith('Pr')) {
      parent.#properties[this.#name] = this.#properties.val ?? this.output.take().trim()
    } else if (this.#name.endsWith('Pr')) {
      Object.assign(parent.#properties, this.#properties)
    } else {
      const text = this.#text()
      parent.#children.push({ name: this.#name, text })
      // A function's name, such as sin, must not run into its argument.
      if (FUNCTION.test(text)) parent.output.addWord(text)
      else parent.output.add(text)
    }
  }

  #text(): string {
    const [name = this.#name, ...names] = MATHML.get(this.#name) ?? []
    const { chr, type, linethickness, notation = '', open = '(', close = ')' } = this.#properties
    const all = (): string[] => this.#children.map(({ text }) => withFractions(text).trim())
    const part = (wanted: string): string =>
      withFractions(this.#children.find(({ name }, i) => (names[i] ?? name) === wanted)?.text ?? '').trim()
    const scripts = (): string => lowered(part('sub')) + raised(part('sup'))

    switch (name) {
      case 'f': {
        const isStack = /^no?Bar$|^nobar$/.test(type ?? '') || Number.parseFloat(linethickness ?? '') === 0
        return `\ufdd3${operand(part('num'))}${isStack ? '¦' : '/'}${operand(part('den'))}\ufdd4`
      }
      case 'rad':
        return root(this.#isOn('degHide') ? '' : part('deg'), part('e'))
      case 'msqrt':
        return root('', withFractions(this.output.take()))
      case 'sSup':
      case 'sSub':
      case 'sSubSup':
        return base(part('e')) + scripts()
      case 'sPre':
        return ` ${scripts()}${part('e')}`
      case 'mmultiscripts':
        return multiscripts(this.#children.map(({ name }) => name).indexOf('mprescripts'), all())
      case 'nary':
        return `${chr || '∫'}${scripts()} ${part('e')} `
      case 'd': {
        const { begChr = open, endChr = close, sepChr = this.#name === 'd' ? '|' : ', ' } = this.#properties
        return begChr + all().join(sepChr) + endChr
      }
      case 'func':
        return ` ${part('fName')}${part('e').startsWith('(') ? '' : ' '}${part('e')} `
      case 'limLow':
        return part('e') + lowered(part('lim'))
      case 'limUpp': {
        const accent = ACCENTS.get(part('lim')) ?? /^\p{M}$/u.exec(part('lim'))?.[0]
        return accent ? accented(part('e'), accent) : part('e') + raised(part('lim'))
      }
      case 'acc':
        return accented(part('e'), ACCENTS.get(chr ?? '^') ?? chr ?? '')
      case 'bar':
        return accented(part('e'), this.#properties.pos === 'top' ? '\u0305' : '\u0332')
      case 'groupChr':
        return `${chr ?? '⏟'}(${part('e')})`
      case 'm':
      case 'eqArr':
        return all().join('; ')
      case 'mr':
        // RTF has this name for a run too.
        return this.#children.length > 0 ? all().join(', ') : this.output.take()
      case 'phant':
        return this.#properties.show === undefined || this.#isOn('show') ? part('e') : ''
      case 'borderBox':
        return ['strikeH', 'strikeBLTR', 'strikeTLBR'].some(each => this.#isOn(each))
          ? struck(part('e'))
          : part('e')
      default: {
        const text = this.output.take().replace(/[\u2061-\u2064]/g, sign => (sign === '\u2062' ? '' : ' '))
        return notation.includes('strike') ? struck(text) : text
      }
    }
  }

  #isOn(property: string): boolean {
    return /^(?:|1|on|true)$/.test(this.#properties[property] ?? 'off')
  }
}

/** Puts each fraction in brackets, unless only signs of lower precedence are beside it. */
function withFractions(text: string): string {
  return text.replace(FRACTION, (whole, fraction: string, at: number) => {
    const before = text
      .slice(Math.max(0, at - 4), at)
      .trimEnd()
      .slice(-1)
    const after = text
      .slice(at + whole.length, at + whole.length + 4)
      .trimStart()
      .charAt(0)
    const isApart =
      (before === '(' || BESIDE_FRACTION.test(before)) && (/[).]/.test(after) || BESIDE_FRACTION.test(after))
    if (isApart) return fraction

    // The space keeps a mixed number apart from a product.
    return /\d/.test(text.charAt(at - 1)) ? ` (${fraction})` : `(${fraction})`
  })
}

function operand(text: string): string {
  return OPERAND.test(outline(text)) ? text : `(${text})`
}

/** A fraction or a power needs brackets before it takes a script. */
function base(text: string): string {
  return COMPOUND.test(outline(text)) ? `(${text})` : text
}

/** Returns a text without whatever is inside its brackets. */
function outline(text: string): string {
  let depth = 0
  return text.replace(/[()]|[^()]+/g, piece => {
    if (piece === '(') return depth++ === 0 ? piece : ''
    if (piece === ')') depth--
    return depth <= 0 ? piece : ''
  })
}

function root(degree: string, radicand: string): string {
  const sign = { '': '√', 2: '√', 3: '∛', 4: '∜' }[degree.trim()]
  return typeof sign === 'string' ? `${sign}(${radicand})` : ` root(${degree}; ${radicand})`
}

/** A line covers every character, as in a recurring decimal. Any other accent covers the whole term. */
function accented(text: string, accent: string): string {
  if (accent === '\u0305' || accent === '\u0332') return text.replace(/\S/gu, `$&${accent}`)
  return ([...text].length === 1 ? text : `(${text})`) + accent
}

/** @param border - the index of the element after which the scripts precede the base, or -1 */
function multiscripts(border: number, parts: string[]): string {
  const written = (scripts: string[]): string =>
    scripts.map((text, i) => (i % 2 ? raised : lowered)(text)).join('')
  const before = border < 0 ? '' : ` ${written(parts.splice(border).slice(1))}`
  return before + (parts[0] ?? '') + written(parts.slice(1))
}
