/**
 * `probe-footprint`: download size, start time and resident memory of the probe's archive with 100 monitors,
 * beside the blackbox exporter and an empty Node. All check the same servers at once.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { createServer } from 'node:tls'
import { gzipSync } from 'node:zlib'
import { compressed } from '../../../coordinator/api/fleet/node-files.ts'
import { archiveName } from '../../../coordinator/core/fleet/probe-files.ts'
import { freePort } from '../../../demo/free-port.ts'
import { install } from '../../installations/system/lab/install.ts'
import { until } from '../../installations/system/lab/until.ts'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'
import { patienceMs } from '../../support/patience.ts'
import { builtProbe } from '../../support/probe/archive.ts'
import { readOrNothing } from '../../support/processes.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { exporter, peerPackages } from './peers.ts'
import { againstGoal, median, type Row } from './report.ts'
import { sized } from './size.ts'

const monitors = sized(100, 2)
const periodS = sized(60, 2)
const periods = sized(5, 1)
const starts = sized(5, 1)

/** It has started once it prints `ready`. */
type Program = { command: string[]; env?: Record<string, string>; ready: string }
type Started = { child: ChildProcess; ms: number }

async function start({ command: [program = '', ...args], env, ready }: Program): Promise<Started> {
  const startedMs = performance.now()
  const child = spawn(program, args, { env: { PATH: process.env.PATH, ...env } })
  let output = ''
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        output = output.slice(-2000) + chunk
        if (output.includes(ready)) resolve()
      })
    child.once('exit', () => reject(new Error(`${program} has ended:\n${output}`)))
  })
  return { child, ms: performance.now() - startedMs }
}

async function stop({ child }: Started): Promise<void> {
  if (child.kill()) await once(child, 'exit')
}

async function startMs(program: Program): Promise<number> {
  const times: number[] = []
  while (times.length < starts) {
    const started = await start(program)
    times.push(started.ms)
    await stop(started)
  }
  return median(times)
}

const residentMb = ({ child }: Started): number =>
  (Number(/^VmRSS:\s+(\d+)/m.exec(readOrNothing(`/proc/${child.pid}/status`))?.[1]) * 1024) / 1e6

const packedMb = (path: string): number =>
  gzipSync(execFileSync('tar', ['-cP', path], { maxBuffer: 2 ** 28 })).length / 1e6

async function nodeMb(): Promise<number> {
  let bytes = 0
  for await (const piece of compressed(sized(process.execPath, import.meta.filename))) bytes += piece.length
  return bytes / 1e6
}

/** Returns the port of an IMAPS server that only greets, and lets clients leave. */
async function listen(certificate: object, cleanUp: AsyncDisposableStack): Promise<number> {
  const server = createServer(certificate, (socket) => {
    socket.on('error', () => {}).write('* OK [CAPABILITY IMAP4rev1] ready\r\n')
    socket.on('data', (line) => socket.end(`* BYE\r\n${String(line).split(' ')[0]} OK\r\n`))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  cleanUp.defer(() => void server.close())
  return (server.address() as AddressInfo).port
}

async function create(served: Served, path: string, body: object) {
  const answer = await served.ask('POST', `/v1/${path}`, body)
  if (answer.status >= 300) throw new Error(`${path}: ${answer.body.detail}`)
  return answer.body
}

/** Returns a function that waits until each has passed from our probe and the built-in one. */
async function addMonitors(served: Served, ports: readonly number[]): Promise<() => Promise<void>> {
  const { id: customer_id } = await create(served, 'customers', { name: 'Acme', service_level: 'premium' })
  const ids: string[] = []
  for (const port of ports) {
    const target = { host: '127.0.0.1', port, tls: 'implicit' }
    const monitor = { customer_id, name: `IMAP ${port}`, kind: 'imap', target, period_s: 60, vantages: 2 }
    ids.push((await create(served, 'monitors', monitor)).id)
  }
  const hasPassed = async (id: string) => {
    const results: Record<string, string>[] = (await served.ask('GET', `/v1/monitors/${id}/results`)).body
      .data
    const probes = new Set(results.filter(({ outcome }) => outcome === 'ok').map(({ probe_id }) => probe_id))
    return probes.size >= sized(2, 0)
  }
  return async () => {
    for (const id of ids)
      await until('passed tests', () => hasPassed(id), { withinMs: patienceMs, everyMs: 500 })
  }
}

async function prepareExporter(folder: string, ca_file: string) {
  const address = `127.0.0.1:${await freePort()}`
  const tcp = {
    tls: true,
    tls_config: { ca_file },
    query_response: [{ expect: 'OK' }, { send: 'z LOGOUT\r' }],
  }
  const file = join(folder, 'exporter.yml')
  writeFileSync(file, JSON.stringify({ modules: { imaps: { prober: 'tcp', tcp } } }))
  return {
    command: [exporter, `--config.file=${file}`, `--web.listen-address=${address}`],
    ready: 'Listening on',
    async check(port: number) {
      const response = await fetch(`http://${address}/probe?module=imaps&target=127.0.0.1:${port}`)
      if (!/^probe_success 1$/m.test(await response.text())) throw new Error("the exporter's check failed")
    },
  }
}

export async function benchProbeFootprint(): Promise<Row[] | string> {
  const certificate = makeCertificate('localhost')
  if (certificate === undefined) return 'openssl is not installed'
  if (process.getuid?.() !== 0) return 'it installs Debian packages: run it as root'
  install(peerPackages.exporter)
  await using cleanUp = new AsyncDisposableStack()
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  cleanUp.defer(() => rmSync(folder, { recursive: true }))
  chmodSync(folder, 0o755)
  const settings = {
    NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem'),
    MAILSCOUT_ALLOW_TARGETS: '127.0.0.1',
    MAILSCOUT_NTP: 'off',
    MAILSCOUT_DNS: '127.0.0.1:1',
  }
  writeFileSync(settings.NODE_EXTRA_CA_CERTS, certificate.cert)
  const built = await builtProbe()
  const served = await startServe({ ...settings, DATA_DIR: withPreparedDatabase(join(folder, 'data')) })
  cleanUp.defer(async () => void (await served.stop()))
  await served.signIn()
  const probe: Program = {
    command: [join(built, 'release/bin/mailscout'), 'probe'],
    ready: 'probe ready',
    env: {
      ...settings,
      DATA_DIR: join(folder, 'probe'),
      MAILSCOUT_COORDINATORS: served.url.replace('http', 'ws'),
      MAILSCOUT_ENROLMENT_TOKEN: (await create(served, 'probes', { name: 'eu', region: 'eu' }))
        .enrolment_token,
    },
  }
  const peer = await prepareExporter(folder, settings.NODE_EXTRA_CA_CERTS)
  const programs = [
    probe,
    peer,
    { command: [process.execPath, '-e', 'console.log("ready"); process.stdin.resume()'], ready: 'ready' },
  ]
  const running: Started[] = []
  for (const program of programs) running.push(cleanUp.adopt(await start(program), stop))
  const ports = await Promise.all(Array.from({ length: monitors }, () => listen(certificate, cleanUp)))
  const allHavePassed = await addMonitors(served, ports)

  const samples = running.map((): number[] => [])
  for (const port of Array.from({ length: periods }, () => ports).flat()) {
    await Promise.all([peer.check(port), pause((periodS * 1000) / monitors)])
    for (const [index, started] of running.entries()) samples[index]?.push(residentMb(started))
  }
  await allHavePassed()
  await Promise.all(running.map(stop))
  const times: number[] = []
  for (const program of programs) times.push(await startMs(program))
  const sizes = [statSync(join(built, archiveName)).size / 1e6, packedMb(exporter), await nodeMb()]
  const memory = samples.map((all) => median(all.slice(-monitors)))
  return [
    rowOf('download', 'MB', sizes, 3),
    { ...rowOf('start', 'ms', times, 1000), runs: starts },
    rowOf('memory', 'MB', memory, 128),
  ]
}

function rowOf(
  what: string,
  unit: string,
  [ours = 0, ofExporter = 0, ofNode = 0]: number[],
  most: number,
): Row {
  const peers = `(exporter ${ofExporter.toFixed(1)}, empty Node ${ofNode.toFixed(1)})`
  return againstGoal(`probe-footprint ${what}`, ours, most, unit, peers)
}
