/** `mailscout status`: the state of an installation, for a person or a script. */

import { parseArgs } from 'node:util'
import type { Environment } from '../../common/config.ts'
import { errorMessage } from '../../common/errors.ts'
import { systemRuntime } from '../../common/runtime.ts'
import { type CommandResult, runCommand, UsageError, urlHelp } from '../client/command.ts'
import { checkmkOfAll, checkmkUnknown, nagiosOfAll, nagiosOfMonitor, nagiosUnknown } from './plugin-text.ts'
import { listedMax, readStatus } from './read-status.ts'
import { readVerdicts } from './read-verdicts.ts'
import { describeStatus } from './text.ts'

const help = `mailscout status [--json | --nagios | --checkmk] [SELECTION]

Shows monitors, incidents, warnings, probes, maintenance and readiness.

  --json               prints the API's objects. A list with over ${listedMax} entries has "complete": false
  --nagios             prints one line as a Nagios plugin, for all monitors or the selected ones
  --checkmk            prints each monitor as a local check of Checkmk

With --nagios or --checkmk, these select monitors. NAME may also be an id or external id:

  --monitor NAME       one monitor
  --domain NAME        the monitors of a domain or mail system
  --customer NAME      the monitors of a customer

Exit status:

  0   all is well, or there are only warnings
  1   the coordinator could not be asked
  2   a monitor is down or unconfirmed outside maintenance, or a readiness check fails

With --nagios it is 0 OK, 1 WARNING, 2 CRITICAL or 3 UNKNOWN, and with --checkmk always 0.

Settings (environment variables):

${urlHelp}
  MAILSCOUT_KEY        an API key of the operator, or of a customer for its own monitors`

export const runStatus = (words: string[], environment: Environment): Promise<CommandResult> =>
  runCommand(words, help, async (args) => {
    if (args.includes('--nagios') || args.includes('--checkmk'))
      return await forOtherMonitor(args, environment)
    if (args.some((word) => /^--(monitor|domain|customer)\b/.test(word)))
      throw new UsageError('--monitor, --domain and --customer need --nagios or --checkmk')
    const { values } = parseArgs({ args, options: { json: { type: 'boolean' } } })
    const status = await readStatus(environment)
    const text = values.json
      ? JSON.stringify(status, null, 2)
      : describeStatus(status, systemRuntime.wallMs())
    return { code: status.ok ? 0 : 2, text }
  })

const pluginOptions = {
  nagios: { type: 'boolean' },
  checkmk: { type: 'boolean' },
  monitor: { type: 'string' },
  domain: { type: 'string' },
  customer: { type: 'string' },
} as const

/** Every error is UNKNOWN, because the other system would read any other exit status as a verdict. */
async function forOtherMonitor(args: string[], environment: Environment): Promise<CommandResult> {
  const isNagios = args.includes('--nagios')
  try {
    const { values } = parseArgs({ args, options: pluginOptions })
    if (values.nagios && values.checkmk) throw new Error('give either --nagios or --checkmk')
    const nowMs = systemRuntime.wallMs()
    const verdicts = await readVerdicts(environment, values, nowMs)
    if (!isNagios) return checkmkOfAll(verdicts, nowMs)
    const [only] = verdicts
    if (values.monitor !== undefined && only !== undefined) return nagiosOfMonitor(only, nowMs)
    return nagiosOfAll(values.domain ?? values.customer, verdicts, nowMs)
  } catch (error) {
    return (isNagios ? nagiosUnknown : checkmkUnknown)(errorMessage(error))
  }
}
