/** The words for a probe's impairments. They are short, because an SMS carries them. */
import { formatDuration } from '../../../common/durations.ts'
import type { Impairment } from './impairments.ts'

type Details = {
  clock_offset_ms: number | null
  inbox_detail?: string | undefined
  abilities?: { relay_problem: string | null } | null
}

export function impairmentText(code: Impairment, probe: Details): string {
  switch (code) {
    case 'clock_wrong': {
      const offsetMs = probe.clock_offset_ms ?? 0
      return `Its clock is ${formatDuration(Math.abs(offsetMs))} ${offsetMs < 0 ? 'ahead' : 'behind'}.`
    }
    case 'disk_full':
      return 'Its disk is full.'
    case 'disk_failing':
      return 'It cannot write to its disk.'
    case 'runs_twice':
      return 'It runs twice.'
    case 'inbox_failing':
      return `It cannot receive mail${probe.inbox_detail ? `: ${probe.inbox_detail}` : '.'}`
    case 'return_domain_missing':
      return 'Its return domain has no MX or A record.'
    case 'inbox_unreachable':
      return 'No mail can reach its MX.'
    case 'relay_failing':
      return probe.abilities?.relay_problem ?? 'Its relay fails.'
    case 'port_25_blocked':
      return 'Its outgoing port 25 is blocked.'
  }
}

export const remedies: Readonly<Record<Impairment, string>> = {
  clock_wrong: 'Use NTP there and at the coordinator.',
  disk_full: 'Free some space in its DATA_DIR.',
  disk_failing: 'Check the file system of its DATA_DIR.',
  runs_twice: 'Stop the copy, or enroll it as a new probe.',
  inbox_failing: 'Check its return mailbox or SMTP listener.',
  return_domain_missing: 'Publish the DNS records on its page.',
  inbox_unreachable: 'Check its DNS records and incoming port 25.',
  relay_failing: "Check the account's password and sending limits.",
  port_25_blocked: 'Have it opened, or use a relay.',
}
