import type { GroupApi, GroupFolder, GroupFoldersApi } from '../../src/node/api/api.ts'

const group = { id: 'group', name: 'family', isFounder: true, isRemoved: false }
const member = { id: 'invitation', label: 'ana', isRemoved: false, devices: [] }

export const fakeGroup: GroupApi = {
  current: () => null,
  create: async () => group,
  setInternet: async () => group,
  invite: async label => ({ label, link: 'p2pnode-group:secret' }),
  preview: async () => ({ id: group.id, name: group.name, shares: [], values: [], stranded: [] }),
  join: async () => ({ ...group, isReached: true }),
  members: async () => [member],
  remove: async () => ({ ...member, isRemoved: true }),
  hide: async peerId => ({ peerId, nickname: null, isConnected: false, isOnline: false, isHidden: true }),
  backup: async path => ({ ...group, path, peerId: 'peer' }),
  restore: async () => ({ ...group, peerId: 'peer', createdAt: 0, shares: [], skippedShares: [] }),
  leave: async () => group
}

const folder: GroupFolder = {
  id: '0123456789abcdef0123456789abcdef',
  name: 'Holiday',
  isInbox: false,
  creator: { peerId: 'peer', nickname: 'ana', isSelf: true },
  isJoined: true,
  path: '/downloads/Holiday',
  own: { path: '/downloads/Holiday/ana', share: '01234567' },
  members: [],
  strays: []
}

export const fakeGroupFolders: GroupFoldersApi = {
  list: async () => [],
  create: async () => folder,
  join: async () => folder,
  leave: async () => folder,
  move: async () => ({ moved: [] })
}
