/**
 * Finds the mail server and the lines that pipe mail into the responder. Then runs each line as the server
 * would, with the responder in self-check mode.
 */

import { type Finding, failed, passed, remark } from '../../common/doctor/finding.ts'
import { plainText } from '../../common/mail/headers.ts'
import {
  findMailServer,
  findPipes,
  type HostFiles,
  type MailServer,
  type Pipe,
  type User,
} from './mail-host.ts'

export type ProcessResult = { status: number | null; stdout: string; stderr: string }

export type DoctorParts = {
  files: HostFiles
  /** The user who runs the doctor. Undefined on platforms without user ids. */
  uid: number | undefined
  /** Runs a shell command as this user, without inheriting our environment. */
  runAs(command: string, user: User, path: string): ProcessResult
}

/** `checked`: the output of the responder's self-check. */
export type Section = { title: string; findings: Finding[]; checked?: string }

export const selfCheckText = 'doctor --here'

export function examine({ files, uid, runAs }: DoctorParts, named?: Pipe): Section[] {
  const server = findMailServer(files)
  const pipes = named === undefined ? findPipes(files, server) : [named]
  const host: Section = { title: 'This host', findings: [serverFinding(server), ...seLinux(files)] }
  if (pipes.length === 0)
    host.findings.push(
      failed(
        'No readable .forward, alias or transport pipes mail to the responder.',
        'Install it as shown on the dashboard. If your mail server runs it another way, specify the ' +
          'user: mailscout-responder doctor USER. In sink mode no pipe is needed.',
      ),
    )
  return [host, ...pipes.map((pipe) => examinePipe(pipe, server, { files, uid, runAs }))]
}

function serverFinding(server: MailServer | undefined): Finding {
  if (server === undefined)
    return failed(
      'No mail server was found (Postfix, Exim, OpenSMTPD, Sendmail).',
      'Run this on the mail host.',
    )
  return server.running
    ? passed(`The mail server is ${server.name}.`)
    : failed(`${server.name} is installed, but is not running.`, 'Start it and check its log.')
}

/** A command that we run has a different SELinux domain from one that the mail server runs. */
const seLinux = (files: HostFiles): Finding[] =>
  files.read('/sys/fs/selinux/enforce')?.trim() === '1'
    ? [
        remark(
          'SELinux is enforcing. Use --send to find out whether it blocks the mail server.',
          'If messages stay in the queue: ausearch -m avc -ts recent',
        ),
      ]
    : []

function examinePipe(pipe: Pipe, server: MailServer | undefined, parts: DoctorParts): Section {
  const { file, command, user } = pipe
  const name = server?.name ?? 'the mail server'
  const section: Section = { title: `${file}: ${command}`, findings: [] }
  if (user === undefined) {
    const advice = 'Specify the user: mailscout-responder doctor USER'
    section.findings.push(remark(`The user that runs this depends on the configuration of ${name}.`, advice))
    return section
  }
  section.findings.push(...ruleFindings(pipe, user, server, parts.files))
  if (user.uid === 0) {
    const advice = 'Deliver the test address to a dedicated user.'
    section.findings.push(failed('This would run as root, which mail servers refuse.', advice))
    return section
  }
  if (parts.uid !== 0 && parts.uid !== user.uid) {
    const found = `${name} runs this as ${user.name}. Only root can test it as another user.`
    section.findings.push(remark(found, 'sudo mailscout-responder doctor'))
    return section
  }
  const path = server?.path ?? '/usr/bin:/bin'
  const ended = parts.runAs(asSelfCheck(smrshOf(server, parts.files).wrap(command)), user, path)
  const from = /^(ok|FAULT|note) /m.exec(ended.stdout)?.index
  if (from === undefined) section.findings.push(notStarted(ended, pipe, user, path))
  else section.checked = ended.stdout.slice(from)
  return section
}

/** Matches the program, with any path, but not a variable assignment before it or a log file after it. */
const program = /(?<![^\s'"])(?:[^\s'"=<>|;&]*\/)?mailscout-responder[^\s'"/|;&]*(?=$|[\s'"|;&])/

/** `… mailscout-responder || exit 75` → `… mailscout-responder doctor --here || exit 75` */
export function asSelfCheck(command: string): string {
  if (!program.test(command)) return `${command} ${selfCheckText}`
  return command.replace(program, `$& ${selfCheckText}`).replace(/(--here)\s+pipe\b/, '$1')
}

/** Checks the conditions under which this mail server runs a pipe. */
function ruleFindings(
  { file, command }: Pipe,
  user: User,
  server: MailServer | undefined,
  files: HostFiles,
): Finding[] {
  const findings: Finding[] = []
  const stat = files.stat(file)
  if (stat !== undefined && file.startsWith(`${user.home}/`)) {
    if ((stat.mode & 0o022) !== 0)
      findings.push(
        failed(`${file} is writable by other users, so mail servers ignore it.`, `chmod 644 ${file}`),
      )
    if (stat.uid !== user.uid && stat.uid !== 0)
      findings.push(failed(`${file} is not owned by ${user.name}.`, `chown ${user.name} ${file}`))
  }
  findings.push(...statusFindings(file, command, files))
  if (server?.name === 'Exim' && command.includes('||') && !/^\S*sh\s+-c\s/.test(command))
    findings.push(
      failed(
        'Exim does not use a shell, so it passes "||" to the responder and every message is deferred.',
        `Write in ${file}: "|/bin/sh -c '${command}'"`,
      ),
    )
  if (server?.name === 'Sendmail') {
    const shells = files.read('/etc/shells') ?? ''
    if (!shells.split('\n').some((line) => line === user.shell || line === '/SENDMAIL/ANY/SHELL/'))
      findings.push(
        failed(
          `Sendmail does not run pipes for ${user.name}: the shell ${user.shell} is not in /etc/shells.`,
          `chsh -s /bin/sh ${user.name}`,
        ),
      )
    findings.push(...smrshOf(server, files).findings)
  }
  return findings
}

/** Checks that messages are deferred while the responder or Node is temporarily unable to run. */
function statusFindings(file: string, command: string, files: HostFiles): Finding[] {
  if (file.endsWith('/.procmailrc')) {
    const recipe = /^:0([^:\n]*).*\n(?:\s*\*.*\n)*\s*\|.*mailscout-responder/m.exec(files.read(file) ?? '')
    return recipe === null || /w/i.test(recipe[1] ?? '')
      ? []
      : [
          failed(
            "procmail ignores the responder's exit status, so messages that should be retried are lost.",
            'Write ":0 w".',
          ),
        ]
  }
  const bounces = /\/(\.forward|aliases)$/.test(file) && !command.includes('exit 75')
  return bounces
    ? [remark('This line will bounce mail if the program or Node is ever missing.', 'Append: || exit 75')]
    : []
}

const smrshFolders = ['/etc/mail/smrsh', '/etc/smrsh', '/usr/libexec/sm.bin', '/usr/lib/sm.bin']

/** With smrsh, Sendmail runs only programs in one folder, and ignores the path before their names. */
function smrshOf(
  server: MailServer | undefined,
  files: HostFiles,
): { wrap: (command: string) => string; findings: Finding[] } {
  const isUsed =
    server?.name === 'Sendmail' && /^Mprog,.*smrsh/m.test(files.read('/etc/mail/sendmail.cf') ?? '')
  const folder = isUsed ? smrshFolders.find((path) => files.stat(path) !== undefined) : undefined
  if (folder === undefined) return { wrap: (command) => command, findings: [] }
  const link = `${folder}/mailscout-responder`
  const findings =
    files.stat(link) === undefined
      ? [
          failed(
            `Sendmail runs only programs in ${folder}, and the responder is not there.`,
            `ln -s /usr/local/bin/mailscout-responder ${link}`,
          ),
        ]
      : []
  return { wrap: (command) => command.replace(program, link), findings }
}

function notStarted(
  { status, stdout, stderr }: ProcessResult,
  { file }: Pipe,
  user: User,
  path: string,
): Finding {
  const text = plainText(`${stderr} ${stdout}`, 300) || `status ${status}, no output`
  if (/returns genuine Mailscout test mails/.test(text))
    return failed('The installed program is older than this one.', 'Replace it with the new version.')
  const found = `The responder does not start as ${user.name} with the PATH ${path}: ${text}`
  if (/\bnode\b.*(not found|no such file)/i.test(text))
    return failed(found, `In ${file}, put the full path of Node before the path of the responder.`)
  if (/permission denied|EACCES/i.test(text))
    return failed(found, `Give ${user.name} read and execute access to the program, Node and their paths.`)
  return failed(found, `Run the command in ${file} manually as ${user.name}.`)
}
