/** Setup guides for mail servers that pipe each test message to the responder. A script installs it. */
import { programName, runInstaller, scriptName } from '../../../core/monitors/responder-commands.ts'
import {
  configFile,
  downloadsOf,
  type Guide,
  type GuideInput,
  lastStep,
  programPath,
  programSource,
  quoted,
  senderSteps,
  withChecksum,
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
  const { address, publicUrl, checksums, localPart } = input
  const [user = 'scout'] = address.split('@')
  const forward = { path: `/home/${user}/.forward`, mode: '0644', content: `${forwardLine(system)}\n` }
  const usesForward = localPart === undefined && !filters.includes(system)
  const installer = runInstaller(publicUrl, checksums)
  const settings = settingOptions(system, input)
  // The installer in an older Debian package would refuse this option.
  const request = input.testToken === undefined ? [] : [`--request-test ${input.testToken}`]
  const options = [...programOptions(input), ...settings, ...request]
  return {
    install: `${installer} ${options.join(' \\\n  ')}\n`,
    one_line: {
      command: `${installer} ${options.join(' ')}`,
      debian_command: `${packagedScriptName} ${settings.join(' ')}`,
      cautions: senderSteps(input, 'give a mailbox for bounces (--envelope-from)'),
    },
    files: [configFile(input), ...(usesForward ? [forward] : [])],
    steps: [
      'The mail server needs curl or wget, and either Node.js 18 or later, or OpenSSL 3.',
      `Run the command there as root. ${scriptName} writes the files shown and creates a user for the ` +
        'test address if needed. Use --dry-run to preview the changes, --keep-copies or --drop-tests ' +
        'to keep test messages in its mailbox or not, and --uninstall to undo the installation.',
      `It downloads the program from ${programSource(input)}. If the mail server cannot reach that URL, ` +
        `copy that file and ${withChecksum(scriptName, checksums.script)} to it, and compare the script's ` +
        `checksum. Then run it with the command's options, and --program ${programName} instead of --from.`,
      localPart === undefined ? remarks[system] : everyDomainRemark(localPart),
      'Replies are sent through the local sendmail program, like other outgoing mail.',
      ...senderSteps(input, `run ${scriptName} with --envelope-from ADDRESS`),
      lastStep,
    ],
  }
}

/** The Debian package brings the program, and needs none of these. */
function programOptions(input: GuideInput): string[] {
  const { program, shProgram } = input.checksums
  return [
    `--from ${downloadsOf(input)}`,
    ...(program === undefined ? [] : [`--sha256 ${[program, shProgram].filter(Boolean).join(',')}`]),
  ]
}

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
