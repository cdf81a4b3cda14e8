export { createCtrCipher, KEY_BYTES } from './aes-ctr.ts'
export {
  type EncryptedLink,
  formatEncryptedLink,
  parseEncryptedLink
} from './encrypted-link.ts'
