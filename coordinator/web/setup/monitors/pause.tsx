/** The button for a pause. A monitor's also offers maintenance, which is what planned work needs. */
import { useState } from 'preact/hooks'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { Cards } from '../../parts/cards.tsx'
import { Dialog } from '../../parts/dialog.tsx'
import { ActionError } from '../../parts/panel.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'
import { PauseAlerts } from './pause-alerts.tsx'

type Props = {
  of: 'monitors' | 'customers'
  id: string
  name: string
  pause: { until?: string | null } | null
  monitor?: Monitor
  onChange: () => unknown
}

export function PauseButtons(props: Props) {
  const { of, id, name, pause, onChange } = props
  const { api, mayAct } = useSession()
  const [resuming, resume] = useAction(async () => {
    await api.post(apiUrl(`/${of}/:id/resume`, { id }))
    await onChange()
  })
  return (
    <>
      {pause && mayAct && (
        <button type="button" class="button button-primary" onClick={resume}>
          Resume
        </button>
      )}
      <Dialog button={pause ? 'Edit pause' : 'Pause'} title={`Pause ${name}?`}>
        {(close) => <Pause {...props} close={close} />}
      </Dialog>
      <ActionError of={[resuming]} />
    </>
  )
}

const whatToPause = [
  { id: 'alerts', name: 'Only alerts', about: 'Maintenance, now or later. Tests keep running.' },
  { id: 'tests', name: 'Tests and alerts', about: 'From now on. An open incident is closed.' },
] as const

function Pause({ of, id, pause, monitor, onChange, close }: Props & { close: () => void }) {
  const offersMaintenance = monitor !== undefined && pause === null
  const [what, choose] = useState<'alerts' | 'tests'>(offersMaintenance ? 'alerts' : 'tests')
  const onDone = async () => {
    await onChange()
    close()
  }
  const cancel = (
    <button type="button" class="button" onClick={close}>
      Cancel
    </button>
  )
  return (
    <>
      {offersMaintenance ? (
        <Cards legend="What to pause" cards={whatToPause} value={what} onChange={choose} />
      ) : (
        <p>A pause stops tests and alerts, and closes any open incident. It does not count against uptime.</p>
      )}
      {monitor && what === 'alerts' ? (
        <PauseAlerts monitor={monitor} onDone={onDone} beside={cancel} />
      ) : (
        <Form
          request={`POST /${of}/:id/pause`}
          id={id}
          initial={pause ?? {}}
          submit="Pause now"
          onDone={onDone}
          beside={cancel}
        >
          <Until />
        </Form>
      )}
    </>
  )
}

function Until() {
  const { values, set } = useForm()
  const now = useNow()
  return (
    <>
      <Field name="until" hint={values.until ? '' : 'Empty: until you resume it'} />
      <p class="actions field-wide">
        {[3600, 86_400, 7 * 86_400].map((lengthS) => (
          <button
            key={lengthS}
            type="button"
            class="button button-small"
            onClick={() => set('until', new Date(now + lengthS * 1000).toISOString())}
          >
            For {seconds(lengthS)}
          </button>
        ))}
      </p>
    </>
  )
}
