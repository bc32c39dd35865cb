/**
 * One of several mail servers fails. Ordinary mail falls back to another, but the monitor shows the failure.
 */
import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import type { Monitor } from '../lab/api.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import type { Mailscout } from '../lab/mailscout.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
/** A rejected test ends at once, and a passing one within seconds. */
const checkedWithinMs = 60_000

describe('the routes to a domain with a backup mail server', { concurrency: true }, () => {
  let mailscout: Mailscout
  before(async () => {
    mailscout = await useMailscout()
  })

  test('a server that rejects mail causes a warning with its response; mail arrives via the other, and nobody is alerted', async (t) => {
    const { routed } = mailscout.parts.customers
    const watched = await mailscout.watch('scout', { on: routed })
    t.after(() => mailscout.unwatch(watched))
    await watched.awaitUp()
    const before = await watched.results()

    const [works, refuses] = (
      await routeCheck(watched, 'a test of each route', ({ routes }) => routes.length === 2)
    ).routes
    assert.deepEqual([works?.mx, works?.family, works?.standing], ['mail.routed.test', 'ipv4', 'ok'])
    assert.deepEqual([refuses?.mx, refuses?.standing], ['mx.ap.probe.test', 'unknown'])

    const { notices, decision } = await routeCheck(
      watched,
      'a notice',
      (monitor) => monitor.notices.length > 0,
    )
    assert.deepEqual([notices[0]?.kind, decision], ['route_failing', 'up'])
    assert.match(
      notices[0]?.text ?? '',
      /^mx\.ap\.probe\.test over IPv4 has not accepted mail since .+: 554 5\.7\.1 .*Relay access denied; mail still arrives by other routes$/,
    )

    await watched.awaitResult('a test that votes', before, checkedWithinMs, ({ outcome }) => outcome === 'ok')
    assert.deepEqual(
      new Set((await watched.results()).map(({ detail }) => detail.mx)),
      new Set(['mail.routed.test']),
    )
    assert.deepEqual([await watched.incidents(), watched.sms()], [[], []])
  })

  test('a first server that accepts connections but never responds causes a warning; mail arrives via the second', async (t) => {
    const { silent } = mailscout.parts.customers
    t.after(lab.network.faults.dropLonger(60, { address: silent.host.otherAddress }, 25))
    const watched = await mailscout.watch('scout', { on: silent })
    t.after(() => mailscout.unwatch(watched))
    await watched.awaitUp()
    await routeCheck(watched, 'a test of each route', ({ routes }) => routes.length === 2)
    const { notices, decision } = await routeCheck(
      watched,
      'a notice',
      (monitor) => monitor.notices.length > 0,
    )
    assert.deepEqual([notices[0]?.kind, decision], ['route_failing', 'up'])
    assert.match(
      notices[0]?.text ?? '',
      /^mx1\.silent\.test over IPv4 has not accepted mail since .+; mail still arrives by other routes$/,
    )
    assert.deepEqual([await watched.incidents(), watched.sms()], [[], []])
  })

  test('a first server that hangs in TLS gets the message in plain text, and later messages without delay', async (t) => {
    const { hanging } = mailscout.parts.customers
    t.after(lab.network.faults.dropLonger(500, { address: hanging.host.otherAddress }, 25))
    const watched = await mailscout.watch('scout', { on: hanging })
    t.after(() => mailscout.unwatch(watched))
    // The handshake pushes each region's first test past the latency threshold.
    await watched.awaitUp()
    const results = await watched.results()
    assert.deepEqual(new Set(results.map(({ detail }) => detail.mx)), new Set(['mx1.hanging.test']))
    assert.deepEqual([await watched.incidents(), watched.sms()], [[], []])
  })
})

/** Runs the next hourly route check early, and returns what the monitor then shows. */
async function routeCheck(
  watched: Watched,
  what: string,
  fits: (monitor: Monitor) => boolean,
): Promise<Monitor> {
  await lab.database.query(
    `update route_surveys set due_at = now() where monitor_id = '${watched.id}'`,
    'mailscout',
  )
  return await watched.until(what, checkedWithinMs, async () => {
    const monitor = await watched.monitor()
    return fits(monitor) && monitor
  })
}
