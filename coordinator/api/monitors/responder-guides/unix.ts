/** Setup guides for mail servers that pipe each test message to the responder. A script installs it. */
import { downloadCommand } from '../../../core/text/download-command.ts'
import { programName, scriptName } from '../responder-files.ts'
import {
  configFile,
  type Guide,
  type GuideInput,
  lastStep,
  programPath,
  programSource,
  quoted,
  senderSteps,
} from './guide.ts'

const remarks = {
  postfix:
    'If the address is in a Postfix virtual domain, the script adds a transport instead of a .forward ' +
    'file. An existing mailbox at that address keeps receiving its mail.',
  exim:
    'The script asks Exim whether the address reaches the pipe in .forward. If it does not, as in a ' +
    'virtual domain, the script adds a router instead.',
  sendmail:
    'Sendmail only runs programs for users whose shell is in /etc/shells and, with smrsh, only programs ' +
    'in the smrsh directory. The script handles both.',
  opensmtpd: 'OpenSMTPD reads .forward if the action for local mail is "mbox", "maildir" or similar.',
  sieve:
    'The mailbox must exist, and Dovecot 2.2 to 2.4 must deliver to it with Sieve. The script adds a ' +
    "global Sieve script and does not change users' scripts.",
  procmail: 'The mail server must deliver through procmail. Rules are added at the top of .procmailrc.',
  maildrop: 'The mail server must deliver through maildrop. Rules are added at the top of .mailfilter.',
}
export type PipeSystem = keyof typeof remarks

/** These filters need `--system`, because the script would detect the mail server in front of them. */
const filters: readonly PipeSystem[] = ['sieve', 'procmail', 'maildrop']

const everyDomainRemark = (localPart: string): string =>
  `The responder answers ${localPart}@ at every domain that this server hosts, now or later, so a further ` +
  'domain needs only its monitor. A real mailbox or alias of that name keeps its mail.'

/** The command of the Debian package `mailscout-responder`, which takes the script's options. */
const packagedScriptName = 'mailscout-responder-setup'
const waitSMin = 600
/** For the test message to arrive, once its test has started. */
const deliveryS = 120

export function pipeGuide(system: PipeSystem, input: GuideInput): Guide {
  const { address, from, localPart } = input
  const [user = 'scout'] = address.split('@')
  const forward = { path: `/home/${user}/.forward`, mode: '0644', content: `${forwardLine(system)}\n` }
  const usesForward = localPart === undefined && !filters.includes(system)
  const download = downloadCommand(`${from}/${scriptName}`)
  const settings = settingOptions(system, input)
  // The installer in an older Debian package would refuse this option.
  const request = input.testToken === undefined ? [] : [`--request-test ${input.testToken}`]
  const options = [...programOptions(input), ...settings, ...request]
  return {
    install: `${download}\nsh ${scriptName} ${options.join(' \\\n  ')}\n`,
    one_line: {
      command: `${download} && sh ${scriptName} ${options.join(' ')}`,
      debian_command: `${packagedScriptName} ${settings.join(' ')}`,
      cautions: senderSteps(input, 'give a mailbox for bounces (--envelope-from)'),
    },
    files: [configFile(input), ...(usesForward ? [forward] : [])],
    steps: [
      'The mail server needs curl and either Node.js 18 or later, or OpenSSL 3.',
      `Run the command there as root. ${scriptName} writes the files shown and creates a user for the ` +
        'test address if needed. Use --dry-run to preview the changes, --keep-copies or --drop-tests ' +
        'to keep test messages in its mailbox or not, and --uninstall to undo the installation.',
      `It downloads the program from ${programSource(input)}. If the mail server cannot reach that URL, ` +
        `copy both files to it and use --program ${programName} instead of --from.`,
      localPart === undefined ? remarks[system] : everyDomainRemark(localPart),
      'Replies are sent through the local sendmail program, like other outgoing mail.',
      ...senderSteps(input, `run ${scriptName} with --envelope-from ADDRESS`),
      lastStep,
    ],
  }
}

/** The Debian package brings the program, and needs none of these. */
const programOptions = ({ from, sha256, shSha256 }: GuideInput): string[] => [
  `--from ${from}`,
  ...(sha256 === undefined ? [] : [`--sha256 ${[sha256, shSha256].filter(Boolean).join(',')}`]),
]

const settingOptions = (
  system: PipeSystem,
  { address, localPart, config, periodS = 0, hasReplacedKey }: GuideInput,
): string[] => [
  ...(filters.includes(system) ? [`--system ${system}`] : []),
  localPart === undefined ? `--address ${quoted(address)}` : `--local-part ${quoted(localPart)}`,
  ...(config.envelope_from === undefined ? [] : [`--envelope-from ${quoted(config.envelope_from)}`]),
  `--root-keys ${config.root_keys.join(',')}`,
  ...(hasReplacedKey ? ['--replace-root-keys'] : []),
  `--return-domains ${config.return_domains.join(',')}`,
  `--wait ${Math.max(waitSMin, periodS + deliveryS)}`,
]

/**
 * Without `|| exit 75`, a missing program would cause a bounce. Exim does not start a shell itself, and
 * treats any output as a failure.
 */
const forwardLine = (system: PipeSystem): string =>
  system === 'exim' ? `"|/bin/sh -c '${programPath} 2>/dev/null || exit 75'"` : `"|${programPath} || exit 75"`
