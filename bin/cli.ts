/** `mailscout COMMAND`: chooses the folder for the data, and becomes the program of that command. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import { version } from '../coordinator/version.ts'

type Command = {
  usage?: string
  summary: string
  help?: string
  program: string
  /** The program takes the name of the command as its first word. */
  named?: true
  /** Its folder below the home of all data. */
  data?: string
}

const [name = '--help', ...words] = process.argv.slice(2)
/** Whom the doctor examines. */
const patient =
  ['probe', 'coordinator'].find((part) => part === words[0]) ??
  (process.env.MAILSCOUT_COORDINATORS ? 'probe' : 'coordinator')

const root = join(import.meta.dirname, '..')
const ofTrial = { program: 'bin/trial-signal.ts', named: true, data: 'trial' } as const
const ofCoordinator = { program: 'coordinator/main.ts', named: true, data: 'coordinator' } as const
const databaseUrl =
  '  DATABASE_URL               postgres://user:password@host/database; else an embedded one'

const commands: Record<string, Command> = {
  start: {
    summary: 'a trial on this machine: coordinator, three probes and a demo customer',
    help: `  PORT                       of the dashboard; 8080
  MAILSCOUT_OPERATOR_KEY     32 characters or more; else one is made`,
    program: 'bin/trial.ts',
    data: 'trial',
  },
  break: { summary: "stops the demo customer's mail system", ...ofTrial },
  mend: { summary: 'starts it again', ...ofTrial },
  coordinator: {
    summary: 'runs the API, the dashboard, the judgement and the SMS',
    help: `  PORT, PUBLIC_URL           where it listens (8080), and where people reach it
${databaseUrl}
  MAILSCOUT_OPERATOR_KEY     32 characters or more; else one is made and shown once
  MAILSCOUT_OPERATOR_PHONE   who hears of faults on our side
  MAILSCOUT_SMS_GATEWAYS     how SMS leave; else they are only printed
  MAILSCOUT_REFERENCES       test addresses by which probes prove their own health`,
    program: 'coordinator/main.ts',
    data: 'coordinator',
  },
  probe: {
    summary: 'tests mail systems from here',
    help: `  MAILSCOUT_COORDINATORS     wss://mailscout.example/probe
  MAILSCOUT_ENROLMENT_TOKEN  at the first start, from POST /v1/probes
  MAILSCOUT_RETURN_ADDRESS   where test mails come back to: rt@eu.probe.example
  MAILSCOUT_INBOX            smtp://0.0.0.0:25, or imaps://user:password@host/INBOX`,
    program: 'probe/main.ts',
    data: 'probe',
  },
  responder: { usage: '…', summary: 'returns test mails', program: 'dist/mailscout-responder.cjs' },
  doctor: {
    usage: '[PART]',
    summary: 'examines the probe or the coordinator of this machine, and says what to do',
    help: `  and all others, as that part has them.

mailscout doctor probe ADDRESS …  also tries the inboxes of other probes from here`,
    program: 'bin/doctor.ts',
    data: patient,
  },
  backup: {
    usage: 'FILE',
    summary: 'writes the database and the keys into one file, while the coordinator runs',
    help: databaseUrl,
    ...ofCoordinator,
  },
  restore: {
    usage: 'FILE',
    summary: 'reads it into an installation without customers and probes',
    help: databaseUrl,
    ...ofCoordinator,
  },
  move: {
    summary: 'copies the embedded database of a stopped coordinator to another PostgreSQL',
    help: '  DATABASE_URL               the empty database to move to',
    ...ofCoordinator,
  },
  'rotate-secrets': {
    summary: 'encrypts the passwords of monitors with the newest key',
    help: databaseUrl,
    ...ofCoordinator,
  },
}

const overview = `mailscout ${version}: watches e-mail from several regions, and sends an SMS when it stops

${Object.entries(commands)
  .map(([name, { usage = '', summary }]) => `  ${`${name} ${usage}`.padEnd(17)}${summary}`)
  .join('\n')}

mailscout COMMAND --help names its settings. The manual is ${manual('README.md')}`

if (name === 'doctor' && words.length === 0) words.push(patient)
const command = Object.hasOwn(commands, name) ? commands[name] : undefined
const isHelp = (word: string) => ['--help', '-h', 'help'].includes(word)
if (name === '--version') console.log(version)
else if (isHelp(name)) console.log(overview)
else if (command === undefined) refuse(`there is no command ${name}\n\n${overview}`)
// The responder has a help of its own.
else if (command.data !== undefined && words.some(isHelp)) console.log(helpOf(command))
else if (command.usage === undefined && words.length > 0)
  refuse(`${name} takes no options\n\n${helpOf(command)}`)
else become(command)

function become(command: Command): void {
  const environment = { ...process.env, DATA_DIR: process.env.DATA_DIR || dataDirOf(command) }
  const line = [process.execPath, join(root, command.program), ...(command.named ? [name] : []), ...words]
  // The same process, so that the signals of a service manager reach the program itself.
  if (process.execve === undefined) refuse('this command needs Linux or macOS')
  else process.execve(process.execPath, line, environment)
}

function dataDirOf({ data = '' }: Command): string {
  const own = process.env.XDG_DATA_HOME || join(homedir(), '.local/share')
  return join(process.getuid?.() === 0 ? '/var/lib' : own, 'mailscout', data)
}

function helpOf(command: Command): string {
  return `${`mailscout ${name} ${command.usage ?? ''}`.trim()}: ${command.summary}

Its settings are environment variables:

  DATA_DIR                   ${dataDirOf(command)}
${command.help ?? ''}

All of them: ${manual('docs/reference/settings.md')}`
}

function manual(page: string): string {
  return join(root.replace(/\/dist\/lib$/, ''), page)
}

function refuse(why: string): void {
  console.error(`mailscout: ${why}`)
  process.exitCode = 64
}
