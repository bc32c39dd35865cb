/** A probe's watch on its own return domain, against a name server on loopback. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { watchReturnDomain } from '../../../probe/inbox/return-domain.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { dnsServer, type Zone } from '../../support/servers/dns-server.ts'

const domain = 'eu.probe.example'

/** Ends when the watch has found the domain missing. */
async function watchUntilMissing(hasExisted: boolean) {
  const zone: Zone = hasExisted ? { [domain]: { A: ['192.0.2.1'] } } : {}
  const dns = await dnsServer(zone)
  const runtime = new FakeRuntime()
  const config = readProbeConfig({
    MAILSCOUT_COORDINATORS: 'wss://mailscout.example',
    MAILSCOUT_RETURN_ADDRESS: `rt@${domain}`,
    MAILSCOUT_INBOX: 'smtp://127.0.0.1:25',
    MAILSCOUT_DNS: dns.address,
  })
  const timers = vi.spyOn(runtime, 'setTimer')
  const watch = watchReturnDomain(config, runtime)
  onTestFinished(() => {
    watch.stop()
    dns.close()
  })
  if (hasExisted) {
    await vi.waitFor(() => expect(timers).toHaveBeenCalledWith(minuteMs, expect.anything()))
    expect(watch.isGone(hourMs)).toBe(false)
    delete zone[domain]
    runtime.advance(minuteMs)
  }
  await vi.waitFor(() => expect(watch.report()).toEqual({ return_domain_missing_s: 0 }))
  watch.stop()
  return { watch, runtime }
}

test('mail that arrives soon after the domain has vanished may come from a cache', async () => {
  const { watch, runtime } = await watchUntilMissing(true)
  runtime.advance(2 * hourMs)
  expect([watch.isGone(90 * minuteMs), watch.isGone(30 * minuteMs)]).toEqual([true, false])
})

test('any mail shows that a domain which this resolver never knew exists for others', async () => {
  const { watch, runtime } = await watchUntilMissing(false)
  runtime.advance(10 * minuteMs)
  expect([watch.isGone(11 * minuteMs), watch.isGone(9 * minuteMs)]).toEqual([true, false])
})
