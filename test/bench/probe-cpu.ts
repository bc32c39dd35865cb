/**
 * `probe-cpu-round-trip`: the CPU time per round trip across all processes of the testing machine, compared
 * with Nagios check_email_delivery. Both send to the same Postfix in turn, where a .forward passes the
 * message on: ours to the responder, which replies to the probe's SMTP inbox; the plugin's to a mailbox that
 * it reads over IMAPS. Our figure includes the deliverability checks, with one domain per monitor.
 */
import { existsSync, readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../common/errors.ts'
import { install } from '../system/lab/install.ts'
import { Lab, removeLeftovers, removeRun } from '../system/lab/lab.ts'
import { Mailscout, type Region } from '../system/lab/mailscout.ts'
import { mustRunInside } from '../system/lab/processes.ts'
import { until } from '../system/lab/until.ts'
import { nagiosPlugin, peerPackages } from './peers.ts'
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
export async function benchProbeCpu(): Promise<Row | string> {
  if (process.getuid?.() !== 0)
    return 'it makes network namespaces and installs Debian packages: run it as root'
  if (!existsSync('/usr/bin/apt-get')) return 'it needs Debian packages'
  try {
    install(peerPackages.nagios)
  } catch (error) {
    return errorMessage(error)
  }
  removeLeftovers()
  const runId = String(process.pid)
  removeRun(runId)
  try {
    const lab = new Lab(runId)
    await lab.start()
    return await measure(lab, await Mailscout.start(lab))
  } finally {
    removeRun(runId)
  }
}

async function measure(lab: Lab, mailscout: Mailscout): Promise<Row> {
  // Measure while the machine is otherwise idle: the same work takes more CPU time on busy cores.
  const peer = await preparePeer(lab)
  await peer()
  const peerMs: number[] = []
  while (peerMs.length < peerRuns) peerMs.push(await peer())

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

/**
 * Gives the customer an address that forwards to a mailbox, and returns a function that runs the plugin once:
 * its result is the CPU time in ms, child processes included.
 */
async function preparePeer(lab: Lab): Promise<() => Promise<number>> {
  const password = 'read-my-checks'
  const mailbox = lab.returns.addUser('nagios')
  lab.dovecot.setPassword('nagios', password)
  const address = lab.customer.addUser('nagios', mailbox)
  const text = ['-H', lab.customer.hostname, '--mailto', address, '--mailfrom', mailbox]
  text.push(
    '--imap-server',
    lab.returns.hostname,
    '--imap-port',
    '993',
    '--imapssl',
    '-U',
    'nagios',
    '-P',
    password,
  )
  // The plugin would also log in to the SMTP server with this name, but an MX host offers no login.
  text.push('--smtp-username', '', '--smtp-password', '')
  // Waiting costs no CPU time, but checking again would.
  text.push('--wait', '1', '--imap-check-interval', '1', '--imap-retries', '10')
  const env = { SSL_CERT_FILE: lab.returnMailbox.authorityFile }
  const script = `${nagiosPlugin} "$@" || exit; times`
  return async () => {
    const said = await mustRunInside(lab.host(region), ['bash', '-c', script, 'bash', ...text], { env })
    // The last line is for the child processes, as in `0m0.183s 0m0.041s`.
    const times = /(\d+)m([\d.]+)s (\d+)m([\d.]+)s\s*$/.exec(said)
    if (!said.includes('EMAIL DELIVERY OK') || times === null)
      throw new Error(`check_email_delivery: ${said}`)
    const [, userMin, userS, systemMin, systemS] = times.map(Number)
    return (((userMin ?? 0) + (systemMin ?? 0)) * 60 + (userS ?? 0) + (systemS ?? 0)) * 1000
  }
}
