/**
 * Responses can arrive in another order than their requests were sent.
 */

let requests = 0
const setBy = new WeakMap<object, number>()

/** Call it before a request. The function that it returns sets a signal, unless a later request has set that already. */
export function newestSetter(): <Value>(target: { value: Value }, value: NoInfer<Value>) => void {
  const request = ++requests
  return (target, value) => {
    if (request < (setBy.get(target) ?? 0)) return
    setBy.set(target, request)
    target.value = value
  }
}
