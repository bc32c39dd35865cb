import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { Dialog } from '../../parts/dialog.tsx'
import { ActionError } from '../../parts/panel.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'

type Props = {
  of: 'monitors' | 'customers'
  id: string
  name: string
  pause: { until?: string | null } | null
  onChange: () => unknown
}

export function PauseButtons({ of, id, name, pause, onChange }: Props) {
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
        {(close) => (
          <>
            <p>
              Pausing stops tests and alerts, and closes any open incident. Paused time is excluded from
              uptime. To keep testing without alerts, schedule maintenance instead.
            </p>
            <Form
              request={`POST /${of}/:id/pause`}
              id={id}
              initial={pause ?? {}}
              submit="Pause now"
              onDone={async () => {
                await onChange()
                close()
              }}
              beside={
                <button type="button" class="button" onClick={close}>
                  Cancel
                </button>
              }
            >
              <Until />
            </Form>
          </>
        )}
      </Dialog>
      <ActionError of={[resuming]} />
    </>
  )
}

function Until() {
  const { set } = useForm()
  const now = useNow()
  return (
    <>
      <Field name="until" />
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
