import { useState } from 'preact/hooks'
import { Field } from '../forms/fields.tsx'
import { Form } from '../forms/form.tsx'
import { CopyBlock } from '../parts/copy.tsx'
import { Page } from '../parts/page.tsx'
import { Panel } from '../parts/panel.tsx'
import { useSession } from '../state/session.tsx'
import { NewContactField } from './contact-field.tsx'
import { Role } from './role-fields.tsx'
import type { InvitedPerson } from './types.ts'

export function Invite() {
  const { customer } = useSession().route.params
  const [invited, setInvited] = useState<InvitedPerson | null>(null)
  const back = (
    <a class="button" href="#/people">
      {invited === null ? 'Cancel' : 'Done'}
    </a>
  )
  if (invited !== null)
    return (
      <Page title={invited.name} tools={back}>
        <Panel title="Invitation">
          <InvitationLink {...invited} />
        </Panel>
      </Page>
    )
  return (
    <Page title="Invite a person" about="You get a link at which they choose their password.">
      <div class="panel">
        <Form
          request="POST /people"
          initial={{ scope: 'read', customer_id: customer }}
          submit="Create invitation"
          onDone={setInvited}
          beside={back}
        >
          <Field name="name" />
          <Field name="email" label="E-mail address" hint="They sign in with it. No mail is sent" />
          <Role />
          <NewContactField />
        </Form>
      </div>
    </Page>
  )
}

export function InvitationLink({ name, url }: InvitedPerson) {
  if (url === null) return <p>The response with the link was lost. Create a new one on this person's page.</p>
  return (
    <div class="stack shown-once">
      <p role="status">Send this link to {name}. It works once, within 7 days, and is not shown again.</p>
      <CopyBlock label="link" text={url} />
    </div>
  )
}
