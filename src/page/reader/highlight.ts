/**
 * Splits source code into highlighted tokens.
 */
import hljs from 'highlight.js/lib/common'
import cmake from 'highlight.js/lib/languages/cmake'
import dart from 'highlight.js/lib/languages/dart'
import dockerfile from 'highlight.js/lib/languages/dockerfile'
import dos from 'highlight.js/lib/languages/dos'
import fortran from 'highlight.js/lib/languages/fortran'
import haskell from 'highlight.js/lib/languages/haskell'
import julia from 'highlight.js/lib/languages/julia'
import latex from 'highlight.js/lib/languages/latex'
import lisp from 'highlight.js/lib/languages/lisp'
import matlab from 'highlight.js/lib/languages/matlab'
import ocaml from 'highlight.js/lib/languages/ocaml'
import powershell from 'highlight.js/lib/languages/powershell'
import scala from 'highlight.js/lib/languages/scala'
import verilog from 'highlight.js/lib/languages/verilog'
import vhdl from 'highlight.js/lib/languages/vhdl'
import { type Token, unescapeHtml } from './markup.ts'

const MORE_LANGUAGES = {
  cmake,
  dart,
  dockerfile,
  dos,
  fortran,
  haskell,
  julia,
  latex,
  lisp,
  matlab,
  ocaml,
  powershell,
  scala,
  verilog,
  vhdl
}

/** @param language - a name or an extension. An unknown one gives a single token */
export function* highlight(code: string, language: string): Generator<Token> {
  for (const [name, grammar] of Object.entries(MORE_LANGUAGES))
    if (hljs.getLanguage(name) === undefined) hljs.registerLanguage(name, grammar)
  if (hljs.getLanguage(language) === undefined) return yield [code]

  // The library returns escaped text in nested spans, which never reaches the browser as HTML.
  const html = hljs.highlight(code, { language }).value
  const classes: string[] = []
  for (const [, opened, text] of html.matchAll(/<span class="([\w-]*)[^>]*>|<\/span>|([^<]+)/g)) {
    if (text !== undefined) yield [unescapeHtml(text), classes.at(-1)]
    else if (opened !== undefined) classes.push(opened)
    else classes.pop()
  }
}
