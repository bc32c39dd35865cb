/** Why no test of a new or edited monitor has passed yet. */
import { type Kind, type MailKind, sendsMail, setupOf } from '../../../common/monitor-types/kinds.ts'
import { asSentence } from '../api/problem.ts'
import type { Monitor, Result, TestUnderWay } from '../api/resources.ts'
import { explanation, hasUnknownAddress, unknownAddressText } from './results.ts'
import { seconds } from './time.ts'
import { outcomeMark } from './verdicts.ts'

/** Regions with the same explanation share a line. `results` must be sorted oldest first. */
export function whyStillWaiting(
  monitor: Monitor,
  results: readonly Result[],
  underWay: readonly TestUnderWay[],
): string[] {
  const { kind, verdicts, timeout_s, pause } = monitor
  if (pause) return ['The monitor is paused.']
  if (verdicts.length === 0) return ['No probe is assigned yet. At least one must be connected.']
  const ended = results
    .filter(({ generation }) => generation >= monitor.edit_generation)
    .filter((result) => verdicts.some(({ probe_id }) => probe_id === result.probe_id))
    // The failed login says more than the skipped ones after it.
    .toSorted((a, b) => Number(isBackedOff(b)) - Number(isBackedOff(a)))
  const textByRegion = new Map([
    ...ended.map((result) => [result.region, failure(result, kind)] as const),
    ...underWay.map((test) => [test.region, soFar(test, kind)] as const),
  ])
  const tests = monitor.decision === 'pending' ? 'The first tests' : 'The tests'
  if (textByRegion.size === 0) return [`${tests} are running. They can take up to ${seconds(timeout_s)}.`]
  const last = ended.at(-1)?.detail
  const isSilent = monitor.target.domain && last?.stage === 'connect' && last.reason_code === 'timed_out'
  const hints = isSilent ? ['If port 25 is blocked for the probes, turn on "Check DNS only".'] : []
  if (verdicts.length === 1) return [...new Set(textByRegion.values()), ...hints]
  const alike = Map.groupBy([...textByRegion.keys()].sort(), (region) => textByRegion.get(region))
  return [...[...alike].map(([text, regions]) => `From ${regions.join(', ')}: ${text}`), ...hints]
}

const isBackedOff = ({ detail }: Result): boolean => detail.login_skipped === 'backoff'

function failure(test: Pick<Result, 'outcome' | 'detail'>, kind: Kind): string {
  const more = explanation(test)
  const remedy = setupOf(kind) === 'responder' ? ' Install the responder to create it.' : ''
  const what = hasUnknownAddress(test)
    ? unknownAddressText({ kind, decision: 'pending' }) + remedy
    : outcomeMark(test.outcome, kind).meaning
  return `${what}${more === null ? '' : ` ${asSentence(more)}`}`
}

const stillAwaited: Record<MailKind, string> = {
  roundtrip: 'there is no reply yet',
  forward: 'has not forwarded it yet',
  mailbox: 'it is not in the mailbox yet',
  outgoing: 'it has not reached the probe yet',
}

function soFar({ so_far, detail }: TestUnderWay, kind: Kind): string {
  switch (so_far) {
    case 'sending':
      return 'Waiting for the server to respond. Check that the probe can reach its port.'
    case 'sent':
      return `The server accepted the message, but ${stillAwaited[sendsMail(kind) ? kind : 'roundtrip']}.`
    case 'deferred':
      return `Deferred by the server; the probe will retry: ${explanation({ outcome: so_far, detail })}`
    default:
      return failure({ outcome: so_far, detail }, kind)
  }
}
