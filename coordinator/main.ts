/**
 * `mailscout coordinator`: reads the settings, starts, and stops on SIGTERM or SIGINT. If a command is given,
 * runs only that command.
 */

import { createLogger } from '../common/log.ts'
import { systemRuntime } from '../common/runtime.ts'
import { terminalLogger } from '../common/terminal-log.ts'
import { readCommand } from './commands/commands.ts'
import { runProcess } from './commands/lifecycle.ts'
import { readCoordinatorConfig } from './config.ts'
import { outageInOneLine } from './process/outage-log.ts'

const args = process.argv.slice(2)

await runProcess({ isCommand: args.length > 0 }, async (prepare) => {
  const command = readCommand(args)
  // A command says itself what it has done, so its log is for problems.
  const LOG_LEVEL = process.env.LOG_LEVEL?.trim() || (command && 'warn')
  const config = readCoordinatorConfig({ ...process.env, LOG_LEVEL })
  const filter = outageInOneLine(systemRuntime)
  const logger = command
    ? terminalLogger('', config.logLevel, filter)
    : createLogger('coordinator', config.logLevel, filter)
  const options = await prepare(config, logger)
  if (command === undefined) return await (await import('./app.ts')).startCoordinator(options)
  await command(options)
  return undefined
})
