/**
 * `smtp`, `starttls`, `imap`, `imaps`, `pop3`: CPU time per service check and checks per second, compared
 * with the Prometheus blackbox exporter. Both take turns running the same dialogues with the same Postfix and
 * Dovecot. Our checks are bundled and started like the probe's archive.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { errorMessage } from '../../../common/errors.ts'
import { allocatorSettings } from '../../../common/host/allocator.ts'
import { probeFlags } from '../../../common/host/probe-flags.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import { bundleOptions } from '../../../scripts/bundle-options.ts'
import { install } from '../../installations/system/lab/install.ts'
import { Lab, removeLeftovers, removeRun } from '../../installations/system/lab/lab.ts'
import { awaitPort, mustRunInside, type Program } from '../../installations/system/lab/processes.ts'
import type { CheckOrder } from './inside/check-service.ts'
import type { Measured, Round } from './inside/rounds.ts'
import { exporter, peerPackages } from './peers.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'

const exporterPort = 9115
const rounds = sized(5, 1)
const round: Round = sized({ count: 1000, concurrency: 64 }, { count: 4, concurrency: 2 })
const warmUp = round
/** Clock ticks a second in /proc/PID/stat: 100 on every Linux that Node runs on. */
const ticksPerSecond = 100

type Service = Pick<TestPlan, 'kind'> & {
  port: number
  tls: string
  /** The same dialogue for the exporter's module, line by line. */
  dialogue: readonly string[]
  implicitTls?: true
  /** The goal, as a share of the exporter's CPU time. */
  cpuShare?: number
}

const ehlo = ['send: "EHLO eu.probe.test\\r"', 'expect: "^250 "']
const services: Record<string, Service> = {
  smtp: {
    kind: 'smtp',
    port: 25,
    tls: 'none',
    dialogue: ['expect: "^220 "', ...ehlo, 'send: "QUIT\\r"'],
    cpuShare: 0.5,
  },
  starttls: {
    kind: 'smtp',
    port: 25,
    tls: 'required',
    dialogue: [
      'expect: "^220 "',
      ...ehlo,
      'send: "STARTTLS\\r"',
      'expect: "^220 "',
      'starttls: true',
      ...ehlo,
      'send: "QUIT\\r"',
    ],
  },
  imap: {
    kind: 'imap',
    port: 143,
    tls: 'none',
    dialogue: ['expect: "^[*] OK"', 'send: "z LOGOUT\\r"'],
  },
  imaps: {
    kind: 'imap',
    port: 993,
    tls: 'implicit',
    dialogue: ['expect: "^[*] OK"', 'send: "z LOGOUT\\r"'],
    implicitTls: true,
    cpuShare: 0.7,
  },
  pop3: { kind: 'pop3', port: 110, tls: 'none', dialogue: ['expect: "^[+]OK"', 'send: "QUIT\\r"'] },
}

/** One benchmark per service. They share a lab, which is removed when the process exits. */
export const serviceBenches: Record<string, () => Promise<Row[] | string>> = Object.fromEntries(
  Object.entries(services).map(([name, service]) => [name, () => bench(name, service)]),
)

type Ground = { lab: Lab; exporter: Program }
let ground: Promise<Ground | string> | undefined

async function bench(name: string, service: Service): Promise<Row[] | string> {
  ground ??= prepare()
  const prepared = await ground
  return typeof prepared === 'string' ? prepared : await measure(name, service, prepared)
}

async function prepare(): Promise<Ground | string> {
  if (process.getuid?.() !== 0)
    return 'it makes network namespaces and installs Debian packages: run it as root'
  if (!existsSync('/usr/bin/apt-get')) return 'it needs Debian packages'
  try {
    install(peerPackages.exporter)
  } catch (error) {
    return errorMessage(error)
  }
  removeLeftovers()
  const runId = String(process.pid)
  removeRun(runId)
  process.once('exit', () => removeRun(runId))
  const lab = new Lab(runId)
  await lab.dovecot.configure(dovecotSettings)
  await lab.start()
  const entryPoints = [join(import.meta.dirname, 'inside/check-service.ts')]
  await build({ ...bundleOptions, entryPoints, outdir: lab.directory, outExtension: { '.js': '.mjs' } })
  return { lab, exporter: await startExporter(lab) }
}

/**
 * Enables plaintext ports and reuses processes across connections, because the server is not being measured.
 */
const dovecotSettings = `protocols = imap pop3
service imap-login {
  service_count = 0
  inet_listener imap {
    port = 143
  }
}
service pop3-login {
  service_count = 0
}
`

async function startExporter(lab: Lab): Promise<Program> {
  const at = lab.host('eu')
  const file = join(lab.directory, 'exporter.yml')
  writeFileSync(file, exporterSettings(lab.authority.certificateFile))
  const command = [exporter, `--config.file=${file}`, `--web.listen-address=127.0.0.1:${exporterPort}`]
  const program = lab.programs.start({ name: 'exporter', at, command: [...command, '--log.level=error'] })
  await awaitPort(at, exporterPort)
  return program
}

const exporterSettings = (authorityFile: string): string =>
  `modules:\n${Object.entries(services)
    .map(
      ([name, { dialogue, implicitTls }]) => `  ${name}:
    prober: tcp
    timeout: 10s
    tcp:
      preferred_ip_protocol: ip4
      tls: ${implicitTls ?? false}
      tls_config:
        ca_file: ${authorityFile}
      query_response:
${dialogue.map((line) => `      - ${line}`).join('\n')}
`,
    )
    .join('')}`

async function measure(name: string, service: Service, { lab, exporter }: Ground): Promise<Row[]> {
  const ours: Measured[] = []
  const theirs: Measured[] = []
  await askExporter(name, service, lab, exporter)
  for (let turn = 0; turn < rounds; turn++) {
    ours.push(await checkOurselves(service, lab))
    theirs.push(await askExporter(name, service, lab, exporter))
  }
  console.error(`${name}: load average ${loadavg()[0]?.toFixed(1)}`)
  const row = (
    title: string,
    unit: string,
    read: (measured: Measured) => number,
    isLessBetter: boolean,
  ): Row => {
    const our = median(ours.map(read))
    const floor = median(theirs.map(read))
    const ratio = our / floor
    const { cpuShare = 1 } = service
    return {
      row: title,
      ours: our,
      floor,
      ratio,
      goal: isLessBetter ? `below ${cpuShare} times it` : 'above it',
      met: isLessBetter ? ratio < cpuShare : ratio > 1,
      unit,
      runs: rounds,
    }
  }
  return [
    row(name, 'ms CPU', ({ cpuMs }) => cpuMs, true),
    row(`${name} rate`, 'a second', ({ perSecond }) => perSecond, false),
  ]
}

async function checkOurselves({ kind, port, tls }: Service, lab: Lab): Promise<Measured> {
  const target = { host: lab.returns.hostname, port, tls }
  const order = { plan: { kind, target } as unknown as TestPlan, warmUp, round } satisfies CheckOrder
  return await measured(lab, ...probeFlags, join(lab.directory, 'check-service.mjs'), JSON.stringify(order))
}

/** Counts only the exporter's CPU time, not its client's. */
async function askExporter(name: string, { port }: Service, lab: Lab, exporter: Program): Promise<Measured> {
  const target = encodeURIComponent(`${lab.returns.hostname}:${port}`)
  const url = `http://127.0.0.1:${exporterPort}/probe?module=${name}&target=${target}`
  const before = cpuMsOf(exporter.pid)
  const { perSecond } = await measured(
    lab,
    join(import.meta.dirname, 'inside/ask-exporter.ts'),
    url,
    JSON.stringify(round),
  )
  return { perSecond, cpuMs: (cpuMsOf(exporter.pid) - before) / round.count }
}

async function measured(lab: Lab, ...args: string[]): Promise<Measured> {
  const command = [process.execPath, ...args]
  const env = { ...allocatorSettings, NODE_EXTRA_CA_CERTS: lab.authority.certificateFile }
  return JSON.parse(await mustRunInside(lab.host('eu'), command, { env, timeoutMs: 300_000 })) as Measured
}

/** User and system time of a process so far. */
function cpuMsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  // Fields 14 and 15. The second field, the name in brackets, may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return ((Number(fields[11]) + Number(fields[12])) * 1000) / ticksPerSecond
}
