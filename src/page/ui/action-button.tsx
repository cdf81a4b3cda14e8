import { Icon, type IconNode } from './icon.tsx'
import { showErrorToast } from './toast.tsx'

interface ActionButtonProps {
  icon: IconNode
  label: string
  /** What the action applies to, for the button's accessible name. */
  name?: string | undefined
  run(): unknown
}

/** The action of a row, or an item of its menu. A failure appears as a toast. */
export function ActionButton({ icon, label, name, run }: ActionButtonProps) {
  const start = async (): Promise<unknown> => await run()
  return (
    <button
      type="button"
      title={label}
      aria-label={name === undefined ? undefined : `${label}: ${name}`}
      onClick={() => void start().catch(showErrorToast)}
    >
      <Icon of={icon} />
      {label}
    </button>
  )
}
