import {
  JoinedNetworks,
  type JoinedNetworksPorts,
  type SavedBoundary
} from '../../src/node/network/peers/joined-networks.ts'

export const NEW_BOUNDARY: SavedBoundary = { named: [], neighbours: [], hasMetRouter: false, mappedPorts: [] }

/** Returns the joined networks of a node without a disk, which is on no LAN unless `ports` says so. */
export function joinedNetworks(ports: Partial<JoinedNetworksPorts> = {}): JoinedNetworks {
  return new JoinedNetworks({
    store: { load: async () => NEW_BOUNDARY, save: async () => {} },
    lan: { isTrusted: () => false, isGranted: () => false },
    networks: () => [],
    hasStrangers: true,
    isPublished: false,
    joinsEveryLan: false,
    mayBeServer: false,
    hasPublicIPv4: () => false,
    onError: error => {
      throw error
    },
    ...ports
  })
}
