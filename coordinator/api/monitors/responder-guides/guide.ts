/** Building blocks for the responder's setup guides. */
import { fetchProgram, programName } from '../../../core/monitors/responder-commands.ts'
import type { GuideChecksums } from '../responder-files.ts'

export type ResponderConfig = {
  root_keys: string[]
  return_domains: string[]
  addresses: string[]
  envelope_from?: string
}
export type GuideFile = { path: string; mode: string; content: string }

export type GuideInput = {
  /** The test address of the monitor. */
  address: string
  config: ResponderConfig
  publicUrl: string
  checksums: GuideChecksums
  /** Where the mailbox agent runs. */
  platform?: 'linux' | 'windows'
  /** Whether a probe reads its replies from a mailbox at Google. */
  repliesToGoogle?: boolean
  /** The monitor's interval, in seconds. The installer waits long enough for a scheduled test. */
  periodS?: number
  /** Lets the installer ask for a test at once. */
  testToken?: string | undefined
  /** The responder still has a root key that was replaced, and must stop trusting it. */
  hasReplacedKey?: boolean
  /** Set to answer this local part at every domain of the server, instead of `config.addresses`. */
  localPart?: string | undefined
}

/** The whole installation as one line to paste, with what must be known before running it. */
export type OneLine = { command: string; debian_command: string; cautions: string[] }

export type Guide = {
  /** Shell commands for the mail server, or null if the installation is manual. */
  install: string | null
  files: GuideFile[]
  steps: string[]
  one_line?: OneLine
}

export const configPath = '/etc/mailscout/responder.json'
export const programPath = '/usr/local/bin/mailscout-responder'
export const lastStep =
  'The next test shows whether it works. A new monitor is "pending" until its first reply.'

/** The content of responder.json. */
export function settingsOf({ config, localPart }: GuideInput) {
  if (localPart === undefined) return config
  const { addresses: _, ...rest } = config
  return { ...rest, local_parts: [localPart] }
}

/**
 * For the null sender, SPF is checked against the server's HELO name, and many servers add no DKIM signature.
 * Gmail requires one of the two. `how` describes how to set the sender in this kind of installation.
 */
export function senderSteps(
  { config, repliesToGoogle }: GuideInput,
  how = 'add "envelope_from": "ADDRESS" to responder.json',
): string[] {
  if (!repliesToGoogle || config.envelope_from !== undefined) return []
  return [
    'Replies go to a mailbox at Google, which can reject them (550 5.7.26) because they come from the null ' +
      `sender. Unless your server signs such mail with DKIM, ${how}. Use an existing mailbox that somebody ` +
      "reads, and check that its domain's SPF record covers your server.",
  ]
}

/** `more` holds additional settings for this delivery method. */
export const configFile = (input: GuideInput, more: object = {}): GuideFile => ({
  path: configPath,
  mode: '0644',
  content: `${JSON.stringify({ ...settingsOf(input), ...more }, null, 2)}\n`,
})

/** `runAs` is the unit's line that sets the user. */
export const unitFile = (args: string, runAs: string): GuideFile => ({
  path: '/etc/systemd/system/mailscout-responder.service',
  mode: '0644',
  content: `[Unit]
Description=Mailscout responder
After=network-online.target

[Service]
ExecStart=${programPath} ${args}
${runAs}
StateDirectory=mailscout-responder
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
Restart=always

[Install]
WantedBy=multi-user.target
`,
})

export const writeCommands = (files: readonly GuideFile[]): string =>
  files
    .map(({ path, mode, content }) => `install -D -m ${mode} /dev/stdin ${path} <<'END'\n${content}END\n`)
    .join('')

/** The base URL of the coordinator's downloads. */
export const downloadsOf = ({ publicUrl }: GuideInput): string => `${publicUrl}/responder`

export const withChecksum = (file: string, sha256: string | undefined): string =>
  `${file} (${sha256 === undefined ? 'not built yet' : `SHA-256 ${sha256}`})`

export const programSource = (input: GuideInput): string =>
  withChecksum(`${downloadsOf(input)}/${programName}`, input.checksums.program)

/** The braces keep a shell from going on with the pasted `lines` after the download was refused. */
export const afterDownload = ({ publicUrl, checksums }: GuideInput, lines: readonly string[]): string =>
  `${fetchProgram(publicUrl, checksums, programPath)} && {\n${lines.join('')}}\n`

/** Quotes a word for the shell. Root keys, domains and hashes need no quoting. */
export const quoted = (word: string): string =>
  /^[\w@.+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
