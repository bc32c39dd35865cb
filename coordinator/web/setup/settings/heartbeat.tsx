import { AllowAddress } from '../../forms/allow-address.tsx'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import type { FormProps, Section } from './section.ts'

const name = 'heartbeat_url'
const hints = {
  unset: 'From a service such as Healthchecks or Uptime Kuma that expects a request every minute',
  set: 'Hidden. Leave it as it is to keep it, or empty it to stop the heartbeat',
}

export const heartbeat: Section = {
  path: 'heartbeat',
  member: name,
  title: 'Heartbeat',
  about: 'Mailscout requests this URL every minute, so that another service can alert you if it stops.',
  value: ({ heartbeat_url }) => heartbeat_url ?? '',
  Form: HeartbeatForm,
}

export function HeartbeatForm({ settings: { heartbeat_url, etag }, onDone, beside }: FormProps) {
  return (
    <Form
      request="PATCH /settings"
      initial={{ heartbeat_url, etag }}
      check={(body) => (heartbeat_url || body[name] ? [] : [{ field: name, message: 'must not be empty' }])}
      submit="Save heartbeat"
      onDone={onDone}
      beside={beside}
    >
      <div class="field-wide">
        <Field name={name} label="Heartbeat URL" hint={heartbeat_url ? hints.set : hints.unset} />
      </div>
      <AllowAddress name={name} />
    </Form>
  )
}
