/** What can be wrong with a probe, what that means, and what to do. list.ts finds which of these it has. */
import { type ProbeStep, stepsBrokenBy } from '../../evaluation/self-checks/steps.ts'
import type { Brief } from '../../notifications/brief.ts'
import type { Impairment } from '../impairments.ts'

/** `fault`: some of its tests do not count. `warning`: it works, with a drawback. `note`: it does no harm. */
export const severities = ['fault', 'warning', 'note'] as const

export type ProbeProblem = {
  code: ProblemCode
  /** What it is about, as the API names that. The doctor uses the same names. */
  check: string
  /** Null if it has only just been found, or nothing records its start. */
  since_ms: number | null
  severity: (typeof severities)[number]
  text: string
  /** The same for an SMS. */
  brief: Brief
  consequence: string
  remedy: string
  /** For `refused`: why, as a clause. */
  reason?: string
}

type Kind = Pick<ProbeProblem, 'check' | 'consequence' | 'remedy'> & Partial<Pick<ProbeProblem, 'severity'>>

const noTests = 'It runs no tests.'
const noResults = 'Its results do not arrive.'
const noReplies = 'It sees no replies, so its round trips do not count.'
const notCounted = 'Rejected tests do not count, so an outage may go unconfirmed.'

const consequences: Partial<Record<ProbeStep, string>> = {
  disk: noTests,
  clock: 'The coordinator rejects everything that it sends.',
  relay: 'Its round trips and mailbox checks do not count.',
  port_25: 'Its tests on port 25 do not count.',
  sender: 'Servers may reject it as a sender.',
  inbox: noReplies,
}

const impairment = (code: Impairment, check: string, remedy: string): Kind => ({
  check,
  remedy,
  consequence: stepsBrokenBy[code].map((step) => consequences[step]).join(' '),
})

const useNtp = 'Use NTP there and at the coordinator.'
const openPort25 = 'Have it opened, or use a relay.'
export const runDoctor = 'Check that its host is up, and run "sudo mailscout doctor probe" there.'
const checkNetwork = 'Check its network, resolver and firewall.'

export const problemKinds = {
  stopped: {
    check: 'process',
    consequence: noTests,
    remedy: 'Remove the cause. It is restarted at least once a minute.',
  },
  enrollment: {
    check: 'enrollment',
    consequence: noTests,
    remedy: 'Click Re-enroll, and run the new command.',
  },
  needs_token: {
    check: 'enrollment',
    consequence: noResults,
    remedy:
      'Restart it with the MAILSCOUT_ENROLMENT_TOKEN that "mailscout replace-root-key" printed, or click ' +
      'Re-enroll on its page.',
  },
  refused: { check: 'link', consequence: noResults, remedy: runDoctor },
  too_old: {
    check: 'link',
    consequence: 'Its results do not arrive until it is upgraded.',
    remedy: "Click Upgrade on the probe's page, and run the command on its host.",
  },
  offline: {
    check: 'link',
    consequence: noResults,
    remedy: `${runDoctor} If the host is gone, click Replace host on its page, or retire it.`,
  },
  clock_wrong: impairment('clock_wrong', 'clock', useNtp),
  disk_full: impairment('disk_full', 'disk', 'Free some space in its DATA_DIR.'),
  disk_failing: impairment('disk_failing', 'disk', 'Check the file system of its DATA_DIR.'),
  runs_twice: impairment('runs_twice', 'link', 'Stop the copy, or enroll it as a new probe.'),
  inbox_failing: impairment('inbox_failing', 'inbox', 'Check its return mailbox or SMTP listener.'),
  return_domain_missing: impairment(
    'return_domain_missing',
    'dns_records',
    'Publish the DNS records on its page.',
  ),
  inbox_unreachable: impairment('inbox_unreachable', 'inbox', 'Check its DNS records and incoming port 25.'),
  relay_failing: impairment('relay_failing', 'relay', "Check the account's password and sending limits."),
  port_25_blocked: impairment('port_25_blocked', 'port_25', openPort25),
  port_25_silent: {
    check: 'port_25',
    severity: 'warning',
    consequence: 'Other probes run its tests on port 25, if there are any.',
    remedy: openPort25,
  },
  inbox_unreached: {
    check: 'inbox',
    consequence: noReplies,
    remedy:
      "Check its DNS records, and open incoming port 25 in the provider's firewall and in the host's, " +
      'such as ufw or firewalld.',
  },
  mail_settings: {
    check: 'mail',
    consequence: 'Its new mail settings are not in use.',
    remedy: 'Repair that, or change the settings under Test messages.',
  },
  fails_widely: { check: 'fails_widely', consequence: 'Its failures do not count.', remedy: checkNetwork },
  no_results: {
    check: 'probe_results',
    consequence: 'Some monitors have no quorum.',
    remedy: "Read the probe's log, and its results on the monitors that have fewer locations.",
  },
  rejected: {
    check: 'probe_rejected',
    consequence: notCounted,
    remedy: 'Check blocklists, reverse DNS and SPF.',
  },
  listed: {
    check: 'probe_listed',
    severity: 'warning',
    consequence: `Servers that use the list reject it. ${notCounted}`,
    remedy: "Ask for removal on the list's website, or give the probe another IP address.",
  },
  relay_capped: {
    check: 'relay_capped',
    severity: 'warning',
    consequence: 'Tests beyond the cap are skipped, so an outage is noticed late or not at all.',
    remedy: "Use longer intervals, or raise the cap on the probe's page or by MAILSCOUT_RELAY_PER_HOUR.",
  },
  forward_mailbox: {
    check: 'forward_mailbox',
    severity: 'warning',
    consequence: 'Forwards that it misses do not count.',
    remedy: 'Test the mailbox under Settings > Forward mailbox.',
  },
  spool: {
    check: 'spool',
    severity: 'warning',
    consequence: 'Its results arrive late, and so may alerts.',
    remedy: "Check its connection to the coordinator, and the coordinator's load.",
  },
  clock_off: {
    check: 'clock',
    severity: 'warning',
    consequence: 'Its tests start at the wrong time, and delivery and return times are wrong.',
    remedy: useNtp,
  },
  doctor: { check: 'doctor', consequence: 'Some of its tests may fail.', remedy: 'Run the checks again.' },
} satisfies Record<Impairment, Kind> & Record<string, Kind>

export type ProblemCode = keyof typeof problemKinds

export const withoutPeriod = (text: string): string => text.replace(/\.$/, '')

export const problem = (code: ProblemCode, text: string, more: Partial<ProbeProblem> = {}): ProbeProblem => ({
  code,
  since_ms: null,
  severity: 'fault',
  text,
  brief: { forms: [withoutPeriod(text)] },
  ...problemKinds[code],
  ...more,
})
