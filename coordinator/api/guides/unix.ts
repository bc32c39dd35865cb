/** Mail servers that run the responder for each test mail, installed by a script. */
import { programName, scriptName } from '../monitors/responder-files.ts'
import {
  configFile,
  type Guide,
  type GuideInput,
  lastStep,
  programPath,
  programSource,
  quoted,
} from './guide.ts'

const remarks = {
  postfix:
    'Where the address is in a virtual domain of Postfix, the script adds a transport in the place of the ' +
    '.forward. A mailbox at the address goes on getting its mail.',
  exim:
    'In Exim, the router for .forward must allow pipes, as it does on Debian: no "forbid_pipe", and ' +
    'pipe_transport = address_pipe.',
  sendmail:
    'Sendmail runs programs only for users whose shell is in /etc/shells, and with smrsh only those in its ' +
    'folder: the script sees to both.',
  opensmtpd: 'OpenSMTPD reads .forward where the action for local mail is "mbox", "maildir" or the like.',
  sieve:
    'The mailbox must exist, and Dovecot 2.2 or 2.3 must deliver to it with Sieve. The script adds a ' +
    'global Sieve script; those of users stay as they are.',
  procmail: 'The mail server must deliver by procmail. Our rules go to the top of .procmailrc.',
  maildrop: 'The mail server must deliver by maildrop. Our rules go to the top of .mailfilter.',
}
export type PipeSystem = keyof typeof remarks

/** These stand behind a mail server, which is what the script would find by itself. */
const filters: readonly PipeSystem[] = ['sieve', 'procmail', 'maildrop']

export function pipeGuide(system: PipeSystem, input: GuideInput): Guide {
  const [user = 'scout'] = input.address.split('@')
  const forward = { path: `/home/${user}/.forward`, mode: '0644', content: `${forwardLine(system)}\n` }
  return {
    install: installCommands(system, input),
    files: [configFile(input), ...(filters.includes(system) ? [] : [forward])],
    steps: [
      'The mail server needs curl, and Node.js 18 or later. Without Node.js, OpenSSL 3 will do.',
      `Run the commands under "install" there, as root. The script ${scriptName} writes the files shown, ` +
        'and makes a user for the test mail if it needs one. With --dry-run it only says what it would do; ' +
        'with --keep-copies test mails stay in the mailbox; with --uninstall it takes everything back.',
      `It downloads the program from ${programSource(input)}. Where the mail server cannot reach that, ` +
        `copy both files there and name the program with --program ${programName} instead of --from.`,
      remarks[system],
      'Answers leave through the local sendmail program, as mail of this server.',
      lastStep,
    ],
  }
}

function installCommands(
  system: PipeSystem,
  { from, sha256, shSha256, address, config }: GuideInput,
): string {
  const options = [
    `--from ${from}`,
    ...(filters.includes(system) ? [`--system ${system}`] : []),
    ...(sha256 === undefined ? [] : [`--sha256 ${[sha256, shSha256].filter(Boolean).join(',')}`]),
    `--address ${quoted(address)}`,
    `--root-keys ${config.root_keys.join(',')}`,
    `--return-domains ${config.return_domains.join(',')}`,
    '--wait 600',
  ]
  return `curl -fsSLO ${from}/${scriptName}\nsh ${scriptName} ${options.join(' \\\n  ')}\n`
}

/**
 * Without `|| exit 75` a missing program would bounce mail. Exim starts no shell by itself, and takes any
 * output for a failure.
 */
const forwardLine = (system: PipeSystem): string =>
  system === 'exim' ? `"|/bin/sh -c '${programPath} 2>/dev/null || exit 75'"` : `"|${programPath} || exit 75"`
