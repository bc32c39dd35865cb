import { useMemo, useState } from 'preact/hooks'
import { countryName, countryOptions } from '../../forms/countries.ts'
import { Choices, Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { Ask, Folded } from '../../forms/layout.tsx'
import { nodeAt, valueAt } from '../../forms/values.ts'
import { Select } from '../../parts/select.tsx'
import { useSession } from '../../state/session.tsx'
import type { DetailsProps, Section } from './section.ts'

export const voice: Section = {
  path: 'voice',
  member: 'voice',
  title: 'Phone calls',
  about: 'Needed only for alerts by phone call, which are made through your Twilio account.',
  blank: () => ({}),
  value: ({ voice }) =>
    voice ? `${voice.sender} calls numbers in ${voice.countries.map(countryName).join(', ')}` : '',
  Details,
  Fields: () => (
    <>
      <Ask title="Which Twilio account calls?">
        <Field name="voice.account" label="Account SID" />
        <Field name="voice.secret" label="Auth token" />
        <Field name="voice.sender" label="Caller number" hint="One of your numbers at Twilio" />
        <Folded title="API server and signature" openIfSet={['voice.url', 'voice.signature_secret']}>
          <Field name="voice.url" label="API server (optional)" placeholder="Twilio’s own" />
          <Field
            name="voice.signature_secret"
            label="Signature secret (optional)"
            hint="Only if a webhook rule of the account signs with a shared key"
          />
        </Folded>
      </Ask>
      <Ask title="Where may it call?">
        <Countries />
      </Ask>
    </>
  ),
  removal: {
    warning: 'No alerts are sent by phone call until you add another one.',
    preview: '/settings/voice/deletion',
    change: { voice: null },
  },
}

function Details({ settings }: DetailsProps) {
  // The service level that `mailscout serve` creates includes phone calls.
  const isIncluded = useSession().hasOneCustomer && settings.built_in_probe !== null
  return (
    <p>
      To test it, send a test to a phone call destination.{' '}
      {!isIncluded && (
        <>
          A customer’s <a href="#/service-levels">service level</a> must include phone calls.
        </>
      )}
    </p>
  )
}

/** There are too many countries for checkboxes, so only the selected ones get one. */
function Countries() {
  const name = 'voice.countries'
  const { schema, values, set } = useForm()
  const all = useMemo(() => countryOptions(nodeAt(schema, name).items?.enum), [schema])
  const chosen = (valueAt(values, name) ?? []) as string[]
  // Adding takes a button press, because keyboard navigation in a select also picks each option it passes.
  const [picked, pick] = useState('')
  const add = () => {
    set(name, [...chosen, picked])
    pick('')
  }
  return (
    <>
      <div class="field-wide pick">
        <Select
          label="Allow calls to"
          none="Choose…"
          options={all.filter(({ id }) => !chosen.includes(id))}
          value={picked}
          onChange={pick}
        />
        <button type="button" class="button" disabled={picked === ''} onClick={add}>
          Add country
        </button>
      </div>
      <Choices
        name={name}
        label="Allowed countries"
        hint="Calls cost you money, so numbers in other countries are never called"
        options={countryOptions(chosen)}
      />
    </>
  )
}
