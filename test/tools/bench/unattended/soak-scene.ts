/** What happens during the soak: monitors of every type, and rounds of outages, edits, restarts and reports. */
import assert from 'node:assert/strict'
import { addForwardMailbox } from '../../../installations/system/lab/forward-mailbox.ts'
import type { Lab } from '../../../installations/system/lab/lab.ts'
import { addMailProvider } from '../../../installations/system/lab/mail-provider.ts'
import { referenceAddress } from '../../../installations/system/lab/mailscout.ts'
import { daysAgo, dmarcXml, sendersOf } from '../../../support/samples/aggregate-reports.ts'
import { sized } from '../size.ts'
import { awaitMessages, awaitStatus, keywordsOf, startInstallation } from './installation.ts'

const password = 'for-ninety-minutes'
const mailTiming = { period_s: 20, timeout_s: 40, slow_s: 35, retest_wait_s: 3, hard_confirm_s: 5 }
const serviceTiming = { period_s: 5, timeout_s: 20, slow_s: 15, retest_wait_s: 5, hard_confirm_s: 5 }
const roundTrips = sized(20, 1)
const greetings = sized(8, 1)

const several = <T>(count: number, make: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, n) => make(n))

export async function startSoakScene(lab: Lab, everywhere: Record<string, string>) {
  const forwardMailbox = await addForwardMailbox(lab)
  const server = await addMailProvider(lab, 'steady', { mailbox: password, login: password })
  const fragile = await lab.addCustomer('fragile')
  await lab.dovecot.configure('protocols = imap pop3\n')
  const installation = await startInstallation(lab, { everywhere })
  const { api } = installation
  await forwardMailbox.setUp(api)

  const host = server.hostname
  const auth = (user: string) => ({ user: `${user}@${server.domain}`, password })
  const mail = (name: string, kind: string, target: object) => ({ name, kind, target, ...mailTiming })
  const service = (name: string, kind: string, target: object) => ({ name, kind, target, ...serviceTiming })
  // The reference server replies, because starting a responder for each message would take most of the CPU.
  const roundTrip = (on: typeof fragile, user: string) =>
    mail(user, 'roundtrip', { address: on.addUser(user, referenceAddress) })
  const mailbox = { protocol: 'imap', host, auth: auth('mailbox') }
  const steady = await installation.addCustomer([
    mail('forward', 'forward', { address: server.addUser('forward') }),
    mail('mailbox', 'mailbox', { address: mailbox.auth.user, mailbox }),
    mail('outgoing', 'outgoing', { address: auth('login').user, host, auth: auth('login') }),
    ...several(roundTrips, (n) => roundTrip(server, `scout${n}`)),
    service('imap login', 'imap', { host, auth: auth('login') }),
    service('submission', 'smtp', { host, port: 587, auth: auth('login') }),
    service('pop3', 'pop3', { host: lab.returns.hostname }),
    ...several(greetings, (n) => service(`domain ${n}`, 'smtp', { domain: server.domain })),
    ...several(greetings, (n) => service(`smtp ${n}`, 'smtp', { host, tls: 'none' })),
  ])
  server.setForward('forward', steady.monitors[0]?.forward_address ?? '')
  for (const { id } of steady.monitors) await awaitStatus(api, id, 'up')

  const outages = [
    {
      fail: (user: string) => fragile.refuse('550 5.1.1 No such user', user),
      repair: (user: string) => fragile.accept(user),
    },
    { fail: (user: string) => fragile.hold(user), repair: (user: string) => fragile.release(user) },
    { fail: () => fragile.stop(), repair: () => fragile.start() },
  ]
  /** Of a new customer, because one monitor would soon count as flapping. */
  async function haveOutage(round: number): Promise<void> {
    const user = `round${round}`
    const customer = await installation.addCustomer([roundTrip(fragile, user)])
    await awaitStatus(api, customer.monitors[0]?.id ?? '', 'up')
    const outage = outages[round % outages.length]
    await outage?.fail(user)
    await awaitMessages(customer, 1, 180_000)
    await outage?.repair(user)
    await awaitMessages(customer, 2, 180_000)
    assert.deepEqual(keywordsOf(customer.sms()), ['DOWN', 'UP'])
    await api.delete(`/v1/customers/${customer.id}`)
  }

  async function uploadReport(round: number): Promise<void> {
    const { server: own, invoicer, forger } = sendersOf(server.domain)
    const head = { domain: server.domain, dayMs: daysAgo(1 + (round % 30)), id: `round-${round}` }
    const { status, text } = await api.call(`/v1/aggregate-reports?customer_id=${steady.id}`, {
      method: 'POST',
      headers: { 'content-type': 'application/xml' },
      body: dmarcXml([own(200), invoicer(20), forger(3)], head),
    })
    assert.ok(status < 300, text)
  }

  async function playRound(round: number): Promise<void> {
    for (const [n, { id }] of steady.monitors.entries())
      if ((n + round) % 4 === 0) await api.patch(`/v1/monitors/${id}`, { retest_wait_s: 3 + (round % 3) })
    await uploadReport(round)
    // Always the same one, so that a leak can show in the others.
    const restarted = installation.probes[1]
    await (round % 2 === 0 ? restarted?.stop() : restarted?.kill())
    await restarted?.start().awaitLog(/probe ready/)
    await installation.awaitProbes()
    await haveOutage(round)
  }
  return { installation, steady, playRound }
}
