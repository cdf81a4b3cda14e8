/** Loopback host detection. */

/** Whether a host is this machine. @param name - a host name in lower case, or an address without brackets */
export function isLoopback(name: string): boolean {
  return name === 'localhost' || name === '::1' || /^127(\.\d{1,3}){3}$/.test(name)
}
