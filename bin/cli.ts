/** `mailscout COMMAND`: chooses the settings, then replaces this process with the command's program. */
import { join } from 'node:path'
import type { Environment } from '../common/config.ts'
import { findingLines } from '../common/doctor/finding.ts'
import { isMailscoutError } from '../common/errors.ts'
import { version } from '../coordinator/version.ts'
import type { Unit } from './services/find.ts'
import { defaultDataDir, examineSettingsFile, type Settings, settingsFor } from './services/settings.ts'

type Command = {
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
  /** A smaller value saves memory but costs speed. Node's default on a large machine uses 150 MB more. */
  semiSpaceMb?: number
}

const [name = '--help', ...args] = process.argv.slice(2)

const root = join(import.meta.dirname, '..')
const ofDemo = { program: 'demo/signal.ts', named: true, data: ['trial'] } as const
const coordinatorData = { data: ['coordinator'], units: ['mailscout-coordinator', 'mailscout'] } as const
const ofCoordinator = { program: 'coordinator/main.ts', named: true, ...coordinatorData } as const
const ofConfig = { program: 'bin/config.ts', named: true } as const
const ofOperator = { program: 'bin/operate.ts', named: true } as const
const plugin = 'bin/plugin.ts'
const databaseUrl =
  '  DATABASE_URL               postgres://user:password@host/database (default: embedded database)'
const passphrase = '  MAILSCOUT_BACKUP_PASSPHRASE  encrypts and decrypts the file (default: not encrypted)'

const commands: Record<string, Command> = {
  serve: {
    summary: 'runs an installation on one host: dashboard, database and a built-in probe',
    help: `  PORT, HOST                 where to listen (default: port 8080 on all addresses)
  PUBLIC_URL                 public URL (default: confirmed in the browser)
  MAILSCOUT_BACKUP_DIR       folder for daily backups (default: DATA_DIR/backups)
  MAILSCOUT_BACKUP_KEEP      how many are kept (default: 7; 0 makes none)
${databaseUrl}`,
    program: 'bin/serve.ts',
    semiSpaceMb: 2,
    data: ['coordinator'],
  },
  'sign-in': {
    summary: 'prints a single-use link that signs you in to the dashboard',
    help: databaseUrl,
    ...ofCoordinator,
  },
  start: {
    summary: 'runs a local demo: a coordinator, three probes and a demo customer',
    help: `  PORT                       dashboard port (default: 8080)
  MAILSCOUT_OPERATOR_KEY     at least 32 characters (default: generated)`,
    program: 'demo/main.ts',
    data: ['trial'],
  },
  break: { summary: "stops the demo customer's mail server", ...ofDemo },
  mend: { summary: "restarts the demo customer's mail server", ...ofDemo },
  check: {
    usage: 'TARGET',
    summary: 'checks a mail domain or one service, once; also works as a Nagios plugin',
    program: plugin,
  },
  'send-test': {
    usage: 'ADDRESS …',
    summary: 'sends one test message and waits for it in a mailbox; also works as a Nagios plugin',
    program: plugin,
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
  MAILSCOUT_REFERENCES       test addresses of the reference servers, for probe self-checks`,
    program: 'coordinator/main.ts',
    semiSpaceMb: 16,
    data: ['coordinator'],
  },
  probe: {
    summary: 'runs tests from this location',
    help: `  MAILSCOUT_COORDINATORS     wss://mailscout.example/probe
  MAILSCOUT_ENROLMENT_TOKEN  needed for the first start; returned by POST /v1/probes
  MAILSCOUT_RETURN_ADDRESS   address that replies are sent to: rt@eu.probe.example
  MAILSCOUT_INBOX            smtp://0.0.0.0:25, or imaps://user:password@host/INBOX`,
    program: 'probe/main.ts',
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
    ...ofOperator,
  },
  maintenance: {
    usage: 'start|stop',
    summary: "holds the alerts for a server's monitors, across customers",
    ...ofOperator,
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
  'rotate-secrets': {
    summary: 're-encrypts monitor passwords with the newest key',
    help: databaseUrl,
    ...ofCoordinator,
  },
  'replace-root-key': {
    summary: 'replaces a leaked or lost root key; stop the coordinators first',
    help: `${databaseUrl}\n\nRead ${manual('docs/guides/root-key.md')} first.`,
    ...ofCoordinator,
  },
}

const overview = `mailscout ${version}: monitors e-mail and alerts you when it stops working

${Object.entries(commands)
  .map(([name, { usage = '', summary }]) => `  ${`${name} ${usage}`.padEnd(28)}${summary}`)
  .join('\n')}

mailscout COMMAND --help lists a command's settings. Documentation: ${manual('README.md')}`

const command = Object.hasOwn(commands, name) ? commands[name] : undefined
const isHelp = (word: string) => ['--help', '-h', 'help'].includes(word)
const isOneFile = (words: string[]) => words.length === 1 && /^[^-]/.test(words[0] ?? '')
if (name === '--version') console.log(version)
else if (isHelp(name)) console.log(overview)
else if (command === undefined) usageError(`unknown command ${name}\n\n${overview}`)
// Imported, because starting Node a second time would take longer than the check of a nearby server.
else if (command.program === plugin) await (await import(join(root, plugin))).runPlugin(name, args)
// The responder and the clients of the API print their own help.
else if (command.data !== undefined && args.some(isHelp)) console.log(helpOf(command))
else if (command.usage === undefined && args.length > 0)
  usageError(`${name} takes no options\n\n${helpOf(command)}`)
else if (command.data !== undefined && command.usage === 'FILE' && !isOneFile(args))
  usageError(`${name} needs the name of one file\n\n${helpOf(command)}`)
else run(command)

function dataForDoctor(part: string | undefined): Pick<Command, 'data' | 'units'> {
  if (part === 'coordinator') return coordinatorData
  if (process.env.MAILSCOUT_COORDINATORS) return { data: ['probe'], units: ['mailscout-probe'] }
  // On one host, the probe is built into the coordinator.
  if (part === 'probe') return { data: ['probe', 'coordinator'], units: ['mailscout-probe', 'mailscout'] }
  return { data: coordinatorData.data, units: [...coordinatorData.units, 'mailscout-probe'] }
}

function run(command: Command): void {
  let settings: Settings
  try {
    settings = settingsFor({
      words: [name, ...args],
      folders: command.data ?? [],
      units: command.units ?? [],
    })
  } catch (error) {
    if (!isMailscoutError(error)) throw error
    console.error(`mailscout: ${error.message}`)
    process.exit(1)
  }
  if (settings.warning !== undefined) console.error(`mailscout: ${settings.warning}`)
  if (name === 'doctor')
    for (const finding of settings.service?.files.flatMap(examineSettingsFile) ?? [])
      process.stdout.write(findingLines(finding))
  execCommand(command, settings.environment)
}

function execCommand(command: Command, settings: Environment): void {
  const environment = {
    // Otherwise glibc keeps a separate pool of freed memory for each thread.
    ...(command.semiSpaceMb && { MALLOC_ARENA_MAX: '2' }),
    // Node reads this as it starts, and its threads and child processes inherit it.
    NODE_USE_SYSTEM_CA: '1',
    ...settings,
  }
  const node = [
    process.execPath,
    ...(command.semiSpaceMb ? [`--max-semi-space-size=${command.semiSpaceMb}`] : []),
  ]
  const line = [...node, join(root, command.program), ...(command.named ? [name] : []), ...args]
  // execve keeps the process id, so that a service manager's signals reach the program itself.
  if (process.execve === undefined) usageError('this command needs Linux or macOS')
  else process.execve(process.execPath, line, environment)
}

function helpOf(command: Command): string {
  return `${`mailscout ${name} ${command.usage ?? ''}`.trim()}: ${command.summary}

Settings (environment variables${command.units ? '; run by root, it adds those of the service' : ''}):

  DATA_DIR                   ${defaultDataDir(command.data?.[0] ?? '') ?? 'required'}
${command.help ?? ''}

All settings: ${manual('docs/reference/settings.md')}`
}

function manual(page: string): string {
  return join(root.replace(/\/dist\/lib$/, ''), page)
}

function usageError(why: string): void {
  console.error(`mailscout: ${why}`)
  process.exitCode = 64
}
