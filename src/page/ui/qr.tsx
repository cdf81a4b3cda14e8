import { encode } from 'uqr'
import { uiStrings } from '../words/ui-strings.ts'

/** A QR code. It is dark on light even in dark mode, because scanners need that. */
export function Qr({ text }: { text: string }) {
  const { data, size } = encode(text, { border: 2 })
  const path = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ''))).join('')
  return (
    <svg
      class="qr"
      viewBox={`0 0 ${size} ${size}`}
      role="img"
      aria-label={uiStrings.value.qr}
      shape-rendering="crispEdges"
    >
      <path d={path} />
    </svg>
  )
}
