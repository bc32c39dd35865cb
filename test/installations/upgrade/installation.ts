/** The demo's processes. Each can be replaced, on the same data, by that of the source tree at `root`. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createApi } from '../../../demo/api.ts'
import { type Child, startChild } from '../../../demo/child.ts'
import { demoDomains, demoRegions, responderConfig, returnAddress, setUpProbe } from '../../../demo/setup.ts'
import { patienceMs } from '../../support/patience.ts'

type Environment = Record<string, string>

/** All ports are free in a new network namespace. */
export const ports = { coordinator: 8080, customer: 2501, reference: 2502, eu: 2511, us: 2512, ap: 2513 }
const addressOf = (name: keyof typeof ports) => `127.0.0.1:${ports[name]}`
export const url = `http://${addressOf('coordinator')}`
export const operatorKey = 'the-operator-key-of-the-upgrade-test'
export const api = createApi(url, operatorKey, patienceMs)

export function createInstallation(folder: string, dns: string) {
  const children = new Map<string, Child>()
  const printed: string[] = []
  const show = (line: string) => printed.push(line)
  const stop = async (name: string) => await children.get(name)?.stop()

  async function start(name: string, root: string, args: string[], ready: string, environment: Environment) {
    await stop(name)
    const child = startChild({ name, root, args, environment, show, logFile: join(folder, `${name}.log`) })
    children.set(name, child)
    await child.ready(ready).catch((cause: unknown) => {
      throw new Error(child.lastLines(), { cause })
    })
  }

  return {
    stop,
    stopAll: () => Promise.all([...children.keys()].map(stop)),

    /** The first word of each SMS to the demo's contact, as the console gateway printed it. */
    alerts: () => [...printed.join('\n').matchAll(/\+61400000000 .*\n│ (\w+)/g)].map(([, word]) => word),

    /** The text of each MAILSCOUT FAULT that the console gateway printed. */
    faults: () =>
      printed
        .join('\n')
        .replaceAll('\n│', '')
        .match(/MAILSCOUT FAULT (?!OVER).*/g) ?? [],

    command: (root: string, args: string[], env: Environment) =>
      promisify(execFile)(process.execPath, ['bin/cli.ts', ...args], {
        cwd: root,
        env: { ...process.env, ...env },
      }),

    startCoordinator: (root: string, dataDir: string, settings: Environment = {}) =>
      start('coordinator', root, ['coordinator/main.ts'], 'coordinator ready', {
        DATA_DIR: dataDir,
        HOST: '127.0.0.1',
        PORT: String(ports.coordinator),
        PUBLIC_URL: url,
        MAILSCOUT_OPERATOR_KEY: operatorKey,
        MAILSCOUT_TRIAL: 'on',
        MAILSCOUT_OPERATOR_PHONE: '+61400000001',
        MAILSCOUT_REFERENCES: `scout@${demoDomains.reference}=${addressOf('reference')}`,
        MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
        ...settings,
      }),

    /** Separate from the start, so that a restarted responder still trusts only the original root key. */
    async configureResponders() {
      const config = await responderConfig(api, addressOf)
      for (const state_dir of [join(folder, 'customer'), join(folder, 'reference')])
        writeFileSync(`${state_dir}.json`, JSON.stringify({ ...config, state_dir }))
    },

    startResponder: (root: string, name: 'customer' | 'reference') =>
      start(name, root, ['responder/main.ts', 'sink', '--listen', addressOf(name)], 'listening', {
        MAILSCOUT_RESPONDER_CONFIG: join(folder, `${name}.json`),
      }),

    async startProbes(root: string, { enroll = false } = {}) {
      for (const region of demoRegions) {
        const token = enroll && (await setUpProbe(api, region)).token
        await start(region, root, ['probe/main.ts'], 'probe ready', {
          DATA_DIR: join(folder, region),
          MAILSCOUT_COORDINATORS: `ws://${addressOf('coordinator')}/probe`,
          MAILSCOUT_RETURN_ADDRESS: returnAddress(region),
          MAILSCOUT_INBOX: `smtp://${addressOf(region)}`,
          MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
          MAILSCOUT_DNS: dns,
          MAILSCOUT_NTP: 'off',
          ...(token && { MAILSCOUT_ENROLMENT_TOKEN: token }),
        })
      }
    },
  }
}
