/** Describes what a row stores, from the steps that store it. Pure. */

import { formatDuration } from '../../../../common/durations.ts'
import { sendsMail } from '../../../../common/monitor-types/kinds.ts'
import type { MonitorTarget } from '../../../../common/wire/assignment.ts'
import { completeTarget } from '../../../contract/monitors/complete-target.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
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
  preset: Preset,
  coverage: readonly Coverage[],
): Creation {
  const { list, name, fields } = step
  const own = list === 'monitors' ? coverage.find((one) => one.name === name) : undefined
  return {
    list,
    key: list === 'monitors' ? monitorKey(fields as RowMonitor) : nameKey(label(list, name)),
    label: label(list, name),
    settings: [...settingsOf(step, contact, preset), own && timeOf(own, preset)].filter(Boolean).join(', '),
    ...(list === 'monitors' && { monitor: withCompleteTarget(fields as RowMonitor) }),
    ...(own && { coverage: preset === 'quick' ? { ...own, quick: null } : own }),
  }
}

/** In a preview, Quick has not been applied yet. */
function timeOf(coverage: Coverage, preset: Preset): string {
  const quick = preset === 'quick' ? coverage.quick : null
  return `time to alert ${boundText(quick ?? coverage)}${quick?.period_s ? ' if sending limits allow' : ''}`
}

const withCompleteTarget = ({ kind, target }: RowMonitor): Planned => ({
  kind,
  target: completeTarget(kind, target as MonitorTarget),
})

function settingsOf({ list, fields }: PlanStep, contact: RowContact | undefined, preset: Preset): unknown[] {
  if (list === 'customers') {
    const { service_level, country, time_zone } = fields
    return [`service level ${service_level}`, country && `country ${country}`, `time zone ${time_zone}`]
  }
  if (list === 'contacts') return [describeMethods(contact?.methods ?? [])]
  if (list === 'escalation_policies') return [`alerts ${contact?.name} at once`]
  if (list === 'mail_systems') return []
  const { kind, target } = withCompleteTarget(fields as RowMonitor)
  const { address, domain, dns_only, host, port, tls } = target as Fields
  // Quick's interval depends on the monitors that share a sending limit when the row is imported.
  const isQuick = sendsMail(kind) && preset === 'quick'
  return [
    address ?? (domain === undefined ? `${host} port ${port}` : `MX of ${domain}`),
    dns_only ? 'DNS only' : tls && `TLS ${tls}`,
    isQuick ? 'preset Quick' : `every ${formatDuration(Number(fields.period_s) * 1000)}`,
    several(Number(fields.vantages), 'location'),
    contact ? `policy ${policyName(contact)}` : 'no policy of its own',
  ]
}
