/**
 * Wires group folders to the roster, the shares and the follows.
 */

import { mkdir } from 'node:fs/promises'
import { diskError } from '../adapters/files/common/disk-error.ts'
import { GroupFolderFile } from '../adapters/files/common/group-folder-file.ts'
import { EnvelopeSeal } from '../adapters/libp2p/announce/envelope.ts'
import { GROUP_SEALS, purposeOf } from '../adapters/libp2p/group/group-seals.ts'
import type { NodeEvent } from '../node/api/api.ts'
import type { Follows } from '../node/follow/follows.ts'
import type { Recoveries } from '../node/follow/recoveries.ts'
import { Roster } from '../node/group/roster.ts'
import { GroupFolders } from '../node/group-folders/group-folders.ts'
import type { Base } from './downloads.ts'
import type { Feature } from './feature.ts'

export function createGroupFolders(
  base: Base,
  { follows, recoveries }: { follows: Follows; recoveries: Recoveries }
): Feature {
  const { context } = base
  const { members } = base.network
  const { self, nickname, group, options, privateKey, events, random, log } = context
  const seal = new EnvelopeSeal(privateKey, purposeOf('folder'))
  const folders = new GroupFolders({
    self,
    nickname,
    membership: group,
    roster: () => members?.records ?? new Roster(self),
    seals: GROUP_SEALS,
    seal: payload => seal.seal(payload),
    store: new GroupFolderFile(context.inData('group-folders.json'), context),
    shares: base.shares,
    follows,
    recoveries,
    recreate: async path => {
      await mkdir(path, { recursive: true }).catch(error => Promise.reject(diskError(error, 'write', path)))
    },
    files: base.files,
    realPath: path => base.destinations.realPath(path),
    destinations: base.destinations,
    downloadsFolder: options.downloads,
    dataFolder: context.dataFolder,
    random,
    onChange: () => {
      members?.publishFolders(folders.pointers())
      events.emit({ type: 'group-folders:changed' })
    },
    onError: err => log.debug({ err }, 'group folders')
  })
  const onEvent = ({ type }: NodeEvent): void => {
    if (type === 'group:changed' || type === 'share:removed') folders.wake()
  }
  const load = async (): Promise<void> => {
    await folders.load()
    members?.publishFolders(folders.pointers())
  }
  return {
    api: { groupFolders: folders },
    on: { event: onEvent },
    services: { load: [{ start: load }], peers: [folders] }
  }
}
