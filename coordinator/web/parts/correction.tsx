/** Shows a correction, and lets an operator make or undo one. */
import type { Correction } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { Field } from '../forms/fields.tsx'
import { FormDialog } from '../forms/form-dialog.tsx'
import { useSession } from '../state/session.tsx'
import { correctionText } from '../text/corrections.ts'
import { Confirm } from './dialog.tsx'
import { Moment } from './time.tsx'

export const CorrectionNote = ({ correction }: { correction: Correction }) => (
  <div class="correction">
    <p>
      <strong>{correctionText(correction)}.</strong> {correction.reason}
    </p>
    <p class="quiet small">
      By {correction.created_by}, <Moment time={correction.created_at} />
    </p>
  </div>
)

type Props = {
  subject: { incident_id: string } | { monitor_id: string; from: string; to: string }
  correction: Correction | null
  onChange: () => void
}

const options = [
  { id: 'outage', name: 'A real outage' },
  { id: 'none', name: 'No outage' },
]

export function CorrectionActions({ subject, correction, onChange }: Props) {
  const { api, me } = useSession()
  if (me.scope !== 'operator') return null
  const isPeriod = 'monitor_id' in subject
  const undo = (id: string) => api.send('DELETE', apiUrl('/corrections/:id', { id })).then(onChange)
  return (
    <div class="actions">
      <FormDialog
        button={correction === null ? 'Correct the record' : 'Change correction'}
        title="Correct the record"
        intro={
          <p>
            Uptime, reports and status pages follow, and the tests stay as they are.{' '}
            {isPeriod && 'Either way, this period no longer has lost mail or brief failures. '}
            Time in maintenance is never downtime.
          </p>
        }
        request="POST /corrections"
        initial={{
          ...subject,
          ...(correction && { counts_as: correction.counts_as, reason: correction.reason }),
        }}
        submit="Save correction"
        onDone={onChange}
      >
        {isPeriod && correction === null && (
          <>
            <Field name="from" label="Start" />
            <Field name="to" label="End" />
          </>
        )}
        <Field name="counts_as" label="This was" options={options} />
        <div class="field-wide">
          <Field name="reason" label="Reason" hint="The customer reads it in its report. It is not public" />
        </div>
      </FormDialog>
      {correction !== null && (
        <Confirm button="Undo correction" title="Undo this correction?" act={() => undo(correction.id)}>
          <p>Uptime, reports and status pages follow the tests again. The audit log keeps both changes.</p>
        </Confirm>
      )}
    </div>
  )
}
