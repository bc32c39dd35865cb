/** Connects the doctor to the real files and processes, and formats its output for a terminal. */
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, statSync } from 'node:fs'
import type { Environment } from '../../common/config.ts'
import { findingLines, printable, remark } from '../../common/doctor/finding.ts'
import { homeFolder } from '../../common/host/user.ts'
import type { Runtime } from '../../common/runtime.ts'
import { readResponderConfig } from '../config.ts'
import { journalPath } from '../journal.ts'
import { stateDirs } from '../memory.ts'
import { createSubmit } from '../submit.ts'
import { examine, type ProcessResult, type Section } from './doctor.ts'
import { domainSections } from './domains.ts'
import { type HostFiles, type Pipe, readUsers, type User } from './mail-host.ts'
import { readPlainFile } from './read-plain-file.ts'
import { reporterSections } from './reporter.ts'
import { selfCheck } from './self-check.ts'
import { makeTrip } from './trip.ts'

/** `program`: the command that started this process, beginning with Node. */
export type DoctorOptions = { environment: Environment; runtime: Runtime; program: readonly string[] }

const runMsMax = 30_000

/** `args`: the arguments after `doctor`. Status 1 means that a problem was found. */
export async function runDoctor(
  args: readonly string[],
  { environment, runtime, program }: DoctorOptions,
): Promise<{ text: string; status: 0 | 1 | 64 }> {
  const to = args.find((word) => word.includes('@'))
  const [asked, ...rest] = args.filter((word) => word !== '--send' && word !== to)
  if (rest.length > 0) return { text: 'doctor takes one user at most\n', status: 64 }
  const here = async () => (await selfCheck(environment, runtime)).map(findingLines).join('')
  if (asked === '--here') return ended(await here())
  const user = readUsers(files).find(({ name }) => name === asked)
  if (asked !== undefined && user === undefined)
    return { text: `there is no user ${JSON.stringify(asked)} in /etc/passwd\n`, status: 64 }
  const named: Pipe | undefined = user && {
    file: 'For the user you named',
    command: program.map(escaped).join(' '),
    user,
  }
  const sections = examine({ files, uid: process.getuid?.(), runAs }, named)
  if (!sections.some(({ checked }) => checked !== undefined))
    sections.push({ title: 'The responder, run as the current user', findings: [], checked: await here() })
  else if (environment.MAILSCOUT_RESPONDER_CONFIG !== undefined)
    sections[0]?.findings.push(
      remark('MAILSCOUT_RESPONDER_CONFIG is set in your shell. Mail servers do not pass it to a pipe.'),
    )
  sections.push(...domainSections(process.getuid?.()), ...reporterSections(process.getuid?.()))
  if (args.includes('--send')) sections.push(await tripSection(to, environment, runtime))
  const text = sections.map(sectionText).join('\n')
  const last = 'No problems found.'
  return ended(text, /^FAULT/m.test(text) ? 'Fix the first problem: it may cause the others.' : last)
}

async function tripSection(
  to: string | undefined,
  environment: Environment,
  runtime: Runtime,
): Promise<Section> {
  const title = 'End-to-end test'
  const config = tried(() => readResponderConfig(environment))
  if (config === undefined) return { title, findings: [remark('Not sent: the configuration has an error.')] }
  // The pipe keeps its state in one of these, whichever user runs it.
  const homes = new Set([homeFolder(), ...readUsers(files).map(({ home }) => home)])
  const folders = new Set([...homes].flatMap((home) => stateDirs(config.stateDir, home)))
  const journals = [...folders].map(journalPath)
  const submit = createSubmit(config, runtime)
  return { title, findings: [await makeTrip({ to, config, journals, submit, runtime })] }
}

const ended = (text: string, last?: string): { text: string; status: 0 | 1 } => ({
  text: last === undefined ? text : `${text}\n${last}\n`,
  status: /^FAULT/m.test(text) ? 1 : 0,
})

const sectionText = ({ title, findings, checked = '' }: Section): string =>
  `${printable(title)}\n${findings.map(findingLines).join('')}${printable(checked)}`

const escaped = (word: string): string => word.replace(/[^\w./=-]/g, '\\$&')

const tried = <T>(act: () => T): T | undefined => {
  try {
    return act()
  } catch {
    return undefined
  }
}

const files: HostFiles = {
  read: readPlainFile,
  list: (path) => tried(() => readdirSync(path)) ?? [],
  stat: (path) => tried(() => statSync(path)),
}

function runAs(command: string, { name, uid, gid, home, shell }: User, path: string): ProcessResult {
  const own = process.getuid?.() === uid
  const { status, stdout, stderr, error } = spawnSync('/bin/sh', ['-c', command], {
    // With uid and gid set, Node also drops supplementary groups, as mail servers do.
    ...(own ? {} : { uid, gid }),
    cwd: existsSync(home) ? home : '/',
    env: { PATH: path, HOME: home, USER: name, LOGNAME: name, SHELL: shell },
    input: '',
    timeout: runMsMax,
    encoding: 'utf8',
  })
  return { status, stdout: stdout ?? '', stderr: error === undefined ? stderr : error.message }
}
