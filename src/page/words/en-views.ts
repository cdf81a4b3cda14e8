/**
 * The English strings of Home, the search results and the state of a saved folder.
 */
export const EN_VIEWS = {
  saved: {
    conflicts: (n: number): string => (n === 1 ? '1 conflict' : `${n} conflicts`),
    confirm: 'Confirm the update',
    failed: 'Update failed',
    updating: 'Updating',
    waiting: 'Waiting',
    waitingFor: (name: string): string => `Waiting for ${name}`,
    stopped: 'No updates',
    partial: 'Some files are waiting',
    outdated: 'Update available'
  }
}
