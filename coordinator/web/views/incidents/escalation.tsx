/** Who is alerted for a monitor, in which order, and on which channels. */
import { teamId } from '../../../core/access/team.ts'
import { asSentence } from '../../api/problem.ts'
import type { Contact, EscalationPolicy, Monitor, Schedule, SmsTest } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { hoursText } from '../../costs/hours.ts'
import { RunDrill } from '../../drills/run-drill.tsx'
import { monitorHref, withQuery } from '../../links.ts'
import { Methods, testsRead } from '../../parts/destinations.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { looks, Rung } from '../../parts/rungs.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { stepTitle } from '../../text/policy.ts'

type Escalation = {
  policy: EscalationPolicy
  schedules: Schedule[]
  contacts: Map<string, Contact>
  tests: SmsTest[]
}

export function EscalationPanel({ monitor }: { monitor: Monitor }) {
  const { me, mayAct } = useSession()
  const { id, escalation_policy_id: ownId, effective_team_policy_id, alerts_team } = monitor
  const teamPolicyId = me.customer_id === null ? effective_team_policy_id : null
  const editHref = ownId === null ? `${monitorHref(id)}/settings` : `#/escalation-policies/${ownId}`
  const tools = (
    <div class="actions">
      {(mayAct || ownId !== null) && (
        <a class="button" href={editHref}>
          {ownId === null ? 'Choose a policy' : mayAct ? 'Edit policy' : 'View policy'}
        </a>
      )}
      {(ownId ?? teamPolicyId) !== null && <RunDrill of={{ monitor: id }} />}
    </div>
  )
  return (
    <Panel title="Who is alerted" tools={tools}>
      <div class="stack">
        {ownId !== null && <Recipients policyId={ownId} />}
        {ownId === null && !alerts_team && <p>Nobody. Its incidents appear only in the dashboard.</p>}
        {teamPolicyId !== null && (
          <>
            <h3>
              <a href={withQuery(`#/escalation-policies/${teamPolicyId}`, { customer: teamId })}>
                Your on-call team
              </a>
            </h3>
            <Recipients policyId={teamPolicyId} />
          </>
        )}
        {alerts_team && teamPolicyId === null && (
          <p>Your provider’s on-call team is alerted{ownId !== null && ' too'}.</p>
        )}
      </div>
    </Panel>
  )
}

/** `onArrived` is called when the user confirms that a test has arrived. */
export function Recipients({ policyId, onArrived }: { policyId: string; onArrived?: () => void }) {
  const { api } = useSession()
  const [loading, reload] = useLoad(async (): Promise<Escalation> => {
    const policy = await api.get(apiUrl('/escalation-policies/:id', { id: policyId }))
    const schedules = await Promise.all(
      [...new Set(policy.steps.flatMap((step) => step.schedule_ids ?? []))].map((id) =>
        api.get(apiUrl('/schedules/:id', { id })),
      ),
    )
    const ids = [
      ...new Set([...policy.steps.flatMap((step) => step.contact_ids), ...schedules.flatMap(personOf)]),
    ]
    const [contacts, tests] = await Promise.all([
      Promise.all(ids.map((id) => api.get(apiUrl('/contacts/:id', { id })))),
      api.list(apiUrl('/sms-tests', { customer_id: policy.customer_id }), testsRead),
    ])
    return {
      policy,
      schedules,
      contacts: new Map(contacts.map((contact) => [contact.id, contact])),
      tests: tests.items,
    }
  }, policyId)
  return (
    <Loaded of={[loading, reload]} what="the escalation policy">
      {(escalation) => <Steps escalation={escalation} onChange={reload} onArrived={onArrived} />}
    </Loaded>
  )
}

/** Whom a schedule alerts: its only contact, or else whoever is on call now. */
const personOf = ({ contact_ids, on_call }: Schedule): string[] =>
  on_call ? [on_call.contact_id] : contact_ids.length === 1 ? contact_ids : []

function Steps({
  escalation: { policy, schedules, contacts, tests },
  ...handlers
}: {
  escalation: Escalation
  onChange: () => void
  onArrived: (() => void) | undefined
}) {
  const methodsOf = (id: string) => {
    const contact = contacts.get(id)
    return contact && <Methods key={id} contact={contact} tests={tests} {...handlers} />
  }
  return (
    <div class="ladder">
      <p class="quiet">Policy: {policy.name}</p>
      {policy.notice && <p class="tone-warn strong">{asSentence(policy.notice)}</p>}
      <ol>
        {policy.steps.map((step, index) => (
          <Rung key={index} look={looks.planned} title={stepTitle(index, step.after_s)}>
            {schedules
              .filter(({ id }) => step.schedule_ids?.includes(id))
              .map((schedule) => (
                <div key={schedule.id} class="paged-contact">
                  <a href={`#/schedules/${schedule.id}`}>{schedule.name}</a>{' '}
                  <span class="quiet">{dutyText(schedule)}</span>
                  {personOf(schedule).map((id) => (
                    <div key={id}>
                      <a href={`#/contacts/${id}`}>{contacts.get(id)?.name}</a>
                      {methodsOf(id)}
                    </div>
                  ))}
                </div>
              ))}
            {step.contact_ids.map((id) => (
              <div key={id} class="paged-contact">
                <a href={`#/contacts/${id}`}>{contacts.get(id)?.name}</a>
                {methodsOf(id)}
              </div>
            ))}
          </Rung>
        ))}
      </ol>
    </div>
  )
}

function dutyText({ hours, time_zone, on_call }: Schedule): string {
  const now = on_call ? `${on_call.contact_name} is on call now` : hours ? 'not now' : 'nobody is on call now'
  return hours ? `${hoursText(hours)}, ${time_zone} · ${now}` : now
}
