/**
 * PDFium's C API, as its WebAssembly module exports it. The package's own classes give no access to the
 * positions of characters, or to form fields.
 */
import { readFileSync } from 'node:fs'

/** An address in the module's memory, or a handle. Zero means failure. */
export type Pointer = number

export interface Pdfium {
  memory: { buffer: ArrayBuffer; grow(pages: number): number }
  malloc(bytes: number): Pointer
  free(pointer: Pointer): void

  FPDF_LoadMemDocument(data: Pointer, bytes: number, password: Pointer): Pointer
  FPDF_GetLastError(): number
  FPDF_GetPageCount(document: Pointer): number
  FPDF_CloseDocument(document: Pointer): void
  FPDF_LoadPage(document: Pointer, index: number): Pointer
  FPDF_ClosePage(page: Pointer): void
  FPDF_GetPageBoundingBox(page: Pointer, rectangle: Pointer): number
  FPDFPage_GetCropBox(page: Pointer, left: Pointer, bottom: Pointer, right: Pointer, top: Pointer): number

  FPDFText_LoadPage(page: Pointer): Pointer
  FPDFText_ClosePage(text: Pointer): void
  FPDFText_CountChars(text: Pointer): number
  FPDFText_GetUnicode(text: Pointer, index: number): number
  FPDFText_GetTextObject(text: Pointer, index: number): Pointer
  FPDFText_IsHyphen(text: Pointer, index: number): number
  FPDFText_IsGenerated(text: Pointer, index: number): number
  FPDFText_HasUnicodeMapError(text: Pointer, index: number): number
  FPDFText_GetFontSize(text: Pointer, index: number): number
  FPDFText_GetMatrix(text: Pointer, index: number, matrix: Pointer): number
  FPDFText_GetCharOrigin(text: Pointer, index: number, x: Pointer, y: Pointer): number
  FPDFText_GetLooseCharBox(text: Pointer, index: number, rectangle: Pointer): number
  FPDFText_GetCharBox(
    text: Pointer,
    index: number,
    left: Pointer,
    right: Pointer,
    bottom: Pointer,
    top: Pointer
  ): number

  FPDF_GetFormType(document: Pointer): number
  FPDFDOC_InitFormFillEnvironment(document: Pointer, info: Pointer): Pointer
  FPDFDOC_ExitFormFillEnvironment(form: Pointer): void
  FPDFPage_GetAnnotCount(page: Pointer): number
  FPDFPage_GetAnnot(page: Pointer, index: number): Pointer
  FPDFPage_CloseAnnot(annotation: Pointer): void
  FPDFAnnot_GetSubtype(annotation: Pointer): number
  FPDFAnnot_GetStringValue(annotation: Pointer, key: Pointer, value: Pointer, bytes: number): number
  FPDFAnnot_GetFlags(annotation: Pointer): number
  FPDFAnnot_GetFormFieldType(form: Pointer, annotation: Pointer): number
  FPDFAnnot_GetFormFieldFlags(form: Pointer, annotation: Pointer): number
  FPDFAnnot_GetFormFieldValue(form: Pointer, annotation: Pointer, value: Pointer, bytes: number): number
  FPDFAnnot_GetOptionCount(form: Pointer, annotation: Pointer): number
  FPDFAnnot_IsOptionSelected(form: Pointer, annotation: Pointer, index: number): number
  FPDFAnnot_GetOptionLabel(
    form: Pointer,
    annotation: Pointer,
    index: number,
    label: Pointer,
    bytes: number
  ): number
}

declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object
  Instance: new (module: object, imports: unknown) => { exports: Pdfium }
}

export async function loadPdfium(): Promise<Pdfium> {
  const { PDFiumLibrary } = await import('@hyzyla/pdfium')
  const module = new WebAssembly.Module(
    readFileSync(new URL(import.meta.resolve('@hyzyla/pdfium/pdfium.wasm')))
  )

  let pdfium: Pdfium | undefined
  await PDFiumLibrary.init({
    instantiateWasm: (imports, onInstance) => {
      const instance = new WebAssembly.Instance(module, imports)
      pdfium = instance.exports
      onInstance(instance, module)
    }
  })
  return pdfium as Pdfium
}
