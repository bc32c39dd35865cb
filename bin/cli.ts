/**
 * `mailscout COMMAND`: finds the command and hands over to it. Plugins start every minute, so all else is
 * loaded only when it is needed.
 */
import { version } from '../coordinator/helpers/version.ts'
import { type Command, declareCommands, plugin } from './commands.ts'

const [name = '--help', ...args] = process.argv.slice(2)

const commands = declareCommands(args)
const overview = async () => (await import('./help.ts')).overviewOf(commands)
const help = async (command: Command) => (await import('./help.ts')).helpOf(name, command)

const command = Object.hasOwn(commands, name) ? commands[name] : undefined
const isHelp = (word: string) => ['--help', '-h', 'help'].includes(word)
const isOneFile = (words: string[]) => words.length === 1 && /^[^-]/.test(words[0] ?? '')
if (name === '--version') console.log(version)
else if (isHelp(name)) console.log(await overview())
else if (command === undefined) usageError(`unknown command ${name}\n\n${await overview()}`)
// A plugin needs no settings but this one, which bin/mailscout gives it to save a second start of Node.
else if (command.program === plugin && process.env.NODE_USE_SYSTEM_CA !== undefined)
  await import('./plugin.ts')
// The responder, the plugins and the clients of the API print their own help.
else if (command.data !== undefined && args.some(isHelp)) console.log(await help(command))
else if (command.usage === undefined && args.length > 0)
  usageError(`${name} takes no options\n\n${await help(command)}`)
else if (command.data !== undefined && command.usage === 'FILE' && !isOneFile(args))
  usageError(`${name} needs the name of one file\n\n${await help(command)}`)
else if (process.execve === undefined) usageError('this command needs Linux or macOS')
else (await import('./launch.ts')).launch(name, command, args)

function usageError(why: string): void {
  console.error(`mailscout: ${why}`)
  process.exitCode = 64
}
