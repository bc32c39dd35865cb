/** Handles an SMS reply: acknowledges what it is about, logs its outcome, and answers it. */

import type { Reply } from '../../channels/sms/gateways/gateway.ts'
import { mentionsIn } from '../../core/access/mentions.ts'
import type { ReplyAnswerAlert } from '../../core/notifications/alert.ts'
import {
  codesIn,
  meantCodeOf,
  type Reading,
  type ReplyOutcome,
  readReply,
} from '../../core/notifications/sms/reply.ts'
import {
  addressedBy,
  beyond,
  decideReply,
  isAnswerDue,
  settledOf,
} from '../../core/notifications/sms/reply-outcome.ts'
import type { Sql } from '../../store/db/connection.ts'
import { listMessagesTo, type PhoneMessage } from '../../store/notifications/sent-messages.ts'
import { hasTestSince, lockNumber, noteReply } from '../../store/notifications/sms-replies.ts'
import type { Transaction } from '../context.ts'
import { optIn, optOut } from '../notifications/opt-outs.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'
import {
  type AcknowledgementScope,
  nameOf,
  type OpenItem,
  readAcknowledgementScope,
} from './acknowledgement-scope.ts'
import { acknowledgeMessage, noteAnswered } from './answer.ts'
import { logReply, logStranger } from './reply-log.ts'

type Known = PhoneMessage & AcknowledgementScope

/** What became of a reply. `about`: the messages that it answers. `waiting`: those that it leaves open. */
type Handled = { outcome: ReplyOutcome; acknowledged: OpenItem[]; about: readonly Known[]; waiting: Known[] }

/** `repeat`: the provider has delivered this reply before. */
export async function takeReply(
  tx: Transaction,
  gateway: string,
  reply: Reply,
): Promise<ReplyOutcome | 'repeat'> {
  const { sql } = tx
  if (!(await noteReply(sql, gateway, reply.id))) return 'repeat'
  const isNumber = isPhone(reply.from)
  if (isNumber) await lockNumber(sql, reply.from)
  const reading = await applyKeyword(tx, gateway, reply, readReply(reply.text))
  const messages = isNumber ? await listMessagesTo(sql, reply.from, codesIn(reading)) : []
  const [newest] = messages
  if (newest === undefined) {
    await logStranger(tx, meantCodeOf(reading))
    return 'not_alerted'
  }
  const addressed = addressedBy(reading, messages, await hasTestSince(sql, reply.from, newest.sent_ms))
  const handled = await apply(tx, reading, await withStandings(sql, addressed, messages))
  const basis =
    [...handled.about, ...handled.waiting, ...messages].find(({ answer }) => answer === null) ?? newest
  await noteArrival(sql, handled.about, gateway)
  await logOutcome(tx, handled, basis)
  if (handled.outcome === 'unknown_code') await logStranger(tx, meantCodeOf(reading))
  const alert = answerOf(handled, reading, gateway, basis)
  if (tx.settings.answersReplies && isAnswerDue(alert, messages)) {
    const { recipient, is_operator, owner_id } = basis
    const to = { recipient, contact_method_id: null, channel: 'sms', address: reply.from } as const
    const scope = { customer_id: is_operator ? null : owner_id, id: null }
    await writeNotifications(tx, scope, { kind: 'reply_answer', alert }, [to])
  }
  return handled.outcome
}

/** An opt-out holds even if the number has had no alert. "Yes" is a keyword only after one. */
async function applyKeyword(
  tx: Transaction,
  gateway: string,
  { from }: Reply,
  reading: Reading,
): Promise<Reading> {
  if (!isPhone(from)) return reading
  if (reading.kind === 'opt_out') await optOut(tx, from, gateway)
  return reading.kind === 'opt_in' && !(await optIn(tx.sql, from)) ? { kind: 'other' } : reading
}

const isPhone = (from: string): boolean => /^\+\d{7,15}$/.test(from)

async function withStandings(
  sql: Sql,
  addressed: readonly PhoneMessage[],
  messages: readonly PhoneMessage[],
) {
  const ids = new Set(addressed.map(({ id }) => id))
  const known: Known[] = []
  for (const message of messages.filter(({ id, is_waiting }) => is_waiting || ids.has(id)))
    known.push({ ...message, ...(await readAcknowledgementScope(sql, message)) })
  return {
    addressed: known.filter(({ id }) => ids.has(id)),
    waiting: known.filter(({ is_waiting, is_lost, open }) => is_waiting && !is_lost && open.length > 0),
  }
}

async function apply(
  tx: Transaction,
  reading: Reading,
  { addressed, waiting }: Record<'addressed' | 'waiting', Known[]>,
): Promise<Handled> {
  const chosen = decideReply(reading, addressed, waiting)
  if (typeof chosen === 'string')
    return { outcome: chosen, acknowledged: [], about: [], waiting: beyond([], waiting) }
  const changed: OpenItem[] = []
  // Owners are locked in one order, so that two replies cannot wait for each other.
  for (const message of chosen.toSorted((a, b) => (a.owner_id ?? '').localeCompare(b.owner_id ?? '')))
    for (const item of await acknowledgeMessage(tx, message, 'SMS reply')) changed.push(item)
  const acknowledged = [...new Map(changed.map((item) => [item.key, item])).values()]
  return {
    outcome: acknowledged.length > 0 ? 'acknowledged' : settledOf(chosen),
    acknowledged,
    about: chosen.toSorted((a, b) => Number(b.open.length > 0) - Number(a.open.length > 0)),
    waiting: beyond(chosen, waiting),
  }
}

/** Of several SMS with the same code, the one that came from the number which got the reply has arrived. */
async function noteArrival(sql: Sql, about: readonly Known[], gateway: string): Promise<void> {
  const sms = about.filter(
    ({ is_to_number, channel, is_lost }) => is_to_number && channel === 'sms' && !is_lost,
  )
  const arrived = sms.find((one) => one.gateway === gateway) ?? sms.find((one) => one.is_accepted) ?? sms[0]
  if (arrived !== undefined) await noteAnswered(sql, arrived)
}

/** A reply that is about no alert concerns those that are waiting, or else the last message. */
function concernedBy({ about, waiting }: Handled, basis: PhoneMessage): readonly PhoneMessage[] {
  const alerts = about.filter(({ answer }) => answer === null)
  return alerts.length > 0 ? alerts : waiting.length > 0 ? waiting : [basis]
}

/** For a reply that acknowledges nothing, the log of a few of the incidents is enough. */
const loggedMax = 20

async function logOutcome(tx: Transaction, handled: Handled, basis: PhoneMessage): Promise<void> {
  const { outcome, acknowledged, about, waiting } = handled
  const open = about.length === 0 ? waiting.flatMap((message) => message.open) : []
  const concerned = open.length > 0 ? open : concernedBy(handled, basis)
  const items = outcome === 'acknowledged' ? acknowledged : concerned.slice(0, loggedMax)
  const ids = items.flatMap(({ incident_id }) => incident_id ?? [])
  await logReply(tx, ids, outcome, [basis, ...about, ...waiting])
}

const waitingMax = 4

function answerOf(
  handled: Handled,
  reading: Reading,
  gateway: string,
  basis: PhoneMessage,
): ReplyAnswerAlert {
  const { outcome, acknowledged, about } = handled
  const isDrill = ({ kind }: PhoneMessage) => kind === 'drill'
  const done = new Set(acknowledged.map(({ key }) => key))
  const waiting = handled.waiting
    .flatMap((one) => {
      const item = one.open.find(({ key }) => !done.has(key))
      // A code that has just been sent would lead to the same message again.
      const code = one.code === null || codesIn(reading).includes(one.code) ? item?.code : one.code
      return item && code ? { code, item, is_drill: isDrill(one) } : []
    })
    .toSorted((a, b) => Number(a.is_drill) - Number(b.is_drill))
  const [message] = about
  const first = acknowledged[0] ?? (message && { ...message, name: nameOf(message) })
  const listed = waiting.slice(0, waitingMax)
  const parties = [first ?? [], listed.map(({ item }) => item)]
    .flat()
    .map(({ about_ids, name, domain }) => ({ of: about_ids, words: [name, domain] }))
  const answer: ReplyAnswerAlert = {
    type: 'reply_answer',
    outcome,
    gateway,
    code: outcome === 'unknown_code' ? meantCodeOf(reading) : message?.answer === null ? message.code : null,
    about: first
      ? { name: first.name, domain: first.domain, others: Math.max(0, acknowledged.length - 1) }
      : null,
    waiting: listed.map(({ code, item, is_drill }) => ({ code, name: item.name, is_drill })),
    waiting_count: waiting.length,
    is_drill: concernedBy(handled, basis).every(isDrill),
  }
  return { ...answer, mentions: mentionsIn(answer, parties) }
}
