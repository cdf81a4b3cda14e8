/**
 * Who may be told which addresses of others, and is believed when telling them.
 */

/** Who can use an address: this process, this machine, its LAN, everybody. */
export type AddressScope = 'memory' | 'loopback' | 'private' | 'public'

/** By where a peer is itself, nearest first: nothing of our LAN is for who is not there. */
export const VISIBLE_SCOPES: Readonly<Record<AddressScope, readonly AddressScope[]>> = {
  memory: ['memory', 'loopback', 'private', 'public'],
  loopback: ['loopback', 'private', 'public'],
  private: ['private', 'public'],
  public: ['public']
}
