/**
 * Extracts the pages of a PDF with PDFium, in WebAssembly.
 */
import { MAX_WASM_BYTES, type Section, UnreadError } from './extraction.ts'
import type { Glyph } from './pdf-reading-order.ts'
import { type DrawnText, repairPdfText } from './pdf-repair.ts'
import { loadPdfium, type Pdfium, type Pointer } from './pdfium.ts'

const WASM_PAGE_BYTES = 65_536
/** WebAssembly memory never shrinks, so the thread is replaced once it has grown beyond this. */
const MAX_RETAINED_BYTES = 192 * 2 ** 20
/** Room for PDFium's `FPDF_FORMFILLINFO`, or for the numbers that describe a glyph. */
const STRUCT_BYTES = 256

/** `FPDF_ERR_PASSWORD` and `FPDF_ERR_SECURITY`. */
const ENCRYPTION_ERRORS = [4, 5]
/** Combo boxes, list boxes and text fields. The values of other fields are not shown as text. */
const TEXT_FIELD_TYPES = [4, 5, 6]
/** `FPDF_ANNOT_FREETEXT`: text that was typed onto a page. */
const FREE_TEXT = 3
/** The annotation flags Hidden and NoView, and the field flag Password (ISO 32000-1, 12.5.3 and 12.7.4.3). */
const HIDDEN_FLAGS = 0x22
const PASSWORD_FLAG = 0x2000

export class PdfReader {
  #pdfium!: Pdfium
  #scratch: Pointer = 0
  #isOutOfMemory = false
  #hasCrashed = false

  /** Whether this reader must not be given another document. */
  get isSpent(): boolean {
    const isLarge = this.#scratch !== 0 && this.#pdfium.memory.buffer.byteLength > MAX_RETAINED_BYTES
    return this.#isOutOfMemory || this.#hasCrashed || isLarge
  }

  async load(): Promise<void> {
    if (this.#scratch !== 0) return

    this.#pdfium = await loadPdfium()
    this.#limitMemory()
    this.#scratch = this.#pdfium.malloc(STRUCT_BYTES)
  }

  /** Call `load` first. A damaged page does not hide the pages after it. */
  *pages(bytes: Uint8Array): Generator<Section> {
    const cleanup = new DisposableStack()
    let isDamaged = false

    try {
      const document = this.#openDocument(bytes, cleanup)
      const form = this.#openForm(document, cleanup)

      for (let i = 0, count = this.#pdfium.FPDF_GetPageCount(document); i < count; i++) {
        const text = this.#textOf(document, i, form)
        if (this.#isOutOfMemory) throw new UnreadError('too-large')

        isDamaged ||= text === undefined
        yield { page: i + 1, text: text ?? '' }
      }
      if (isDamaged) throw new UnreadError('damaged')
    } catch (error) {
      this.#hasCrashed ||= !(error instanceof UnreadError)
      throw this.#isOutOfMemory ? new UnreadError('too-large') : error
    } finally {
      if (!this.isSpent) cleanup.dispose()
    }
  }

  #openDocument(bytes: Uint8Array, cleanup: DisposableStack): Pointer {
    const pdfium = this.#pdfium
    const data = this.#allocate(bytes.length, cleanup)
    new Uint8Array(pdfium.memory.buffer).set(bytes, data)

    const document = pdfium.FPDF_LoadMemDocument(data, bytes.length, 0)
    if (document === 0)
      throw new UnreadError(ENCRYPTION_ERRORS.includes(pdfium.FPDF_GetLastError()) ? 'encrypted' : 'damaged')

    return cleanup.adopt(document, pdfium.FPDF_CloseDocument)
  }

  /** Returns 0 if the document has no form. */
  #openForm(document: Pointer, cleanup: DisposableStack): Pointer {
    const pdfium = this.#pdfium
    if (pdfium.FPDF_GetFormType(document) === 0) return 0

    // Version 2 of the structure, without any callbacks.
    const info = this.#allocate(STRUCT_BYTES, cleanup)
    new Uint8Array(pdfium.memory.buffer, info, STRUCT_BYTES).fill(0).set([2])

    const form = pdfium.FPDFDOC_InitFormFillEnvironment(document, info)
    return cleanup.adopt(form, pdfium.FPDFDOC_ExitFormFillEnvironment)
  }

  /** Returns undefined if the page is damaged. An error leaves the page open, and spends the reader. */
  #textOf(document: Pointer, index: number, form: Pointer): string | undefined {
    const pdfium = this.#pdfium
    const page = pdfium.FPDF_LoadPage(document, index)
    if (page === 0) return undefined

    const text = pdfium.FPDFText_LoadPage(page)
    const lines = [repairPdfText(this.#drawnText(page, text))]
    pdfium.FPDFText_ClosePage(text)

    for (let i = 0, count = pdfium.FPDFPage_GetAnnotCount(page); i < count; i++) {
      const annotation = pdfium.FPDFPage_GetAnnot(page, i)
      const shown = this.#shownTextOf(form, annotation)
      if (shown !== undefined) lines.push(shown)
      pdfium.FPDFPage_CloseAnnot(annotation)
    }

    pdfium.FPDF_ClosePage(page)
    return lines.join('\n')
  }

  #drawnText(page: Pointer, text: Pointer): DrawnText {
    const pdfium = this.#pdfium
    const { FPDFText_GetUnicode, FPDFText_GetTextObject } = pdfium
    const codes = new Uint16Array(Math.max(0, pdfium.FPDFText_CountChars(text)))
    const runStarts = new Set<number>()
    const isCropped = this.#cropTestOf(page, text)

    for (let i = 0, last = 0; i < codes.length; i++) {
      const code = isCropped?.(i) ? 0x20 : FPDFText_GetUnicode(text, i)
      const isLineEndHyphen = code === 2 && pdfium.FPDFText_IsHyphen(text, i) === 1
      codes[i] = isLineEndHyphen ? 0xfffe : code > 0xffff ? 0xfffd : code

      const object = isSpace(code) ? last : FPDFText_GetTextObject(text, i)
      if (object !== last) runStarts.add(i)
      last = object
    }

    return {
      text: Buffer.from(codes.buffer).toString('utf16le'),
      runStarts,
      gaps: this.#gapsOf(text, codes, runStarts),
      glyphAt: i => this.#glyphAt(text, i),
      isGenerated: i => pdfium.FPDFText_IsGenerated(text, i) === 1,
      isUnmapped: i => pdfium.FPDFText_HasUnicodeMapError(text, i) === 1
    }
  }

  /** See `DrawnText.gaps`. */
  #gapsOf(text: Pointer, codes: Uint16Array, runStarts: ReadonlySet<number>): Float32Array {
    const [pdfium, at] = [this.#pdfium, this.#scratch]
    const gaps = new Float32Array(codes.length).fill(Number.NaN)
    let box = new Float32Array(0)
    let [cos, sin, size, emBefore, end] = [1, 0, 0, 0, -Infinity]

    for (let i = 0; i < codes.length; i++) {
      if (isSpace(codes[i] ?? 0)) continue

      // The size and the direction are the same throughout a run.
      if (runStarts.has(i)) ({ cos, sin, size } = this.#scaleAt(text, i))

      pdfium.FPDFText_GetLooseCharBox(text, i, at)
      if (box.length === 0) box = new Float32Array(pdfium.memory.buffer, at, 4)

      // Destructuring the box would take longer than the call.
      const width = (box[2] as number) - (box[0] as number)
      const height = (box[1] as number) - (box[3] as number)
      const middle = ((box[0] as number) + width / 2) * cos + ((box[3] as number) + height / 2) * sin
      const half = (Math.abs(width * cos) + Math.abs(height * sin)) / 2

      // A bitmap font may state any size. A letter is about half as wide as the true one.
      const em = half > 1.5 * size || half < size / 20 ? 4 * half : size
      gaps[i] = (middle - half - end) / Math.max(em, emBefore)
      end = middle + half
      emBefore = em
    }
    return gaps
  }

  #scaleAt(text: Pointer, index: number): { cos: number; sin: number; size: number } {
    const [pdfium, at] = [this.#pdfium, this.#scratch]
    pdfium.FPDFText_GetMatrix(text, index, at)
    const [a = 1, b = 0, c = 0, d = 1] = new Float32Array(pdfium.memory.buffer, at, 4)

    const angle = Math.atan2(b, a)
    const size = Math.abs(pdfium.FPDFText_GetFontSize(text, index)) * Math.hypot(c, d)
    return { cos: Math.cos(angle), sin: Math.sin(angle), size }
  }

  /** Returns a test for characters that lie wholly outside the page's crop box, if it has one. */
  #cropTestOf(page: Pointer, text: Pointer): ((index: number) => boolean) | undefined {
    const [pdfium, at] = [this.#pdfium, this.#scratch]
    if (pdfium.FPDFPage_GetCropBox(page, at, at, at, at) === 0) return undefined

    // Unlike the crop box itself, this rectangle has its corners in a fixed order.
    pdfium.FPDF_GetPageBoundingBox(page, at)
    const [left = 0, top = 0, right = 0, bottom = 0] = new Float32Array(pdfium.memory.buffer, at, 4)
    const box = new Float64Array(pdfium.memory.buffer, at, 4)

    return index => {
      pdfium.FPDFText_GetCharBox(text, index, at, at + 8, at + 16, at + 24)
      return (box[0] ?? 0) > right || (box[1] ?? 0) < left || (box[2] ?? 0) > top || (box[3] ?? 0) < bottom
    }
  }

  #glyphAt(text: Pointer, index: number): Glyph {
    const [pdfium, at] = [this.#pdfium, this.#scratch]
    const { cos, sin, size } = this.#scaleAt(text, index)
    pdfium.FPDFText_GetCharOrigin(text, index, at, at + 8)
    pdfium.FPDFText_GetCharBox(text, index, at + 16, at + 24, at + 32, at + 40)

    const { buffer } = pdfium.memory
    const [x = 0, y = 0, left = 0, right = 0, bottom = 0, top = 0] = new Float64Array(buffer, at, 6)

    // The coordinates are rotated with the text, so that its baseline is horizontal.
    const edges = [left * cos + bottom * sin, right * cos + top * sin]
    return {
      x: x * cos + y * sin,
      y: y * cos - x * sin,
      left: Math.min(...edges),
      right: Math.max(...edges),
      size
    }
  }

  #shownTextOf(form: Pointer, annotation: Pointer): string | undefined {
    const [pdfium, key] = [this.#pdfium, this.#scratch]
    if ((pdfium.FPDFAnnot_GetFlags(annotation) & HIDDEN_FLAGS) !== 0) return undefined

    if (pdfium.FPDFAnnot_GetSubtype(annotation) === FREE_TEXT) {
      Buffer.from(pdfium.memory.buffer).write('Contents\0', key)
      return this.#stringOf((...to) => pdfium.FPDFAnnot_GetStringValue(annotation, key, ...to))
    }

    const showsValue =
      TEXT_FIELD_TYPES.includes(pdfium.FPDFAnnot_GetFormFieldType(form, annotation)) &&
      (pdfium.FPDFAnnot_GetFormFieldFlags(form, annotation) & PASSWORD_FLAG) === 0
    return showsValue ? this.#valueOf(form, annotation) : undefined
  }

  /** A combo box or list box shows the labels of its chosen options, which may differ from their values. */
  #valueOf(form: Pointer, annotation: Pointer): string {
    const pdfium = this.#pdfium
    const labels: string[] = []

    for (let i = 0, count = pdfium.FPDFAnnot_GetOptionCount(form, annotation); i < count; i++)
      if (pdfium.FPDFAnnot_IsOptionSelected(form, annotation, i) === 1)
        labels.push(this.#stringOf((...to) => pdfium.FPDFAnnot_GetOptionLabel(form, annotation, i, ...to)))

    if (labels.length > 0) return labels.join('\n')
    return this.#stringOf((...to) => pdfium.FPDFAnnot_GetFormFieldValue(form, annotation, ...to))
  }

  /** @param write - writes a string to a buffer, and returns the bytes that it needs */
  #stringOf(write: (buffer: Pointer, bytes: number) => number): string {
    using cleanup = new DisposableStack()
    const bytes = write(0, 0)
    const value = this.#allocate(bytes, cleanup)

    write(value, bytes)
    return Buffer.from(this.#pdfium.memory.buffer, value, bytes).toString('utf16le').slice(0, -1)
  }

  #allocate(bytes: number, cleanup: DisposableStack): Pointer {
    const pointer = this.#pdfium.malloc(bytes)
    if (pointer === 0) throw new UnreadError('too-large')
    return cleanup.adopt(pointer, this.#pdfium.free)
  }

  /** A worker's `resourceLimits` do not cover WebAssembly memory. */
  #limitMemory(): void {
    const { memory } = this.#pdfium
    const grow = memory.grow.bind(memory)

    memory.grow = pages => {
      this.#isOutOfMemory = memory.buffer.byteLength + pages * WASM_PAGE_BYTES > MAX_WASM_BYTES
      if (this.#isOutOfMemory) throw new UnreadError('too-large')
      return grow(pages)
    }
  }
}

/** Other control characters are the codes of glyphs. */
function isSpace(code: number): boolean {
  return code === 0x20 || code === 0x09 || code === 0x0a || code === 0x0d
}
