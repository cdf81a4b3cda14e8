import {
  ForwardedVersions,
  type ForwardedVersionsPorts
} from '../../src/node/files/versions/forwarded-versions.ts'
import { SavedVersions, type SavedVersionsPorts } from '../../src/node/files/versions/saved-versions.ts'
import { VersionRequests, type VersionRequestsPorts } from '../../src/node/files/versions/version-requests.ts'

/** The version services of a node that has saved nothing. */
export function versionsWithoutCopies(given: Partial<VersionRequestsPorts & ForwardedVersionsPorts>) {
  const ports = {
    connectedPeers: () => [],
    ...given,
    self: 'self',
    store: { save() {} },
    files: { lstat: async () => undefined },
    placements: { of: () => [] },
    isSigner: () => true,
    isDropped: () => false
  } as unknown as SavedVersionsPorts & VersionRequestsPorts & ForwardedVersionsPorts
  const saved = new SavedVersions(ports)
  const requests = new VersionRequests({ ...ports, saved })
  return { saved, requests, forwarded: new ForwardedVersions({ ...ports, saved, requests }) }
}
