/**
 * Returns bytes that keep no other memory alive, for anything that is stored for long. A small `Buffer` is a
 * view of a 64 KiB block of Node's pool, and a decoded field is a view of the received message.
 */
export function ownBytes(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes)
}
