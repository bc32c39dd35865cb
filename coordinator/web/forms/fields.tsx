/** The fields of a form. Kind, choices and example come from the schema. Hints are written for the screen. */
import type { ComponentChildren } from 'preact'
import { useId, useState } from 'preact/hooks'
import { type Node, withoutNull } from '../../contract/expectation.ts'
import { useIsPartlyListed } from '../parts/finder.tsx'
import { type Option, Options, unlisted } from '../parts/select.tsx'
import { Toggle } from '../parts/toggle.tsx'
import { clockTimeUtc, timeOf, zoneName } from '../text/time.ts'
import { useForm } from './form.tsx'
import { choiceLabel, exampleText, fieldErrorSentence, isDuration, labelOf } from './labels.ts'
import { asn, count, dateAndTime, dateAndTimeIn, duration, type Notation, plain } from './typed.ts'
import { nodeAt, valueAt } from './values.ts'

/** `node` is the field's schema, for a field that the request's schema does not describe. */
export type FieldProps = {
  name: string
  label?: string
  hint?: string
  options?: readonly Option[]
  node?: Node
  /** Replaces the schema's example in an empty field, for instance to say what the default is. */
  placeholder?: string
}

export function useField({
  name,
  label = labelOf(name),
  hint,
  options,
  node: given,
  placeholder,
}: FieldProps) {
  const { schema, values, errors, set } = useForm()
  const id = useId()
  const whole = given ?? nodeAt(schema, name)
  const node = { ...withoutNull(whole), ...whole }
  const error = errors.find(({ field }) => field === name)
  return {
    id,
    label,
    node,
    placeholder,
    options: options ?? optionsOf(node.items ?? node),
    value: valueAt(values, name),
    set: (value: unknown) => set(name, value),
    attributes: { name, 'aria-invalid': error !== undefined, 'aria-describedby': `${id}-note` },
    note: (
      <p id={`${id}-note`} class={error ? 'field-error' : 'field-hint'}>
        {error ? fieldErrorSentence(error, label.replace(' (optional)', '')) : hint}
      </p>
    ),
  }
}

const optionsOf = (node: Node): readonly Option[] | undefined =>
  node.enum?.map((one) => ({ id: String(one), name: choiceLabel(String(one)) }))

type ChoiceProps = {
  /** The label of the empty option, if there is one. */
  none?: string
  /** Called instead of setting the field, for a choice that also changes other fields. */
  onChoose?: (chosen: string) => void
}

/** The time zone in which a time is entered, instead of the one that the page shows. */
type InZone = { zone?: string | undefined }

export function Field({ none, onChoose, zone, ...props }: FieldProps & ChoiceProps & InZone) {
  const field = useField(props)
  const { id, label, node, options, value, set, attributes, note } = field
  const choose = (chosen: string) =>
    set(chosen === '' ? undefined : node.type === 'boolean' ? chosen === 'true' : chosen)
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {options === undefined ? (
        <Input {...field} zone={zone} />
      ) : (
        <select
          id={id}
          {...attributes}
          value={String(value ?? '')}
          onChange={(event) => (onChoose ?? choose)(event.currentTarget.value)}
        >
          <Options
            options={options}
            chosen={String(value ?? '')}
            none={none ?? (value === undefined ? 'Choose…' : undefined)}
          />
        </select>
      )}
      {node.format === 'date-time' && <InUtc timeMs={timeOf(value as string)} zone={zone} />}
      {note}
    </div>
  )
}

function InUtc({ timeMs, zone: given }: { timeMs: number } & InZone) {
  if (Number.isNaN(timeMs)) return null
  const zone = given ?? zoneName(timeMs)
  return (
    <p class="field-hint">
      In {zone}
      {zone !== 'UTC' && ` (${clockTimeUtc(timeMs)})`}
    </p>
  )
}

function Input({
  id,
  node,
  placeholder,
  value,
  set,
  attributes,
  zone,
}: ReturnType<typeof useField> & InZone) {
  const isTime = node.format === 'date-time'
  const isSecret = node.verbatim || node.writeOnly
  const number = isDuration(attributes.name) ? duration : attributes.name === 'asn' ? asn : count
  const time = zone === undefined ? dateAndTime : dateAndTimeIn(zone)
  const notation: Notation = isTime ? time : node.type === 'integer' ? number : plain
  const read = (text: string) => (text.trim() === '' ? undefined : notation.read(text))
  const write = (one: unknown) =>
    one === undefined ? '' : typeof one === 'string' && !isTime ? one : notation.write(one as never)
  // Keep the text as typed while it still parses to the current value.
  const [typed, setTyped] = useState('')
  return (
    <input
      id={id}
      {...attributes}
      type={(isTime ? 'datetime-local' : isSecret ? 'password' : 'text') as 'text'}
      autoComplete={isSecret ? 'new-password' : 'off'}
      autoCapitalize="off"
      spellcheck={false}
      placeholder={placeholder ?? (isSecret ? '' : exampleText(node, write))}
      value={read(typed) === value ? typed : write(value)}
      onInput={({ currentTarget }) => {
        setTyped(currentTarget.value)
        set(read(currentTarget.value))
      }}
    />
  )
}

/** A checkbox group. With `partly`, `options` is incomplete, so selected values outside it are kept. */
export function Choices({
  partly = false,
  children,
  ...props
}: FieldProps & { partly?: boolean; children?: ComponentChildren }) {
  const { label, node, options = [], value = [], set, attributes, note } = useField(props)
  const keepsOthers = useIsPartlyListed() || partly
  const chosen = (value as string[]).filter((one) => keepsOthers || options.some(({ id }) => id === one))
  const others = chosen.filter((one) => !options.some(({ id }) => id === one)).map(unlisted)
  const toggle = (id: string) => {
    const next = chosen.includes(id) ? chosen.filter((one) => one !== id) : [...chosen, id]
    set(next.length === 0 && node.minItems ? undefined : next)
  }
  // Without checkboxes, the fieldset carries the name, so the form knows that the error is shown here.
  return (
    <fieldset class="field field-wide" name={options.length === 0 ? props.name : undefined}>
      <legend>{label}</legend>
      <div class="choices">
        {[...others, ...options].map(({ id, name }) => (
          <label key={id} class="check">
            <input
              type="checkbox"
              {...attributes}
              checked={chosen.includes(id)}
              onChange={() => toggle(id)}
            />
            {name}
          </label>
        ))}
        {children}
      </div>
      {note}
    </fieldset>
  )
}

type SwitchProps = FieldProps & {
  /** What applies while the field is left out. */
  byDefault?: boolean
}

/** A setting that is on or off. */
export function Switch({ byDefault = false, ...props }: SwitchProps) {
  const { label, value, set, attributes, note } = useField(props)
  // Switching there and back is no change.
  const wasLeftOut = valueAt(useForm().before, props.name) === undefined
  const isOn = (value as boolean | undefined) ?? byDefault
  return (
    <Toggle
      label={label}
      isOn={isOn}
      onChange={(on) => set(wasLeftOut && on === byDefault ? undefined : on)}
      {...attributes}
    >
      {note}
    </Toggle>
  )
}
