/** What the fields of the API are called in forms, and its messages in the same words. */
import { humanise } from '../words/verdicts.ts'
import { duration } from './typed.ts'
import type { Fault } from './values.ts'

const labels: Record<string, string> = {
  period_s: 'Period',
  timeout_s: 'Timeout',
  slow_s: 'Slow mark',
  retest_wait_s: 'Wait before the re-test',
  hard_confirm_s: 'Hold of a refusal',
  open_period_s: 'Period in an incident',
  period_min_s: 'Shortest period',
  sms_per_day: 'SMS a day',
  monitors_max: 'Monitor quota',
  after_s: 'Wait',
  duration_s: 'Length',
  starts_at: 'Start',
  ends_at: 'End',
  accept_echo: 'Accept a plain forward',
  escalation_policy_id: 'Escalation policy',
  mail_system_id: 'Part of mail system',
  contact_ids: 'Contacts',
  monitor_ids: 'Monitors',
  oldest_s: 'Age of the oldest message',
  quota_percent: 'Quota in percent',
  verify_tls: 'Verify the certificate',
  target: 'Test address or host',
  tls: 'TLS',
  asn: 'Network (ASN)',
  auth: 'Login',
  warn: 'Notice from',
  fail: 'Fails from',
}

export const isDuration = (field: string): boolean => /_s(\.|$)/.test(field)

export function labelOf(field: string): string {
  const name = field.split('.').findLast((part) => !/^\d+$/.test(part)) ?? field
  const label = labels[name] ?? humanise(name)
  return label.charAt(0).toUpperCase() + label.slice(1)
}

const withLabels = (text: string): string =>
  text
    .replaceAll('`', '')
    .replace(/\b[a-z]+_[a-z_]+\b/g, (name) => (labels[name] ? `“${labels[name]}”` : name))

export const hintOf = (description = ''): string =>
  withLabels(description)
    .replace(', in seconds', '')
    .replace(/^true: a/, 'A')
    .replace(/null( or left out)?:/, 'empty:')
    .replace('Left out', 'Left empty')

export function faultSentence({ field, message }: Fault, label = labelOf(field)): string {
  const said = isDuration(field)
    ? message
        .replace('a whole number', 'a time with its unit,')
        .replace(/(?<=from |to |like |least |\()\d+/g, (s) => duration.write(Number(s)))
    : message
  return `${label} ${withLabels(said.replace(`${field} is `, 'is '))}.`
}
