import assert from 'node:assert/strict'
import { decodeText } from '../../../src/base/decode-text.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { encodeText } from '../../support/encode-text.ts'

const decoded = async (bytes: Uint8Array, isCut = false) => (await decodeText(bytes, isCut))?.text

describe('decodeText', () => {
  const classes = [
    ['windows-1252', 'Ibáñez Núñez Solé García Peña', 'Inés Raúl Núria Andrés'],
    ['windows-1252', 'Gonçalves Simões Araújo Magalhães Sá', 'João Inês António Conceição'],
    ['windows-1250', 'Růžička Šťastný Kovář Beneš Král', 'Tomáš Lukáš Vojtěch Matěj'],
    ['windows-1250', 'Wójcik Dąbrowski Woźniak Zając Król', 'Łukasz Michał Paweł Błażej'],
    ['windows-1251', 'Иванов Смирнов Кузнецов Попов Соколов', 'Артём Максим Иван Дмитрий'],
    ['windows-1253', 'Παππάς Βλάχος Μακρής Αλεξίου Ζαχαρίου', 'Άγγελος Σοφία Κώστας Δήμητρα'],
    ['windows-1254', 'Yılmaz Şahin Çelik Öztürk Doğan', 'Ayşe Çağla İbrahim Gökhan'],
    ['shift_jis', '中村 小林 加藤 吉田 山田', '健一 美咲 直樹 結衣'],
    ['gbk', '黄 周 吴 徐 孙', '伟 静 建国 丽华'],
    ['euc-kr', '김 이 박 최 정', '민준 서연 지훈 하은']
  ] as const
  for (const [encoding, surnames, names] of classes)
    it(`reads a class list in ${encoding} with the names ${names} @slow`, async () => {
      const pupils = surnames.split(' ').flatMap(last => names.split(' ').map(first => `${last};${first}`))
      const list = pupils.map((pupil, i) => `${i + 1};${pupil};${5 + (i % 5)}\n`).join('')
      assert.equal(await decoded(encodeText(list, encoding)), list)
    })

  it('reads a short subtitle in a legacy encoding @slow', async () => {
    for (const [encoding, text] of [
      ['windows-1251', 'Завтра будет экзамен по истории, и мы должны повторить все темы этого года.'],
      ['windows-1250', 'Příliš žluťoučký kůň úpěl ďábelské ódy.'],
      ['shift_jis', '明日は歴史の試験があるので、今年のすべての内容を復習しなければなりません。'],
      ...[
        'año',
        'Sí',
        '¿Qué?',
        'niño;añadió\n1;2',
        'ÁNGEL MUÑOZ',
        'Grüße aus Köln',
        "l'été à la fenêtre"
      ].map(each => ['windows-1252', each] as const)
    ] as const) {
      const subtitle = `1\n00:00:01,000 --> 00:00:02,000\n${text}\n`
      assert.equal(await decoded(encodeText(subtitle, encoding)), subtitle)
    }
  })

  it('reads a text alike in every encoding and with all line ends', async () => {
    const text = 'Lección 1\n\n¿año? 5 €\n'
    for (const end of ['\n', '\r\n', '\r']) {
      const saved = text.replaceAll('\n', end)
      const marked = `\ufeff${saved}`
      for (const bytes of [
        Buffer.from(saved),
        Buffer.from(marked),
        Buffer.from(marked, 'utf16le'),
        Buffer.from(marked, 'utf16le').swap16(),
        Buffer.from(saved.replace('€', '\x80'), 'latin1')
      ])
        assert.equal(await decoded(bytes), text)
    }
  })

  it('reads a text whose only accent is its last character', async () => {
    const text = `${'1;2\n'.repeat(50_000)}un café`
    for (const encoding of ['utf8', 'latin1'] as const)
      assert.equal(await decoded(Buffer.from(text, encoding)), text)
  })

  it('reads a long text in UTF-8 wherever its characters begin', async () => {
    for (const start of ['', 'ñ', 'ññ']) {
      const text = start + '語'.repeat(20_000)
      assert.equal(await decoded(Buffer.from(text)), text)
    }
  })

  it('drops a character that the cut divides', async () => {
    assert.equal(await decoded(Buffer.from('añ').subarray(0, 2), true), 'a')
  })

  it('refuses binary data, and UTF-16 without a byte order mark', async () => {
    for (const bytes of [seededRandom(1).bytes(4_000), new Uint8Array(100), Buffer.from('año 1', 'utf16le')])
      assert.equal(await decoded(bytes), undefined)
  })
})
