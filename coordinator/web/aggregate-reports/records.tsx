/** On a monitored domain's page: the way to its reports, and the records that ask for them. */
import { useState } from 'preact/hooks'
import type { ReportDomain, ReportRecords } from '../../contract/aggregate-reports/domains.ts'
import { dateText } from '../../core/text/dates.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import { reportDomainHref, reportMailboxHref } from '../links.ts'
import { CopyBlock } from '../parts/copy.tsx'
import { Mark } from '../parts/mark.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { recordMarks } from '../setup/probes/dns-records.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { Fold } from '../views/domains/fold.tsx'

const title = 'DMARC and TLS reports'
const purposes = { dmarc: 'DMARC reports', consent: 'Consent of the mailbox’s domain', tls: 'TLS reports' }

export function DomainReports({ domainId }: { domainId: string }) {
  const { api } = useSession()
  const [reported] = useLoad(
    () => api.list<ReportDomain>(`/report-domains?domain_id=${domainId}`, 10),
    domainId,
  )
  const [checks, setChecks] = useState(0)
  const load = async () => ({
    checks,
    ...(await api.get<ReportRecords>(`/domains/${domainId}/report-records`)),
  })
  const loading = useLoad(load, `${domainId} ${checks}`)
  const domains = reported.state === 'ready' ? reported.value.items : []
  const records = (
    <Loaded of={loading} what="the DNS records">
      {(value) => (
        <Records {...value} isChecking={value.checks !== checks} check={() => setChecks(checks + 1)} />
      )}
    </Loaded>
  )
  if (domains.length === 0) return <Fold title={title}>{records}</Fold>
  const toPublish =
    loading[0].state === 'ready' && loading[0].value.records.some(({ status }) => status !== 'ok')
  return (
    <Panel title={title}>
      <div class="stack">
        {domains.map(({ id, name, last_day }) => (
          <p key={id}>
            <a href={reportDomainHref(id)}>Who sends as {inUnicode(name)}</a>{' '}
            {last_day && <span class="quiet small">Reports up to {dateText(last_day)}</span>}
          </p>
        ))}
        <details class="disclose">
          <summary>{toPublish ? 'Records to publish' : 'Records that ask for reports'}</summary>
          <div class="stack">{records}</div>
        </details>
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
      Other providers report who sends as this domain, and whether TLS to it works. To see that,{' '}
      <a href={reportDomainHref('')}>upload their reports</a>, or{' '}
      {isOperator ? (
        <a href={reportMailboxHref}>set up a mailbox</a>
      ) : (
        'ask your provider to set up a mailbox'
      )}{' '}
      for them.
    </p>
  )
}
