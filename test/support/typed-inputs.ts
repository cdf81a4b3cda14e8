/**
 * Targets as people type them, and as mail and chat deliver them. Every interface is tested with this table.
 */

export interface Samples {
  code: string
  /** A plain-form link to a folder named `Photos`. */
  link: string
  /** The same link in the form with `?` and `&`. */
  queryLink: string
  encrypted: string
  invitation: string
  peerId: string
}

/**
 * The expected interpretation of an input.
 *
 * - `folder`, `file`: the folder `Photos`, or its file `2024/beach.txt`, which the peer `Ana` shares
 * - `doubtful`: part of a secret, which could also be a name
 */
export type Meaning =
  'folder' | 'file' | 'code' | 'encrypted' | 'invitation' | 'damaged' | 'doubtful' | 'words'

const wrapped = (text: string, gap: string): string => text.replace(/.{64}(?=.)/g, `$&${gap}`)

/** Returns the variants of a link, invitation or code that mail and chat programs produce. */
function delivered(item: string): string[] {
  return [
    item,
    `  ${item}\r\n`,
    `<${item}>`,
    `“${item}”.`,
    `**${item}**`,
    `\`${item}\``,
    `\u200e${item}\u200b`,
    `Hi Ben, here it is: ${item} thanks`,
    `[10:02] Ana: ${item}\n[10:03] Ana: got it?`,
    `> Hello,\r\n> ${wrapped(item, '\r\n> ')}\r\n> love, Mum`,
    wrapped(item, '\n'),
    // Wrapped text pasted into a single-line field.
    wrapped(item, ' '),
    `https://mail.example/safe?url=${encodeURIComponent(item)}&data=05`
  ]
}

export function typedInputs(samples: Samples): Array<[Meaning, string]> {
  const { code, link, queryLink, encrypted, invitation, peerId } = samples
  const [number, ...words] = code.split('-')
  const body = invitation.slice(invitation.indexOf(':') + 1)
  const groups: Record<Meaning, string[]> = {
    folder: [
      ...delivered(link),
      `[Photos](${link})`,
      link.replace(':', '://'),
      link.replaceAll('+', ' '),
      queryLink.replaceAll('&', '&amp;'),
      `p2pnode get '${queryLink}'`,
      `${peerId}/Photos`,
      'Ana/Photos',
      'ana/Photos/',
      `ANA~${peerId.slice(-4)}/Photos`
    ],
    file: [`${peerId}/Photos/2024/beach.txt`, 'ana/Photos/2024/beach.txt'],
    code: [
      ...delivered(code),
      code.toUpperCase().replaceAll('-', ' '),
      code.replaceAll('-', '\u2011'),
      code.replaceAll('-', ''),
      code.replace('-', '-\n> '),
      `On the other computer, run:\n  npx p2pnode get ${code}\nor open http://192.168.1.5:4802/Zm9v`
    ],
    encrypted: delivered(encrypted),
    invitation: [...delivered(invitation), `p2pnode group join ${invitation}`, body, wrapped(body, '\n')],
    doubtful: [
      [number, ...words.slice(0, 2)].join('-'),
      words.join('-'),
      words.join(' '),
      words.slice(1).join('-'),
      [number, ...words.slice(0, 2)].join(' '),
      `${number}-${words[0]}`,
      `try ${number}-${words[0]}-${words[1]}-qqqqq please`,
      body.slice(40, 200)
    ],
    damaged: [
      link.slice(0, 30),
      link.slice(link.indexOf('+')),
      encrypted.slice(encrypted.indexOf('key=')),
      'http://192.168.1.5:4802/Zm9v'
    ],
    words: [
      'summer -winter',
      '2024 summer in iceland',
      'the best of 2024',
      'get lucky',
      '2024 holiday',
      '2024 family movie',
      'annual-report',
      'python-tutorial',
      'p2pnode group photos',
      'p2p-notes.pdf',
      'p2p: an introduction',
      'baffle Qmail',
      'IMG_20240101_123456_HDR-Edited-Final-Version2',
      'TheQuickBrownFoxJumpsOverTheLazyDogAndRunsAway'
    ]
  }
  return Object.entries(groups).flatMap(([meaning, texts]) =>
    texts.map((text): [Meaning, string] => [meaning as Meaning, text])
  )
}
