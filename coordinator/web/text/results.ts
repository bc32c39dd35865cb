import { hasSetup } from '../../../common/monitor-types/kinds.ts'
import { isForwardRefusal } from '../../../common/reason-codes.ts'
import { classify } from '../../core/incidents/failure-table.ts'
import { factsOfAnswer } from '../../core/incidents/mx-answer.ts'
import type { Monitor, Result } from '../api/resources.ts'
import { howLong, timeOf } from './time.ts'
import { type Mark, outcomeMark } from './verdicts.ts'

const causes: Record<string, string> = {
  retest: 're-test',
  open: 'during incident',
  job: 'on request',
  follow_up: 'follow-up',
}

/** Why the test ran, unless it was simply scheduled. */
export const causeWord = ({ cause }: Pick<Result, 'cause'>): string | undefined => causes[cause]

export const stageWord = (name: string): string => (name === 'route' ? 'dns' : name.replaceAll('_', ' '))

type Explained = Pick<Result, 'outcome' | 'detail'> & Partial<Result>

/** A reply that arrived after its deadline is mentioned, but does not change the verdict. */
export function lateText(result: Explained): string | null {
  if (result.late_returned_at === null || result.late_returned_at === undefined) return null
  const tookMs = timeOf(result.late_returned_at) - timeOf(result.sent_at)
  return Number.isNaN(tookMs)
    ? 'The reply arrived late.'
    : `The reply arrived late, after ${howLong(tookMs)}.`
}

const directionText: Record<string, string> = {
  incoming: 'Incoming: ',
  outgoing: 'Outgoing: ',
  both: 'Both directions: ',
}

/** The server's response, or whatever else explains an outcome. Null if there is nothing to explain. */
export function explanation(result: Explained): string | null {
  const { detail, outcome } = result
  if (detail.mailbox_wait_ms !== undefined)
    return `Includes about ${howLong(detail.mailbox_wait_ms)} waiting for the mailbox agent to poll.`
  if (outcomeMark(outcome).tone === 'good') return null
  if (detail.relay !== undefined && outcome === 'not_run' && !isForwardRefusal(detail.reason_code))
    return detail.reason ?? null
  // The server's response is only its greeting. The reason names the exceeded limit.
  if (outcome === 'over_limit' && detail.reason) return detail.reason
  const response =
    copyText(detail) ?? relayText(detail) ?? detail.server_words ?? detail.dsn_words ?? detail.reason ?? null
  const where = detail.dsn_recipient === undefined ? (detail.mx ?? detail.address ?? null) : null
  const text = response === null || where === null ? response : `${response.replace(/\.$/, '')} (${where})`
  const parts = [text, otherMxText(detail), loginText(result), lateText(result)].filter(
    (part) => part !== null,
  )
  return parts.length === 0 ? null : (directionText[detail.direction ?? ''] ?? '') + parts.join('. ')
}

const copyText = ({ dsn_recipient, dsn_words = 'no reason given' }: Explained['detail']) =>
  dsn_recipient === undefined ? undefined : `A copy for ${dsn_recipient} bounced: ${dsn_words}`

function otherMxText({ preferred_mx, mx_answer }: Explained['detail']): string | null {
  if (preferred_mx !== undefined) return `The preferred MX, ${preferred_mx.mx}, did not take the message`
  return mx_answer?.server_words === undefined ? null : `The MX responds: ${mx_answer.server_words}`
}

export const hasUnknownAddress = ({ outcome, detail }: Explained): boolean =>
  classify({ outcome, detail, late: null })?.cause === 'unknown_address' ||
  (detail.mx_answer !== undefined && factsOfAnswer(detail.mx_answer).code === 'unknown_address')

export function unknownAddressText({ kind, decision }: Pick<Monitor, 'kind' | 'decision'>): string {
  if (decision !== 'pending') return 'The test address has vanished. Other mail may work.'
  return hasSetup(kind) ? 'The test address does not exist yet.' : 'The server does not know this address.'
}

/** Replaces the relay's own "accepted" response, which does not explain a failure. */
const relayText = ({ relay, stage, dsn_words }: Explained['detail']): string | undefined =>
  relay === undefined || stage !== undefined
    ? undefined
    : (dsn_words ?? `Sent through ${relay}, which does not say how far the message got`)

/** A note on what results sent through a relay cannot show. Null if none used a relay. */
export function relayNote(results: readonly Explained[]): string | null {
  const relays = new Set(results.flatMap(({ detail }) => detail.relay ?? []))
  if (relays.size === 0) return null
  return (
    `Test messages go through ${[...relays].join(' and ')}. Times include the relay's queue. ` +
    'The responses, TLS and certificate of your mail server are not visible, nor which MX took the message.'
  )
}

/** For a rejected login: when it will be retried. Shown after the server's response. */
function loginText({ outcome, detail }: Explained): string | null {
  const { server_words, reason } = detail
  if (outcome !== 'auth' || !server_words || !reason || reason.includes(server_words)) return null
  return reason
}

/** A test that was sent before the responder was installed times out long after the monitor has come up. */
export const isBeforeSetup = (
  { watched_since }: Pick<Monitor, 'watched_since'>,
  { outcome, started_at }: Pick<Result, 'outcome' | 'started_at'>,
): boolean => watched_since !== null && started_at < watched_since && outcomeMark(outcome).tone === 'bad'

/** Once the present target has passed, such tests are history. Those of a summary have no generation. */
export const isOfEarlierTarget = (
  { decision, decision_since, edit_generation }: Monitor,
  { generation, started_at }: Pick<Result, 'started_at'> & { generation?: number },
): boolean =>
  decision === 'pending' &&
  edit_generation > 1 &&
  (generation === undefined ? started_at < decision_since : generation < edit_generation)

export const earlierTargetMark: Mark = {
  tone: 'idle',
  shape: 'dash',
  word: 'Before the change',
  meaning: 'It ran with the earlier settings, so it says nothing about the present ones.',
}

export const beforeSetupMark: Mark = {
  tone: 'idle',
  shape: 'dash',
  word: 'Before setup',
  meaning: 'It started before the first test passed, so it does not count.',
}
