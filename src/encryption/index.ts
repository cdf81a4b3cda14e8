export { createCtrCipher, KEY_BYTES } from './aes-ctr.ts'
export { deriveCopy, hasDerivedKey, recoverCopy, SALT_BYTES } from './derived-keys.ts'
export {
  type EncryptedLink,
  formatEncryptedLink,
  parseEncryptedLink
} from './encrypted-link.ts'
