/** The messages about a warning. There are three forms: WARNING, MAILSCOUT FAULT, and a kind's keyword. */
import { codeOfId } from '../incidents/code.ts'
import type { Alert, FaultAlert, KeywordAlert, WarningAlert, WarningSubject } from '../notifications/alert.ts'
import type { Situation, SubjectType } from './evidence.ts'
import type { Wording } from './kind.ts'
import { kindOf, ownKindOf } from './kinds.ts'
import { factsOfFault } from './shared-faults.ts'
import { situationOf, type Warning } from './warning.ts'
import { type WarningSource, warningBrief, warningText } from './warning-text.ts'

/** Only a monitor and a reporter have a `name` here. The other kinds keep it in their facts. */
export type NamedSubject = { type: SubjectType; id: string | null; name?: string; domain?: string | null }

/** The opening or the end, whichever the warning has come to. */
export function alertOf(
  warning: Warning,
  { type, id, name = '', domain }: NamedSubject,
  situation: Situation,
): WarningAlert | FaultAlert | KeywordAlert {
  if (type === 'monitor')
    return { ...warningAlertOf(warning, { monitor_id: id ?? '', name }, situation), domain }
  if (type === 'reporter') return warningAlertOf(warning, { reporter_id: id ?? '', name }, situation)
  const { kind, facts, since_ms, closed_ms } = warning
  const own = ownKindOf(kind)
  const named = { name: own?.nameOf(facts) ?? '' }
  if (own?.wording === undefined) {
    const text = kindOf(kind).describe(facts, situation)
    const brief = kindOf(kind).brief(facts, situation)
    const advice = own?.adviceOf?.(facts)
    const fault = {
      fault_id: warning.id,
      fault_kind: kind,
      ...named,
      text,
      brief,
      advice,
      since_ms,
      ...aboutIdsOf(warning),
    }
    const { covers, was } = factsOfFault(warning)
    const coded = { ...fault, ...(covers && { code: codeOfId(warning.id) }) }
    return closed_ms === null ? { type: 'fault', ...coded } : { type: 'fault_over', ...coded, was }
  }
  return closed_ms === null
    ? ({ type: kind, ...facts, warning_id: warning.id } as KeywordAlert)
    : { ...warningAlertOf(warning, { subject: type, ...named }, situation), ...aboutIdsOf(warning) }
}

/** The customer or contact that a warning about a probe, a destination or the installation names. */
export function aboutIdsOf({ facts }: Pick<Warning, 'facts'>): { about_ids?: string[] } {
  const named = facts as { about_ids?: string[]; customer_id?: string; contact_id?: string | null }
  const about_ids = named.about_ids ?? [named.customer_id ?? named.contact_id ?? []].flat()
  return about_ids.length === 0 ? {} : { about_ids }
}

export function warningAlertOf(
  warning: Warning,
  { name, ...subject }: { name: string } & WarningSubject,
  situation: Situation,
): WarningAlert {
  const { kind, facts, close_reason } = warning
  const source: WarningSource = { kind, facts, close_reason, situation: situationOf(warning, situation) }
  return {
    type: warning.closed_ms === null ? 'warning' : 'warning_cleared',
    finding_id: warning.id,
    finding_kind: warning.kind,
    ...subject,
    monitor_name: name,
    urgency: warning.urgency,
    text: warningText(source),
    brief: warningBrief(source),
    ...(kindOf(kind).namesTime && { source }),
    since_ms: warning.since_ms,
  }
}

export const hasKeyword = (alert: Alert): alert is Alert & KeywordAlert =>
  ownKindOf(alert.type)?.wording !== undefined

export function wordingOf(alert: KeywordAlert): Wording {
  const wording = ownKindOf(alert.type)?.wording?.(alert)
  if (wording === undefined) throw new Error(`${alert.type} has no wording`)
  return wording
}
