/** The ids of the stream protocols in SPEC.md, and of the gossipsub topic `announce`. */
export const PROTOCOL_IDS = {
  aggregate: '/p2pnode/aggregate/1.0.0',
  announce: '/p2pnode/announce/1',
  call: '/p2pnode/call/1.0.0',
  catalog: '/p2pnode/catalog/1.0.0',
  direct: '/p2pnode/direct/1.0.0',
  file: '/p2pnode/file/1.0.0',
  follow: '/p2pnode/follow/1.0.0',
  group: '/p2pnode/group/1.0.0',
  have: '/p2pnode/have/1.0.0',
  index: '/p2pnode/index/1.0.0',
  internet: '/p2pnode/internet/1.0.0',
  kad: '/p2pnode/kad/1.0.0',
  library: '/p2pnode/library/1.0.0',
  members: '/p2pnode/members/1.0.0',
  offer: '/p2pnode/offer/1.0.0',
  punch: '/p2pnode/punch/1.0.0',
  replicas: '/p2pnode/replicas/1.0.0',
  replicasWithList: '/p2pnode/replicas/1.1.0',
  restricted: '/p2pnode/restricted/1.0.0',
  search: '/p2pnode/search/1.0.0',
  send: '/p2pnode/send/1.0.0',
  twin: '/p2pnode/twin/1.0.0'
} as const

export function isOwnProtocol(id: string): boolean {
  return id.startsWith('/p2pnode/')
}
