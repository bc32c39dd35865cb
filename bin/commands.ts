/** The subcommands of `mailscout`, with the program and the data of each. */
import { join } from 'node:path'
import { probeFlags } from '../common/host/probe-flags.ts'
import type { Unit } from './services/find.ts'

export type Command = {
  usage?: string
  summary: string
  help?: string
  program: string
  /** The program takes the command's name as its first argument. */
  named?: true
  /** The names of the default data folders that it can work on. */
  data?: readonly string[]
  /** The services whose settings it gets when it works on their data. */
  units?: readonly Unit[]
  /** Node's options that save memory but cost speed. Its defaults on a large machine use 150 MB more. */
  memoryFlags?: readonly string[]
}

/** The path of a page of the manual, which the package has beside `dist`. */
export const manual = (page: string): string =>
  join(join(import.meta.dirname, '..').replace(/\/dist\/lib$/, ''), page)

const ofDemo = { program: 'demo/signal.ts', named: true, data: ['trial'] } as const
const coordinatorData = { data: ['coordinator'], units: ['mailscout-coordinator', 'mailscout'] } as const
const ofCoordinator = { program: 'coordinator/main.ts', named: true, ...coordinatorData } as const
const ofConfig = { program: 'bin/config.ts', named: true } as const
export const plugin = 'bin/plugin.ts'
const ofPlugin = { program: plugin, named: true } as const
const databaseUrl =
  '  DATABASE_URL               postgres://user:password@host/database (default: embedded database)'
const passphrase = '  MAILSCOUT_BACKUP_PASSPHRASE  encrypts and decrypts the file (default: not encrypted)'
const dailyBackups = `  MAILSCOUT_BACKUP_DIR       folder for daily backups (default: DATA_DIR/backups)
  MAILSCOUT_BACKUP_KEEP      how many are kept (default: 7; 0 makes none)`

/** `args`: the words after the command's name. */
export const declareCommands = (args: readonly string[]): Record<string, Command> => ({
  serve: {
    summary: 'runs an installation on one host: dashboard, database and a built-in probe',
    help: `  PORT, HOST                 where to listen (default: port 8080 on all addresses)
  PUBLIC_URL                 public URL (default: confirmed in the browser)
${dailyBackups}
${databaseUrl}`,
    program: 'bin/serve.ts',
    memoryFlags: ['--max-semi-space-size=2'],
    data: ['coordinator'],
  },
  setup: {
    usage: '[NAME]',
    summary: 'moves a trial into the service, gives it HTTPS, and prints a sign-in link',
    program: 'bin/setup.ts',
  },
  'sign-in': {
    summary: 'prints a single-use link that signs you in to the dashboard',
    help: databaseUrl,
    ...ofCoordinator,
  },
  demo: {
    summary: 'runs a demo with real mail, sample history and buttons that break things',
    help: `  PORT                       dashboard port (default: 8080)
  MAILSCOUT_OPERATOR_KEY     at least 32 characters (default: generated)`,
    program: 'demo/main.ts',
    data: ['trial'],
  },
  break: { summary: "stops the demo's first mail server", ...ofDemo },
  mend: { summary: 'starts it again', ...ofDemo },
  check: {
    usage: 'TARGET',
    summary: 'checks a mail domain or one service, once; also works as a Nagios plugin',
    ...ofPlugin,
  },
  'send-test': {
    usage: 'ADDRESS …',
    summary: 'sends one test message and waits for it in a mailbox; also works as a Nagios plugin',
    ...ofPlugin,
  },
  dmarc: {
    usage: 'FILE…',
    summary: 'summarizes DMARC and TLS reports, with nothing to set up',
    program: 'bin/dmarc.ts',
  },
  coordinator: {
    summary: 'runs the API, the dashboard, evaluation and alerting',
    help: `  PORT, PUBLIC_URL           listening port (default: 8080) and public URL
${databaseUrl}
  MAILSCOUT_OPERATOR_KEY     at least 32 characters (default: generated and shown once)
  MAILSCOUT_OPERATOR_PHONE   phone number for alerts about Mailscout itself
  MAILSCOUT_SMS_GATEWAYS     SMS gateways (default: SMS are only printed)
  MAILSCOUT_REFERENCES       test addresses of the reference servers, for probe self-checks
${dailyBackups}`,
    program: 'coordinator/main.ts',
    memoryFlags: ['--max-semi-space-size=16'],
    data: ['coordinator'],
  },
  probe: {
    summary: 'runs tests from this location',
    help: `  MAILSCOUT_COORDINATORS     wss://mailscout.example/probe
  MAILSCOUT_ENROLMENT_TOKEN  needed for the first start; returned by POST /v1/probes
  MAILSCOUT_RETURN_ADDRESS   address that replies are sent to: rt@eu.probe.example
  MAILSCOUT_INBOX            smtp://0.0.0.0:25, or imaps://user:password@host/INBOX

This runs in the foreground. To install a probe as a service, paste the command from Add probe on its host.`,
    program: 'probe/main.ts',
    memoryFlags: probeFlags,
    data: ['probe'],
  },
  responder: { usage: '…', summary: 'replies to test messages', program: 'dist/mailscout-responder.cjs' },
  doctor: {
    usage: '[PART]',
    summary: 'checks the probe or coordinator on this machine and suggests fixes',
    help: `  and the other settings of that probe or coordinator.

mailscout doctor probe ADDRESS …  also tests other probes' inboxes from here`,
    program: 'bin/doctor.ts',
    ...dataForDoctor(args[0]),
  },
  export: { usage: '…', summary: 'prints customers, monitors and alerting as YAML', ...ofConfig },
  apply: { usage: 'FILE', summary: 'makes the configuration match a YAML file', ...ofConfig },
  status: {
    usage: '…',
    summary: 'shows monitors, incidents, probes and readiness; also for Nagios and Checkmk',
    ...ofPlugin,
  },
  maintenance: {
    usage: 'start|stop',
    summary: "holds the alerts for a server's monitors, across customers",
    program: 'bin/operate.ts',
    named: true,
  },
  backup: {
    usage: 'FILE',
    summary: 'saves the database and keys to one file; the coordinator can keep running',
    help: `${databaseUrl}\n${passphrase}`,
    ...ofCoordinator,
  },
  restore: {
    usage: 'FILE',
    summary: 'restores a backup into an installation with no customers or probes',
    help: `${databaseUrl}\n${passphrase}`,
    ...ofCoordinator,
  },
  move: {
    summary: "copies a stopped coordinator's embedded database to another PostgreSQL server",
    help: '  DATABASE_URL               the empty database to move to',
    ...ofCoordinator,
  },
  'upgrade-database': {
    usage: '[VERSION]',
    summary: "moves a stopped coordinator's embedded database to another PostgreSQL version",
    ...ofCoordinator,
  },
  'cancel-dead-host-alert': {
    summary: 'cancels the push message that would report a stopped Mailscout',
    help: databaseUrl,
    ...ofCoordinator,
  },
  'rotate-secrets': {
    summary: 're-encrypts monitor passwords with the newest key',
    help: databaseUrl,
    ...ofCoordinator,
  },
  'replace-root-key': {
    summary: 'replaces a leaked or lost root key; stop the coordinators first',
    help: `${databaseUrl}\n\nFirst read "Replace the root key" in ${manual('docs/operation/backups.md')}.`,
    ...ofCoordinator,
  },
})

function dataForDoctor(part: string | undefined): Pick<Command, 'data' | 'units'> {
  if (part === 'coordinator') return coordinatorData
  if (process.env.MAILSCOUT_COORDINATORS) return { data: ['probe'], units: ['mailscout-probe'] }
  // On one host, the probe is built into the coordinator.
  if (part === 'probe') return { data: ['probe', 'coordinator'], units: ['mailscout-probe', 'mailscout'] }
  return { data: coordinatorData.data, units: [...coordinatorData.units, 'mailscout-probe'] }
}
