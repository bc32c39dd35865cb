import type { Settings } from '../../api/resources.ts'
import { AllowAddress } from '../../forms/allow-address.tsx'
import { Field, Switch } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import type { FieldSection, FormProps } from './section.ts'

const name = 'heartbeat_url'
const hints = {
  unset: 'From a service such as Healthchecks or Uptime Kuma that expects a request every minute',
  set: 'Hidden. Leave it as it is to keep it, or empty it to stop the heartbeat',
}

const hasTopic = ({ operator_destinations }: Settings): boolean =>
  operator_destinations.some(({ kind }) => kind === 'ntfy')

const withoutHeartbeat = (settings: Settings): string =>
  hasTopic(settings) && !settings.dead_host_alert_declined
    ? 'only ntfy can alert you, within an hour'
    : 'nobody is alerted'

export const deadHost: FieldSection = {
  path: 'dead-host',
  member: 'dead_host_alert_declined',
  title: 'Dead-host alert',
  about:
    'With an ntfy destination above, Mailscout keeps a push message scheduled there and postpones it. If ' +
    'this host fails, it arrives within an hour.',
  value: (settings) => {
    if (settings.dead_host_alert_declined) return 'declined'
    return hasTopic(settings) ? 'by ntfy' : ''
  },
  Fields: () => (
    <Switch
      name="dead_host_alert_declined"
      label="Do without the dead-host alert"
      hint="Nothing is scheduled, and the checklist stops asking for a heartbeat"
    />
  ),
  costs: (before, after) =>
    hasTopic(before) && !before.dead_host_alert_declined && after.dead_host_alert_declined && !after[name]
      ? [{ what: 'If this host fails', before: 'ntfy alerts you', after: 'nobody is alerted' }]
      : [],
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
      ? [{ what: 'If Mailscout stops', before: 'another service alerts you', after: withoutHeartbeat(after) }]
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
