/** Handles the two buttons of the alert page. Only the first press by anyone has an effect. */

import { channelNames } from '../../../core/notifications/channels.ts'
import { acknowledgeMessage, auditAnswer, noteAnswered } from '../../../flow/alerting/answer.ts'
import { callNext } from '../../../flow/alerting/next-call.ts'
import type { Transaction } from '../../../flow/context.ts'
import { findPhoneLink } from '../../../store/notifications/phone-links.ts'
import type { SentMessage } from '../../../store/notifications/sent-messages.ts'

/** `have` acknowledges, and `next` alerts the next person. `codes`: the incidents that the page listed. */
export type Answer = { kind: 'have'; codes: string[] } | { kind: 'next'; step: number; round: number }

/** Parses `answer=have`, or `answer=next&step=1&round=0` with the step shown. Otherwise null. */
export function readAnswer(form: URLSearchParams): Answer | null {
  if (form.get('answer') === 'have') return { kind: 'have', codes: form.get('codes')?.split(' ') ?? [] }
  const step = form.get('step') ?? ''
  const round = form.get('round') ?? ''
  const isWhole = /^\d{1,6}$/
  if (form.get('answer') !== 'next' || !isWhole.test(step) || !isWhole.test(round)) return null
  return { kind: 'next', step: Number(step), round: Number(round) }
}

/** Returns false if nothing changed, except that the message is now known to have arrived. */
export async function applyAnswer(tx: Transaction, message: SentMessage, answer: Answer): Promise<boolean> {
  const by = channelNames[message.channel]
  const isNew =
    answer.kind === 'have'
      ? (await acknowledgeMessage(tx, message, by, answer.codes)).length > 0
      : await alertNext(tx, message, by, answer)
  await noteAnswered(tx.sql, message)
  return isNew
}

async function alertNext(
  tx: Transaction,
  message: SentMessage,
  by: string,
  shown: Answer & { kind: 'next' },
) {
  const link = await findPhoneLink(tx.sql, message)
  if (link === null || !(await callNext(tx, link, shown))) return false
  await auditAnswer(tx, message, by, 'incident.call_next', [{ id: link.incident_id }])
  return true
}
