/**
 * The causes of the errors and warnings whose English message advises a command.
 */
import type { Reason } from '../../base/reasons.ts'

export const CAUSES: Readonly<Partial<Record<Reason, string>>> = {
  'unknown-code': 'This code is mistyped, used or cancelled. Check it, or ask for a new one',
  'sender-not-found':
    'The sender was not found. If they are on another network, ask for a code for “Anywhere”',
  'file-code': 'This code carries a file, not an invitation. Type it into the search field',
  'misplaced-secret': 'This looks like a code, a key or an invitation, and others would see it here',
  'unknown-name': 'Nothing with this name was found',
  'ambiguous-name': 'Several things have this name',
  'dialling-disabled': 'This computer does not connect to the sources by itself: connect to one by address',
  'behind-routers': 'The routers of both computers block connections, so they need a public node in common',
  'relay-quota-used': 'The relay has used up its daily quota: try again later',
  'sources-unreachable': 'Nobody who has it could be reached',
  'internet-consent': 'The group allows connections over the Internet, and waits for your answer',
  'blocked-content': 'This content is blocked on this computer',
  'path-missing': 'A file or folder is missing. It may have been moved or deleted',
  'part-deleted': 'The unfinished file was deleted, so it is downloaded again',
  'not-a-folder': 'This path is not a folder',
  'too-many-files': 'This folder has too many files to keep up to date: choose its subfolders',
  'already-shared': 'This is already shared',
  'not-shared': 'This is not shared',
  'received-privately': 'A file is not shared, because it was received privately',
  'private-list-damaged':
    'The list of private downloads was damaged, so new and changed files are withheld until you confirm them',
  'not-in-backup': 'Files that were not shared at the time of the backup are withheld until you confirm them',
  'files-withheld': 'Some files of a share are withheld',
  'share-suspended':
    'A folder was shared in another network, or comes from an old list. To offer it, share it again',
  'reshare-rules-damaged': 'The list of unshared downloads was damaged or lost, so resharing is paused',
  'contains-downloads': 'A folder that contains the downloads folder cannot include received files',
  'folder-replaced':
    'A shared folder was replaced, and lacks some of its files. Put them back, or confirm the deletions',
  'invalid-backup': 'This file is not a group backup',
  'not-in-group': 'This computer is not in a group',
  'unknown-group-folder': 'This group folder no longer exists',
  'group-folder-place':
    'This location belongs to another group folder, a folder that is kept up to date, or the downloads',
  'follow-loop':
    'Its author also receives files from this folder, so copies would multiply. Use a group folder instead',
  'existing-files': 'Your folder already contains files, which would be shared',
  'own-subfolder-unshared': 'Your folder is no longer shared',
  'wrong-clock': 'This computer’s clock differs from the others: correct its date, time and time zone',
  'peers-full': 'All reachable computers are at their limit of connections, so this one cannot search',
  'untrusted-network': 'Shares for the local network are not offered, because this network is not trusted',
  'not-on-internet': 'A computer on the Internet was refused, because you do not share with the Internet',
  'temporary-trust': 'This network is trusted only until this computer leaves it or sleeps',
  'public-network-trusted': 'A public network is trusted, and may include unknown devices',
  'duplicate-identity': 'Another running node has the same identity as this one: stop one of them',
  'removed-from-group':
    'The founder has removed this computer from the group: join with a new invitation, or leave'
}
