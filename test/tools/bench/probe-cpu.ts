/**
 * `probe-cpu-round-trip`: the CPU time per round trip across all processes of the testing machine, compared
 * with Nagios check_email_delivery. Both send to the same Postfix in turn, where a .forward passes the
 * message on: ours to the responder, which replies to the probe's SMTP inbox; the plugin's to a mailbox that
 * it reads over IMAPS. Our figure includes the deliverability checks, with one domain per monitor.
 */

import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Lab } from '../../installations/system/lab/lab.ts'
import { Mailscout, type Region } from '../../installations/system/lab/mailscout.ts'
import { until } from '../../installations/system/lab/until.ts'
import { addForwardedAddress, inLabWithPlugin, pluginRun } from './delivery-plugin.ts'
import { checksSince, firstChecksDone, paceChecks, publishRecords } from './probe-deliverability.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'

/** Where the plugin runs, next to the probe that is measured. */
const region: Region = 'eu'
/** The same kind of probe, but with its DKIM record published. */
const signingRegion: Region = 'us'
/** Four tests a second, as with 5,000 monitors at the default interval. */
const addresses = sized(8, 1)
const monitorsPerAddress = sized(30, 2)
const settings = sized(
  { period_s: 60, timeout_s: 30, slow_s: 10, retest_wait_s: 30, open_period_s: 60 },
  { period_s: 15, timeout_s: 14, slow_s: 10, retest_wait_s: 5, open_period_s: 15 },
)
/** A new monitor tests at once, so the first minute has twice as many. */
const warmUpTests = sized(600, 2)
const measuredTests = sized(240, 1)
const peerRuns = sized(9, 1)
const withinMs = 180_000
const ratioMax = 1 / 40
/**
 * This responder runs as a daemon. Starting one per message would take CPU time from the measured machine.
 */
const referenceAddress = 'scout@reference.test'
/** Clock ticks a second in /proc/PID/stat: 100 on every Linux that Node runs on. */
const ticksPerSecond = 100

/** The row, or the reason why it cannot be measured on this machine. */
export const benchProbeCpu = (): Promise<Row | string> =>
  inLabWithPlugin(async (lab) => measure(lab, await Mailscout.start(lab)))

async function measure(lab: Lab, mailscout: Mailscout): Promise<Row> {
  // Measure while the machine is otherwise idle: the same work takes more CPU time on busy cores.
  const peer = pluginRun(lab, region, addForwardedAddress(lab))
  await peer()
  const peerMs: number[] = []
  while (peerMs.length < peerRuns) peerMs.push((await peer()).cpuMs)

  const isSigning = await publishRecords(lab, mailscout, signingRegion, lab.customer.mailDomain.domain)
  for (let i = 1; i <= addresses; i++) {
    const user = `bench${i}`
    const target = { address: lab.customer.addUser(user) }
    lab.customer.setForward(user, referenceAddress)
    for (let n = 1; n <= monitorsPerAddress; n++) {
      // Monitors of one customer would share the checks of their domain.
      const name = `${user} ${n}`
      const customer = await mailscout.api.post<{ id: string }>('/v1/customers', {
        name,
        service_level: 'lab',
      })
      const monitor = { customer_id: customer.id, name, kind: 'roundtrip', target, ...settings }
      await mailscout.api.post('/v1/monitors', monitor)
    }
  }
  const pacing = new AbortController()
  const paced = paceChecks(lab, addresses * monitorsPerAddress, settings.period_s, pacing.signal)
  await until('the warm-up', async () => (await returnsIn(lab, region, 0)) >= warmUpTests, {
    withinMs,
    everyMs: 1000,
  })
  await firstChecksDone(lab, settings.period_s)
  await until('signed test messages', isSigning, { withinMs, everyMs: 1000 })

  const startedMs = Date.now()
  const before = cpuMsOf(mailscout)
  const enough = async () => (await returnsIn(lab, region, startedMs)) >= measuredTests
  await until(`${measuredTests} round trips`, enough, { withinMs, everyMs: 1000 })
  const after = cpuMsOf(mailscout)
  const endedMs = Date.now()
  const checks = await checksSince(lab, startedMs)
  pacing.abort()
  await paced
  // The last results are still on their way to the API.
  await pause(3000)
  const perTest = async (of: Region) =>
    (after[of] - before[of]) / (await returnsIn(lab, of, startedMs, endedMs))

  const ours = await perTest(region)
  const floor = median(peerMs)
  const imap = await perTest('ap')
  const signing = await perTest(signingRegion)
  console.error(
    `probe-cpu-round-trip: ${signing.toPrecision(3)} ms CPU with DKIM signing, ${imap.toPrecision(3)} ms with ` +
      `an IMAP mailbox instead of the probe's own SMTP inbox. Meanwhile the three probes made ${checks}`,
  )
  const ratio = ours / floor
  return {
    row: 'probe-cpu-round-trip',
    ours,
    floor,
    ratio,
    goal: 'at most 1/40 (0.025) of it',
    met: ratio <= ratioMax,
    unit: 'ms CPU',
    runs: await returnsIn(lab, region, startedMs, endedMs),
  }
}

/** Counts the replies that reached the probe in time. */
async function returnsIn(lab: Lab, of: Region, fromMs: number, toMs = Date.now()): Promise<number> {
  const sql = `select count(*) from results where region = '${of}' and outcome = 'ok'
    and returned_at >= to_timestamp(${fromMs / 1000}) and returned_at < to_timestamp(${toMs / 1000})`
  return Number(await lab.database.query(sql, 'mailscout'))
}

/** User and system time of each probe so far, with idle work and all threads. It has no child processes. */
function cpuMsOf({ parts: { probes } }: Mailscout): Record<Region, number> {
  const cpuMs = (pid: number) => {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // Fields 14 and 15. The second field, the name in brackets, may contain spaces.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return ((Number(fields[11]) + Number(fields[12])) * 1000) / ticksPerSecond
  }
  return { eu: cpuMs(probes.eu.pid), us: cpuMs(probes.us.pid), ap: cpuMs(probes.ap.pid) }
}
