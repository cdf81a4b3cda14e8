/**
 * A node that would contact the public DHT fails instead. Tests name a private one with the setting
 * `rendezvous`.
 */
process.env.P2PNODE_NO_PUBLIC_DHT = '1'
