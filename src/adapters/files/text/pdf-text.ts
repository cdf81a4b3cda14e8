/**
 * Extracts the pages of a PDF with PDFium, in WebAssembly.
 */
import { readFileSync } from 'node:fs'
import type { PDFiumDocument, PDFiumLibrary } from '@hyzyla/pdfium'
import { MAX_WASM_BYTES, type Section, UnreadError } from './extraction.ts'
import { repairPdfText } from './pdf-repair.ts'

const WASM_PAGE_BYTES = 65_536
/** WebAssembly memory never shrinks, so the thread is replaced once it has grown beyond this. */
const MAX_RETAINED_BYTES = 192 * 2 ** 20

interface WasmMemory {
  buffer: ArrayBuffer
  grow(pages: number): number
}

declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object
  Instance: new (module: object, imports: unknown) => { exports: { memory: WasmMemory } }
  RuntimeError: new () => Error
}

export class PdfReader {
  #library: PDFiumLibrary | undefined
  #memory: WasmMemory | undefined
  #isOutOfMemory = false
  #hasCrashed = false

  /** Whether this reader must not be given another document. */
  get isSpent(): boolean {
    return (
      this.#isOutOfMemory || this.#hasCrashed || (this.#memory?.buffer.byteLength ?? 0) > MAX_RETAINED_BYTES
    )
  }

  async load(): Promise<void> {
    if (this.#library !== undefined) return

    const { PDFiumLibrary } = await import('@hyzyla/pdfium')
    const module = new WebAssembly.Module(
      readFileSync(new URL(import.meta.resolve('@hyzyla/pdfium/pdfium.wasm')))
    )
    this.#library = await PDFiumLibrary.init({
      instantiateWasm: (imports, onInstance) => {
        const instance = new WebAssembly.Instance(module, imports)
        this.#limit(instance.exports.memory)
        onInstance(instance, module)
      }
    })
  }

  /** Call `load` first. */
  async *pages(bytes: Uint8Array): AsyncGenerator<Section> {
    let document: PDFiumDocument | undefined
    try {
      document = await (this.#library as PDFiumLibrary).loadDocument(bytes)
      yield* this.#pagesOf(document)
    } catch (error) {
      this.#hasCrashed ||= error instanceof WebAssembly.RuntimeError || error instanceof RangeError
      if (this.#isOutOfMemory) throw new UnreadError('too-large')
      throw /password|security/i.test(String(error)) ? new UnreadError('encrypted') : error
    } finally {
      if (!this.isSpent) document?.destroy()
    }
  }

  /** A damaged page does not hide the pages after it. */
  *#pagesOf(document: PDFiumDocument): Generator<Section> {
    let damage: unknown

    for (let i = 0, count = document.getPageCount(); i < count; i++) {
      const page = document.getPage(i)
      let text = ''
      try {
        text = page.getText()
      } catch (error) {
        if (error instanceof WebAssembly.RuntimeError || error instanceof RangeError) throw error
        damage = error
      }
      page.close()

      if (this.#isOutOfMemory) throw new UnreadError('too-large')
      yield { page: i + 1, text: repairPdfText(text) }
    }
    if (damage !== undefined) throw damage
  }

  /** A worker's `resourceLimits` do not cover WebAssembly memory. */
  #limit(memory: WasmMemory): void {
    const grow = memory.grow.bind(memory)
    this.#memory = memory

    memory.grow = pages => {
      this.#isOutOfMemory = memory.buffer.byteLength + pages * WASM_PAGE_BYTES > MAX_WASM_BYTES
      if (this.#isOutOfMemory) throw new UnreadError('too-large')
      return grow(pages)
    }
  }
}
