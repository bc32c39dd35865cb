import type { Settings } from '../../api/resources.ts'
import { AllowAddress } from '../../forms/allow-address.tsx'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import type { FieldSection, FormProps } from './section.ts'

const name = 'heartbeat_url'
const hints = {
  unset: 'From a service such as Healthchecks or Uptime Kuma that expects a request every minute',
  set: 'Hidden. Leave it as it is to keep it, or empty it to stop the heartbeat',
}

export const heartbeat: FieldSection = {
  path: 'heartbeat',
  member: name,
  title: 'Heartbeat',
  about: 'Mailscout requests this URL every minute, so that another service can alert you if it stops.',
  value: ({ heartbeat_url }) => heartbeat_url ?? '',
  Fields: HeartbeatField,
  costs: (before, after) =>
    before.heartbeat_url && !after.heartbeat_url
      ? [{ what: 'If Mailscout stops', before: 'another service alerts you', after: 'nobody is alerted' }]
      : [],
}

export function HeartbeatForm({ settings, onDone, beside }: FormProps) {
  const { heartbeat_url, etag } = settings
  return (
    <Form
      request="PATCH /settings"
      initial={{ heartbeat_url, etag }}
      check={(body) => (heartbeat_url || body[name] ? [] : [{ field: name, message: 'must not be empty' }])}
      submit="Save heartbeat"
      onDone={onDone}
      beside={beside}
    >
      <HeartbeatField settings={settings} />
    </Form>
  )
}

function HeartbeatField({ settings }: { settings: Settings }) {
  return (
    <>
      <Field name={name} label="Heartbeat URL" hint={settings.heartbeat_url ? hints.set : hints.unset} />
      <AllowAddress name={name} />
    </>
  )
}
