/** The domain page: what to fix comes first, and the rest is folded. */

import { recordKinds, recordTitles } from '../../../../common/deliverability/checks.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { several } from '../../../core/text/numbers.ts'
import { DomainReports } from '../../aggregate-reports/records.tsx'
import type { DomainDetail } from '../../api/resources.ts'
import { settingsHref } from '../../links.ts'
import { LoadingPage } from '../../parts/loading-page.tsx'
import { Badge } from '../../parts/mark.tsx'
import { ActionError, Panel } from '../../parts/panel.tsx'
import { Age, Moment } from '../../parts/time.tsx'
import { MonitorPath } from '../../path/picture.tsx'
import { useAction, useLoad, useNow } from '../../state/hooks.ts'
import { showsCustomers } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { checksToFix, domainMark, otherChecks, titlesOf } from '../../text/domains.ts'
import { Changes, Lines } from './changes.tsx'
import { CheckRows } from './checks.tsx'
import { Fold } from './fold.tsx'
import { ReturnedMessages } from './returned-messages.tsx'

/** Domain checks have no events, so they are polled. */
const reloadMs = 5000

export function DomainPage({ id }: { id: string }) {
  const { api } = useSession()
  const [loading, reload] = useLoad(
    () => api.get<DomainDetail>(`/domains/${encodeURIComponent(id)}`),
    `${id} ${Math.floor(useNow() / reloadMs)}`,
  )
  if (loading.state !== 'ready') return <LoadingPage what="the domain" loading={loading} onRetry={reload} />
  const domain = loading.value
  const toFix = checksToFix(domain)
  const others = otherChecks(domain.checks, domain)
  return (
    <main class="page">
      <Head domain={domain} reload={reload} />
      <Unchecked domain={domain} />
      {toFix.length > 0 && (
        <Panel title="To fix">
          <CheckRows checks={toFix} toFix />
        </Panel>
      )}
      {domain.monitors[0] && (
        <Panel title="Mail path">
          <MonitorPath id={domain.monitors[0].id} />
        </Panel>
      )}
      <DomainReports domainId={id} />
      <Changes domain={domain} />
      {others.length > 0 && (
        <Fold title={several(others.length, toFix.length > 0 ? 'other check' : 'check')}>
          <CheckRows checks={others} />
          <BlocklistHint domain={domain} />
        </Fold>
      )}
      {domain.monitors.map((monitor) => (
        <ReturnedMessages key={monitor.id} monitor={monitor} domain={domain} />
      ))}
      <NotChecked domain={domain} />
      {domain.records.length > 0 && <Records records={domain.records} />}
    </main>
  )
}

function Head({ domain, reload }: { domain: DomainDetail; reload: () => void }) {
  const session = useSession()
  const [doing, check] = useAction(async () => {
    await session.api.post(`/domains/${domain.id}/check`)
    reload()
  })
  return (
    <header class="head">
      <div class="head-name">
        <h1>{inUnicode(domain.name)}</h1>
        {showsCustomers(session) && <p class="quiet">{domain.customer_name}</p>}
      </div>
      <div class="head-state domain-state">
        <Badge mark={domainMark(domain)} />
        <p class="quiet num">
          {domain.checked_at !== null && (
            <>
              Checked <Age time={domain.checked_at} />.{' '}
            </>
          )}
          Next check <Moment time={domain.next_check_at} />.
        </p>
      </div>
      {session.mayAct && (
        <div class="head-action">
          <button type="button" class="button" aria-disabled={doing.state === 'busy'} onClick={check}>
            Check now
          </button>
          {doing.state === 'done' && (
            <p class="action-note" role="status">
              Requested.
            </p>
          )}
          <ActionError of={[doing]} />
        </div>
      )}
    </header>
  )
}

function NotChecked({ domain: { not_checked, not_checked_reasons } }: { domain: DomainDetail }) {
  if (not_checked.length === 0) return null
  const fixes = new Set(not_checked_reasons.flatMap(({ fix }) => fix ?? []))
  return (
    <Fold title={`${not_checked.length} not checked`}>
      {not_checked_reasons.map(({ checks, reason }) => (
        <p key={reason}>
          <strong>{titlesOf(checks)}:</strong> {reason}
        </p>
      ))}
      {fixes.size > 0 && <p class="quiet">{[...fixes].join(' ')}</p>}
    </Fold>
  )
}

/** Explains why the page has no checks. */
function Unchecked({ domain: { regions, checks } }: { domain: DomainDetail }) {
  if (regions.length === 0)
    return (
      <p class="quiet">
        No probe checks this domain. Its monitors are paused, or their probes need an upgrade.
      </p>
    )
  return checks.length === 0 ? <p class="quiet">Waiting for the first check.</p> : null
}

function BlocklistHint({ domain: { checks } }: { domain: DomainDetail }) {
  const isOperator = useSession().me.customer_id === null
  if (checks.some(({ check }) => check === 'blocklist')) return null
  return (
    <p class="quiet">
      No address has been looked up in a blocklist. That needs a returned message, and a list that is{' '}
      {isOperator ? <a href={settingsHref('blocklists')}>switched on</a> : 'switched on'}.
    </p>
  )
}

function Records({ records }: Pick<DomainDetail, 'records'>) {
  return (
    <Fold title="Published records">
      <ul class="record-rows">
        {recordKinds
          .flatMap((kind) => records.filter((record) => record.kind === kind))
          .map(({ kind, name, values }) => (
            <li key={`${kind} ${name}`}>
              <h3>
                {recordTitles[kind]} <span class="quiet small">{name}</span>
              </h3>
              <Lines values={values} />
            </li>
          ))}
      </ul>
    </Fold>
  )
}
