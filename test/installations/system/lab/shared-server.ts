/** One Postfix has all eight monitored domains, each with its own MX name, and fails for all at once. */
import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import { useLab } from './current.ts'
import { type Sending, startFleet } from './fleet.ts'
import type { MailHost } from './mail-host.ts'
import { mustRunInside } from './processes.ts'
import type { Watched } from './watched.ts'

const lab = useLab()
const users = Array.from({ length: 8 }, (_, index) => `tenant${index}`)
const recoveryMs = 240_000

export function testSharedServer(names: readonly string[]): void {
  let server: MailHost
  const monitors: Watched[] = []
  const downs = (watched: Watched) =>
    watched.sms().filter(({ text }) => /^((MAYBE |WAS )?DOWN|UNSTABLE)/.test(text))
  const allUp = () => Promise.all(monitors.map((watched) => watched.awaitUp(recoveryMs, names.length)))

  describe(`one server with all domains, and ${names.length} locations`, () => {
    before(async () => {
      server = await lab.addCustomer('hosting')
      const domains = users.map((user) => `${user}.test`)
      await lab.dns.add(
        ...domains.map((domain) => ({ domain, exchanger: `mx.${domain}`, host: server.host })),
      )
      await mustRunInside(server.host, ['postconf', `mydestination=$mydomain,$myhostname,${domains}`])
      await mustRunInside(server.host, ['postfix', 'reload'])
      const fleet = await startFleet(
        lab,
        Object.fromEntries(names.map((name): [string, Sending] => [name, 'own inbox'])),
      )
      const locations = { vantages: names.length, quorum: Math.min(2, names.length) }
      for (const user of users)
        monitors.push(await fleet.watchRoundTrip(user, server, { domain: `${user}.test`, ...locations }))
      await allUp()
    })

    const refusing = (reply: string) => () => {
      server.refuse(reply)
      return () => server.accept()
    }
    const bouncing = () => {
      const forwards = users.map((user) => server.forwardOf(user))
      for (const user of users) server.setForward(user, '"|exit 69"')
      return () => {
        for (const [index, user] of users.entries()) server.setForward(user, forwards[index])
      }
    }
    const troubles = {
      'a deferral': refusing('452 4.3.1 Insufficient system storage'),
      'a rejection': refusing('550 5.3.0 Mail system failure'),
      'a bounce': bouncing,
    }

    for (const [what, begin] of Object.entries(troubles))
      test(`${what} gives every customer a DOWN in the stated time`, async (t) => {
        const end = begin()
        const startMs = performance.now()
        await Promise.all(
          monitors.map(async (watched) => {
            const earlier = downs(watched).length
            const { detection_bound_s } = await watched.monitor()
            const { text } = await watched.until(
              'an alert',
              detection_bound_s * 1000,
              () => downs(watched)[earlier],
            )
            // The third outage in a row is reported as flapping.
            assert.match(text, earlier < 2 ? /^DOWN / : /^UNSTABLE /)
          }),
        ).finally(end)
        t.diagnostic(`the last after ${Math.round((performance.now() - startMs) / 1000)} s`)
        await allUp()
      })
  })
}
