const PATHS = {
  expand: 'M5 2.5 10.5 8 5 13.5 6.5 15l7-7-7-7z',
  play: 'M4 2v12l10-6z',
  pause: 'M3 2h4v12H3zM9 2h4v12H9z',
  previous: 'M2 2h2v12H2zM14 2v12L5 8z',
  next: 'M12 2h2v12h-2zM2 2v12l9-6z',
  stop: 'M3 3h10v10H3z',
  settings:
    'M6.6 0h2.8l.4 2.3 1 .4 1.9-1.3 1.9 1.9-1.3 1.9.4 1 2.3.4v2.8l-2.3.4-.4 1 1.3 1.9-1.9 1.9-1.9-1.3-1 .4-.4 2.3H6.6l-.4-2.3-1-.4-1.9 1.3-1.9-1.9 1.3-1.9-.4-1L0 9.4V6.6l2.3-.4.4-1-1.3-1.9 1.9-1.9 1.9 1.3 1-.4zM8 5.2a2.8 2.8 0 0 0 0 5.6 2.8 2.8 0 0 0 0-5.6'
}

/** A decorative icon, for a button that has its own accessible label. */
export function Icon({ name }: { name: keyof typeof PATHS }) {
  return (
    <svg width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  )
}
