/**
 * `npm run coordinator`: reads the settings, starts, and stops on SIGTERM or SIGINT. If a command is given,
 * runs only that command.
 */
import { createLogger } from '../common/log.ts'
import { systemRuntime } from '../common/runtime.ts'
import { startCoordinator } from './app.ts'
import { readCommand } from './commands/commands.ts'
import { readCoordinatorConfig } from './config.ts'
import { runProcess } from './process/lifecycle.ts'
import { outageInOneLine } from './process/outage-log.ts'

const args = process.argv.slice(2)

await runProcess({ isCommand: args.length > 0 }, async (prepare) => {
  const command = readCommand(args)
  const config = readCoordinatorConfig(process.env)
  const options = prepare(
    config,
    createLogger('coordinator', config.logLevel, outageInOneLine(systemRuntime)),
  )
  if (command === undefined) return await startCoordinator(options)
  await command(options)
  return undefined
})
