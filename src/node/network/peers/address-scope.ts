/**
 * Address scopes, which determine the third-party addresses that may be sent to a peer and accepted from it.
 */

/** The scope from which an address is reachable: this process, this machine, its LAN, or the Internet. */
export type AddressScope = 'memory' | 'loopback' | 'private' | 'public'

/**
 * The scopes visible to a peer, by the peer's own scope, narrowest first. LAN addresses are hidden from peers
 * outside the LAN.
 */
export const VISIBLE_SCOPES: Readonly<Record<AddressScope, readonly AddressScope[]>> = {
  memory: ['memory', 'loopback', 'private', 'public'],
  loopback: ['loopback', 'private', 'public'],
  private: ['private', 'public'],
  public: ['public']
}
