/** Replaces a property of a built-in object until the result is disposed. */
export function replaceProperty(target: object, name: string, value: unknown): Disposable {
  const original = Object.getOwnPropertyDescriptor(target, name)
  Object.defineProperty(target, name, { value, configurable: true, writable: true })

  return {
    [Symbol.dispose](): void {
      if (original === undefined) Reflect.deleteProperty(target, name)
      else Object.defineProperty(target, name, original)
    }
  }
}
