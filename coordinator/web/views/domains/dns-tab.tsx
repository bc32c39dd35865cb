/** A domain's DNS and deliverability. What to fix comes first. */
import { recordKinds, recordTitles } from '../../../../common/deliverability/checks.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { DomainDetail } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { settingsHref } from '../../links.ts'
import { Badge } from '../../parts/mark.tsx'
import { ActionError, Empty, Loaded, Panel } from '../../parts/panel.tsx'
import { Age, Moment } from '../../parts/time.tsx'
import { useAction } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { checksToFix, domainMark, otherChecks, titlesOf } from '../../text/domains.ts'
import { Lines } from './changes.tsx'
import { CheckRows } from './checks.tsx'
import { RegistrationPanel } from './registration.tsx'
import { ReturnedMessages } from './returned-messages.tsx'
import type { TabProps } from './subject.ts'

export const DnsTab = ({ of, checks }: TabProps) => (
  <Loaded of={checks} what="the checks">
    {(domain) =>
      domain === null ? (
        <div class="panel">
          <Empty title="No DNS records are checked.">
            <p>That needs a monitor of the domain itself. A monitor of a fixed host does not look at it.</p>
          </Empty>
        </div>
      ) : (
        <>
          <Head domain={domain} isNamed={inUnicode(domain.name) !== inUnicode(of.group)} reload={checks[1]} />
          <Checks domain={domain} reload={checks[1]} />
        </>
      )
    }
  </Loaded>
)

function Checks({ domain, reload }: { domain: DomainDetail; reload: () => void }) {
  const registration = <RegistrationPanel domain={domain} reload={reload} />
  const isAtRisk = domain.registrations.some(({ status }) => status === 'bad')
  const toFix = checksToFix(domain)
  const others = otherChecks(domain.checks, domain)
  return (
    <>
      <Unchecked domain={domain} />
      {isAtRisk && registration}
      {toFix.length > 0 && (
        <Panel title="To fix">
          <CheckRows checks={toFix} toFix />
        </Panel>
      )}
      <NotChecked domain={domain} />
      {!isAtRisk && registration}
      {others.length > 0 && (
        <Panel title={toFix.length > 0 ? 'Other checks' : 'Checks'}>
          <CheckRows checks={others} />
          <BlocklistHint domain={domain} />
        </Panel>
      )}
      {domain.monitors.map((monitor) => (
        <ReturnedMessages key={monitor.id} monitor={monitor} domain={domain} />
      ))}
      {domain.records.length > 0 && <Records records={domain.records} />}
    </>
  )
}

/** `isNamed`: the page is that of a mail system with another name. */
function Head({ domain, isNamed, reload }: { domain: DomainDetail; isNamed: boolean; reload: () => void }) {
  const { api, mayAct } = useSession()
  const [doing, check] = useAction(async () => {
    await api.post(apiUrl('/domains/:id/check', { id: domain.id }))
    reload()
  })
  return (
    <div class="page-head">
      <div class="title domain-state">
        <Badge mark={domainMark(domain)} />
        <span class="quiet num">
          {isNamed && `${inUnicode(domain.name)}. `}
          {domain.checked_at !== null && (
            <>
              Checked <Age time={domain.checked_at} />.{' '}
            </>
          )}
          Next check <Moment time={domain.next_check_at} />.
        </span>
      </div>
      {mayAct && (
        <div class="actions">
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
    </div>
  )
}

function NotChecked({ domain: { not_checked, not_checked_reasons } }: { domain: DomainDetail }) {
  if (not_checked.length === 0) return null
  const fixes = new Set(not_checked_reasons.flatMap(({ fix }) => fix ?? []))
  return (
    <Panel title="Not checked">
      <div class="stack">
        {not_checked_reasons.map(({ checks, reason }) => (
          <p key={reason}>
            <strong>{titlesOf(checks)}:</strong> {reason}
          </p>
        ))}
        {fixes.size > 0 && <p class="quiet">{[...fixes].join(' ')}</p>}
      </div>
    </Panel>
  )
}

/** Explains why the page has no checks. */
function Unchecked({ domain: { regions, checks } }: { domain: DomainDetail }) {
  if (regions.length === 0)
    return <p class="quiet">No probe checks this domain. Its monitors are paused, or have no probe.</p>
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
    <Panel title="Published records">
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
    </Panel>
  )
}
