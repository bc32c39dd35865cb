/** Form labels for API fields. The API's messages are reworded to use the same labels. */

import type { Node } from '../../contract/expectation.ts'
import { type FieldError, isLimit, limitMessage } from '../../core/text/field-errors.ts'
import { modeNames, tlsText } from '../text/kinds.ts'
import { humanise } from '../text/verdicts.ts'
import { duration } from './typed.ts'

const labels: Record<string, string> = {
  external_id: 'External ID',
  period_s: 'Interval',
  timeout_s: 'Timeout',
  slow_s: 'Latency threshold',
  retest_wait_s: 'Re-test delay',
  hard_confirm_s: 'Alert delay after a rejection',
  open_period_s: 'Interval during an incident',
  vantages: 'Locations',
  quorum: 'Locations that must fail',
  mode: 'Confirmation',
  region: 'Location',
  methods: 'Destinations',
  period_min_s: 'Minimum interval',
  sms_per_day: 'SMS per day',
  monitors_max: 'Monitors',
  uptime_target_percent: 'Uptime target (%)',
  after_s: 'Delay',
  remind_after_s: 'Reminder after acknowledgement',
  channels: 'Paid channels',
  repeat: 'Repeats',
  repeat_until_acknowledged: 'Repeat until acknowledged',
  warnings: 'Send warnings',
  severe_warnings_by_sms: 'Severe warnings by SMS',
  escalate_warnings: 'Escalate severe warnings',
  duration_s: 'Duration',
  starts_at: 'Start',
  ends_at: 'End',
  daily_budget: 'Daily budget',
  follow_up: 'Follow-up tests',
  accept_echo: 'Accept a plain forward as the reply',
  escalation_policy_id: 'Escalation policy',
  team_policy_id: 'Team policy',
  mail_system_id: 'Mail system',
  contact_ids: 'Contacts',
  schedule_ids: 'Whoever is on call in',
  start_date: 'First day',
  first_day: 'First day',
  last_day: 'Last day',
  monitor_id: 'Monitor',
  incident_id: 'Incident',
  contact_id: 'Contact',
  customer_id: 'Customer',
  monitor_ids: 'Monitors',
  oldest_s: 'Age of the oldest message',
  quota_percent: 'Quota used (%)',
  verify_tls: 'Verify certificate',
  target: 'Test address or host',
  tls: 'TLS',
  asn: 'Network (ASN)',
  auth: 'Login',
  ca: 'Private CA',
  dns_only: 'Check DNS only',
  implicit_mx: 'Allow no MX record',
  legacy_tls: 'Allow legacy TLS',
  submission: 'Outgoing server (optional)',
  warn: 'Warn at',
  fail: 'Fail at',
}

const choices: Record<string, string> = { ...modeNames, ...tlsText }

/** Enum values without a label are abbreviations, such as `imap`. */
export const choiceLabel = (value: string): string => choices[value] ?? value.toUpperCase()

export const isDuration = (field: string): boolean => /_s(\.|$)/.test(field)

export function labelOf(field: string): string {
  const name = field.split('.').findLast((part) => !/^\d+$/.test(part)) ?? field
  const label = labels[name] ?? humanise(name)
  return label.charAt(0).toUpperCase() + label.slice(1)
}

/** The placeholder of an empty field. The API's example may be null, which a form writes as nothing. */
export function exampleText({ examples = [] }: Node, write: (value: unknown) => string = String): string {
  const text = write(examples[0] ?? '')
  return text && `e.g. ${text}`
}

/** Matches an API name, bare or in backticks, optionally followed by its label in parentheses. */
const apiName = /(?:`(\w+)`|\b([a-z]+_[a-z_]+|vantages|seed|fast|hedged)\b)(?: \([A-Z][^)]*\))?/g

const withLabels = (text: string): string =>
  text
    .replace(apiName, (_, quoted?: string, name: string = quoted ?? '') => {
      const label = labels[name] ?? choices[name]
      return label === undefined ? name : `“${label}”`
    })
    .replace(/\bnull\b( or left out)?/, 'empty')

export function fieldErrorSentence(error: FieldError, label = labelOf(error.field)): string {
  const message = isLimit(error) ? limitMessage(error, duration.write) : error.message
  return `${label} ${withLabels(message)}.`
}
