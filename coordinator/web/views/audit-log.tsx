import type { AuditLine } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { CustomerFilter } from '../parts/filters.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { Moment } from '../parts/time.tsx'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { auditHref } from '../text/audit-log.ts'

export function AuditLog() {
  const path = apiUrl('/audit-log', { customer_id: useSession().route.params.customer })
  return (
    <Page title="Audit log" about="Changes made in the dashboard, through the API or by answering an alert.">
      <div class="filters">
        <CustomerFilter customers={useCustomers()} />
      </div>
      <PagedList key={path} path={path} empty="No changes yet.">
        {(lines) => <Table label="Changes" columns={columns} rows={lines} keyOf={byId} />}
      </PagedList>
    </Page>
  )
}

const columns: Column<AuditLine>[] = [
  { label: 'Change', cell: (line) => <Change {...line} /> },
  { label: 'Time', cell: ({ at }) => <Moment time={at} />, isFigure: true },
]

const readable = (name: string) =>
  name.replaceAll('_', ' ').replace(/^(api|sms)\b/, (word) => word.toUpperCase())

/** A key without a name is called by its id. */
const withShortIds = (actor: string) => actor.replace(/\b[\da-f-]{30}([\da-f]{6})$/, '…$1')

const irregular: Record<string, string> = {
  send: 'sent',
  stop: 'stopped',
  refuse: 'refused the single sign-on of',
  sign_in: 'signed in as',
  sign_out: 'ended a session of',
  reset: 'reset the account of',
  set_password: 'set the password of',
  add_second_factor: 'set up the second factor of',
  remove_second_factor: 'removed the second factor of',
  use_recovery_code: 'used a recovery code of',
  enrolment_token: 'created an enrollment token for',
  end_drain: 'ended the drain of',
  correct: 'corrected the record of',
  undo_correction: 'undid a correction of',
  preview_report: 'was sent the monthly report of',
  call_next: 'escalated',
  renew_link: 'renewed the link of',
  announce_address: 'announced a new address in',
  confirm_address: 'noted what has the new address in',
  end_address_change: 'ended the change of address in',
}

function Change({ actor, action, object, object_name, detail }: AuditLine) {
  const [kind = '', id = ''] = object.split(' ')
  const verb = action.split('.')[1] ?? action
  const isWarning = kind === 'finding'
  const isSettings = kind === 'settings' || kind === 'branding'
  const what = isSettings
    ? `the ${kind}`
    : `${isWarning ? 'a warning of' : readable(kind)} ${object_name ?? `…${id.slice(-6)}`}`
  const href = auditHref({ object, action, detail })
  return (
    <>
      <strong>{withShortIds(actor)}</strong> {irregular[verb] ?? verb.replace(/e?$/, 'ed')}{' '}
      {kind === 'sign_in' ? object_name : href === null ? what : <a href={href}>{what}</a>}
      {Object.keys(detail).length > 0 && (
        <details class="quiet">
          <summary class="small">Details</summary>
          <p class="words">{JSON.stringify(detail, null, 1)}</p>
        </details>
      )}
    </>
  )
}
