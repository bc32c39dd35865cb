/** Mail servers on Windows: IMail runs the responder itself; old Exchange servers leave mails in a folder. */
import { eventSinkName, eventSinkScriptName, programName } from '../monitors/responder-files.ts'
import {
  configFile,
  type Guide,
  type GuideFile,
  type GuideInput,
  lastStep,
  programSource,
  senderSteps,
} from './guide.ts'

/** Without blanks, so that no path needs quotes. */
const folder = 'C:\\Mailscout'
const responder = `${folder}\\node.exe ${folder}\\${programName}`
const configPath = 'C:\\ProgramData\\Mailscout\\responder.json'
const journalPath = 'C:\\ProgramData\\Mailscout\\state\\responder.log'

const windowsConfig = (input: GuideInput): GuideFile => ({ ...configFile(input), path: configPath })

const programSteps = (where: string, input: GuideInput): string[] => [
  `${where}, create the folder ${folder}. Copy two files into it: node.exe from the Windows ZIP of ` +
    `Node.js 18 or later, and ${programSource(input)}.`,
  `Create ${configPath} as shown. It contains no secrets. The responder only replies to mail for ` +
    '"addresses", so list any other test addresses there.',
]

export function imailGuide(input: GuideInput): Guide {
  const [user = 'scout', domain = ''] = input.address.split('@')
  return {
    install: null,
    files: [windowsConfig(input)],
    steps: [
      ...programSteps('On the mail server', input),
      `In the IMail administrator, add a "program" alias to the mail host ${domain}. Its name is ` +
        `${user} and its program is ${responder} imail 127.0.0.1`,
      'IMail appends the name of the message file. Replies are sent through IMail, so it must relay ' +
        'mail from 127.0.0.1.',
      `If no reply arrives, see ${journalPath} for the reason.`,
      ...senderSteps(input),
      lastStep,
    ],
  }
}

export function eventSinkGuide(input: GuideInput): Guide {
  const { from } = input
  // To cmd, an ampersand in an address would end the command.
  const address = /^[\w@.+-]+$/.test(input.address) ? input.address : `"${input.address}"`
  return {
    install: null,
    files: [windowsConfig(input)],
    steps: [
      `On the Exchange server, create the folder ${folder} and download two files into it: ` +
        `${from}/${eventSinkName} and ${from}/${eventSinkScriptName}`,
      `Run there:\ncscript //nologo ${folder}\\${eventSinkScriptName} ${address} ${folder}\\mails`,
      `Share ${folder}\\mails as "mailscout" and give a second computer write access. That computer ` +
        'needs Windows Server 2016 or later, because Node.js does not run on the Windows versions that ' +
        'Exchange 2003 supports.',
      ...programSteps('On that computer', input),
      'In that file, set your Exchange server as the relay for replies (it must allow relaying from ' +
        'this computer): "submit": {"host": "EXCHANGE"}',
      'Run there, as an administrator:\nschtasks /create /tn Mailscout /sc minute /ru SYSTEM /tr ' +
        `"${responder} drop-folder \\\\EXCHANGE\\mailscout"`,
      `If no reply arrives, see ${journalPath} for the reason.`,
      ...senderSteps(input),
      lastStep,
    ],
  }
}
