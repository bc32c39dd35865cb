/**
 * Kannel, the operator's own server (sendsms of smsbox). Its status 202 has two meanings. `0:` the message
 * goes out. `3:` it is stored, because every link to an SMS centre is down, and nobody knows for how long.
 */

import { outcomeOf, unreadable, type Verdict } from '../../http/verdict.ts'
import { httpKind } from './http-kind.ts'
import { Account, BaseUrl, Secret, Sender } from './kind.ts'
import { needsUnicode } from './numbers.ts'

const path = '/cgi-bin/sendsms'

export const kannel = httpKind({
  fields: { account: Account, secret: Secret, sender: Sender, url: BaseUrl },
  request({ account, secret, sender, url = 'http://127.0.0.1:13013' }, { to, text }) {
    const address = new URL(url)
    if (address.pathname === '/') address.pathname = path
    const from = sender === undefined ? {} : { from: sender }
    // Without `charset`, versions of Kannel differ in how they read the text.
    const message = { to, ...from, text, coding: needsUnicode(text) ? '2' : '0', charset: 'UTF-8' }
    address.search = new URLSearchParams({ username: account, password: secret, ...message }).toString()
    return { url: address, method: 'GET', headers: {} }
  },
  read({ status, body }) {
    if (status === 503) return { outcome: 'unavailable' }
    const outcome = outcomeOf(status)
    if (outcome !== 'accepted') return { outcome }
    if (body.startsWith('3:')) return queuedByKannel
    if (body.startsWith('0:')) return { outcome }
    if (!body.startsWith('Sent.')) return unreadable
    return { outcome: 'queued', note: 'this does not confirm sending: set immediate-sendsms-reply = false' }
  },
})

export const queuedByKannel: Verdict = {
  outcome: 'queued',
  note: 'no SMSC link is up, so it may be sent late or never',
}
