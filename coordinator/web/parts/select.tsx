/** A drop-down list. */
import { useId } from 'preact/hooks'
import { useIsPartlyListed } from './finder.tsx'

export type Option = { id: string; name: string }
type Offer = { options: readonly Option[]; none?: string | undefined }

export const optionsFrom = (names: Record<string, string>): Option[] =>
  Object.entries(names).map(([id, name]) => ({ id, name }))

/** Stands for a choice that is in the part of its list that was not loaded. */
export const unlisted = (id: string): Option => ({ id, name: `Not listed (…${id.slice(-6)})` })

export function Options({ options, none, chosen }: Offer & { chosen?: string }) {
  const isUnlisted = useIsPartlyListed() && chosen && !options.some(({ id }) => id === chosen)
  const first = [
    ...(none === undefined ? [] : [{ id: '', name: none }]),
    ...(isUnlisted ? [unlisted(chosen)] : []),
  ]
  return [...first, ...options].map(({ id, name }) => (
    <option key={id} value={id}>
      {name}
    </option>
  ))
}

type Props = Offer & {
  label: string
  hint?: string
  value: string | undefined
  onChange: (value: string) => void
}

export function Select({ label, hint, value = '', onChange, ...offer }: Props) {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select
        id={id}
        aria-describedby={hint && `${id}-note`}
        value={value}
        onChange={(event) => onChange(event.currentTarget.value)}
      >
        <Options {...offer} chosen={value} />
      </select>
      {hint && (
        <p id={`${id}-note`} class="field-hint">
          {hint}
        </p>
      )}
    </div>
  )
}
