import assert from 'node:assert/strict'
import { MAX_RENDERED_ITEMS, renderedRange } from '../../../src/page/list/rendered-range.ts'
import { filteredQuery, NO_FILTER } from '../../../src/page/search/filter.ts'
import { exclusionText } from '../../../src/page/shares/exclusion-text.ts'
import { graphPaths } from '../../../src/page/transfers/graph-paths.ts'
import { kindOf, previewKindOf, splitByMatches } from '../../../src/page/ui/kinds.ts'
import { avatarPath } from '../../../src/page/ui/shapes.ts'
import { en } from '../../../src/page/words/en.ts'
import { es } from '../../../src/page/words/es.ts'
import { PEER } from '../../support/api-samples.ts'

describe('the search filters of the web interface', () => {
  it('become part of the search request, so that the node does the filtering', () => {
    const query = (change: object) => filteredQuery('night', { ...NO_FILTER, ...change })
    assert.deepEqual(query({}), { text: 'night' })
    assert.deepEqual(query({ kind: 'video', size: 'small' }), { text: 'mime:video size:<=10MB night' })
    assert.deepEqual(query({ hideMine: true }), { text: 'night', without: 'own' })
    assert.match(
      query({ kind: 'other' }).without ?? '',
      /^image,video,audio,text,application\/json,.*,inode$/
    )
  })
})

describe('file display in the web interface', () => {
  it('never renders SVG, HTML or PDF as active content', () => {
    assert.equal(previewKindOf('image/svg+xml'), undefined)
    assert.equal(previewKindOf('text/html'), 'text')
    assert.equal(previewKindOf('application/pdf'), undefined)
    assert.equal(previewKindOf('image/png'), 'picture')
    assert.equal(kindOf('inode/directory'), 'folder')
  })

  it('highlights the search terms, even those with special characters', () => {
    const parts = splitByMatches('Road (map) of Iceland.pdf', 'iceland "(map)" -winter ext:pdf')
    assert.deepEqual(
      parts.filter(({ isMatch }) => isMatch).map(({ part }) => part),
      ['(map)', 'Iceland']
    )
    assert.equal(parts.map(({ part }) => part).join(''), 'Road (map) of Iceland.pdf')
  })

  it('highlights whole words in a passage, including the first word after text:', () => {
    const parts = splitByMatches(
      'A finger table is a stable lookup. 指表です',
      'text:finger table looku* 指表',
      true
    )
    assert.deepEqual(
      parts.filter(({ isMatch }) => isMatch).map(({ part }) => part),
      ['finger', 'table', 'lookup', '指表']
    )
  })

  it('highlights raised and lowered digits in a passage', () => {
    const parts = splitByMatches('2¹⁰ drops of H₂O', 'text:10 h2o', true)
    assert.deepEqual(
      parts.filter(({ isMatch }) => isMatch).map(({ part }) => part),
      ['¹⁰', 'H₂O']
    )
  })

  it('highlights the plural and the singular of a word in a passage', () => {
    const parts = splitByMatches('Los nodos, a box, a table.', 'text:nodo boxes tables', true)
    assert.deepEqual(
      parts.filter(({ isMatch }) => isMatch).map(({ part }) => part),
      ['nodos', 'box', 'table']
    )
  })
})

describe('SVG paths in the web interface', () => {
  it('give each peer a distinct, stable avatar', () => {
    assert.equal(avatarPath(PEER, 10), avatarPath(PEER, 10))
    assert.notEqual(avatarPath(PEER, 10), avatarPath(`${PEER}x`, 10))
  })

  it('keep the rate graph within its height', () => {
    const samples = [0, 5e9, 100].map((down, i) => ({ at: i * 1_000, down, up: 0 }))
    const { down, middle } = graphPaths(samples, { width: 100, height: 100, now: 2_000, spanMs: 10_000 })
    const heights = [...down.matchAll(/[ML ]?[\d.]+ ([\d.]+)/g)].map(([, y]) => Number(y))
    assert.ok(heights.length >= 3 && heights.every(y => y >= 0 && y <= middle), down)
  })
})

describe('localised UI strings', () => {
  it('format numbers according to the locale', () => {
    assert.deepEqual([en.f.bytes(1_400_000_000), es.f.bytes(1_400_000_000)], ['1.4 GB', '1,4 GB'])
    assert.deepEqual([en.f.bytes(999), en.f.bytes(999_700), en.f.bytes(54_000)], ['999 B', '1 MB', '54 KB'])
    assert.deepEqual([en.f.duration(40), es.f.duration(130)], ['40 seconds', '2 minutos'])
  })

  it('have singular and plural forms', () => {
    assert.deepEqual([en.files(1), en.files(1_284)], ['1 file', '1,284 files'])
    assert.deepEqual([es.files(1), es.files(5)], ['1 archivo', '5 archivos'])
  })

  it('explain why a file was excluded from a share, without suggesting a command-line flag', () => {
    const errors = [
      { reason: 'possible-secret', rule: 'a private key' },
      { reason: 'ignored', rule: 'hidden' },
      { reason: 'ignored', rule: 'in a/.p2pignore' }
    ] as const
    assert.deepEqual(
      errors.map(error => exclusionText({ path: 'x', message: 'use --with-secrets', ...error }, en)),
      ['it looks like a private key', 'it is hidden', 'an ignore rule excludes it'].map(
        reason => `x was left out because ${reason}.`
      )
    )
  })
})

describe('the rendered range of a long list', () => {
  const view = { total: 50_000, columns: 1, rowHeight: 50, scrolled: 0, height: 500, spare: 2 }

  it('covers the viewport and some spare rows', () => {
    assert.deepEqual(renderedRange({ ...view, scrolled: 5_000 }), [98, 112])
    assert.deepEqual(renderedRange({ ...view, scrolled: 5_000, columns: 3 }), [294, 336])
  })

  it('is bounded on any screen, and never empty', () => {
    assert.deepEqual(renderedRange({ ...view, columns: 20, height: 4_000 }), [0, MAX_RENDERED_ITEMS])
    assert.deepEqual(renderedRange({ ...view, scrolled: -9_000 }), [0, 1])
    assert.deepEqual(renderedRange({ ...view, scrolled: 1e9 }), [49_997, 50_000])
  })
})
