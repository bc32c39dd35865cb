import { useState } from 'preact/hooks'
import { offeredName, roleOf, roles } from '../../core/access/roles.ts'
import { apiUrl } from '../api/routes.ts'
import { Field } from '../forms/fields.tsx'
import { Form } from '../forms/form.tsx'
import { Page } from '../parts/page.tsx'
import { ActionError, Loaded, Panel } from '../parts/panel.tsx'
import { useAction, useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { ContactField } from './contact-field.tsx'
import { Button } from './credential-form.tsx'
import { InvitationLink } from './invite.tsx'
import { signInText } from './person-text.ts'
import { coversAll } from './role-fields.tsx'
import { SessionsPanel } from './sessions.tsx'
import type { InvitedPerson, Person } from './types.ts'

export function PersonPage({ person }: { person: Person }) {
  const { api, me, mayAct, hasOneCustomer, reload } = useSession()
  const { id, customer_id } = person
  const [sessions, reloadSessions] = useLoad(() => api.get(apiUrl('/people/:id/sessions', { id })), id)
  const hasAccount = person.sign_in !== 'single_sign_on'
  const mayManage = mayAct && id !== me.key_id
  const offered = roles
    .filter(({ hasCustomer }) => hasCustomer === (customer_id !== null))
    .map((role) => ({ id: role.scope, name: offeredName(role, hasOneCustomer) }))
  const hint = `${customer_id === null ? `${coversAll}. ` : ''}A new role signs them out`
  const onSaved = () => {
    if (id === me.key_id) reload()
    location.assign('#/people')
  }
  return (
    <Page
      title={person.name}
      about={`${roleOf(person, hasOneCustomer)} · ${signInText(person)}`}
      tools={
        mayManage && (
          <a class="button" href={`#/people/${id}/remove`}>
            Remove…
          </a>
        )
      }
    >
      <div class="panel">
        <Form request="PATCH /people/:id" id={id} initial={person} submit="Save" onDone={onSaved}>
          {hasAccount && <Field name="name" />}
          {hasAccount && mayManage && <Field name="scope" label="Role" options={offered} hint={hint} />}
          <ContactField customerId={customer_id} />
        </Form>
      </div>
      {hasAccount && mayManage && <NewLink person={person} />}
      <Loaded of={[sessions, reloadSessions]} what="the sessions">
        {(loaded) => (
          <SessionsPanel
            sessions={loaded.sessions}
            end={
              mayAct
                ? (which) => api.post(apiUrl('/people/:id/sign-out', { id }), which).then(reloadSessions)
                : null
            }
          />
        )}
      </Loaded>
    </Page>
  )
}

function NewLink({ person }: { person: Person }) {
  const { api } = useSession()
  const [invited, setInvited] = useState<InvitedPerson | null>(null)
  const [doing, create] = useAction(async () =>
    setInvited(await api.post(apiUrl('/people/:id/invitation', { id: person.id }))),
  )
  const isNew = person.sign_in === 'invited'
  return (
    <Panel title={isNew ? 'Invitation' : 'Forgotten password or lost phone'}>
      {invited !== null ? (
        <InvitationLink {...invited} />
      ) : (
        <div class="stack">
          <p>
            {isNew
              ? 'A new link replaces the earlier one.'
              : 'Using a new link sets a password, removes their second factor and ends their sessions.'}
          </p>
          <div class="actions">
            <Button onClick={create}>Create a new link</Button>
            <ActionError of={[doing]} />
          </div>
        </div>
      )}
    </Panel>
  )
}
