/**
 * A self-hosted Kannel server (sendsms of smsbox). Its status 202 has two meanings. With `0:` the message is
 * being sent. With `3:` it is queued indefinitely, because every link to an SMS centre is down.
 */

import { isUtf8 } from 'node:buffer'
import type { Receipt } from '../../../core/notifications/receipts.ts'
import { fieldsOf } from '../../http/callback.ts'
import { canCallBack } from '../../http/reach.ts'
import { outcomeOf, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Receipts, Secret, Sender } from './kind.ts'
import { isName, needsUnicode, plusNumber } from './numbers.ts'

const path = '/cgi-bin/sendsms'

/** Bit mask of the final delivery reports: 1, 2 and 16. */
const reportMask = '19'
const reports = new Map<unknown, Receipt>([
  ['1', { delivery: 'delivered', said: 'delivered' }],
  ['2', { delivery: 'failed', said: 'not delivered to the phone' }],
  ['16', { delivery: 'failed', said: 'rejected by the SMSC' }],
  ['34', { delivery: 'failed', said: 'expired' }],
])
const urlDefault = 'http://127.0.0.1:13013'

export const kannel = httpKind({
  fields: { account: Account, secret: Secret, sender: Sender, url: BaseUrl, receipts: Receipts },
  request({ account, secret, sender, url = urlDefault }, { to, text, receiptUrl }) {
    const address = new URL(url)
    if (address.pathname === '/') address.pathname = path
    const from = sender === undefined ? {} : { from: sender }
    // Without `charset`, versions of Kannel differ in how they read the text.
    const message = { to, ...from, text, coding: needsUnicode(text) ? '2' : '0', charset: 'UTF-8' }
    // Kannel replaces %d by the status, and %% by a percent sign.
    const receipt = receiptUrl && {
      'dlr-mask': reportMask,
      'dlr-url': `${receiptUrl.replaceAll('%', '%%')}?status=%d`,
    }
    const login = { username: account, password: secret }
    address.search = new URLSearchParams({ ...login, ...message, ...receipt }).toString()
    return { url: address, method: 'GET', headers: {} }
  },
  read({ status, body }) {
    if (status === 503) return { outcome: 'unavailable' }
    const outcome = outcomeOf(status)
    // No SMSC takes this prefix, or none is connected.
    if (body.startsWith('Not routable')) return { outcome: 'refused', cause: null }
    if (outcome !== 'accepted')
      return { outcome, cause: /denied by white/i.test(body) ? 'address' : undefined }
    if (body.startsWith('3:')) return queuedByKannel
    if (body.startsWith('0:')) return { outcome }
    if (!body.startsWith('Sent.')) return unreadable
    return { outcome: 'queued', note: 'this does not confirm sending: set immediate-sendsms-reply = false' }
  },
  callbacks: ({ url = urlDefault, sender = '', receipts }) => ({
    senderIsName: isName(sender),
    givesReceipts: (publicUrl) => receipts ?? canCallBack(url, publicUrl, true),
    isAuthentic: () => true,
    readReceipt: (callback) => reports.get(fieldsOf(callback).status) ?? null,
    readReply(callback) {
      const { id, from, text = '' } = fieldsOf(callback)
      return id && from ? { id, from: plusNumber(from), text: ucs2TextIn(callback.url) ?? text } : null
    },
    replyQuery: '?from=%p&text=%b&id=%I',
    // After an empty 200, `omit-empty` is enough to stop Kannel from replying. A 204 would need `max-messages
    // = 0`.
    answer: { status: 200 },
  }),
})

/** Without `mo-recode`, a reply with an emoji or a curly quote arrives as the bytes of UCS-2. */
function ucs2TextIn(url: string): string | null {
  const [, encoded = ''] = /[?&]text=([^&]*)/.exec(url) ?? []
  const bytes = Buffer.from(
    encoded
      .replaceAll('+', ' ')
      .replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16))),
    'latin1',
  )
  // UTF-8 has no NUL, and a text in UCS-2 has one in each ASCII character. Emoji alone begin with 0xD8.
  const isUcs2 = bytes.length % 2 === 0 && (bytes.includes(0) || (bytes[0] === 0xd8 && !isUtf8(bytes)))
  return isUcs2 ? new TextDecoder('utf-16be').decode(bytes) : null
}

export const queuedByKannel: Verdict = {
  outcome: 'queued',
  note: 'no SMSC link is up, so it may be sent late or never',
}
