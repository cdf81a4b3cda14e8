/**
 * Guards signals against responses that arrive out of order.
 */

let requests = 0
const setBy = new WeakMap<object, number>()

/**
 * Returns a function that sets a signal, unless a later request has already set it. Call
 * `latestResponseSetter` before sending the request.
 */
export function latestResponseSetter(): <Value>(target: { value: Value }, value: NoInfer<Value>) => void {
  const request = ++requests
  return (target, value) => {
    if (request < (setBy.get(target) ?? 0)) return
    setBy.set(target, request)
    target.value = value
  }
}
