/** `mailscout COMMAND`: chooses the settings, then replaces this process with the command's program. */

import { join } from 'node:path'
import type { Environment } from '../common/config.ts'
import { findingLines } from '../common/doctor/finding.ts'
import { isMailscoutError } from '../common/errors.ts'
import { allocatorSettings } from '../common/host/allocator.ts'
import { version } from '../coordinator/version.ts'
import { type Command, declareCommands, formerNames, plugin } from './commands.ts'
import { helpOf, overviewOf } from './help.ts'
import { examineSettingsFile, type Settings, settingsFor } from './services/settings.ts'

const [typed = '--help', ...args] = process.argv.slice(2)

const root = join(import.meta.dirname, '..')
const name = formerNames.get(typed) ?? typed
const commands = declareCommands(args)
const overview = overviewOf(commands)

const command = Object.hasOwn(commands, name) ? commands[name] : undefined
const isHelp = (word: string) => ['--help', '-h', 'help'].includes(word)
const isOneFile = (words: string[]) => words.length === 1 && /^[^-]/.test(words[0] ?? '')
if (name === '--version') console.log(version)
else if (isHelp(name)) console.log(overview)
else if (command === undefined) usageError(`unknown command ${name}\n\n${overview}`)
// Imported, because starting Node a second time would take longer than the check of a nearby server.
else if (command.program === plugin) await (await import(join(root, plugin))).runPlugin(name, args)
// The responder and the clients of the API print their own help.
else if (command.data !== undefined && args.some(isHelp)) console.log(helpOf(name, command))
else if (command.usage === undefined && args.length > 0)
  usageError(`${name} takes no options\n\n${helpOf(name, command)}`)
else if (command.data !== undefined && command.usage === 'FILE' && !isOneFile(args))
  usageError(`${name} needs the name of one file\n\n${helpOf(name, command)}`)
else run(command)

function run(command: Command): void {
  let settings: Settings
  try {
    settings = settingsFor({
      words: [name, ...args],
      folders: command.data ?? [],
      units: command.units ?? [],
    })
  } catch (error) {
    if (!isMailscoutError(error)) throw error
    console.error(`mailscout: ${error.message}`)
    process.exit(1)
  }
  if (settings.warning !== undefined) console.error(`mailscout: ${settings.warning}`)
  if (name === 'doctor')
    for (const finding of settings.service?.files.flatMap(examineSettingsFile) ?? [])
      process.stdout.write(findingLines(finding))
  execCommand(command, settings.environment)
}

function execCommand(command: Command, settings: Environment): void {
  const environment = {
    ...(command.memoryFlags && allocatorSettings),
    // Node reads this as it starts, and its threads and child processes inherit it.
    NODE_USE_SYSTEM_CA: '1',
    ...settings,
  }
  const node = [process.execPath, ...(command.memoryFlags ?? [])]
  const line = [...node, join(root, command.program), ...(command.named ? [name] : []), ...args]
  // execve keeps the process id, so that a service manager's signals reach the program itself.
  if (process.execve === undefined) usageError('this command needs Linux or macOS')
  else process.execve(process.execPath, line, environment)
}

function usageError(why: string): void {
  console.error(`mailscout: ${why}`)
  process.exitCode = 64
}
