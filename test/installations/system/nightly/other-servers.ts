/**
 * Mail servers other than Postfix and Dovecot cause no alerts while they are healthy. CALM_MINUTES sets how
 * long that is observed, by default half a minute.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import { type Mailscout, operatorPhone } from '../lab/mailscout.ts'
import { type Domain, hostnameOf, OtherServers, password } from '../lab/other-servers.ts'
import { never } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

const calmMs = Number(process.env.CALM_MINUTES ?? 0.5) * 60_000
/** The timeout of the whole case, because the runner's default is too short. */
const timeout = calmMs + 10 * 60_000
const recoveryWithinMs = 90_000

const access = (domain: Domain, port: number, user = 'scout') => ({
  host: hostnameOf(domain),
  port,
  tls: [465, 993, 995].includes(port) ? 'implicit' : 'starttls',
  auth: { user, password },
})

const mailServers = [
  { name: 'exim-address', kind: 'smtp', target: { address: 'scout@exim.test' } },
  { name: 'exim-587', kind: 'smtp', target: access('exim.test', 587) },
  { name: 'exim-465', kind: 'smtp', target: access('exim.test', 465) },
  { name: 'opensmtpd-address', kind: 'smtp', target: { address: 'scout@opensmtpd.test' } },
  {
    name: 'opensmtpd-587',
    kind: 'smtp',
    target: { host: hostnameOf('opensmtpd.test'), port: 587, tls: 'none' },
  },
]

const mailboxServers = (name: 'courier' | 'cyrus', domain: Domain) =>
  (
    [
      ['imap', 143, 993],
      ['pop3', 110, 995],
    ] as const
  ).flatMap(([protocol, port, tlsPort]) => [
    { name: `${name}-${port}`, kind: protocol, target: access(domain, port) },
    { name: `${name}-${tlsPort}`, kind: protocol, target: access(domain, tlsPort) },
    {
      name: `${name}-mail-${protocol}`,
      kind: 'mailbox',
      target: { address: `${protocol}@${domain}`, mailbox: { protocol, ...access(domain, port, protocol) } },
      // A message and two logins to a distant server, which Courier's LOGIN-DELAY keeps 10 s apart.
      timeout_s: 32,
      slow_s: 24,
    },
  ])

const runner = mailboxServers('courier', 'exim.test')
const monitors = [...mailServers, ...runner, ...mailboxServers('cyrus', 'opensmtpd.test')]

describe('other servers', { timeout }, () => {
  const lab = useLab()
  let mailscout: Mailscout
  let servers: OtherServers
  const watched = new Map<string, Watched>()
  const monitorOf = (name: string): Watched => {
    const monitor = watched.get(name)
    assert.ok(monitor !== undefined, name)
    return monitor
  }

  before(async () => {
    mailscout = await useMailscout()
    servers = await OtherServers.start(lab)
    // The customer's mail host would only matter for a responder.
    for (const { name, ...settings } of monitors)
      watched.set(name, await mailscout.watchService(name, lab.customer, settings))
  })
  after(() => mailscout.unwatchAll())

  describe('are up', { concurrency: true, timeout }, () => {
    for (const { name } of monitors) test(name, () => monitorOf(name).awaitUp())
  })

  test('cause no alerts while they are healthy', { timeout }, async (t) => {
    await never('an SMS', () => [...watched.values()].some((monitor) => monitor.sms().length > 0), calmMs)
    for (const [name, monitor] of watched) assert.deepEqual(await monitor.incidents(), [], name)
    assert.deepEqual(lab.sms.received(operatorPhone), [])
    const ids = [...watched.values()].map(({ id }) => `'${id}'`).join()
    const outcomes = `select monitors.name, outcome, count(*) from results
      join monitors on monitors.id = monitor_id where monitor_id in (${ids}) group by 1, 2 order by 1, 2`
    t.diagnostic((await lab.database.query(outcomes, 'mailscout')).replaceAll('\n', ', '))
  })

  test('that cannot check passwords cause alerts, and recovery notifications when they can again', {
    timeout,
  }, async () => {
    await servers.runner.authdaemon.stop()
    await Promise.all(
      runner.map(async ({ name }) => {
        const { detection_bound_s } = await monitorOf(name).monitor()
        const [alarm] = await monitorOf(name).awaitSms(1, detection_bound_s * 1000)
        assert.match(alarm?.text ?? '', /login failed: "(BYE|-ERR) Temporary problem/)
      }),
    )
    servers.runner.authdaemon.start()
    await Promise.all(
      runner.map(async ({ name }) => {
        const [, recovery] = await monitorOf(name).awaitSms(2, recoveryWithinMs)
        assert.match(recovery?.text ?? '', new RegExp(`^UP ${name} `))
      }),
    )
  })
})
