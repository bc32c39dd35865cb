/**
 * The processes of the demo: a coordinator, three probes, and two responders that act as mail servers. Data
 * and keys are kept in `dataDir`, and the next start continues from there.
 */
import { constants, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readDnsServers, SettingsReader } from '../common/config.ts'
import { requireAccess } from '../common/data-files.ts'
import { errorMessage } from '../common/errors.ts'
import { systemRuntime } from '../common/runtime.ts'
import { setAsideDamagedIdentity, usableIdentity } from '../probe/link/damaged-identity.ts'
import { type Api, createApi, patiently } from './api.ts'
import { type Child, startChild } from './child.ts'
import { startDemoDns } from './dns.ts'
import { tryPort } from './free-port.ts'
import { runningDemo } from './process.ts'
import {
  type DemoRegion,
  demoDomains,
  demoRegions,
  findMonitor,
  responderConfig,
  returnAddress,
  setUpMonitor,
  setUpProbe,
  setUpStatusPage,
} from './setup.ts'
import { type DemoState, newState, readState, saveState } from './state.ts'

export type DemoOptions = {
  dataDir: string
  /** Called when a process exits without being asked to. */
  onExit(part: Part, how: string): void
  onLog?(name: string, line: string): void
}

/** `program`: the top-level folder of its code. */
export type Part = { name: string; program: keyof typeof programs; child: Child }

export type CoordinatorSettings = { PORT: string; HOST: string; PUBLIC_URL: string; DATABASE_URL?: string }

/** `regions`: those whose probe runs. */
export type Started = {
  api: Api
  state: DemoState
  regions: DemoRegion[]
  monitorId: string
  statusUrl: string
}

const root = join(import.meta.dirname, '..')
/** The paths are written out, because the package's build changes their extension. */
export const programs = {
  coordinator: { main: 'coordinator/main.ts', readyLine: 'coordinator ready' },
  probe: { main: 'probe/main.ts', readyLine: 'probe ready' },
  responder: { main: 'responder/main.ts', readyLine: 'listening' },
}

const tell = (sentence: string): void => console.log(`  ${sentence}`)

export class Demo {
  readonly parts: Part[] = []
  readonly #options: DemoOptions
  readonly #pidFile: string
  #isClaimed = false
  #isStopping = false
  #customer: Child | undefined

  constructor(options: DemoOptions) {
    this.#options = options
    this.#pidFile = join(options.dataDir, 'trial.pid')
  }

  /** Only one demo at a time may use the data and the port. `command` is what the user has typed. */
  async claim(port: number, host: string, command: string): Promise<void> {
    const { dataDir } = this.#options
    requireAccess(dataDir, ['.', 'logs', 'trial.json', 'trial.pid'], constants.R_OK | constants.W_OK)
    mkdirSync(dataDir, { recursive: true, mode: 0o755 })
    mkdirSync(join(dataDir, 'logs'), { recursive: true, mode: 0o700 })
    const pid = await runningDemo(this.#pidFile)
    if (pid !== undefined)
      throw new Error(`it is already running with the data in ${dataDir}, as process ${pid}`)
    // `npm run trial:break` and `trial:mend` write their command to a file and send this signal.
    process.on('SIGUSR2', () => this.#obey(readFileSync(join(dataDir, 'trial.order'), 'utf8')))
    writeFileSync(this.#pidFile, String(process.pid))
    this.#isClaimed = true
    await tryPort(port, host).catch((error: unknown) => {
      throw new Error(
        `port ${port} cannot be used (${errorMessage(error)}).\n  Stop the program using it, or choose ` +
          `another: PORT=${port === 8081 ? 8082 : 8081} ${command}`,
      )
    })
  }

  async start(settings: CoordinatorSettings): Promise<Started> {
    const { dataDir } = this.#options
    const saved = readState(dataDir, tell)
    const kept = saved ?? (await newState())
    const state = { ...kept, operatorKey: process.env.MAILSCOUT_OPERATOR_KEY || kept.operatorKey }
    tell('starting the coordinator and its database …')
    await this.#run('coordinator', 'coordinator', [], {
      ...settings,
      DATA_DIR: join(dataDir, 'coordinator'),
      MAILSCOUT_OPERATOR_KEY: state.operatorKey,
      MAILSCOUT_REFERENCES: `scout@${demoDomains.reference}=127.0.0.1:${state.ports.reference}`,
      MAILSCOUT_OPERATOR_PHONE: '+61400000001',
      MAILSCOUT_TRIAL: 'on',
      MAILSCOUT_ALLOW_TARGETS: `127.0.0.0/8,::1,${process.env.MAILSCOUT_ALLOW_TARGETS ?? ''}`,
    })
    const api = createApi(`http://127.0.0.1:${settings.PORT}`, state.operatorKey, null)
    if (saved === undefined) {
      // If the file was lost, the monitor still tests the old port.
      const monitoredPort = (await this.#whenReady(() => findMonitor(api)))?.target.port
      if (monitoredPort) kept.ports.customer = monitoredPort
      saveState(dataDir, kept)
    }
    const [customer] = await this.#startMailSystems(api, state)
    const dns = await startDemoDns(readDnsServers(new SettingsReader(process.env)))
    const link = { MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${settings.PORT}/probe`, MAILSCOUT_DNS: dns }
    const runs = await Promise.all(demoRegions.map((region) => this.#startProbe(api, region, state, link)))
    const server = { host: '127.0.0.1', port: state.ports.customer ?? 0 }
    const monitorId = await this.#whenReady(() => setUpMonitor(api, server))
    this.#customer = customer
    const statusUrl = await this.#whenReady(() => setUpStatusPage(api, monitorId))
    return { api, state, regions: demoRegions.filter((_, at) => runs[at]), monitorId, statusUrl }
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    // Stop the coordinator last, so that the probes can still deliver their results.
    const [coordinator, ...others] = this.parts
    await Promise.all(others.map(({ child }) => child.stop()))
    await coordinator?.child.stop()
    if (this.#isClaimed) rmSync(this.#pidFile, { force: true })
  }

  #whenReady<T>(step: () => Promise<T>): Promise<T> {
    return patiently(step, systemRuntime, (reason) => {
      if (!this.#isStopping) tell(`waiting for the coordinator: ${reason}`)
    })
  }

  /** The customer's, and the reference server. */
  async #startMailSystems(api: Api, { ports }: DemoState): Promise<Child[]> {
    const { dataDir } = this.#options
    const responder = await this.#whenReady(() =>
      responderConfig(api, (region) => `127.0.0.1:${ports[region]}`),
    )
    return await Promise.all(
      ['customer', 'reference'].map(async (system) => {
        const path = join(dataDir, `${system}.json`)
        writeFileSync(path, JSON.stringify({ ...responder, state_dir: join(dataDir, system) }, null, 2))
        const args = ['sink', '--listen', `127.0.0.1:${ports[system]}`]
        return await this.#run(system, 'responder', args, { MAILSCOUT_RESPONDER_CONFIG: path })
      }),
    )
  }

  /** Returns false if the probe was retired, because the coordinator would always reject it. */
  async #startProbe(api: Api, region: DemoRegion, { ports }: DemoState, link: object): Promise<boolean> {
    const { dataDir } = this.#options
    const folder = join(dataDir, `probe-${region}`)
    for (const sentence of setAsideDamagedIdentity(folder)) tell(sentence)
    const hasIdentity = usableIdentity(folder) !== undefined
    const { retired, token } = await this.#whenReady(() => setUpProbe(api, region, hasIdentity))
    if (retired) {
      tell(`The probe demo-${region} was retired, so it is not started. To start over, delete ${dataDir}.`)
      return false
    }
    await this.#run(`probe-${region}`, 'probe', [], {
      ...link,
      DATA_DIR: folder,
      // PORT is meant for the coordinator, so the probes must not inherit it.
      PORT: '',
      MAILSCOUT_RETURN_ADDRESS: returnAddress(region),
      MAILSCOUT_INBOX: `smtp://127.0.0.1:${ports[region]}`,
      MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
      MAILSCOUT_NTP: 'off',
      ...(token === null ? {} : { MAILSCOUT_ENROLMENT_TOKEN: token }),
    })
    return true
  }

  /** Resolves once the process is ready. */
  async #run(
    name: string,
    program: Part['program'],
    args: string[],
    environment: Record<string, string>,
  ): Promise<Child> {
    const { dataDir, onExit, onLog } = this.#options
    const child: Child = startChild({
      name,
      args: [programs[program].main, ...args],
      environment,
      root,
      logFile: join(dataDir, 'logs', `${name}.log`),
      onLog: (line) => onLog?.(name, line),
      onExit: (how) => {
        if (!this.#isStopping) onExit({ name, program, child }, how)
      },
    })
    this.parts.push({ name, program, child })
    await child.ready(programs[program].readyLine)
    return child
  }

  #obey(command: string): void {
    const customer = this.#customer
    if (customer === undefined) return
    if (command === 'break' && !customer.stoppedOnPurpose()) {
      console.log(
        "\n  The customer's mail server has been stopped. An incident should open in about half a " +
          'minute.\n  If one is already open, it continues without a new alert.',
      )
      void customer.stop()
    }
    if (command === 'mend' && customer.stoppedOnPurpose()) {
      console.log(
        "\n  The customer's mail server is running again. The incident should resolve within seconds.\n " +
          ' After a second outage within an hour, that takes 30 to 60 minutes.',
      )
      customer.restart()
    }
  }
}
