/** Mail servers on Windows: IMail runs the responder itself; old Exchange servers leave mails in a folder. */
import { eventSinkName, eventSinkScriptName, programName } from '../monitors/responder-files.ts'
import { configFile, type Guide, type GuideFile, type GuideInput, lastStep, programSource } from './guide.ts'

/** Without blanks, so that no path needs quotes. */
const folder = 'C:\\Mailscout'
const responder = `${folder}\\node.exe ${folder}\\${programName}`
const configPath = 'C:\\ProgramData\\Mailscout\\responder.json'
const journalPath = 'C:\\ProgramData\\Mailscout\\state\\responder.log'

const windowsConfig = (input: GuideInput): GuideFile => ({ ...configFile(input), path: configPath })

const programSteps = (where: string, input: GuideInput): string[] => [
  `${where}, make the folder ${folder}. Put node.exe into it, from the ZIP file of Node.js 18 or later for ` +
    `Windows, and ${programSource(input)}.`,
  `Write ${configPath} there as shown. It holds public keys and names only. Only mail to "addresses" is ` +
    'answered: add further test addresses there.',
]

export function imailGuide(input: GuideInput): Guide {
  const [user = 'scout', domain = ''] = input.address.split('@')
  return {
    install: null,
    files: [windowsConfig(input)],
    steps: [
      ...programSteps('On the mail server', input),
      `In the IMail administrator, add an alias of the type "program" to the mail host ${domain}: its ` +
        `name is ${user}, and its program ${responder} imail 127.0.0.1`,
      'IMail adds the file that holds the mail. Answers leave through IMail itself: it must relay mail ' +
        'from 127.0.0.1.',
      `Should no mail come back, ${journalPath} says why.`,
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
      `On the Exchange server, make the folder ${folder} and put two files into it: ` +
        `${from}/${eventSinkName} and ${from}/${eventSinkScriptName}`,
      `Run there:\ncscript //nologo ${folder}\\${eventSinkScriptName} ${address} ${folder}\\mails`,
      `Share ${folder}\\mails as "mailscout", and let the computer of the next step change files in it. ` +
        'That computer needs Windows Server 2016 or later: Node.js runs on none that Exchange 2003 runs on.',
      ...programSteps('On that computer', input),
      'Add to it how answers leave, with the name of your Exchange server, which must relay mail from ' +
        'there: "submit": {"host": "EXCHANGE"}',
      'Run there, as an administrator:\nschtasks /create /tn Mailscout /sc minute /ru SYSTEM /tr ' +
        `"${responder} drop-folder \\\\EXCHANGE\\mailscout"`,
      `Should no mail come back, ${journalPath} says why.`,
      lastStep,
    ],
  }
}
