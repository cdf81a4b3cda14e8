/**
 * Converts the name of an API operation, such as `DELETE /shares/:id`, to its method and URL.
 */

export interface UrlParts {
  params?: object | undefined
  query?: object | undefined
}

export function splitOperation(name: string): [method: string, path: string] {
  return name.split(' ') as [string, string]
}

/** Returns the path and query, relative to the API root. Undefined query values are omitted. */
export function operationUrl(name: string, { params = {}, query = {} }: UrlParts): string {
  const values = new Map(Object.entries(params))
  const path = splitOperation(name)[1].replace(/:(\w+)/g, (_, key) => encodeURIComponent(values.get(key)))
  const search = new URLSearchParams()
  for (const [key, value] of Object.entries(query))
    for (const each of [value ?? []].flat()) search.append(key, String(each))
  const text = search.toString()
  return text === '' ? path : `${path}?${text}`
}
