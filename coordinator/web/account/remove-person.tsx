/** Shows what removing a person ends, asks for what is needed, and then shows the new secrets. */
import { useState } from 'preact/hooks'
import { apiUrl } from '../api/routes.ts'
import { Field } from '../forms/fields.tsx'
import { Form, useForm } from '../forms/form.tsx'
import { CopyBlock } from '../parts/copy.tsx'
import { Page } from '../parts/page.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import type { Option } from '../parts/select.tsx'
import { useLoad } from '../state/hooks.ts'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import type { Person, RemovalPreview, Removed } from './types.ts'

const kinds = { schedule: 'the schedule ', escalation_policy: 'the policy ', system_alerts: '' }

export function RemovePerson({ person }: { person: Person }) {
  const { api } = useSession()
  const path = apiUrl('/people/:id/removal', { id: person.id })
  const preview = useLoad(() => api.get(path), path)
  const [removed, setRemoved] = useState<Removed | null>(null)
  if (removed !== null) return <Result name={person.name} {...removed} />
  return (
    <Page title={`Remove ${person.name}`} about="Nothing changes until you confirm. The audit log is kept.">
      <Loaded of={preview} what="what would change">
        {(shown) => (
          <Panel title="What ends" class="removal">
            <Form
              request="POST /people/:id/removal"
              initial={{}}
              send={(body) => api.sendSlow('POST', path, body)}
              submit="Remove now"
              onDone={setRemoved}
              beside={
                <a class="button" href={`#/people/${person.id}`}>
                  Cancel
                </a>
              }
            >
              <Consequences person={person} {...shown} />
              {shown.contact !== null && shown.places.length > 0 && <Replacement {...shown.contact} />}
              <Secrets
                name="replace_api_keys"
                legend="Replace API keys that they created"
                hint="A program that uses one stops working until you give it the new key."
                options={shown.api_keys}
              />
              <Secrets
                name="replace_feeds"
                legend="Replace calendar feeds that they may know"
                hint="Everybody else must then subscribe again."
                options={shown.feeds}
              />
            </Form>
          </Panel>
        )}
      </Loaded>
    </Page>
  )
}

function Consequences({ person, sessions, contact, places }: RemovalPreview & { person: Person }) {
  const browsers = [...new Set(sessions.map(({ browser }) => browser ?? 'unknown browser'))]
  return (
    <div class="field-wide stack">
      <ul class="bullets">
        <li>Their access, and any open invitation that they created</li>
        {sessions.length > 0 && <li>Their sessions: {browsers.join(', ')}</li>}
        {contact !== null && <li>The contact {contact.name}, and the links in alerts sent to it</li>}
        {places.map(({ kind, id, name, needs_replacement }) => (
          <li key={id}>
            Their place in {kinds[kind]}
            <strong>{name}</strong>
            {needs_replacement && ', which needs a replacement'}
          </li>
        ))}
      </ul>
      {places.some(({ kind }) => kind === 'schedule') && (
        <p class="quiet">
          A shorter rotation moves the others' turns. A replacement in all places keeps them.
        </p>
      )}
      {contact === null && (
        <p>
          <strong>Alerts do not change</strong>, because{' '}
          {person.contact_id === null ? 'no contact is linked to them' : 'somebody else shares their contact'}
          .
        </p>
      )}
      {person.sign_in === 'single_sign_on' && (
        <p>
          <strong>Also remove them at your identity provider</strong>, or they can sign in again.
        </p>
      )}
    </div>
  )
}

function Replacement({ id, customer_id }: { id: string; customer_id: string }) {
  const { values } = useForm()
  return (
    <Loaded of={useAll('/contacts', customer_id)} what="the contacts">
      {(contacts) => (
        <>
          <Field
            name="replacement_contact_id"
            label="Replacement"
            options={contacts.filter((contact) => contact.id !== id)}
            none="Nobody"
            hint={contacts.length > 1 ? 'Who is alerted instead' : 'Add another contact first'}
          />
          {(values.replacement_contact_id ?? values.replace_everywhere) !== undefined && (
            <Field
              name="replace_everywhere"
              label="Takes over"
              none="Only where nobody would be left"
              options={[{ id: 'true', name: 'All their places' }]}
            />
          )}
        </>
      )}
    </Loaded>
  )
}

type SecretsProps = { name: string; legend: string; hint: string; options: Option[] }

function Secrets({ name, legend, hint, options }: SecretsProps) {
  const { values, set } = useForm()
  const chosen = (values[name] ?? []) as string[]
  const toggle = (id: string) =>
    set(name, chosen.includes(id) ? chosen.filter((one) => one !== id) : [...chosen, id])
  if (options.length === 0) return null
  return (
    <fieldset class="group">
      <legend>{legend}</legend>
      {options.map((option) => (
        <label key={option.id} class="check">
          <input type="checkbox" checked={chosen.includes(option.id)} onChange={() => toggle(option.id)} />
          {option.name}
        </label>
      ))}
      <p class="field-hint">{hint}</p>
    </fieldset>
  )
}

function Result({ name, api_keys, feeds }: Removed & { name: string }) {
  const lists = Object.entries({ 'New API keys': api_keys, 'New calendar feeds': feeds })
  return (
    <Page
      title={`${name} was removed`}
      tools={
        <a class="button" href="#/people">
          Done
        </a>
      }
    >
      {lists
        .filter(([, secrets]) => secrets.length > 0)
        .map(([title, secrets]) => (
          <Panel key={title} title={title}>
            <div class="stack shown-once">
              <p>Copy them now: they are shown only once.</p>
              {secrets.map((one) => (
                <CopyBlock key={one.id} label={one.name} text={one.secret ?? ''} />
              ))}
            </div>
          </Panel>
        ))}
    </Page>
  )
}
