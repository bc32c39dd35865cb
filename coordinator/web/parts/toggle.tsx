import type { ComponentChildren } from 'preact'

type Props = { label: string; isOn: boolean; onChange: (isOn: boolean) => void; children?: ComponentChildren }

/** A switch. `children` go below its label, and further properties to its input. */
export function Toggle({ label, isOn, onChange, children, ...attributes }: Props) {
  return (
    <div class="field field-wide switch">
      <label>
        <input
          type="checkbox"
          role="switch"
          {...attributes}
          checked={isOn}
          aria-checked={isOn}
          onChange={() => onChange(!isOn)}
        />
        {label}
      </label>
      {children}
    </div>
  )
}
