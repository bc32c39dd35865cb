/** Mutations of the alerting engine. Most are caught by the model of its property test. */
import type { Mutant } from './mutant.ts'

const file = 'test/scenarios/alerting-properties.slow.test.ts'
const untold = {
  file,
  test: 'every due recipient is notified of each outage in time, or the operator learns why not',
}
const untrue = { file, test: 'the last written message to each person matches the real state in time' }
const excess = { file, test: 'the number of messages per person is bounded' }
/** The random histories miss a recovery that is still queued when the next outage begins. */
const outdated = {
  file: 'test/flow/alerting/notifications.slow.test.ts',
  test: 'the end of an incident > is not reported to anyone who has since been alerted to a new outage',
}

type Row = [name: string, file: string, find: string, replace: string, why: string]
const caught = (caughtBy: Mutant['caughtBy'], rows: Row[]): Mutant[] =>
  rows.map(([name, inCore, find, replace, why]) => ({
    name,
    file: `coordinator/core/${inCore}.ts`,
    find,
    replace,
    why,
    caughtBy,
  }))

export const alertingMutants: Mutant[] = [
  ...caught(untold, [
    [
      'step-left-out',
      'alerting/escalation',
      'policy.steps[cursor.step + 1]',
      'policy.steps[cursor.step + 2]',
      'The steps follow one another.',
    ],
    [
      'handover-unnoticed',
      'alerting/steps',
      'out.scheduleRun(subject, recipients.nextHandoverMs(policy))',
      'out.keep(subject)',
      'Whoever comes on call is alerted at once.',
    ],
    [
      'no-catching-up',
      'alerting/due',
      "'escalating' && method &&",
      "'escalating' && method && askedMs > 0 &&",
      'Whoever has become due without a step is alerted.',
    ],
    [
      'failed-counts-as-told',
      'alerting/notified',
      "(entry.state === 'failed' && entry.in_doubt)",
      "entry.state === 'failed'",
      'A refused alert is written again.',
    ],
    [
      'empty-rota-unreported',
      'alerting/unreached',
      "? ['nobody is on call']",
      '? []',
      'The operator is notified that nobody is on call.',
    ],
    [
      'failed-contact-unreported',
      'alerting/unreached',
      'errors.includes(null) ? []',
      'errors.length > 0 ? []',
      'The operator is notified of a contact who cannot be reached.',
    ],
    [
      'update-forgotten',
      'alerting/updates',
      'out.scheduleRun(subject, atMs)',
      'out.keep(subject)',
      'An update goes out when it is due.',
    ],
    [
      'hold-never-ends',
      'alerting/phase',
      'out.scheduleRun(subject, hold.until_ms)',
      'out.keep(subject)',
      'Alerts go out when maintenance is over.',
    ],
  ]),
  ...caught(untrue, [
    [
      'recovery-never-sent',
      'alerting/due',
      'if (end !== null && believesDown(entries))',
      'if (end === undefined)',
      'Everybody who was alerted is notified of the recovery.',
    ],
    [
      'all-clear-while-down',
      'alerting/wording',
      'stillDown.every(isListed) &&',
      '',
      'No message reads as all clear while its group is down.',
    ],
    [
      'mentioned-and-forgotten',
      'alerting/updates',
      '...ended, ...mentioned]',
      '...ended, ...mentioned.slice(0, 0)]',
      'What a message lists as down is followed up.',
    ],
    [
      'doubt-counts-as-untold',
      'alerting/notified',
      'countsAsSent(entry) || entry.in_doubt',
      'countsAsSent(entry)',
      'An alert that may have arrived gets its recovery.',
    ],
    [
      'mail-system-no-group',
      'alerting/groups',
      '[monitor_id, mail_system_id, server, server_name]',
      '[monitor_id, server, server_name]',
      'A mail system is one group.',
    ],
  ]),
  ...caught(outdated, [
    [
      'stale-recovery-sent',
      'alerting/updates',
      'for (const { message_id } of queued) out.cancelled.add(message_id)',
      '',
      'A queued message that is no longer true is withdrawn.',
    ],
  ]),
  ...caught(excess, [
    [
      'updates-not-batched',
      'alerting/updates',
      'is_update && !replacesQueued ? nextUpdateMs(members, earlyTestsMs) : 0',
      '0',
      'Updates are spaced.',
    ],
    [
      'alerted-at-every-look',
      'alerting/due',
      'entry.written_ms >= askedMs',
      'entry.written_ms >= input.now_ms - 60_000',
      'Nobody is alerted again without a step.',
    ],
    [
      'acknowledged-and-alerted',
      'alerting/phase',
      "if (acknowledged !== null) return { name: 'acknowledged' }",
      '',
      'An acknowledgement stops the escalation.',
    ],
    [
      'alerted-in-maintenance',
      'alerting/holds',
      'if (until_ms <= nowMs) return null',
      'if (until_ms >= 0) return null',
      'Nobody is alerted during maintenance.',
    ],
    [
      'no-grace-after-maintenance',
      'alerting/holds',
      ' + subject.grace_ms',
      '',
      'Maintenance that ends just in time alerts nobody.',
    ],
  ]),
]
