/**
 * The English strings of the web interface. Other languages use the same keys.
 */
import type { Reason } from '../../base/reasons.ts'
import { CAUSES, REMARKS } from './en-causes.ts'
import { EN_VIEWS } from './en-views.ts'
import { formatterFor } from './format.ts'
import { remarkText } from './remarks.ts'

const f = formatterFor('en')
const files = (n: number): string => (n === 1 ? '1 file' : `${f.number(n)} files`)
/** Formats a count as "items", because peers announce one total for their files and shared folders. */
const entries = (n: number): string => (n === 1 ? '1 item' : `${f.number(n)} items`)
const folders = (n: number): string => (n === 1 ? '1 folder' : `${f.number(n)} folders`)
const filesAndFolders = (n: number, m: number): string =>
  m === 0 ? files(n) : n === 0 ? folders(m) : `${files(n)} and ${folders(m)}`
const computers = (n: number): string => (n === 1 ? '1 computer' : `${f.number(n)} computers`)
const documents = (n: number): string => (n === 1 ? '1 document' : `${f.number(n)} documents`)
const others = (n: number): string => (n === 1 ? '1 other' : `${f.number(n)} others`)
const dht = (nodes: readonly string[]): string =>
  nodes.length === 0 ? 'a public DHT' : `the DHT at ${f.list(nodes)}`

export const en = {
  ...EN_VIEWS,
  f,
  files,
  entries,

  find: 'Search',
  transfers: 'Transfers',
  myShares: 'My shares',
  network: 'Map',
  places: 'Places',
  skip: 'Skip to content',

  gone: 'p2pnode is not responding.',
  stopped: 'The node has stopped.',
  goneHelp: 'Start it again, and this page will reconnect.',
  closed: 'Log in to use this node',
  closedHelp: 'To open it, run this command in a terminal on this computer:',
  account: 'I have an account on this node',
  closedElsewhere: 'Log in to this node',
  noAccount: 'Ask the administrator for an account.',
  readableLogin: 'This connection is not encrypted: others on this network could read your password.',
  viewerTitle: 'View-only access',
  viewerHelp:
    'You can view this node’s shares, transfers and connections. To search and download files, ask the administrator for permission.',
  roles: {
    viewer: 'You have view-only access.',
    user: 'You can search, download and upload files.',
    admin: 'You have administrator access.'
  } as Readonly<Record<string, string>>,
  user: 'Name',
  password: 'Password',
  logIn: 'Log in',

  reach: {
    routed: 'Others can reach this node from this network. It is also connected to other private networks.',
    lan: 'Others can reach this node only from this network. To reach other networks, send with a code for “Anywhere”, use a group with the Internet option, or connect to a node with a public address.',
    relay:
      'Others can reach this node from the Internet through a relay. Enable UPnP on your router to connect directly.',
    rendezvous: 'Members can reach this node from anywhere.',
    address: 'Others can reach this node from the Internet.'
  },
  tested: (name: string, time: string, succeeded: boolean) =>
    `${name} tested this node’s public address (${time}) and ${succeeded ? 'connected' : 'got no response'}.`,
  accounts: {
    title: 'Accounts',
    help: 'Other people log in to this page with an account. To change a password, enter the name of an existing account and the new password.',
    role: 'Role',
    roleHelp:
      'Only administrators can see shares that are restricted to some people or to the local network.',
    roles: { user: 'Search, download and upload', viewer: 'View only', admin: 'Administrator' },
    add: 'Add account',
    setPassword: 'Change password',
    passwordChanged: (name: string) => `The password for ${name} was changed.`,
    remove: (name: string) => `Remove the account ${name}`,
    removeHelp: 'The files that it has uploaded stay shared.',
    stillShared: (name: string) => `These uploads by ${name} are still shared:`
  },
  sure: (action: string) => `${action}?`,
  details: 'Details',
  showDetails: 'Show details',
  hideDetails: 'Hide details',
  languageLabel: 'Language',
  colours: 'Theme',
  colourNames: { auto: 'System default', light: 'Light', dark: 'Dark' },
  downloadsFolder: 'Downloads are saved in',
  version: 'Version',
  leave: 'Log out',
  close: 'Close',
  cancel: 'Cancel',
  stillLoggedIn: 'You are still logged in.',
  wrongLogin: 'Incorrect name or password.',
  notLoaded: 'This part of the page could not be loaded.',
  reload: 'Reload',
  copyByHand: 'The browser blocked access to the clipboard. Copy the text from here:',
  /** Translates the reason code of an error or warning. */
  causeOf: (reason: string): string | undefined => CAUSES[reason as Reason],
  /** Translates a remark about a share. */
  remarkOf: (remark: string): string => remarkText(remark, REMARKS),
  nodeReports: 'p2pnode reports a problem',
  original: 'Details',
  remedies: { settings: 'Open the settings', myShares: 'Review the files', group: 'Open the group’s page' },
  newLink: 'New link',
  /** Error descriptions, keyed by error code. The node's own message is shown after the description. */
  errors: {
    'bad-input': 'This input is not valid',
    'not-authorised': 'You are not logged in',
    forbidden: 'You do not have permission for this',
    'not-found': 'This was not found',
    conflict: 'This action is not possible',
    incomplete: 'The transfer is incomplete',
    'too-large': 'This is too large',
    'unsupported-type': 'This type of file is not supported',
    'too-many-tries': 'There were too many attempts. Try again in a minute',
    'bad-content': 'The received data is damaged',
    busy: 'p2pnode is busy. Try again later',
    stopping: 'The node is stopping',
    'no-source': 'No source is available',
    unreachable: 'The other computer could not be reached',
    disk: 'The disk reported an error',
    offline: 'The connection to p2pnode was lost',
    'too-many-streams': 'Too many sends are open in this browser. Stop one in another tab first',
    unexpected: 'Something went wrong'
  },

  group: {
    room: {
      title: 'Invite a room',
      help: 'Anyone on this local network can join by typing this code into their search field. Each device gets its own invitation. The code works for 30 minutes, while this window is open.',
      joined: (n: number) => `Devices that have joined: ${f.number(n)}`,
      ended: {
        expired: 'The code has expired after 30 minutes.',
        full: 'The code has expired after 100 invitations.',
        removal: 'The code has expired because a member was removed.'
      }
    },
    noCode: 'No short code is available.',
    codeUsed: 'The code has been used.',
    codeHelp:
      'On this local network, they can type this code into their search field. It works once, while this window is open.',
    start: 'Create or join a group',
    open: 'Groups',
    named: (name: string) => `Group: ${name}`,
    removedFrom: (name: string) => `Removed from ${name}`,
    openHelp:
      'You are not in a group, so anyone on your networks can find what you share with everyone. In a group, only invited members can.',
    memberHelp: 'Only members can connect. “Everyone” means all members.',
    removedHelp:
      'The founder has removed this node from the group, so the node cannot connect to any member. Your files are kept. Join with a new invitation, or leave the group.',
    alone: 'No other member is online.',
    adminOnly: 'Only an administrator of this node can create, join or leave a group.',
    founderOnly: 'Only the founder can invite and remove members.',
    createTitle: 'Create a group',
    createHelp: 'For a family, a class or a team. You decide who joins.',
    name: 'Name of the group',
    create: 'Create',
    createNamed: (name: string) => `Create “${name}”?`,
    createNow: 'Create the group',
    leavesOpen: 'This node leaves the open network. Unfinished downloads and automatic updates are paused.',
    backUp: 'Afterwards, choose “Save a backup” on this page.',
    backupTitle: 'Backup',
    backupHelp: 'Only this computer can invite or remove members. A backup lets another computer replace it.',
    backupMember: 'With a backup, a new computer can replace this one.',
    hide: 'Hide',
    hideNamed: (name: string) => `Hide ${name}?`,
    hideHelp:
      'Hide a device that has been replaced. It stays hidden on this computer until it comes back online. Its access and files are not affected.',
    hidden: 'This member’s devices are hidden.',
    backup: 'Save a backup',
    backupWhere: 'Choose where to save the backup',
    backupSaved: (path: string) => `Saved as ${path}. Keep it secret and store it on another disk.`,
    willSee: 'Members will see:',
    downloadsSeen: (n: number) => `${entries(n)} in your downloads folder`,
    seeNothing: 'Members will see no files until you share some in the group.',
    onlyLan: 'only on the local network',
    onlyNamed: 'only the people that you selected',
    values: (names: string) => `Members can aggregate your values: ${names}.`,
    showAll: (n: number) => `Show all ${f.number(n)}`,
    stranding: 'Switching networks would make the last copy of a file unreachable.',
    strandedOwn: (name: string) => `${name} is stored only on other computers.`,
    strandedHeld: (name: string) => `This node may hold the last copy of ${name}.`,
    restore: 'Get my files back',
    restored: (folder: string) => `Your files are in ${folder}.`,
    handOver: 'Pass the replicas to others',
    handedOver: 'Others now have the replicas.',
    notHandedOver: (names: string) => `No other computer accepted ${names}.`,
    force: 'Proceed anyway, and accept that these files may be lost',
    joinTitle: 'Join a group',
    codeSpent:
      'The one-time code is used up. You can still join with the invitation above; if you leave this view, ask for a new code.',
    joinHelp:
      'Enter your code, or paste your invitation link. Before you join, you can review what members will see.',
    link: 'Invitation',
    check: 'Continue',
    joinNamed: (name: string) => `Join “${name}”?`,
    joinAnyway: 'Join anyway and keep trying',
    joinNow: 'Join the group',
    joined: (name: string) => `You joined “${name}”.`,
    notReached: (name: string) =>
      `This node is now in “${name}”, but no member could be reached, so the invitation is not confirmed yet. The node will keep trying.`,
    inviteTitle: 'Invite someone',
    label: 'Name of the person',
    invite: 'Invite',
    invitationFor: (label: string) => `Invitation for ${label}`,
    secret: 'Or send this link. It is a secret: anyone who has it can join.',
    secretHelp:
      'The link works for all of this person’s devices and is shown only once. Ask them to paste it into the search field in p2pnode.',
    alreadyInvited: (label: string) => `${label} already has an invitation`,
    renewUnused:
      'No device is known to have used this invitation. If you create a new link, the old link stops working.',
    renewUsed:
      'This invitation is in use and remains valid. A new link, for example for another device, is listed as a separate member.',
    members: 'Members',
    you: 'You',
    founder: 'Founder',
    member: 'Member',
    invitedAs: (label: string) => `Invited as ${label}`,
    invited: 'Invited',
    hasLeft: 'Left the group',
    shares: (n: number) => `Shares ${files(n)}`,
    noDevices: 'has not connected yet',
    options: 'This group',
    allMembers: 'All members',
    online: 'online',
    offline: 'offline',
    lastSeen: (time: string) => `offline, last seen ${time}`,
    removed: 'removed',
    removeNamed: (label: string) => `Remove ${label}?`,
    removeNow: 'Remove from the group',
    removeHelp:
      'The invitation is permanently revoked, and all devices that use it are disconnected. They keep the files that they have downloaded. Members who are offline will still accept these devices until they learn of the removal.',
    removesAll: (devices: string) => `This removes the following devices: ${devices}.`,
    removeStrands: 'This member holds the last copy of one of your files.',
    confirmed: (n: number, all: number) =>
      `${f.number(n)} of ${f.number(all)} other members confirmed the removal.`,
    unconfirmed:
      'No other member has confirmed the removal, so members may still admit the removed devices. Keep this node running until another member connects.',
    lastCopyRemoved: (name: string) =>
      `The removed member held the last copy of ${name}. Do not delete your original.`,
    lastCopyStranded: (name: string) =>
      `The removed member holds the last copy of ${name}. To get it back, invite that device again.`,
    leaveHint: 'Your files stay on this computer.',
    leave: 'Leave the group',
    leaveNamed: (name: string) => `Leave “${name}”?`,
    leaveNow: 'Leave',
    leaveHelp:
      'This node returns to the open network and stops sharing everything. Your files stay on disk. Unfinished downloads and automatic updates are paused. To rejoin, you need an invitation link.',
    leaveFounder:
      'You are the founder: nobody can be invited or removed while this node is out of the group. The group key stays in the data folder, so joining with any valid invitation makes this node the founder again.',
    left: 'You left the group. Nothing is shared until you share it again.'
  },

  internet: {
    title: 'Connect across the Internet',
    option: 'Let members connect from anywhere',
    notice: (nodes: readonly string[] = []) =>
      `With the Internet option, members find each other through ${dht(nodes)}, a directory that sees IP addresses but no names or files.`,
    on: 'The Internet option is on, so members connect from anywhere.',
    off: 'Members also find each other away from this network.',
    declined: 'On for the group, but declined for this node.',
    founderOnly: 'Only the founder can turn on the Internet option.',
    turnOn: 'Turn on',
    turnOff: 'Turn off',
    turnOnTitle: 'Turn the Internet option on?',
    turnOffTitle: 'Turn the Internet option off?',
    turnOffHelp:
      'Members on other networks may be disconnected, and may need a new invitation if you turn the option on again. Members that are offline keep using the DHT until they connect to another member.',
    question: 'The founder has turned on the Internet option. Allow it for this node?',
    adminAnswers:
      'The founder has turned on the Internet option. An administrator of this node can allow it.',
    allow: 'Allow',
    decline: 'Decline',
    askFounder:
      'If the members are on another network, ask the founder to turn on the Internet option and send a new invitation.',
    linkWorks: 'This link works from anywhere.',
    linkLocal: 'This link works only on this network.',
    replaceHelp:
      'To invite someone on another network, turn on the Internet option. This link will be revoked and replaced.',
    replace: 'Turn on and replace the link',
    alreadyJoined: (label: string) =>
      `The Internet option is on. ${label} has already joined with this link, so the link stays valid. They will be asked to allow the option.`,
    seeGroup: 'For members on other networks, see the Internet option on the group’s page.',
    sendInstead: 'To send this to someone on another network, use a code for “Anywhere”.',
    recipient: 'Code for',
    recipients: {
      network: 'Someone on this network',
      outside: 'A non-member on this network',
      internet: 'Anywhere'
    },
    member: 'A member of the group',
    sendNotice: (nodes: readonly string[] = []) =>
      `The recipient finds you through ${dht(nodes)}, a directory that sees IP addresses but no files.`,
    codeWorks: 'This code works from anywhere.',
    codeLocal: 'This code works only on this network.',
    codeMembers: 'This code works only for members of the group.',
    codeLocalMembers: 'This code works only for members of the group on this network.',
    resendHelp: 'A code for “Anywhere” uses a public DHT, a directory that sees IP addresses but no files.',
    resendInternet: 'Get a code for anywhere',
    resendOutside: 'Get a code for a non-member here',
    pasteCommand:
      'The recipient must use the same DHT. Ask them to paste this whole line into their search field:',
    copyCommand: 'Copy the line',
    codeSearch: 'Looking for the sender through the DHT, which sees IP addresses but no files…'
  },

  follow: {
    follow: 'Keep up to date',
    help: 'Download this folder and keep it up to date',
    following: 'Kept up to date',
    paused: 'Updates paused',
    resume: 'Resume updates',
    started: (name: string) => `${name} will be kept up to date. It is listed in Transfers.`,
    none: 'Choose “Keep up to date” on a folder to receive its new files, changes and deletions automatically.',
    existingSure: (name: string) =>
      `You have already downloaded files into a folder called ${name}. If it is a copy of this folder, it may be updated: files that the author deletes go to its trash, and files that differ become conflicts. Keep this folder up to date?`,
    byLink: 'Folder link',
    asOf: (when: string) => `Up to date as of ${when}.`,
    last: (when: string) => `Last up to date: ${when}.`,
    pending: (size: string) => `${size} pending.`,
    stalled: 'Nobody is sending the remaining files. Retrying.',
    states: {
      'up-to-date': 'Up to date.',
      waiting: 'Waiting for the author.',
      updating: 'Updating.',
      'needs-confirmation': 'An update needs your confirmation.',
      paused: 'Paused.',
      failed: 'The update failed and will be retried.'
    },
    obstacles: {
      'author-unreachable': 'The author cannot be reached.',
      unsupported:
        'The author’s version of p2pnode is too old for automatic updates, or their node is not ready.',
      'not-shared':
        'The author does not share this folder with you. They may have stopped sharing it, or the link may be outdated. Ask for a new link.',
      unavailable:
        'The author’s folder is unavailable. It may be offered only in another place, empty, renamed, deleted or still being scanned, or its disk may be full or not mounted.',
      unreadable: 'Some of the author’s files are temporarily unavailable. All other files are updated.',
      blocked: 'You have blocked the author. Updates resume when you unblock them.',
      removed: 'The author was removed from the group. Updates resume if they rejoin.',
      'other-network':
        'This folder was kept up to date in another network. To continue in this one, open the author’s folder and choose “Resume updates”.'
    },
    where: (author: string, path: string) => `From ${author}, in ${path}`,
    only: (patterns: string) => `Only ${patterns}`,
    readOnly: 'Updates are one-way: your changes are not sent to the author.',
    mirror:
      'This copy is a mirror: replaced files are not kept. Deleted files stay in the trash for 7 days, or until their space is needed.',
    keepsDeleted: 'Files that the author deletes are kept.',
    omitted: {
      diskMissing: (files: number) =>
        `Files on a disk or in a folder that is missing at the author: ${files}`,
      unreadable: (files: number) => `Files that the author’s computer cannot read: ${files}`,
      other: (items: number) =>
        `Items that the author does not offer now, such as files being written: ${items}`
    },
    removed: (files: number, since: string, days: number, trash: string) =>
      `Files removed since ${since} because the author deleted them: ${files}. They stay for up to ${days} days in ${trash}`,
    removedFile: (path: string) => `Removed: ${path}`,
    edited: (path: string) => `Edited here: ${path}`,
    waiting: (path: string) => `Waiting: ${path}`,
    unavailable: (path: string) => `Kept, because the author’s file is temporarily unavailable: ${path}`,
    kept: (path: string) =>
      `Kept, because the author may have lost this file when restoring a backup: ${path}`,
    discardKept: 'Move the kept files to the trash',
    extra: (path: string) => `Not in the author’s folder: ${path}`,
    keep: { mine: 'Keep mine', theirs: 'Take theirs' },
    conflict: (path: string, theirs: string) =>
      `Conflict: your version of ${path} was kept; the author’s version is ${theirs}`,
    conflictDeleted: (path: string) =>
      `Conflict: your version of ${path} was kept; the author’s folder has no such file`,
    skipped: (path: string) => `Skipped: ${path}`,
    largeUpdate: 'The update removes many files',
    confirm: 'Confirm',
    confirmNamed: (name: string) => `Update ${name}?`,
    confirmHelp:
      'This update removes most of the folder, continues a large deletion, or removes more than the trash can hold. Removed files stay in the trash for up to 30 days.',
    confirmNow: 'Apply the update',
    decline: 'Keep the files',
    stop: 'Stop updating',
    stopNamed: (name: string) => `Stop updating ${name}?`,
    stopHelp: (path: string) => `The folder will no longer be updated. The files stay in ${path}`,
    stopPending: 'The update in progress will be cancelled, so the folder may be incomplete.',
    noVersion: 'This folder is not kept up to date, or its first version has not arrived yet.'
  },

  restore: {
    title: 'Replacing a computer?',
    hint: 'A backup lets this computer take the place of the old one.',
    start: 'Restore a backup',
    choose: 'Choose the backup file (.key)',
    help: 'This computer replaces the old one in its group and shares the same folders. No files are deleted. Do not run p2pnode on the old computer again.',
    now: 'Restore',
    done: (group: string) => `The backup was restored. This computer is now in ${group}.`,
    skipped: (paths: string) =>
      `These paths were not shared, because they overlap another share or the data folder: ${paths}.`,
    inGroup: 'This computer is already in another group. Leave that group first.'
  },
  moved: {
    missing: 'This folder is missing. It was moved, or left on your old computer.',
    named: (names: string) => `Missing, perhaps moved or deleted: ${names}.`,
    notRecovered:
      'Recovering fetches the files that the members have now. It cannot bring back the files of former members, withdrawn files, earlier versions or your own changes. If you still have the folder, locate it instead.',
    getBack: 'Recover from other devices',
    kept: (n: number | null) =>
      n === null
        ? 'Other devices may have some of your missing files.'
        : `Other devices have ${f.number(n)} of your missing files.`,
    recover: 'Recover the files',
    recovering: 'Recovering your files. A device that has them must be online.',
    locate: 'Locate it',
    where: (name: string) => `Where is “${name}” now?`,
    here: (name: string) => `Select “${name}”`,
    sure: (path: string, audience: string) =>
      `Share ${path} in place of the missing folder? Visible to: ${audience}.`,
    notHere: (subfolder: string) => `Wrong folder: it has no subfolder “${subfolder}”.`,
    confirm: 'Confirm the deletions',
    confirmHelp: 'Everyone who keeps this folder up to date will move the missing files to their trash.'
  },
  welcome: {
    title: 'Welcome to p2pnode',
    name: 'What is your name?',
    nameHelp: 'It appears next to the files you share. You can change it in the settings.'
  },

  groups: {
    members: 'Members and invitations',
    add: 'Add a group',
    addThis: 'Add this group',
    fromFile: 'Open an invitation file',
    separate:
      'This group gets its own shares and downloads folder. Its members see nothing until you share it with them. Your other groups are not affected.',
    alreadyIn: (name: string) => `You are already in “${name}”.`,
    full: 'This computer is already in the maximum number of groups. Leave one first.',
    removedYou: 'You were removed from this group',
    notRunning: 'Not running',
    absent: (name: string) => `The group “${name}” is not running on this computer.`,
    leaveHelp:
      'This computer stops sharing with this group, and its unfinished downloads and automatic updates stop. Your files stay on disk, and your other groups are not affected. To rejoin, you need an invitation link.',
    leaveMain: 'The open network takes this group’s place, and nothing is shared there until you share it.',
    left: (name: string) => `You left “${name}”.`,
    shared: (name: string) => `${name} is shared.`,
    backingUp: (name: string) => `Replicas of ${name} have been requested.`,
    folderReady: 'The group folder is ready.',
    settings:
      'Each group has its own settings. Accounts, starting at login and stopping the node apply to all groups.',
    stopsAll: 'This stops all groups on this computer.'
  },
  frame: {
    sidebar: 'Sidebar',
    openNetwork: 'Open network',
    group: 'Group',
    looking: 'Looking for people',
    nobody: 'Nobody else is online',
    sendOnce: 'Send once',
    shareFolder: 'Share a folder',
    shareOrSend: 'Share or send',
    more: 'More'
  },

  home: {
    online: (n: number) => `${f.number(n)} online`,
    people: 'People',
    title: 'Home',
    decisions: 'Folders that need your decision',
    from: (n: number | null, name: string) => `${n === null ? 'New files' : files(n)} from ${name}`,
    andOthers: (name: string, n: number) => `${name} and ${f.number(n)} more`,
    savedIn: (path: string) => `In ${path}`
  },

  inbox: {
    haveHandedIn: (n: number, all: number) => `${n} of ${all} ${n === 1 ? 'has' : 'have'} handed in files`,
    yourFiles: 'Your files',
    nothingYet: 'Nothing yet',
    problem: 'Cannot receive files',
    notJoined: 'Has not joined this inbox',
    subfolderMoved: (path: string) =>
      `${path} was moved or deleted. Move it back to receive this member’s files.`,
    withdrawn: (what: string) => `Withdrawn: ${what}`,
    counts: (n: number, withdrawn: number) =>
      `${files(n)} handed in${withdrawn > 0 ? `, ${f.number(withdrawn)} withdrawn` : ''}`,
    marks: {
      current: 'Handed in',
      edited: 'Edited by you',
      withdrawn: 'Withdrawn',
      conflict: 'Conflict',
      other: 'Other file'
    },
    replacedAt: (time: string) => `Earlier version, replaced ${time}`,
    dismiss: 'Dismiss',
    allWithdrawn: 'All withdrawn',
    withdraw: 'Withdraw',
    leftOut: (n: number) => `${entries(n)} ${n === 1 ? 'is' : 'are'} left out.`,
    moreLeftOut: (n: number) => `${f.number(n)} more ${n === 1 ? 'is' : 'are'} not listed.`,
    leftOutHelp: 'To hand in such an item, put it in a zip file or rename it.',
    earlier: (n: number) => (n === 1 ? '1 earlier version' : `${f.number(n)} earlier versions`),
    earlierIn: (bytes: number, path: string) => `Earlier versions take up ${f.bytes(bytes)} in ${path}`,
    trashLarge: (bytes: number, path: string) =>
      `Earlier versions of the hand-ins take up ${f.bytes(bytes)} and are never deleted automatically. To free the most space, empty ${path}`,
    passOn: 'Forward every hand-in',
    passOnSure: (name: string, who: string) =>
      `${who} will be able to read every hand-in in ${name}, including those that have already arrived. Continue?`,
    passesOn: 'Forwards every hand-in',
    stopPassingOn: 'Stop forwarding hand-ins',
    namedOnly: 'Hand-ins can be forwarded only to named devices.',
    chooseDevices: 'Change who can see this share first.',
    showFiles: 'Show the files',
    states: { received: 'Received', waiting: 'Not received yet', withheld: 'Not handed in' },
    nothingHandedIn: 'Your folder is empty',
    howTo: (path: string) => `Drop files on this page, or save them in ${path}`,
    exists: (names: string, n: number) =>
      `Your folder already contains ${names}. If you replace ${n === 1 ? 'it, the earlier version moves' : 'them, the earlier versions move'} to the trash.`,
    existsTitle: 'Replace what you handed in?',
    replace: 'Replace',
    keepBoth: 'Keep both'
  },
  folders: {
    fromPhone: 'From a phone',
    title: 'Group folders',
    none: 'Create a folder that every member can add files to.',
    create: 'New group folder',
    createNow: 'Create the folder',
    name: 'Name of the folder',
    kind: 'Folder type',
    album: 'Shared folder',
    albumHelp: (group: string) => `Everyone in ${group} can add files and download everyone else’s.`,
    inbox: 'Inbox',
    inboxHelp: 'Members hand in files, and only you receive them.',
    defaultPlace: 'The group folder will be saved in your downloads folder.',
    place: (path: string) => `The group folder will be saved in ${path}.`,
    changePlace: 'Choose another place',
    placeHere: (name: string) => `Save in ${name}`,
    existing: 'Your folder in that location already contains files. Share them, or choose another location.',
    frozen: 'No longer updated, because this node was removed from the group.',
    shareExisting: 'Share the files that are already there',
    albumBy: (name: string) => `A shared folder by ${name}. Not joined yet.`,
    inboxBy: (name: string) => `An inbox by ${name}. Not joined yet.`,
    forGroup: (group: string) => `Everyone in ${group} can download what you add.`,
    forCreator: (name: string) => `Only ${name} receives what you add.`,
    forYou: 'Only you receive what the members add.',
    join: 'Join',
    joinNamed: (name: string) => `Join “${name}”?`,
    joinHelp: 'The other members’ files are downloaded to this computer and kept up to date.',
    joinNow: 'Join the folder',
    addFiles: 'Add files',
    own: (path: string) => `Your folder: ${path}`,
    nobody: 'Nobody else has joined yet.',
    states: {
      empty: 'No files added yet.',
      offline: 'Offline.',
      left: 'Left the folder. Their files are kept.',
      removed: 'Removed from the group. Their files are kept.'
    },
    strays: (n: number) => `${entries(n)} ${n === 1 ? 'is' : 'are'} outside your folder and not shared:`,
    move: 'Move into my folder',
    moved: (n: number) => `${entries(n)} moved into your folder.`,
    /** Descriptions of a group folder's problems, keyed by reason code. */
    problems: {
      'own-subfolder-unshared':
        'Your folder was moved or is no longer shared, so other members do not receive your new files.',
      'inbox-closed': 'The creator has left this inbox, so nobody receives your files.'
    } as Readonly<Record<string, string>>,
    creatorOffline: (name: string) =>
      `${name} is offline. New files are delivered only while you are both online.`,
    handedIn: (name: string, n: number, all: number) => `Files that ${name} has received: ${n} of ${all}.`,
    handInNow: 'Hand it in',
    staysWith: (name: string) => `Deleting a file does not take it back once ${name} has received it.`,
    addedToHandIn: (folder: string, n: number) =>
      `${files(n)} added to your folder in ${folder}. The inbox shows what has been received.`,
    leaveReshares:
      'The other members’ files stay available to the group from this device until you stop sharing them in “My shares”.',
    shareAgain: 'Share it again',
    leave: 'Leave',
    leaveNamed: (name: string) => `Leave “${name}”?`,
    leaveNow: 'Leave the folder',
    leaveHelp: (path: string) =>
      `You will stop sharing and receiving files, and pending files will not be delivered. Other members keep their copies, and all files stay in ${path}`,
    leaveInbox: 'The members can no longer hand in files.'
  },

  findHint: 'Search, or enter a code',
  nobodyYet: 'People on your network appear as soon as they start p2pnode.',
  nobodyWithoutLan: 'This node does not look for people on the local network, so it needs their address.',
  invite: 'Connect by address',
  inviteHelp: 'Ask the other person to choose “Connect by address” and paste this address:',
  inviteUnreachable:
    'This node has no public address, so people on other networks cannot connect to it. Send with a code for “Anywhere”, use a group with the Internet option, or connect both nodes to a third node that has a public address.',
  inviteLan: 'This address works only on your local network:',
  joinHelp: 'The other computer’s p2pnode address (not its web page):',
  join: 'Connect',
  joined: 'Connected.',
  userDropHelp: 'Dropped files are copied to this node and shared with everyone.',
  addFiles: 'Upload files',
  sendFiles: 'Upload and send',
  sendText: 'Send text',
  textFile: 'message.txt',
  textHelp: (name: string) => `Your text is sent as the file ${name}.`,
  getCode: 'Get a code',

  filesAndFolders,
  soFar: (counted: string) => `${counted} so far.`,
  searchFailed: 'The search failed.',
  searchStopped: 'The search was stopped.',
  asking: 'Searching the network…',
  stop: 'Stop',
  findMore: 'Find more',
  coverage: {
    all: (n: number) =>
      n === 0 ? 'Nobody shares files with you yet.' : `Searched file names on ${computers(n)}.`,
    nodes: (names: readonly string[], others: number) =>
      names.length === 0
        ? 'some computers'
        : f.list(others > 0 ? [...names, `${f.number(others)} more`] : names),
    gaps: {
      more: (_: string) => 'There may be more matches.',
      busy: (who: string) => `High load prevented a full search of ${who}.`,
      timeout: (who: string) => `Timed out waiting for ${who}.`,
      unreachable: (who: string) => `Could not reach ${who}.`,
      'old-version': (who: string) =>
        `Could not fully search ${who} because a computer runs an older version of p2pnode.`,
      unlisted: (who: string) => `Some files on ${who} are not indexed.`,
      joining: (_: string) => 'This computer is still joining the network.',
      horizon: (who: string) => `The search did not cover ${who}.`,
      withheld: (_: string) => 'This text may be part of a secret, so it was not sent to others.'
    },
    cutOff: 'This computer is not connected to the network, so results may be missing.',
    similarLeftOut: (who: string) => `Similar words were not searched on ${who}.`,
    holdersCut: 'Some folders with these files are not shown. Add a word to narrow the search.',
    partlyOffline: 'Only part of a “partly offline” folder can be downloaded now; the rest will wait.',
    offlineTags: 'The music tags of offline members were not searched.',
    countedOnce: 'Identical files count once.',
    askPeers: 'Send it anyway',
    wider: 'Widen the search'
  },
  over: (counted: string) => `${counted} found.`,
  none: (text: string) => `No results for “${text}”.`,
  wordStartHint: 'Words match from their beginning: “molec*” finds “molecular”, but “lecular” does not.',
  noneHelp: 'Get a notification when a matching file becomes available.',
  tellMe: 'Notify me',
  told: 'This page will notify you when a matching file becomes available.',
  wantIsLocal:
    'Other people’s music tags and large libraries are searched only if you keep sending them this search.',
  sendWant: 'Keep searching other computers',
  waitingFor: (text: string) => `Waiting for “${text}”`,
  appeared: (name: string) => `${name} is now available.`,
  showMatches: (text: string) => `Show the matches for “${text}”`,
  notAQuery: 'A code or a link cannot be saved as a search. Paste it into the search field.',
  codeSearch: 'Looking for the sender. p2pnode must be running on their computer…',
  linkSearch: 'Looking for sources…',
  results: 'Files found',
  kinds: {
    all: 'All',
    folder: 'Folders',
    text: 'Documents',
    picture: 'Pictures',
    video: 'Video',
    sound: 'Audio',
    other: 'Other'
  },
  kindLabel: 'File type',
  moreFilters: 'More filters',
  hideMine: 'Hide what I have',
  sizeLabel: 'Size',
  sizes: { any: 'Any size', small: 'Under 10 MB', medium: '10 MB to 1 GB', large: 'Over 1 GB' },
  noMatch: 'No results match the filters.',
  showAll: 'Show all',
  pageOf: (from: number, to: number, n: number) => `${f.number(from)} to ${f.number(to)} of ${f.number(n)}`,
  previous: 'Previous',
  next: 'Next',
  inFolder: (path: string) => `in ${path}`,
  goneHit: 'This file is no longer available.',
  onThisComputer: 'on this computer',
  youHaveIt: 'You have it',
  get: 'Download',
  getLater: 'Download later',
  update: {
    moved: (from: string, to: string) => `Renamed: ${from} to ${to}`,
    removed: (path: string) => `Moved to the trash: ${path}`,
    replaced: (path: string) => `Replaced: ${path}`,
    added: (path: string) => `Added: ${path}`,
    done: (added: number, changed: number, removed: number) =>
      `Updated: ${f.number(added)} added, ${f.number(changed)} changed, ${f.number(removed)} removed.`,
    unconfirmed: 'Nothing has changed, but the owner could not confirm that this is the current version.',
    noNewer: (name: string) => `The owner of ${name} is offline, and no newer version was found.`,
    current: 'The last update found no changes',
    conflicts: (name: string, n: number) =>
      `${name} was updated, but your edits conflict with the author’s in ${files(n)}. Your version was kept.`,
    action: 'Update',
    help: (path: string) => `The owner has changed this. Update your copy in ${path}`,
    sure: (name: string) => `Update ${name}?`,
    large: 'This update moves much of your copy to its trash. Nothing has been changed yet.'
  },
  getNamed: (name: string) => `Download ${name}`,
  playNow: 'Play now',
  open: 'Open',
  here: 'online',
  away: 'offline',
  denied: 'no longer has it',
  preview: 'Preview',
  loadingPreview: 'Loading the preview…',
  moreActions: 'More actions',
  showInFolder: 'Show in folder',
  savedAt: (path: string) => `Saved as ${path}`,
  noneOnline: 'Nobody who has this file is online.',
  resharing: {
    notice: 'Public downloads are reshared, so others can download them from you.',
    turnOff: 'Turn resharing off',
    isOff: 'Your downloads are no longer reshared.'
  },
  noPreview: 'This file type cannot be shown here.',
  tooLarge: 'Too large to preview.',
  folderLoading: 'Loading the file list…',
  refusedHelp: 'You do not have permission to open this page. Ask the administrator for access.',
  similar: (text: string) => `No exact match for “${text}”. These results match similar words.`,
  inside: {
    title: 'Inside documents',
    only: 'No file name matches, but the words appear inside documents.',
    more: 'Find more inside documents',
    apart: 'Other words elsewhere',
    page: (n: number) => `Page ${n}`,
    refused:
      'Documents were not searched for these words. Use up to eight words, at least five letters before *, and at least two Chinese, Japanese or Korean characters.',
    searched: (n: number, providers: number) =>
      n === 0 ? 'No documents were searched.' : `Searched ${documents(n)} on ${computers(providers)}.`,
    notAllowed:
      'No documents were searched. A folder’s owner can allow searching inside its documents in My shares.',
    offlineOwners: (who: string, hasCopies: boolean) =>
      `Offline: ${who}. ${hasCopies ? 'Your copies of their documents were searched instead.' : 'Their documents can be searched when they return.'}`,
    yourCopy: (owner: string) => `Your copy from ${owner}`,
    withoutText: (n: number) => `${computers(n)} ${n === 1 ? 'shares' : 'share'} no searchable text.`,
    unread: (n: number) => `${documents(n)} could not be fully read.`,
    stillReading: (who: string) => `Documents on ${who} are still being read.`,
    leftOut: (who: string) => `Documents on ${who} were not searched.`,
    searchAll: 'Search them too'
  },
  tags: {
    start: 'Share music tags',
    stop: 'Stop sharing music tags',
    shared: 'The music in this folder can be found by artist, album and title.',
    suggested:
      'This folder contains mostly music. Share its tags so that others can find it by artist, album and title.'
  },
  didYouMean: 'Did you mean:',
  keptList: {
    whole: (name: string, presence: string) => `${name} is ${presence}. You can still queue these files.`,
    partial: (name: string, presence: string) => `${name} is ${presence}, and part of their list is missing.`,
    'no-room': (name: string, presence: string) =>
      `${name} is ${presence}, and their list is too large to keep.`
  },
  notWithdrawn: 'No member has received this change yet, so the members still see the names of these files.',
  offlineMembers: (names: string) => `Offline: ${names}.`,
  getFolder: 'Download folder',
  getFolderNamed: (name: string) => `Download folder ${name}`,
  previewFailed: 'This file could not be downloaded, or this browser cannot display it.',
  fromPeers: 'From',
  all: { pause: 'Pause all', resume: 'Resume all' },

  list: {
    columns: {
      name: 'Name',
      holders: 'Sources',
      modified: 'Modified',
      format: 'Format',
      duration: 'Duration',
      size: 'Size'
    },
    bestFirst: 'Best match',
    sortsLoaded:
      'Only the results found so far are sorted. Choose “Find more” below the list to load the rest.',
    filter: 'Filter by name',
    filterPlaceholder: 'Filter',
    fewer: 'Show fewer',
    savingSeveral: (n: number) =>
      `Your browser is saving ${files(n)}, one per source. Allow multiple downloads if it asks.`,
    selectAll: 'Select all',
    expand: (name: string) => `Contents of ${name}`,
    similarWord: 'similar word',
    partlyOffline: 'partly offline',
    asOf: (date: string) => `As of ${date}`,
    availableFrom: (name: string) => `available from ${name}`,
    offlineFiles: (n: number) => `No online source has all ${files(n)}. The rest will wait.`,
    roles: { owner: 'owner', copy: 'copy', partial: 'some files' },
    copyHelp: 'A downloaded copy. No original with the same content was found.',
    you: 'you',
    matchingFiles: (n: number) => (n === 1 ? '1 matching file' : `${f.number(n)} matching files`),
    matches: (n: number) => (n === 1 ? '1 match' : `${f.number(n)} matches`),
    more: (n: number) => `Open the folder to see ${f.number(n)} more`,
    partlySaved: 'Partly downloaded',
    hasPart: 'You have some of these files',
    states: { queued: 'Queued', finding: 'Waiting', paused: 'Paused', failed: 'Failed' },
    large: (n: number, size: string) => `This will download ${files(n)} (${size}).`,
    unknownSize: 'The size is unknown because its owner has not responded. The download may be large.',
    queuing: (names: string) => `Adding ${names} to Transfers.`,
    tooMany: (most: number) =>
      `At most ${f.number(most)} items can be added at once. Select fewer items, or select their folder.`,
    notQueued: (names: string) => `Could not add ${names} to Transfers.`
  },

  player: {
    title: 'Player',
    play: 'Play',
    playNamed: (name: string) => `Play ${name}`,
    seek: 'Playback position',
    volume: 'Volume',
    loading: 'Loading…',
    looking: 'Looking for tracks…',
    reconnecting: 'Reconnecting…',
    waitingFor: (name: string) => `Waiting for ${name}…`,
    position: (n: number, all: number, hasMore: boolean) =>
      `${f.number(n)} of ${f.number(all)}${hasMore ? '+' : ''} ·`,
    noTracks: 'No audio files found.',
    skipped: (name: string) => `Skipped ${name}: it is unavailable, or this browser cannot play it.`,
    skips: (n: number) => `${f.number(n)} skipped ·`
  },

  news: {
    title: 'What is new',
    others: 'Other new folders',
    since: (date: string) => `First shared: ${date}`,
    cut: (names: string) => `Showing only the newest folders from ${names}.`,
    unanswered: (names: string) => `No response yet from ${names}.`
  },

  queue: {
    rates: 'Transfer rates',
    emptyHelp: 'Search for a file, open a person’s folders, or enter a code that someone gave you.',
    amount: (done: string, size: string) => `${done} of ${size}`,
    forwarded: (date: string, name: string) => `As of ${date}, from ${name}`,
    editsKept: (names: string, n: number) =>
      n === 1 ? `Your version of ${names} was kept` : `Your versions of ${names} were kept`,
    resolve: 'Resolve',
    followLink: 'Keep a folder up to date by its link',
    done: 'Done',
    noPeer: 'No known source',
    startNext: 'Start next',
    clear: 'Clear finished',
    cancelAll: (n: number) => `Remove ${f.number(n)} downloads from the queue`,
    cancelNow: 'Remove them'
  },

  browse: {
    path: 'Parent folders',
    items: 'Files and folders',
    nothing: 'Nothing is shared here.',
    scanning: 'These files are still being scanned, so the list is incomplete.',
    partial: 'Some files cannot be listed.',
    list: 'List',
    sort: 'Sort by',
    orders: {
      'name asc': 'A to Z',
      'name desc': 'Z to A',
      'size desc': 'Largest first',
      'size asc': 'Smallest first',
      'modified desc': 'Newest first',
      'modified asc': 'Oldest first',
      'format asc': 'Format, A to Z',
      'format desc': 'Format, Z to A',
      'duration desc': 'Longest first',
      'duration asc': 'Shortest first',
      'holders desc': 'Most sources first',
      'holders asc': 'Fewest sources first'
    },
    select: (name: string) => `Select ${name}`,
    selected: (n: number, size: string) => `${f.number(n)} selected, ${size}`,
    clear: 'Clear',
    getSelected: 'Download selected',
    zip: 'Save as ZIP',
    save: 'Save to this device',
    queued: (name: string) => `Added to Transfers: ${name}`,
    position: (n: number, all: number) => `${f.number(n)} of ${f.number(all)}`,
    previous: 'Previous',
    next: 'Next',
    playAll: 'Play all',
    savingZip: 'Your browser is saving the ZIP file.',
    zipNeedsPeer: 'Its owner must stay online until the download finishes.'
  },

  receive: {
    fromPhones: 'Received from phones',
    expires: (time: string) => `This address is valid until ${time}.`,
    expired: 'This address has expired.',
    title: 'Receive from a phone',
    scan: 'Scan this code with a phone on the same Wi-Fi, or open:',
    otherUrls: 'On another network of this computer, open:',
    noNetwork: 'This computer is not on a local network, so a phone cannot reach this address.',
    unencrypted: 'The upload is not encrypted: others on this Wi-Fi could read it.',
    savedIn: (folder: string) => `Files are saved in ${folder}.`,
    waiting: 'Waiting for files. Keep this window open.',
    received: (n: number) => `${files(n)} received.`,
    refused: (name: string) => `${name} was not saved:`,
    stopped: 'Receiving ended because the node stopped.',
    stop: 'Stop receiving',
    stopSure: 'Stop receiving? This address stops working, and unfinished uploads are discarded.'
  },

  manage: {
    computer: 'This computer',
    speed: 'Speed',
    hints: {
      checks: 'Network, disks and shares',
      advanced: 'Theme, startup, resharing and space for replicas',
      access: 'Accounts, known networks and blocked people',
      about: 'Version and addresses'
    },
    choose: 'Choose',
    advanced: 'Advanced',
    about: 'About',
    access: 'Access',
    browser: 'This browser',
    title: 'Settings',
    /** The label and hint of each setting, keyed by the setting's name. */
    settings: {
      name: ['Your name', 'What other people see'],
      downloads: ['Downloads folder', 'A folder on the computer that runs p2pnode'],
      'upload-rate': ['Upload limit', 'Per second, such as 2 MB'],
      'peer-upload-rate': ['Upload limit per peer', 'Per second, such as 500 KB'],
      'download-rate': ['Download limit', 'Per second, such as 10 MB'],
      'port-mapping': [
        'Share with the Internet',
        'Lets anyone on the Internet read what you share with everyone, by opening a port on your router.'
      ],
      reshare: ['Reshare downloads', 'Lets peers download public files that you have downloaded.'],
      pledge: [
        'Space for replicas',
        'Disk space that others may use for replicas of their files, such as 10 GB'
      ],
      bootstrap: ['Bootstrap addresses', 'Nodes to connect to at every start, one per line.'],
      rendezvous: [
        'Private DHT',
        'The private DHT’s bootstrap nodes as HOST:PORT, one per line. If empty, Internet codes and groups use the public DHT.'
      ]
    } as Readonly<Record<string, readonly [label: string, hint: string]>>,
    unlimited: 'No limit',
    none: 'None',
    save: 'Save',
    unsaved: 'You have unsaved changes.',
    saved: 'Saved.',
    savedPartly: 'Saved, except for the fields with an error.',
    reset: 'Restore the default',
    examples: { rate: 'Enter a limit such as 10MB.', size: 'Enter a size such as 10GB.' },
    fixedBy: (source: string) => `Locked by ${source} at startup.`,
    afterRestart: 'This change takes effect after a restart.',
    restartHelp: 'Some changes need a restart. Downloads resume afterwards; sends in progress are cancelled.',
    restart: 'Restart now',
    restarting: 'Restarting…',
    restarted: 'The node has restarted.',
    checks: 'Checks',
    checking: 'Checking…',
    checkAgain: 'Check again',
    checkResults: {
      listening: ['This computer accepts connections', 'Other computers cannot connect to this one'],
      neighbours: [
        'Connected to others',
        'Nobody is connected yet. Start p2pnode on another computer here, check both firewalls, or connect by address'
      ],
      reachable: [
        'No problem was found',
        'Another computer could not connect to this one: check the router and the firewall'
      ],
      bootstrap: ['A bootstrap node does not respond', 'The bootstrap node could not be reached']
    } as Readonly<Record<string, readonly [passed: string, failed: string]>>,
    checkNames: {
      'data folder': 'Data folder',
      downloads: 'Downloads folder',
      bootstrap: 'Bootstrap nodes',
      listening: 'Listening addresses',
      neighbours: 'Neighbours',
      reachable: 'Reachability',
      adapters: 'Network adapters',
      warning: 'Warning'
    } as Readonly<Record<string, string>>,
    problems: (n: number): string => (n === 0 ? 'No problems' : n === 1 ? '1 problem' : `${n} problems`),
    ok: 'OK',
    problem: 'Problem',
    networks: 'Known networks',
    networksHelp: 'Each share is offered only on the networks where you shared it.',
    noNetworks: 'No local network was found.',
    network: (isTrusted: boolean, isPresent: boolean) =>
      `${isTrusted ? 'in use' : 'not in use'}, ${isPresent ? 'connected' : 'not connected'}`,
    trust: 'Offer all shares here',
    forget: 'Forget',
    blocks: 'Blocked people',
    noBlocks: 'Nobody is blocked.',
    blockHelp: 'Peer name, PeerId, IP address, subnet or cid',
    block: 'Block',
    unblock: 'Unblock',
    atLogin: 'Start p2pnode when I log in',
    atLoginHelp: 'Also adds p2pnode to the applications menu.',
    stop: 'Stop the node',
    stopSure: 'Stop the node? This page cannot start it again.',
    stopping: 'The node is stopping.'
  },

  comingIn: 'Downloads',
  goingOut: 'Uploads',
  comingInRate: 'download',
  goingOutRate: 'upload',
  minutesAgo: (n: number) => (n === 0 ? 'now' : `${n} min`),
  graph: (down: string, up: string) =>
    `Transfer rates over the last five minutes. Download: ${down}/s. Upload: ${up}/s.`,
  nothingIn: 'No downloads',
  nothingOut: 'Nobody is downloading from you right now.',
  pause: 'Pause',
  resume: 'Resume',
  retry: 'Retry',
  removeShort: 'Remove',
  progress: (percent: number, size: string, left: string) => `${percent} % of ${size}${left}`,
  left: (duration: string) => `, ${duration} left.`,
  states: {
    queued: 'Queued.',
    finding: 'Looking for sources.',
    downloading: 'Starting.',
    verifying: 'Verifying.',
    paused: 'Paused.',
    failed: 'The download failed.'
  },
  waitingBusy: (name: string) => `Waiting for ${name}, who is busy.`,
  waits: {
    limit: 'Waiting for other downloads.',
    'same-path': 'Waiting for an overlapping download.',
    playback: 'Waiting for playback.',
    'disk-full': 'Paused until there is disk space.',
    disk: 'Paused by a disk problem.'
  },
  selectedFiles: (n: number) => `${files(n)} of this folder`,
  replacedFilesIn: (folder: string) => `The files that the new version replaced are in ${folder}`,
  waitingOffline: (names: string[]) =>
    names.length === 1
      ? `Waiting for ${names[0]}, who is offline.`
      : `Waiting for ${f.number(names.length)} offline peers.`,
  awaitedFiles: (first: string, others: number) =>
    others === 0 ? `Missing: ${first}` : `Missing: ${first} and ${f.number(others)} more`,
  awaitedFile: (path: string) => `${path} has not arrived yet.`,
  fileMissing: (name: string) => `${name} was moved, changed or deleted after it was downloaded.`,
  inQueue: (name: string, before: number) => `Waiting in ${name}’s upload queue, behind ${others(before)}.`,
  savedPartly: (folder: string) => `Saved in ${folder}, except:`,
  savedAs: (name: string, path: string) => `${name} was saved as ${path}`,
  filesWait:
    'The owner could not offer some files, so they are missing or outdated. Update the folder later.',
  skippedFile: (path: string) => `${path} already exists and was not replaced`,
  uploads: {
    none: 'No uploads yet',
    clear: 'Delete history',
    clearHelp: 'The list and its totals are deleted. Your files stay shared.',
    full: 'The history is full, so older uploads are not listed.',
    browser: (address: string) => `Browser at ${address}`,
    total: (size: string) => `${size} in total`,
    send: 'Private send.'
  },
  sentNow: (size: string) => `${size} sent`,
  waitsInQueue: (place: number) => `Queued at position ${place}.`,

  youShare: (n: number) => (n === 0 ? 'No shares yet' : n === 1 ? '1 share' : `${f.number(n)} shares`),
  shareHelp: 'Share a folder in place, or drop files anywhere to share a copy.',
  shareStates: { hashing: 'Hashing', attention: 'Needs attention' },
  seenBy: 'Visible to',
  visibility: (name: string, audience: string) => `${name} is shared with: ${audience}.`,
  boundary: {
    everyone: {
      trusted: 'Only other programs on this computer can find and download it.',
      lan: 'Anyone on this network can find it, download it and share it with others.',
      internet: 'Anyone on the Internet can find it, download it and share it with others.'
    },
    alsoJoined: 'This includes the networks that you have joined by address.',
    offered: {
      lan: 'On this LAN',
      internet: 'On the Internet',
      machine: 'On this machine only',
      group: 'In this group',
      away: 'Not here'
    },
    away: 'It was shared in another place, so only the people you met there can get it.',
    awayOnInternet:
      'It is not offered on the Internet. To return to your LAN, disconnect from the computer that you have joined, or turn off “Share with the Internet” in Settings.',
    offerHere: 'Offer here',
    onInternet: (name: string) => `Anyone on the Internet will be able to find and download ${name}.`,
    strangers: (n: number, isOnInternet: boolean) =>
      isOnInternet
        ? `${n === 1 ? '1 computer here shares' : `${f.number(n)} computers here share`} with the Internet. You share nothing with ${n === 1 ? 'it' : 'them'} until you join.`
        : `${n === 1 ? '1 computer on another network runs' : `${f.number(n)} computers on another network run`} p2pnode. You share nothing on that network until you join it.`,
    refusals: {
      'untrusted-lan': (n: number) =>
        `${n === 1 ? '1 computer has' : `${f.number(n)} computers have`} not used p2pnode on this network yet. Ask ${n === 1 ? 'its user' : 'their users'} to open p2pnode.`,
      'peer-on-internet': (n: number) =>
        `${n === 1 ? '1 computer here shares' : `${f.number(n)} computers here share`} nothing with you, because you share with the Internet. ${n === 1 ? 'Its user' : 'Their users'} can choose “Join this network”.`,
      'public-peer': (n: number) =>
        `${n === 1 ? '1 computer does' : `${f.number(n)} computers do`} not share with the Internet. ${n === 1 ? 'Its user' : 'Their users'} can turn on “Share with the Internet” in Settings.`
    },
    join: 'Join this network',
    audiences: {
      lan: 'Everyone on this local network',
      peer: 'Unless that computer is on the Internet, everyone in its network',
      internet: 'Anyone on the Internet'
    },
    exposes: (audience: string, names: string) => `${audience} will be able to find and download: ${names}.`,
    exposesNothing: (audience: string) =>
      `${audience} will be able to find and download anything that you later share with everyone or reshare.`,
    reshared: (name: string) => `${name} (reshared downloads)`,
    more: (n: number) => `${f.number(n)} more`
  },
  audience: {
    nobody: 'You can also share with only some people. They are listed here while they are online.',
    all: 'Everyone',
    lan: 'Local network',
    some: 'Or only these people:',
    invitedAs: (name: string, label: string) => `${name} (invited as ${label})`,
    group: (name: string) => `Everyone in ${name}`,
    groupLan: 'Members on the local network'
  },
  onlyFor: (name: string) => `Only ${name}`,
  reading: (done: string, all: string, left: string) =>
    `Hashed ${done} of ${all}${left}. Others can already find the hashed files.`,
  readingLeft: (duration: string) => `, ${duration} left`,
  received: {
    release: 'Share it anyway',
    releaseAll: 'Share the received files',
    releaseOneSure: (path: string) => `You received ${path} privately. Share it with the same audience?`,
    releaseSure: 'Share the privately received files in it with the same audience?',
    include: 'Include future received files',
    includeSure: (name: string) =>
      `Files that you receive from now on will be shared as soon as they are in ${name}. Continue?`,
    exclude: 'Stop including received files',
    included: 'This share includes the files that you receive.',
    confirm: 'Share the withheld files',
    confirmSure:
      'The list of private downloads may be incomplete, so some of these files may be private. Share them all?'
  },
  waitingFiles: {
    why: {
      busy: 'It is being written.',
      hashing: 'It is being hashed.',
      unreadable: 'It cannot be read.',
      withheld: 'It is withheld because it may be private.',
      'disk-missing': 'Its disk is not connected.'
    },
    kept: 'People who keep this folder up to date keep their copy.',
    more: (count: number) => `More files waiting to be shared: ${count}`,
    forget: 'Forget this disk',
    forgetSure: (path: string) =>
      `People who keep this folder up to date will delete their copies of the files in ${path}. Continue?`
  },
  uploadPaused: (name: string) =>
    `The connection was lost. The upload of ${name} will resume when the connection is restored.`,
  awayShare: 'Not found on disk. If it is on an external drive, connect the drive.',
  hashingPaused: 'Hashing is paused.',
  unshare: 'Stop sharing',
  unshareSure: (name: string) => `Stop sharing ${name}? Its files stay where they are.`,
  unshareDownloadSure: (name: string) =>
    `Stop sharing ${name}? Its files stay where they are. Future public downloads will be shared with everyone, unless you turn off “Reshare downloads” in Settings.`,
  unshareDropSure: (name: string, path: string) =>
    `Stop sharing ${name}? The copy made for sharing stays in ${path}.`,
  copyLink: 'Copy link',
  linkCopied: 'Link copied.',
  notShared: (n: number) => `${entries(n)} could not be shared`,
  tryNow: 'Retry now',
  dropHere: {
    share: 'Drop files, then choose who can see them',
    send: 'Drop files to send them to one person with a code'
  },
  items: ([first = '', ...rest]: string[]) =>
    rest.length === 0 ? first : `${first} and ${f.number(rest.length)} more`,
  ask: {
    changeHelp: 'Others keep what they have already downloaded.',
    inGroup: {
      all: 'All members can find and download it. Nobody else can.',
      lan: 'Only members on this local network.'
    },
    title: (name: string) => `Who may see ${name}?`,
    help: 'Nothing is shared until you choose. You can stop sharing later, but others keep what they have downloaded.',
    userHelp:
      'Nothing is shared until you choose. Only an administrator can stop sharing it, and others keep what they have downloaded.',
    all: 'Anyone can find it, download it and share it with others.',
    lan: 'Only computers on this local network.',
    lanReach: (subnets: string) => `Here, that is ${subnets}.`,
    lanReachesNobody: 'This reaches nobody here, because this computer is not on a private local network.',
    inside: (name: string, share: string) => `${name} is inside the share ${share}`,
    insideHelp: (name: string, share: string) =>
      `${name} is part of it, unless it is left out, for example by a .p2pignore rule. To give it another audience, move it out of ${share} first.`,
    change: (share: string) => `Change who may see ${share}`,
    contains: (name: string) => `${name} contains a share`,
    containsHelp:
      'Shares cannot be nested. Stop sharing what is listed here first, or share the other subfolders separately.',
    checking: 'Checking the folder and its ignore rules…',
    ruleHelp:
      'A rule may not exclude or include the files that you intended. Correct the .p2pignore file first.',
    home: 'This folder contains my entire home folder, and I want to share all of it.',
    share: 'Share',
    send: 'Send with a code instead'
  },
  served: {
    title: 'Also available from this computer',
    send: 'Available only with its code.',
    download: 'Downloading. Anyone can download the completed parts.',
    reshared: 'Shared because you downloaded it.'
  },
  dropFailed: 'The dropped files could not be added.',
  looseFiles: (limit: number) =>
    `More than ${f.number(limit)} loose files are shared together, in one folder named with today’s date. Each dropped folder is shared separately.`,
  dropInto: (folder: string) => `Drop files to add them to ${folder}.`,
  addedTo: (folder: string, n: number) => `${files(n)} added to ${folder}.`,
  hiddenLeftOut: (n: number) => `Hidden or system files left out: ${f.number(n)}.`,
  dropStopped: (name: string, n: number, all: number) =>
    `The upload stopped at ${name}, after adding ${f.number(n)} of ${files(all)}. You can add the rest again.`,
  dropRefused: {
    ignoreFile:
      'Nothing was added, because the rules in a dropped .p2pignore file would not apply here. Drop only the files that you want to add.',
    otherAudience:
      'Nothing was shared. Dropped files are stored in your downloads folder, which is shared with another audience. Stop sharing that folder, or send the files with a code.',
    insideShare:
      'Nothing was shared. Dropped files are stored in a folder that is already shared, so they cannot have their own audience. Stop sharing that folder, or send the files with a code.',
    empty: 'Nothing was shared. The dropped items contain no files.',
    viewer: 'Nothing was shared. Your account is view-only.'
  },
  adding: (name: string, percent: number) => `Copying ${name}: ${percent} %`,
  added: (n: number) => (n === 0 ? 'Nothing was shared.' : `${files(n)} copied and shared.`),
  alreadyPublic: (name: string) => `${name}: This file is already shared with everyone.`,
  leftOut: {
    because: (name: string, reason: string) => `${name} was left out because ${reason}.`,
    other: (name: string, cause = 'It cannot be read, or is not a regular file') =>
      `${name} was left out. ${cause}.`,
    secret: 'it looks like a secret',
    /** Why a file was excluded, keyed by the node's reason code. */
    reasons: {
      hidden: 'it is hidden',
      'received-privately': 'it was received privately',
      'not-in-backup': 'it was not shared when the backup was made',
      'private-list-damaged': 'the list of private downloads was damaged',
      temporary: 'it is a temporary file',
      "the system's": 'it is a system file',
      "a node's state": 'it belongs to a node’s data folder',
      listed: 'an ignore rule excludes it',
      'a broken link': 'it is a broken link',
      'a private key': 'it looks like a private key',
      'a store of private keys': 'it looks like a key store',
      'a password database': 'it looks like a password database',
      'a wallet': 'it looks like a cryptocurrency wallet',
      'a file of credentials': 'it may contain credentials',
      'a folder of credentials': 'it may contain credentials'
    } as Readonly<Record<string, string>>
  },

  copies: {
    order: 'Store replicas',
    ownTitle: 'Replicas on other computers',
    putAt: (time: string) => `Version from ${time}.`,
    old: 'A newer version exists.',
    changed: 'The original has since changed.',
    damaged: 'has a damaged or incomplete replica.',
    leftOut: (names: string) => `Not included in the replicas: ${names}`,
    ownHelp:
      'Replicas stay available for up to 90 days while you are offline. Anyone in the network can find and read them, unless they are encrypted.',
    stayPublic: 'Replicas on other computers stay public until you choose “Delete the replicas”.',
    keptTitle: 'Replicas that you keep for others',
    room: (used: string, free: string) => `${used} used, ${free} free.`,
    count: (copies: number, wanted: number) =>
      `${copies} of ${wanted} ${wanted === 1 ? 'replica' : 'replicas'}`,
    states: {
      safe: '',
      copying: 'Copying…',
      short:
        'No other computer has space right now. Others can offer space in Settings, under “Space for replicas”.',
      lost: 'Unavailable: this node no longer shares this version, and nobody online has an intact replica.'
    },
    holders: {
      here: (since: string) => `has had a replica since ${since}.`,
      coming: (since: string) => `has been downloading a replica since ${since}.`,
      away: (since: string) => `has had a replica since ${since}, but is offline.`
    },
    checked: (time: string) => `Last checked: ${time}.`,
    dropOwn: 'Delete the replicas',
    dropKept: 'Delete this replica',
    dropAuthor: (name: string) => `Delete all replicas for ${name}`,
    dropAll: 'Delete all these replicas'
  },

  pickSend: (member?: string) => `Choose what to send${member ? ` to ${member}` : ''}`,
  sendHere: (name: string, member?: string) =>
    member ? `Send the folder “${name}” to ${member}` : `Send ${name}`,
  pickFolder: 'Choose a folder to share',
  pickHere: (name: string) => `Share ${name}`,
  up: 'Up',
  typePath: 'Enter a path, or browse below',
  emptyFolder: 'This folder is empty.',
  moreFiles: (n: number) => `And ${f.number(n)} more.`,

  sending: 'Sending',
  tellCode: 'Give this code to the recipient',
  typeIt: 'Ask them to enter it in the search field in p2pnode.',
  scanTitle: 'Or scan it with a phone',
  scanHelp:
    'The phone needs no app, but must be on this Wi-Fi. Others on this Wi-Fi could read the file, too.',
  thePhone: 'The phone',
  copyCode: 'Copy the code',
  copy: 'Copy',
  copied: 'Copied',
  stopSending: 'Stop sending',
  preparing: 'Reading the files…',
  waitFriend: 'Waiting for the recipient. The code works once and expires in 24 hours. Keep this page open.',
  friendGets: (name: string) => `${name} is downloading it.`,
  friendHas: (name: string) => `${name} received everything.`,
  notSent: 'Not sent:',
  sentToPhone: 'Sent to the phone. Check the phone to confirm that the file was saved.',
  sendOver: 'Transfer complete.',
  sendStopped: 'The transfer ended because the node stopped.',
  offers: {
    send: 'Send',
    wantsToSend: 'wants to send you',
    more: (count: number) => `and ${count} more.`,
    overLimit: 'This transfer exceeds the daily limit for automatic acceptance.',
    accept: 'Accept',
    decline: 'Decline',
    always: 'Always accept this device',
    askAgain: 'Stop accepting automatically',
    keepOpen: 'Keep this page open.',
    states: {
      connecting: (name: string) => `Connecting to ${name}.`,
      offline: (name: string) => `Waiting for ${name}, which is offline or unreachable.`,
      busy: (name: string) => `Waiting until ${name} can accept another transfer.`,
      pending: (name: string) => `Waiting for ${name} to accept.`,
      accepted: (name: string) => `${name} has accepted.`
    }
  },
  guesses: (n: number) => (n === 1 ? 'One wrong code was tried.' : `${n} wrong codes were tried.`),
  qr: 'QR code for a phone',

  table: 'Table',
  numbers: 'Numbers',
  map: 'Map',
  views: 'Views',
  computers: (n: number) => `${f.number(n)} online`,
  columns: { name: 'Name', files: 'Items', way: 'Connection', answer: 'Latency', since: 'Connected since' },
  ways: {
    lan: 'same network',
    direct: 'Internet',
    mapped: 'Internet',
    punched: 'Internet',
    relayed: 'relayed'
  },
  disconnect: 'Disconnect',
  sumTitle: 'Network-wide aggregates',
  sumHelp:
    'Each node stores numeric values entered by its owner. Query the sum of these values across the network.',
  sumViewer: 'Each node stores numeric values entered by its owner.',
  operations: { sum: 'Sum', count: 'Count', mean: 'Mean', min: 'Minimum', max: 'Maximum' },
  of: 'of',
  operation: 'Operation',
  valueName: 'Value name',
  askAll: 'Query all nodes',
  askingAll: 'Querying all nodes…',
  onComputers: (n: number) => (n === 1 ? 'on 1 computer.' : `on ${f.number(n)} computers.`),
  incomplete: (n: number) =>
    n === 1
      ? '1 connection failed, so the result may not include all nodes.'
      : `${f.number(n)} connections failed, so the result may not include all nodes.`,
  noNumbers: 'No node has values with this name.',
  ownNumbers: 'Your own numbers',
  ownHelp: 'Other nodes can include these values in their queries.',
  add: 'Add',
  removeNumber: (value: string) => `Remove ${value}`
}

export type UiStrings = typeof en
