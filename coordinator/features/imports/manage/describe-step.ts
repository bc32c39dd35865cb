/** Describes what a row stores, from the steps that store it. Pure. */

import { formatDuration } from '../../../../common/durations.ts'
import type { MonitorTarget } from '../../../../common/wire/assignment.ts'
import { completeTarget } from '../../../contract/monitors/complete-target.ts'
import type { Coverage } from '../../../core/monitors/time-to-alert/coverage.ts'
import { boundText } from '../../../core/monitors/time-to-alert/coverage-notes.ts'
import { several } from '../../../core/text/numbers.ts'
import { type Fields, nameKey } from '../../configuration/core/entries.ts'
import type { PlanStep } from '../../configuration/manage/plan.ts'
import type { Creation, Planned, RowContact, RowMonitor } from '../core/rows.ts'
import { label, monitorKey, policyName } from './desired-row.ts'
import { describeMethods } from './row-contact.ts'

export function describeStep(
  step: PlanStep,
  contact: RowContact | undefined,
  coverage: readonly Coverage[],
): Creation {
  const { list, name, fields } = step
  const own = list === 'monitors' ? coverage.find((one) => one.name === name) : undefined
  return {
    list,
    key: list === 'monitors' ? monitorKey(fields as RowMonitor) : nameKey(label(list, name)),
    label: label(list, name),
    settings: [...settingsOf(step, contact, own), own && `time to alert ${boundText(own)}`]
      .filter(Boolean)
      .join(', '),
    ...(list === 'monitors' && { monitor: withCompleteTarget(fields as RowMonitor) }),
    ...(own && { coverage: own }),
  }
}

const withCompleteTarget = ({ kind, target }: RowMonitor): Planned => ({
  kind,
  target: completeTarget(kind, target as MonitorTarget),
})

function settingsOf(
  { list, fields }: PlanStep,
  contact: RowContact | undefined,
  own: Coverage | undefined,
): unknown[] {
  if (list === 'customers') {
    const { service_level, country, time_zone } = fields
    return [`service level ${service_level}`, country && `country ${country}`, `time zone ${time_zone}`]
  }
  if (list === 'contacts') return [describeMethods(contact?.methods ?? [])]
  if (list === 'escalation_policies') return [`alerts ${contact?.name} at once`]
  if (list === 'mail_systems') return []
  const { target } = withCompleteTarget(fields as RowMonitor)
  const { address, domain, dns_only, host, port, tls } = target as Fields
  return [
    address ?? (domain === undefined ? `${host} port ${port}` : `MX of ${domain}`),
    dns_only ? 'DNS only' : tls && `TLS ${tls}`,
    own && (own.preset === 'quick' ? 'preset Quick' : `every ${formatDuration(own.period_s * 1000)}`),
    own && several(own.vantages, 'location'),
    contact
      ? `policy ${policyName(contact)}`
      : fields.escalation_policy_id
        ? "the customer's policy"
        : 'no policy of its own',
  ]
}
