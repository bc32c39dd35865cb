/**
 * `serve-memory`: the memory of `mailscout serve` from the built package with 20 monitors, compared with an
 * empty Node process. It counts Node, its worker processes and all of PostgreSQL.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { ownCustomerId as customer_id } from '../../../coordinator/core/operations/built-in.ts'
import { until } from '../../installations/system/lab/until.ts'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'
import { installedPackage } from '../../support/package.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { whyNoDovecot } from '../../support/servers/dovecot.ts'
import { mailProvider } from '../../support/servers/mail-provider.ts'
import { familyMb, partsMb, pssMb } from './memory.ts'
import type { Row } from './report.ts'
import { sized } from './size.ts'

/** The dashboard is open at first, and any worker process has ended by `idleS`. */
const periodS = 10
const dashboardS = sized(30, 2)
const idleS = sized(130, 2)
const runS = sized(240, 3)
const sampleS = sized(5, 1)
const goalMb = 400

async function emptyNodeMb(): Promise<number> {
  const child = spawn(process.execPath, ['-e', 'console.log(); process.stdin.resume()'])
  await once(child.stdout, 'data')
  const mb = pssMb(child.pid ?? 0)
  child.kill()
  return mb
}

async function addMonitors(served: Served, provider: Awaited<ReturnType<typeof mailProvider>>) {
  const must = async (method: string, path: string, body: object) => {
    const answer = await served.ask(method, `/v1${path}`, body)
    if (answer.status >= 300) throw new Error(`${path}: ${answer.body.detail}`)
  }
  const { smtp, imap, password } = provider.account('')
  await must('PATCH', '/settings', { monitored_networks: ['127.0.0.1'] })
  await must('PUT', '/settings/mail-account', provider.account('scout@provider.example'))
  for (let n = 0; n < 20; n++) {
    const address = `user${n % 8}@customer.example`
    const mailbox = { ...imap, tls: 'implicit', auth: { user: address, password } }
    const what =
      n < 8
        ? { kind: 'imap', target: mailbox }
        : n < 16
          ? { kind: 'mailbox', target: { address, mailbox: { ...mailbox, protocol: 'imap' } } }
          : { kind: 'smtp', target: { ...smtp, tls: 'starttls' } }
    await must('POST', '/monitors', { customer_id, name: `Monitor ${n}`, period_s: periodS, ...what })
  }
}

export async function benchServeMemory(): Promise<Row | string> {
  const certificate = makeCertificate('localhost')
  if (certificate === undefined || whyNoDovecot()) return whyNoDovecot() ?? 'openssl is not installed'
  const { prefix } = await installedPackage()
  const floor = await emptyNodeMb()
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  chmodSync(folder, 0o755)
  const settings = {
    DATA_DIR: withPreparedDatabase(join(folder, 'data')),
    NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem'),
    MAILSCOUT_RELAY_PER_HOUR: '100000',
  }
  writeFileSync(settings.NODE_EXTRA_CA_CERTS, certificate.cert)
  const provider = await mailProvider(certificate)
  const served = await startServe(settings, join(prefix, 'lib/node_modules/mailscout/dist/lib/bin/cli.js'))
  try {
    await served.signIn()
    await addMonitors(served, provider)
    const samples: { node: number; all: number }[] = []
    while (samples.length < runS / sampleS) {
      await pause(sampleS * 1000)
      await served.ask('GET', '/v1/monitors')
      if (samples.length < dashboardS / sampleS) await served.ask('GET', '/v1/readiness')
      samples.push({ node: partsMb(served.pid).node, all: familyMb(served.pid) })
    }
    const areAllUp = async () => {
      const { body } = await served.ask('GET', '/v1/monitors')
      const up = body.data.filter(({ decision }: { decision: string }) => decision === 'up').length
      if (up < 20) throw new Error(`only ${up} monitors are up:\n${served.output()}`)
      return true
    }
    // At full size, they must have been up while the memory was measured.
    await until('all monitors to be up', areAllUp, { withinMs: sized(0, 120_000), everyMs: 1000 })
    const peakOf = (some: typeof samples) => Math.max(...some.map(({ all }) => all))
    const ours = peakOf(samples.slice(idleS / sampleS))
    console.error(`serve-memory: ${Math.round(peakOf(samples))} MB at the peak with the dashboard open`)
    const show = ({ node, all }: (typeof samples)[number]) => `${Math.round(all)} (${Math.round(node)})`
    console.error(`serve-memory: MB in all (in Node): ${samples.map(show).join(', ')}`)
    const goal = `${goalMb} MB once idle workers have ended`
    return {
      row: 'serve-memory',
      ours,
      floor,
      ratio: ours / floor,
      goal,
      met: ours <= goalMb,
      unit: 'MB',
      runs: 1,
    }
  } finally {
    await served.stop()
    await provider.close()
    rmSync(folder, { recursive: true, force: true })
  }
}
