/** The heartbeat URL, for the settings and for the last step of adding a monitor. */
import type { ComponentChildren } from 'preact'
import type { Settings } from '../../api/resources.ts'
import { AllowAddress } from '../../forms/allow-address.tsx'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { Locked } from './locked.tsx'
import type { Section } from './section.ts'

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

type Props = { onDone: (saved: Settings) => unknown; beside?: ComponentChildren }

export function HeartbeatForm({ onDone, beside }: Props) {
  const { api } = useSession()
  return (
    <Loaded of={useLoad(() => api.get<Settings>('/settings'), '')} what="the settings">
      {({ heartbeat_url, locked }) =>
        locked.heartbeat_url ? (
          <Locked variable={locked.heartbeat_url} />
        ) : (
          <Form<Settings>
            request="PATCH /settings"
            initial={{ heartbeat_url }}
            check={(body) =>
              heartbeat_url || body[name] ? [] : [{ field: name, message: 'must not be empty' }]
            }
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
    </Loaded>
  )
}
