/** A drop-down list. */
import { useId } from 'preact/hooks'

export type Option = { id: string; name: string }
type Offer = { options: readonly Option[]; none?: string | undefined }

export const optionsFrom = (names: Record<string, string>): Option[] =>
  Object.entries(names).map(([id, name]) => ({ id, name }))

export function Options({ options, none }: Offer) {
  return [...(none === undefined ? [] : [{ id: '', name: none }]), ...options].map(({ id, name }) => (
    <option key={id} value={id}>
      {name}
    </option>
  ))
}

type Props = Offer & { label: string; value: string | undefined; onChange: (value: string) => void }

export function Select({ label, value = '', onChange, ...offer }: Props) {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select id={id} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        <Options {...offer} />
      </select>
    </div>
  )
}
