/**
 * `npm start`: runs a local demo with nothing to configure. It starts the coordinator with its embedded
 * database, three probes, two responders that act as mail servers, and a monitor with short intervals. Data
 * and keys are kept in DATA_DIR (./data), and the next start continues from there.
 */
import { constants, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { readDnsServers, SettingsReader } from '../common/config.ts'
import { requireAccess } from '../common/data-files.ts'
import { errorMessage } from '../common/errors.ts'
import { systemRuntime } from '../common/runtime.ts'
import { setAsideDamagedIdentity, usableIdentity } from '../probe/link/damaged-identity.ts'
import { type Api, createApi, patiently } from './api.ts'
import { type Child, startChild } from './child.ts'
import { startDemoDns } from './dns.ts'
import { tryPort } from './free-port.ts'
import { commands, runningDemo } from './process.ts'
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

const root = join(import.meta.dirname, '..')
const dataDir = resolve(process.env.DATA_DIR ?? join(root, 'data'))
const port = Number(process.env.PORT ?? 8080)
const host = process.env.HOST ?? '127.0.0.1'
const address = `http://localhost:${port}`
const pidFile = join(dataDir, 'trial.pid')
const commandFile = join(dataDir, 'trial.order')
const children: Child[] = []

let stopping = false
let claimed = false
let handleCommand = (_command: string): void => {}
process.on('SIGUSR2', () => handleCommand(readFileSync(commandFile, 'utf8')))
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => void stop(0))

try {
  await start()
} catch (error) {
  // If a child process exited, that is the cause, and it has already been printed.
  if (!stopping) console.error(`\n  Mailscout did not start: ${errorMessage(error)}\n`)
  await stop(1)
}

async function start(): Promise<void> {
  requireAccess(dataDir, ['.', 'logs', 'trial.json', 'trial.pid'], constants.R_OK | constants.W_OK)
  mkdirSync(dataDir, { recursive: true, mode: 0o755 })
  mkdirSync(join(dataDir, 'logs'), { recursive: true, mode: 0o700 })
  await claim()
  await tryPort(port, host).catch((error: unknown) => {
    throw new Error(
      `port ${port} cannot be used (${errorMessage(error)}).\n  Stop the program using it, or choose ` +
        `another: PORT=${port === 8081 ? 8082 : 8081} ${commands.start}`,
    )
  })
  const saved = readState(dataDir, tell)
  const kept = saved ?? (await newState())
  const state = { ...kept, operatorKey: process.env.MAILSCOUT_OPERATOR_KEY || kept.operatorKey }
  console.log('  starting the coordinator and its database …')
  await run('coordinator', ['coordinator/main.ts'], {
    PORT: String(port),
    HOST: host,
    DATA_DIR: join(dataDir, 'coordinator'),
    PUBLIC_URL: address,
    MAILSCOUT_OPERATOR_KEY: state.operatorKey,
    MAILSCOUT_REFERENCES: `scout@${demoDomains.reference}=127.0.0.1:${state.ports.reference}`,
    MAILSCOUT_OPERATOR_PHONE: '+61400000001',
    MAILSCOUT_TRIAL: 'on',
    MAILSCOUT_ALLOW_TARGETS: `127.0.0.0/8,::1,${process.env.MAILSCOUT_ALLOW_TARGETS ?? ''}`,
  }).ready('coordinator ready')
  const api = createApi(`http://127.0.0.1:${port}`, state.operatorKey, null)
  if (saved === undefined) {
    // If the file was lost, the monitor still tests the old port.
    const monitoredPort = (await whenReady(() => findMonitor(api)))?.target.port
    if (monitoredPort) kept.ports.customer = monitoredPort
    saveState(dataDir, kept)
  }
  const customer = await startMailSystems(api, state)
  const dns = await startDemoDns(readDnsServers(new SettingsReader(process.env)))
  const started = await Promise.all(demoRegions.map((region) => startProbe(api, region, state, dns)))
  const monitorId = await whenReady(() =>
    setUpMonitor(api, { host: '127.0.0.1', port: state.ports.customer ?? 0 }),
  )
  controlCustomer(customer)
  greet(
    state,
    demoRegions.filter((_, at) => started[at]),
    await whenReady(() => setUpStatusPage(api, monitorId)),
  )
}

function tell(sentence: string): void {
  console.log(`  ${sentence}`)
}

function whenReady<T>(step: () => Promise<T>): Promise<T> {
  return patiently(step, systemRuntime, (reason) => {
    if (!stopping) tell(`waiting for the coordinator: ${reason}`)
  })
}

async function startMailSystems(api: Api, state: DemoState): Promise<Child> {
  const responder = await whenReady(() =>
    responderConfig(api, (region) => `127.0.0.1:${state.ports[region]}`),
  )
  const [customer, reference] = await Promise.all(
    (['customer', 'reference'] as const).map(async (system) => {
      const config = { ...responder, state_dir: join(dataDir, system) }
      const path = join(dataDir, `${system}.json`)
      writeFileSync(path, JSON.stringify(config, null, 2))
      const child = run(
        system,
        ['responder/main.ts', 'sink', '--listen', `127.0.0.1:${state.ports[system]}`],
        { MAILSCOUT_RESPONDER_CONFIG: path },
      )
      await child.ready('listening')
      return child
    }),
  )
  if (customer === undefined || reference === undefined) throw new Error('the mail servers did not start')
  return customer
}

/** Returns false if the probe was retired, because the coordinator would always reject it. */
async function startProbe(api: Api, region: DemoRegion, state: DemoState, dns: string): Promise<boolean> {
  const folder = join(dataDir, `probe-${region}`)
  for (const sentence of setAsideDamagedIdentity(folder)) tell(sentence)
  const hasIdentity = usableIdentity(folder) !== undefined
  const { retired, token } = await whenReady(() => setUpProbe(api, region, hasIdentity))
  if (retired) {
    console.log(
      `  The probe demo-${region} was retired, so it is not started. To start over, delete ${dataDir}.`,
    )
    return false
  }
  await run(`probe-${region}`, ['probe/main.ts'], {
    DATA_DIR: folder,
    // PORT is meant for the coordinator, so the probes must not inherit it.
    PORT: '',
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}/probe`,
    MAILSCOUT_RETURN_ADDRESS: returnAddress(region),
    MAILSCOUT_INBOX: `smtp://127.0.0.1:${state.ports[region]}`,
    MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
    MAILSCOUT_DNS: dns,
    MAILSCOUT_NTP: 'off',
    ...(token === null ? {} : { MAILSCOUT_ENROLMENT_TOKEN: token }),
  }).ready('probe ready')
  return true
}

/** Starts a child process. If it exits unexpectedly, the whole demo stops. */
function run(name: string, args: string[], environment: Record<string, string>): Child {
  const child = startChild({ name, args, environment, root, logFile: join(dataDir, 'logs', `${name}.log`) })
  children.push(child)
  void child.ended.then((how) => {
    if (stopping || child.stoppedOnPurpose()) return
    console.error(
      `\n  ${name} has exited (${how}). The last lines of its log, ` +
        `${child.logFile}:\n\n${child.lastLines()}\n`,
    )
    void stop(1, `${name} has exited (${how})`)
  })
  return child
}

/** Handles `npm run trial:break` and `trial:mend`, which write their command to a file and send a signal. */
function controlCustomer(customer: Child): void {
  handleCommand = (command) => {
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

function greet(state: DemoState, regions: readonly DemoRegion[], statusUrl: string): void {
  // The other commands find the demo by its data folder.
  const dataDirPrefix = process.env.DATA_DIR === undefined ? '' : `DATA_DIR='${dataDir}' `
  console.log(`
  Mailscout is running.

    Dashboard       ${address}/#key=${encodeURIComponent(state.operatorKey)}
    Status page     ${statusUrl}
    API reference   ${address}/docs
    Operator's key  ${state.operatorKey}
    Logs            ${join(dataDir, 'logs')}

  Every 10 s each probe (${regions.join(', ')}) sends a test message to scout@${demoDomains.customer}
  and waits for the reply.

    Break the customer's mail    ${dataDirPrefix}${commands.break}
    Restore it                   ${dataDirPrefix}${commands.mend}

  When two locations confirm an outage, the SMS alert appears here. Ctrl-C stops everything.
  To get it as a push message too, add an ntfy method under Alerting > Contacts > Night shift.

  To monitor your own mail, stop the demo and run: ${commands.serve}
`)
}

/** `because` is printed last, just above the prompt, since a log excerpt may have filled the screen. */
async function stop(code: number, because?: string): Promise<void> {
  if (stopping) return
  stopping = true
  // Stop the coordinator last, so that the probes can still deliver their results.
  const [coordinator, ...others] = children
  await Promise.all(others.map((child) => child.stop()))
  await coordinator?.stop()
  if (claimed) rmSync(pidFile, { force: true })
  if (because !== undefined)
    console.error(`  Everything has stopped, because ${because}. The data is kept.\n`)
  process.exit(code)
}

/** Only one demo at a time may use the data. */
async function claim(): Promise<void> {
  const pid = await runningDemo(pidFile)
  if (pid !== undefined)
    throw new Error(`it is already running with the data in ${dataDir}, as process ${pid}`)
  writeFileSync(pidFile, String(process.pid))
  claimed = true
}
