/** A choice between a few options that each need a sentence: radio buttons as cards. */
import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'

export type Card<T> = { id: T; name: string; about: string; figures?: ComponentChildren }

type Props<T> = { legend: string; cards: readonly Card<T>[]; value: T | undefined; onChange: (id: T) => void }

export function Cards<T extends string>({ legend, cards, value, onChange }: Props<T>) {
  const group = useId()
  return (
    <fieldset class="presets field-wide">
      <legend class="hidden">{legend}</legend>
      {cards.map(({ id, name, about, figures }) => (
        <label key={id} class={id === value ? 'preset chosen' : 'preset'}>
          <input type="radio" name={group} checked={id === value} onChange={() => onChange(id)} />
          <span>
            <strong>{name}</strong>
            {figures && <span class="preset-figures">{figures}</span>}
            <span class="fact-note">{about}</span>
          </span>
        </label>
      ))}
    </fieldset>
  )
}
