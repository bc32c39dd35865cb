/** `mailscout COMMAND`: chooses the data folder, then replaces this process with the command's program. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import { version } from '../coordinator/version.ts'

type Command = {
  usage?: string
  summary: string
  help?: string
  program: string
  /** The program takes the command's name as its first argument. */
  named?: true
  data?: string
  /** A smaller value saves memory but costs speed. Node's default on a large machine uses 150 MB more. */
  semiSpaceMb?: number
}

const [name = '--help', ...args] = process.argv.slice(2)
/** The component that `mailscout doctor` checks. */
const doctorTarget =
  ['probe', 'coordinator'].find((part) => part === args[0]) ??
  (process.env.MAILSCOUT_COORDINATORS ? 'probe' : 'coordinator')

const root = join(import.meta.dirname, '..')
const ofDemo = { program: 'bin/demo-signal.ts', named: true, data: 'trial' } as const
const ofCoordinator = { program: 'coordinator/main.ts', named: true, data: 'coordinator' } as const
const ofConfig = { program: 'bin/config.ts', named: true } as const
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
    data: 'coordinator',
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
    program: 'bin/demo.ts',
    data: 'trial',
  },
  break: { summary: "stops the demo customer's mail server", ...ofDemo },
  mend: { summary: "restarts the demo customer's mail server", ...ofDemo },
  check: {
    usage: 'TARGET',
    summary: 'checks a mail domain or one service, once; also works as a Nagios plugin',
    program: 'bin/check.ts',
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
    data: 'coordinator',
  },
  probe: {
    summary: 'runs tests from this location',
    help: `  MAILSCOUT_COORDINATORS     wss://mailscout.example/probe
  MAILSCOUT_ENROLMENT_TOKEN  needed for the first start; returned by POST /v1/probes
  MAILSCOUT_RETURN_ADDRESS   address that replies are sent to: rt@eu.probe.example
  MAILSCOUT_INBOX            smtp://0.0.0.0:25, or imaps://user:password@host/INBOX`,
    program: 'probe/main.ts',
    data: 'probe',
  },
  responder: { usage: '…', summary: 'replies to test messages', program: 'dist/mailscout-responder.cjs' },
  doctor: {
    usage: '[PART]',
    summary: 'checks the probe or coordinator on this machine and suggests fixes',
    help: `  and the other settings of that probe or coordinator.

mailscout doctor probe ADDRESS …  also tests other probes' inboxes from here`,
    program: 'bin/doctor.ts',
    data: doctorTarget,
  },
  export: { usage: '…', summary: 'prints customers, monitors and alerting as YAML', ...ofConfig },
  apply: { usage: 'FILE', summary: 'makes the configuration match a YAML file', ...ofConfig },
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
}

const overview = `mailscout ${version}: monitors e-mail and alerts you when it stops working

${Object.entries(commands)
  .map(([name, { usage = '', summary }]) => `  ${`${name} ${usage}`.padEnd(28)}${summary}`)
  .join('\n')}

mailscout COMMAND --help lists a command's settings. Documentation: ${manual('README.md')}`

if (name === 'doctor' && args.length === 0) args.push(doctorTarget)
const command = Object.hasOwn(commands, name) ? commands[name] : undefined
const isHelp = (word: string) => ['--help', '-h', 'help'].includes(word)
if (name === '--version') console.log(version)
else if (isHelp(name)) console.log(overview)
else if (command === undefined) usageError(`unknown command ${name}\n\n${overview}`)
// Imported, because starting Node a second time would take longer than the check of a nearby server.
else if (name === 'check') await (await import(join(root, command.program))).check(args)
// The responder, export and apply print their own help.
else if (command.data !== undefined && args.some(isHelp)) console.log(helpOf(command))
else if (command.usage === undefined && args.length > 0)
  usageError(`${name} takes no options\n\n${helpOf(command)}`)
else execCommand(command)

function execCommand(command: Command): void {
  const environment = {
    // Otherwise glibc keeps a separate pool of freed memory for each thread.
    ...(command.semiSpaceMb && { MALLOC_ARENA_MAX: '2' }),
    ...process.env,
    DATA_DIR: process.env.DATA_DIR || dataDirOf(command),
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

function dataDirOf({ data = '' }: Command): string {
  const own = process.env.XDG_DATA_HOME || join(homedir(), '.local/share')
  return join(process.getuid?.() === 0 ? '/var/lib' : own, 'mailscout', data)
}

function helpOf(command: Command): string {
  return `${`mailscout ${name} ${command.usage ?? ''}`.trim()}: ${command.summary}

Settings (environment variables):

  DATA_DIR                   ${dataDirOf(command)}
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
