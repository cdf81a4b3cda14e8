/**
 * Human-readable byte sizes.
 */

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const

/**
 * Formats a size in binary units, e.g. `1.5 MiB`. Values below 10 get one decimal place, except for plain
 * bytes.
 */
export function formatBytes(bytes: number): string {
  let value = bytes
  let unit = 0
  while (value >= 1_023.5 && unit < UNITS.length - 1) {
    value /= 1_024
    unit++
  }
  const digits = unit === 0 || value >= 9.95 ? Math.round(value).toString() : value.toFixed(1)
  return `${digits} ${UNITS[unit]}`
}
