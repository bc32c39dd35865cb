/** `mailscout status`: the state of an installation, for a person or a script. */
import { parseArgs } from 'node:util'
import type { Environment } from '../../common/config.ts'
import { systemRuntime } from '../../common/runtime.ts'
import { type CommandResult, runCommand, urlHelp } from '../client/command.ts'
import { listedMax, readStatus } from './read-status.ts'
import { describeStatus } from './text.ts'

const help = `mailscout status [--json]

Shows monitors, incidents, warnings, probes, maintenance and readiness.

  --json               prints the API's objects. A list with over ${listedMax} entries has "complete": false

Exit status:

  0   all is well, or there are only warnings
  1   the coordinator could not be asked
  2   a monitor is down or unconfirmed outside maintenance, or a readiness check fails

Settings (environment variables):

${urlHelp}
  MAILSCOUT_KEY        an API key of the operator, or of a customer for its own monitors`

export const runStatus = (words: string[], environment: Environment): Promise<CommandResult> =>
  runCommand(words, help, async (args) => {
    const { values } = parseArgs({ args, options: { json: { type: 'boolean' } } })
    const status = await readStatus(environment)
    const text = values.json
      ? JSON.stringify(status, null, 2)
      : describeStatus(status, systemRuntime.wallMs())
    return { code: status.ok ? 0 : 2, text }
  })
