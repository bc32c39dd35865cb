/** Chooses the settings of a command, then replaces this process with the command's program. */
import { join } from 'node:path'
import type { Environment } from '../common/config.ts'
import { findingLines } from '../common/doctor/finding.ts'
import { isMailscoutError } from '../common/errors.ts'
import { allocatorSettings } from '../common/host/allocator.ts'
import type { Command } from './commands.ts'
import { examineSettingsFile, type Settings, settingsFor } from './services/settings.ts'

const root = join(import.meta.dirname, '..')

export function launch(name: string, command: Command, args: readonly string[]): void {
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
  execCommand(command, [...(command.named ? [name] : []), ...args], settings.environment)
}

function execCommand(command: Command, words: readonly string[], settings: Environment): void {
  const environment = {
    ...(command.memoryFlags && allocatorSettings),
    // Node reads this as it starts, and its threads and child processes inherit it.
    NODE_USE_SYSTEM_CA: '1',
    ...settings,
  }
  const node = [process.execPath, ...(command.memoryFlags ?? [])]
  const line = [...node, join(root, command.program), ...words]
  // execve keeps the process id, so that a service manager's signals reach the program itself.
  process.execve?.(process.execPath, line, environment)
}
