import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join, resolve, sep } from 'node:path'

const ROOT = resolve(import.meta.dirname, '../..')
const PAGES = globSync(['README.md', 'CONTRIBUTING.md', 'src/wire/SPEC.md', 'docs/**/*.md'], { cwd: ROOT })

/** Returns the text of a page without its fenced code blocks. */
function prose(path: string): string {
  return readFileSync(path, 'utf8').replace(/^ *```[\s\S]*?^ *```/gm, '')
}

/** Returns the anchors that GitHub generates for the headings of a page. */
function anchors(path: string): Set<string> {
  const found = new Set<string>()
  for (const [, heading = ''] of prose(path).matchAll(/^#+ (.*)$/gm)) {
    const slug = heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-')
    let anchor = slug
    for (let n = 1; found.has(anchor); n++) anchor = `${slug}-${n}`
    found.add(anchor)
  }
  return found
}

/** Returns the relative links of a page, with their absolute targets. */
function links(page: string): { text: string; path: string; anchor: string | undefined }[] {
  const from = join(ROOT, page)
  const withoutCode = prose(from).replace(/`[^`\n]*`/g, '')
  return [...withoutCode.matchAll(/\]\((?!\w+:)([^)\s]+)\)/g)].map(([, target = '']) => {
    const [file, anchor] = target.split('#')
    return { text: `${page}: ${target}`, path: file ? resolve(dirname(from), file) : from, anchor }
  })
}

describe('links in the documentation', () => {
  it('lead to existing files and headings @slow', () => {
    const all = PAGES.flatMap(links)
    assert.notEqual(all.length, 0)
    const broken = all.filter(
      ({ path, anchor }) => !existsSync(path) || (anchor !== undefined && !anchors(path).has(anchor))
    )
    assert.deepEqual(
      broken.map(({ text }) => text),
      []
    )
  })

  it('stay within the package in the guides, the reference and the teaching pages', () => {
    const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
    const packaged = globSync([...files, 'README.md'], { cwd: ROOT }).map(file => join(ROOT, file) + sep)

    const outside = globSync('docs/{guides,reference,teaching}/*.md', { cwd: ROOT })
      .flatMap(links)
      .filter(({ path }) => !packaged.some(entry => (path + sep).startsWith(entry)))
    assert.deepEqual(
      outside.map(({ text }) => text),
      []
    )
  })

  it('lead from the README, through the index, to every page of the manual', () => {
    const linked = new Set(['README.md', 'docs/README.md'].flatMap(links).map(({ path }) => path))
    assert.deepEqual(
      PAGES.filter(
        page => page !== 'README.md' && !page.includes('decisions') && !linked.has(join(ROOT, page))
      ),
      []
    )
  })
})
