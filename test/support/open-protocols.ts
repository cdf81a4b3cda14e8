import { Protocols, type ProtocolsOptions } from '../../src/adapters/libp2p/protocols.ts'

/** A registry that admits every peer. */
export function openProtocols(
  host: ProtocolsOptions['host'],
  onStrike: ProtocolsOptions['onStrike'] = () => {}
) {
  return new Protocols({ host, admits: () => true, onStrike, onFailure: () => {} })
}
