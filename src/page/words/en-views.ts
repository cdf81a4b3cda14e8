/**
 * The English strings of Home, the search results, the state of a saved folder, and unfinished work.
 */
export const EN_VIEWS = {
  sessionEnded: 'Your session has ended, for example because your password was changed.',
  work: {
    text: { question: 'Discard what you have typed?', action: 'Discard' },
    settings: { question: 'Leave Settings and discard your unsaved changes?', action: 'Discard' },
    upload: {
      question: 'Files are still being copied. If you continue, the remaining files will not be added.',
      action: 'Stop copying'
    },
    room: { question: 'Close the invitation? Its code stops working.', action: 'Close the invitation' },
    cancelFolder: (name: string, path: string): string =>
      `Stop the download of ${name}? The files that have already arrived stay in ${path}.`,
    cancelNow: 'Stop the download',
    filesStay: 'The files that have already arrived stay on this computer.'
  },
  start: {
    attention: 'Needs your attention',
    media: 'Pictures and music',
    today: (time: string): string => `Today, ${time}`,
    yesterday: 'Yesterday',
    gone: (name: string): string => `${name} (no longer shared)`,
    nothing: 'Nothing new yet',
    nothingHelp: 'The folders that other people share appear here.',
    problem: 'Needs attention',
    undelivered: (names: string, n: number, to: string): string =>
      `${names} ${n === 1 ? 'has' : 'have'} not reached ${to} yet.`
  },
  found: {
    inNames: 'In names',
    slide: (n: number): string => `Slide ${n}`,
    openParent: 'Open containing folder'
  },
  saved: {
    conflicts: (n: number): string => (n === 1 ? '1 conflict' : `${n} conflicts`),
    confirm: 'Confirm the update',
    failed: 'Update failed',
    updating: 'Updating',
    waiting: 'Waiting',
    waitingFor: (name: string): string => `Waiting for ${name}`,
    stopped: 'Updates stopped',
    partial: 'Incomplete',
    missing: 'Moved or deleted',
    filesGone: 'Some files were moved or deleted',
    wasIn: (folder: string): string => `No longer in ${folder}`,
    unreadable: 'Cannot be read',
    copyOf: (owner: string, date: string): string => `This is a copy of a folder by ${owner}, as of ${date}.`,
    removeSure: (name: string): string => `Remove ${name} from the list?`,
    conflictsStay:
      'It has unresolved conflicts. Your files stay on this computer, and the conflicts stay open.',
    again: 'Download again',
    withFolder: 'In progress',
    unshared: 'Its owner no longer shares this folder, or has renamed it. Your copy has not changed.',
    outdated: 'Update available'
  }
}
