/** The connection encrypter of the libp2p host. */
export { type DirectTlsOptions, directTls } from './direct-tls.ts'
