/**
 * Hands one message to gateways, with the product's own code. Arguments: the value of MAILSCOUT_SMS_GATEWAYS,
 * number, text. Prints the outcome as a line of JSON.
 */
import { systemRuntime, uuidv7 } from '../../../../../common/runtime.ts'
import { createGateways, parseGateways } from '../../../../../coordinator/channels/sms/gateways/config.ts'
import { sendThrough } from '../../../../../coordinator/channels/sms/gateways/failover.ts'

const [settings, to, text] = process.argv.slice(2) as [string, string, string]
const gateways = createGateways(parseGateways(settings), { runtime: systemRuntime, write: () => {} })
const delivery = await sendThrough(
  gateways,
  { to, text, reference: uuidv7(systemRuntime) },
  { runtime: systemRuntime },
)
console.log(JSON.stringify(delivery))
