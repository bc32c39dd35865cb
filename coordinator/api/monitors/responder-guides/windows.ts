/** Setup guides for Windows: IMail, the drop folder of an old Exchange server, and the mailbox agent. */
import { checkOnWindows, downloadedName } from '../../../core/text/checked-download.ts'
import { eventSinkName, eventSinkScriptName, programName } from '../responder-files.ts'
import {
  configFile,
  downloadsOf,
  type Guide,
  type GuideFile,
  type GuideInput,
  lastStep,
  senderSteps,
} from './guide.ts'

/** Contains no spaces, so that no path needs quotes. */
const folder = 'C:\\Mailscout'
const node = `${folder}\\node.exe`
const responder = `${node} ${folder}\\${programName}`
const dataFolder = 'C:\\ProgramData\\Mailscout'
const configPath = `${dataFolder}\\responder.json`
const accountsPath = `${dataFolder}\\agent.json`
const journalPath = `${dataFolder}\\state\\responder.log`

const windowsConfig = (input: GuideInput): GuideFile => ({ ...configFile(input), path: configPath })

function downloadStep(input: GuideInput, name: string, sha256: string | undefined): string {
  const path = `${folder}\\${name}`
  return (
    `Save ${downloadsOf(input)}/${name} as ${downloadedName(path)}. This command checks it, and only then ` +
    `creates ${name}:\n${checkOnWindows(node, path, sha256)}`
  )
}

const programSteps = (where: string, input: GuideInput): string[] => [
  `${where}, create the folder ${folder}. Copy node.exe into it, from the Windows ZIP of Node.js 18 or ` +
    'later at https://nodejs.org.',
  downloadStep(input, programName, input.checksums.program),
  `Create ${configPath} as shown. It contains no secrets. The responder only replies to mail for ` +
    '"addresses", so list any other test addresses there.',
]

/**
 * By default, every user can read below ProgramData and modify a folder created in C:\. Administrators and
 * SYSTEM are given as SIDs, because their names are localized.
 */
const protectCommand = (path: string): string =>
  `icacls ${path} /inheritance:r /grant:r "*S-1-5-32-544:(OI)(CI)F" "*S-1-5-18:(OI)(CI)F"`

/** Scheduling the task every minute restarts it after a boot, a crash, or Windows' 72-hour run time limit. */
const scheduleCommand = (task: string, args: string): string =>
  `schtasks /create /tn ${task} /sc minute /ru SYSTEM /tr "${responder} ${args}"`

/** `content` is the text of agent.json, and `fillIn` describes its empty fields. */
export function windowsAgentGuide(
  input: GuideInput,
  { prepare, content, fillIn }: { prepare: string[]; content: string; fillIn: string },
): Guide {
  return {
    install: null,
    files: [windowsConfig(input), { path: accountsPath, mode: '0600', content }],
    steps: [
      ...prepare,
      ...programSteps('On a computer with Windows Server 2016 or later', input),
      'As an administrator, close both folders to other users, before you store a secret there:\n' +
        `${protectCommand(folder)}\n${protectCommand(dataFolder)}`,
      `In an editor run as administrator, create ${accountsPath} as shown, and fill in: ${fillIn}.`,
      `Check that the agent can read the mailbox:\n${responder} agent --once`,
      'Have Windows start the agent within a minute, also after every boot:\n' +
        scheduleCommand('MailscoutAgent', 'agent'),
      `If no reply arrives, see ${journalPath} for the reason.`,
      lastStep,
    ],
  }
}

const aliasNameStep =
  'Older versions of IMail allow only letters, digits, hyphens and underscores in the name of an alias. If ' +
  "yours refuses this name, change the monitor's address, and open this guide again."

export function imailGuide(input: GuideInput): Guide {
  const [user = 'scout', domain = ''] = input.address.split('@')
  return {
    install: null,
    files: [windowsConfig(input)],
    steps: [
      ...programSteps('On the mail server', input),
      "As an administrator, close the folder to other users. If IMail's services do not run as Local " +
        `System, then grant their account read and execute access.\n${protectCommand(folder)}`,
      `In the IMail administrator, add a "program" alias to the mail host ${domain}. Its name is ` +
        `${user} and its program is ${responder} imail 127.0.0.1`,
      ...(/^[\w-]+$/.test(user) ? [] : [aliasNameStep]),
      'IMail appends the name of the message file. Replies are sent through IMail, so it must relay ' +
        'mail from 127.0.0.1.',
      `If no reply arrives, see ${journalPath} for the reason.`,
      ...senderSteps(input),
      lastStep,
    ],
  }
}

export function eventSinkGuide(input: GuideInput): Guide {
  const { eventSink, eventSinkScript } = input.checksums
  // In cmd, an unquoted ampersand in the address would end the command.
  const address = /^[\w@.+-]+$/.test(input.address) ? input.address : `"${input.address}"`
  return {
    install: null,
    files: [windowsConfig(input)],
    steps: [
      'You need a second computer with Windows Server 2016 or later, because Node.js does not run on the ' +
        'Windows versions that Exchange 2003 supports.',
      ...programSteps('On that computer', input),
      'In that file, set your Exchange server as the relay for replies (it must allow relaying from ' +
        'this computer): "submit": {"host": "EXCHANGE"}',
      downloadStep(input, eventSinkName, eventSink),
      downloadStep(input, eventSinkScriptName, eventSinkScript),
      `Copy both .vbs files to a new folder ${folder} on the Exchange server, and run there:\n` +
        `cscript //nologo ${folder}\\${eventSinkScriptName} ${address} ${folder}\\mails`,
      `Share ${folder}\\mails as "mailscout" and give the second computer write access.`,
      'Windows 2000 and 2003 share folders only by SMB1, which Windows Server 2019 and later do not ' +
        'install. It is insecure, so use a computer that does nothing else. Install it in PowerShell, and ' +
        'restart:\n' +
        'Install-WindowsFeature FS-SMB1',
      `Run on the second computer, as an administrator:\n${protectCommand(folder)}\n` +
        scheduleCommand('Mailscout', 'drop-folder \\\\EXCHANGE\\mailscout'),
      `If no reply arrives, see ${journalPath} for the reason.`,
      ...senderSteps(input),
      lastStep,
    ],
  }
}
