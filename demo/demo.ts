/**
 * The parts of the demo: a coordinator behind the demo bar, three probes, and mail servers with responders.
 * Data and keys are kept in `dataDir`, and the next start continues from there.
 */
import { constants, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readDnsServers, SettingsReader } from '../common/config.ts'
import { requireAccess } from '../common/data-files.ts'
import { errorMessage } from '../common/errors.ts'
import { silentLogger } from '../common/log.ts'
import { systemRuntime } from '../common/runtime.ts'
import { runningConnection } from '../coordinator/store/embedded/embedded.ts'
import { setAsideDamagedIdentity, usableIdentity } from '../probe/link/damaged-identity.ts'
import { type Api, createApi, patiently } from './api.ts'
import { Controls } from './bar/controls.ts'
import { type Switches, stoppedRegion } from './bar/faults.ts'
import { startFront } from './bar/front.ts'
import { type Child, startChild } from './child.ts'
import { startDemoDns } from './dns.ts'
import { freePort, tryPort } from './free-port.ts'
import { loadDemoKey } from './mail/dkim.ts'
import { startMailSystems } from './mail/mail-systems.ts'
import { runningDemo } from './process.ts'
import { addSamples } from './samples/add-samples.ts'
import { completeMailPath, setUpSampleMonitors } from './samples/monitors.ts'
import { addSecondStep } from './samples/second-step.ts'
import {
  type DemoRegion,
  demoDomains,
  demoRegions,
  findMonitor,
  type Monitor,
  regionNames,
  responderConfig,
  returnAddress,
  setUpMonitor,
  setUpProbe,
  setUpStatusPage,
} from './setup.ts'
import { type DemoState, newState, readState, saveState } from './state.ts'
import { createSwitch, type Switch } from './switch.ts'

export type DemoOptions = {
  dataDir: string
  /** Called when a process exits without being asked to. */
  onExit(part: Part, how: string): void
  onLog?(name: string, line: string): void
}

/** `program`: the top-level folder of its code. */
export type Part = { name: string; program: keyof typeof programs; child: Child }

export type CoordinatorSettings = { PORT: string; HOST: string; PUBLIC_URL: string; DATABASE_URL?: string }

/**
 * `regions`: those whose probe runs. `addSamples`: the rest of the start, which the first round trip need not
 * wait for.
 */
export type Started = {
  state: DemoState
  regions: DemoRegion[]
  statusUrl: string
  addSamples(): Promise<void>
}

const root = join(import.meta.dirname, '..')
/** The paths are written out, because the package's build changes their extension. */
export const programs = {
  coordinator: { main: 'coordinator/main.ts', readyLine: 'coordinator ready' },
  probe: { main: 'probe/main.ts', readyLine: 'probe ready' },
  responder: { main: 'responder/main.ts', readyLine: 'listening' },
}

/** The 10 minutes of a real installation would be too long for a button. */
const lossWaitS = 10

const tell = (sentence: string): void => console.log(`  ${sentence}`)

export class Demo {
  readonly parts: Part[] = []
  readonly #options: DemoOptions
  readonly #pidFile: string
  #isClaimed = false
  #isStopping = false
  readonly #switches: Switches = {}
  readonly #stops: (() => unknown)[] = []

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
    process.on('SIGUSR2', () => {
      const order = readFileSync(join(dataDir, 'trial.order'), 'utf8')
      if (order === 'break' || order === 'mend') void this.#switches.stopped?.set(order === 'break')
    })
    writeFileSync(this.#pidFile, String(process.pid))
    this.#isClaimed = true
    await tryPort(port, host).catch((error: unknown) => {
      throw new Error(
        `port ${port} cannot be used (${errorMessage(error)}).\n  Stop the program using it, or choose ` +
          `another: PORT=${port === 8081 ? 8082 : 8081} ${command}`,
      )
    })
  }

  async start({ PORT, HOST, ...settings }: CoordinatorSettings): Promise<Started> {
    const { dataDir } = this.#options
    const startedMs = systemRuntime.wallMs()
    const saved = readState(dataDir, tell)
    const kept = saved ?? (await newState())
    const state = { ...kept, operatorKey: process.env.MAILSCOUT_OPERATOR_KEY || kept.operatorKey }
    const coordinatorPort = await freePort()
    const apiUrl = `http://127.0.0.1:${coordinatorPort}`
    const api = createApi(apiUrl, state.operatorKey, null)
    const controls = new Controls({ api, apiUrl, publicUrl: settings.PUBLIC_URL })
    this.#stops.push(await startFront({ port: Number(PORT), host: HOST, coordinatorPort, controls }))
    const dkim = await loadDemoKey(dataDir)
    const dns = await startDemoDns(readDnsServers(new SettingsReader(process.env)), dkim)
    tell(`${saved === undefined ? 'creating' : 'starting'} the database, and starting the coordinator …`)
    const environment = {
      ...settings,
      PORT: String(coordinatorPort),
      HOST: '127.0.0.1',
      DATA_DIR: join(dataDir, 'coordinator'),
      MAILSCOUT_DNS: dns,
      MAILSCOUT_OPERATOR_KEY: state.operatorKey,
      MAILSCOUT_REFERENCES: `scout@${demoDomains.reference}=127.0.0.1:${state.ports.reference}`,
      MAILSCOUT_OPERATOR_PHONE: '+61400000001',
      MAILSCOUT_TRIAL: 'on',
      MAILSCOUT_LOSS_WAIT_S: String(lossWaitS),
      MAILSCOUT_ALLOW_TARGETS: `127.0.0.0/8,::1,${process.env.MAILSCOUT_ALLOW_TARGETS ?? ''}`,
    }
    await this.#run('coordinator', 'coordinator', [], environment, (line) => {
      console.log(line)
      controls.printed.read(line, systemRuntime.wallMs())
    })
    if (saved === undefined) {
      // If the file was lost, the monitor still tests the old port.
      const monitoredPort = (await this.#whenReady(() => findMonitor(api)))?.target.port
      if (monitoredPort) kept.ports.customer = monitoredPort
      saveState(dataDir, kept)
    }
    tell('starting the mail servers and three probes …')
    const hosting = { api, apiUrl, dataDir, ports: state.ports, dkim }
    // Before the probes, which after a restart test at once.
    const mail = await this.#whenReady(() => startMailSystems(hosting))
    this.#stops.push(mail.stop)
    const link = { MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${coordinatorPort}/probe`, MAILSCOUT_DNS: dns }
    const [[customer], probes] = await Promise.all([
      this.#startResponders(api, state, mail.outgoingPort),
      Promise.all(demoRegions.map((region) => this.#startProbe(api, region, state, link))),
    ])
    const server = { host: '127.0.0.1', port: state.ports.customer ?? 0 }
    const monitorId = await this.#whenReady(() => setUpMonitor(api, server))
    const probe = probes[demoRegions.indexOf(stoppedRegion)]
    if (customer) this.#switches.stopped = switchOf(customer, serverNotes)
    if (probe) this.#switches.probe = switchOf(probe)
    const statusUrl = await this.#whenReady(() => setUpStatusPage(api, monitorId))

    const add = async () => {
      const first = await this.#whenReady(() => api.get<Monitor>(`/v1/monitors/${monitorId}`))
      await this.#whenReady(() => setUpSampleMonitors(api, first, mail.servers))
      await this.#whenReady(() => completeMailPath(api, mail.clientPorts))
      await this.#whenReady(() => addSecondStep(api, first))
      await this.#whenReady(() => mail.startReporter(first.customer_id))
      await addSamples(await this.#findDatabase(settings.DATABASE_URL), startedMs)
    }
    const warn = (error: unknown) => {
      if (!this.#isStopping) tell(`The sample data could not be added: ${errorMessage(error)}`)
    }
    return {
      state,
      regions: demoRegions.filter((_, at) => probes[at]),
      statusUrl,
      addSamples: async () => {
        await add().catch(warn)
        controls.monitorId = monitorId
        controls.switches = { ...this.#switches, ...mail.switches }
      },
    }
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    // Stop the coordinator last, so that the probes can still deliver their results.
    const [coordinator, ...others] = this.parts
    await Promise.all(others.map(({ child }) => child.stop()))
    await Promise.all(this.#stops.map((stop) => stop()))
    await coordinator?.child.stop()
    if (this.#isClaimed) rmSync(this.#pidFile, { force: true })
  }

  #whenReady<T>(step: () => Promise<T>): Promise<T> {
    return patiently(step, systemRuntime, (reason) => {
      if (!this.#isStopping) tell(`waiting for the coordinator: ${reason}`)
    })
  }

  async #findDatabase(url = process.env.DATABASE_URL?.trim()) {
    const dataDir = join(this.#options.dataDir, 'coordinator')
    return url || (await runningConnection({ dataDir, logger: silentLogger, runtime: systemRuntime }))
  }

  /** The first customer's, and the reference server, which also replies for the other domains. */
  async #startResponders(api: Api, { ports }: DemoState, outgoingPort: number): Promise<Child[]> {
    const { dataDir } = this.#options
    const responder = await this.#whenReady(() => responderConfig(api, () => `127.0.0.1:${outgoingPort}`))
    return await Promise.all(
      ['customer', 'reference'].map(async (system) => {
        const path = join(dataDir, `${system}.json`)
        writeFileSync(path, JSON.stringify({ ...responder, state_dir: join(dataDir, system) }, null, 2))
        const args = ['sink', '--listen', `127.0.0.1:${ports[system]}`]
        return await this.#run(system, 'responder', args, { MAILSCOUT_RESPONDER_CONFIG: path })
      }),
    )
  }

  /** Returns null if the probe was retired, because the coordinator would always reject it. */
  async #startProbe(api: Api, region: DemoRegion, { ports }: DemoState, link: object): Promise<Child | null> {
    const { dataDir } = this.#options
    const folder = join(dataDir, `probe-${region}`)
    for (const sentence of setAsideDamagedIdentity(folder)) tell(sentence)
    const regionName = regionNames[region]
    const hasIdentity = usableIdentity(folder) !== undefined
    const { retired, token } = await this.#whenReady(() =>
      setUpProbe(api, region, { hasIdentity, regionName }),
    )
    if (retired) {
      tell(`The probe in ${regionName} was retired, so it is not started. To start over, delete ${dataDir}.`)
      return null
    }
    return await this.#run(`probe-${region}`, 'probe', [], {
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
  }

  /** Resolves once the process is ready. */
  async #run(
    name: string,
    program: Part['program'],
    args: string[],
    environment: Record<string, string>,
    show: (line: string) => void = console.log,
  ): Promise<Child> {
    const { dataDir, onExit, onLog } = this.#options
    const child: Child = startChild({
      name,
      args: [programs[program].main, ...args],
      environment,
      root,
      show,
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
}

/** Stops and starts a process. `notes` are printed when it does. */
const switchOf = (child: Child, notes?: typeof serverNotes): Switch =>
  createSwitch((isBroken) => {
    if (notes !== undefined) console.log(isBroken ? notes.stopped : notes.started)
    return isBroken ? child.stop() : child.restart()
  })

const serverNotes = {
  stopped:
    "\n  The customer's mail server has been stopped. An incident should open in about half a " +
    'minute.\n  If one is already open, it continues without a new alert.',
  started:
    "\n  The customer's mail server is running again. The incident should resolve within seconds.\n " +
    ' After a third outage within an hour, the recovery notification waits for 15 minutes.',
}
