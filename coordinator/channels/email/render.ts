import { domainOf } from '../../../common/mail/headers.ts'
import { accountText, paragraphsOf } from '../../core/incidents/account/account.ts'
import { detailLines } from '../../core/notifications/message.ts'
import type { OutgoingMessage } from '../channel.ts'

/** Suppresses out-of-office replies. */
export const automaticHeaders = { 'Auto-Submitted': 'auto-generated', 'X-Auto-Response-Suppress': 'All' }

/** Escapes header text, because a mail client would decode `=?utf-8?…?=` in a name. */
export const literal = (text: string): string => text.replaceAll('=?', '=\u200b?')

/** The text without its link. An account is about one incident, so it follows a summary of several. */
export function bodyOf({ alert, message, account }: OutgoingMessage): string {
  const details = detailLines(message)
  if (account === undefined) return `${message.title}\n\n${details}`
  const parts =
    alert.type === 'summary' ? [details, accountText(account)] : [...paragraphsOf(account), details]
  return [message.title, ...parts].join('\n\n')
}

export function mailOf(from: string, to: string, outgoing: OutgoingMessage) {
  const { id, alert, message, incident, link } = outgoing
  const thread = 'finding_id' in alert ? alert.finding_id : incident?.id
  const messageId = (name: string) => `<${name}@${domainOf(from)}>`
  return {
    from: { name: 'Mailscout', address: from },
    to: { name: '', address: to },
    subject: literal(message.title),
    text: `${bodyOf(outgoing)}\n${link === null ? '' : `\nAcknowledge: ${link}\n`}`,
    messageId: messageId(id),
    ...(thread === undefined ? {} : { references: messageId(thread) }),
    headers: automaticHeaders,
  }
}
