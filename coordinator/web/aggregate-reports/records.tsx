/** The DNS records that ask for a domain's reports. */
import { useState } from 'preact/hooks'
import type { ReportRecords } from '../../features/aggregate-reports/contract/domains.ts'
import { apiUrl } from '../api/routes.ts'
import { reportMailboxHref } from '../links.ts'
import { CopyBlock } from '../parts/copy.tsx'
import { Mark } from '../parts/mark.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { recordMarks } from '../setup/probes/dns-records.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'

const purposes = { dmarc: 'DMARC reports', consent: 'Consent of the mailbox’s domain', tls: 'TLS reports' }

export function RecordsPanel({ domainId }: { domainId: string }) {
  const { api } = useSession()
  const [checks, setChecks] = useState(0)
  const load = async () => ({
    checks,
    ...(await api.get(apiUrl('/domains/:id/report-records', { id: domainId }))),
  })
  return (
    <Panel title="Records that ask for reports">
      <div class="stack">
        <Loaded of={useLoad(load, `${domainId} ${checks}`)} what="the DNS records">
          {(value) => (
            <Records {...value} isChecking={value.checks !== checks} check={() => setChecks(checks + 1)} />
          )}
        </Loaded>
      </div>
    </Panel>
  )
}

type Props = ReportRecords & { isChecking: boolean; check: () => void }

function Records({ address, records, isChecking, check }: Props) {
  if (address === null) return <NoMailbox />
  return (
    <>
      <p>These TXT records ask for reports. The first ones arrive a day or two after you publish them.</p>
      <ul class="record-rows" aria-live="polite">
        {records.map(({ purpose, name, value, status, detail }) => (
          <li key={purpose} class="stack">
            <h3>
              {purposes[purpose]} <Mark mark={status === 'wrong' ? toChange : recordMarks[status]} />
            </h3>
            <p class="small quiet">{detail}</p>
            <CopyBlock label={name} text={value} />
          </li>
        ))}
      </ul>
      <p class="actions">
        <button type="button" class="button" aria-disabled={isChecking} onClick={check}>
          {isChecking ? 'Checking…' : 'Check again'}
        </button>
      </p>
    </>
  )
}

const toChange = { ...recordMarks.missing, word: 'To change' }

function NoMailbox() {
  const isOperator = useSession().me.customer_id === null
  return (
    <p>
      To get reports every day,{' '}
      {isOperator ? (
        <a href={reportMailboxHref}>set up a mailbox</a>
      ) : (
        'ask your provider to set up a mailbox'
      )}{' '}
      for them.
    </p>
  )
}
