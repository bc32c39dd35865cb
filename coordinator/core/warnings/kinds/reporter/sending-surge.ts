/**
 * An account on a reporter's server sends far more than usual. Each has its own warning, or a muted
 * newsletter would hide a stolen password.
 */
import type { ServerState } from '../../../../../common/wire/server-report.ts'
import type { Surge } from '../../../../../common/wire/server-traffic.ts'
import { accountCommand } from '../../../reporters/account-command.ts'
import { currentTraffic, reportedTime, type ServerEvidence } from '../../../reporters/evidence.ts'
import { amount, several } from '../../../text/numbers.ts'
import type { Kind } from '../../kind.ts'

/** `omitted`: the surges that did not fit into the report. */
type Facts = Pick<ServerState, 'host' | 'system' | 'log'> & Omit<Surge, 'since_s'> & { omitted: number }

const senders = {
  login: { name: 'login', remedy: 'change its password' },
  local_user: { name: 'local user', remedy: 'stop its script' },
}

/** A report lists only the largest few, and those can be different ones each time. */
const openMax = 20

export const sendingSurge: Kind<Facts, ServerEvidence> = {
  title: 'Sending surge',
  observe(evidence, open = []) {
    const traffic = currentTraffic(evidence)
    if (traffic === null) return []
    const { host, system, log } = evidence.state
    return traffic.surges
      .filter(({ id }) => open.length < openMax || open.some((known) => known.id === id))
      .map(({ since_s, ...surge }) => ({
        key: surge.id,
        urgency: 'normal',
        since_ms: reportedTime(evidence, since_s),
        facts: { ...surge, host, system, log, omitted: traffic.omitted_surges },
      }))
  },
  isOver: (_, evidence) => currentTraffic(evidence)?.omitted_surges === 0,
  isSevere: () => true,
  brief: ({ by, recipients, queue_id }) => ({
    forms: [`a ${senders[by].name} sent to ${several(recipients, 'recipient')} in 30 min`, 'sending surge'],
    notes: [`Search the mail log for ${queue_id}`, `If it is spam, ${senders[by].remedy}`],
  }),
  describe(facts) {
    const { host, by, recipients, usual_recipients, queue_id, omitted } = facts
    const { name, remedy } = senders[by]
    const usual =
      usual_recipients === 0 ? 'it usually sends little' : `its usual peak is ${amount(usual_recipients)}`
    const others =
      omitted === 0 ? '' : `. The server report had no room for ${several(omitted, 'smaller surge')}`
    return (
      `A ${name} on ${host} sent to ${several(recipients, 'recipient')} in 30 minutes; ${usual}. ` +
      `Run "${accountCommand(facts, [queue_id])}" there to find the account. ` +
      `If the mail is spam, ${remedy} and delete its messages from the queue${others}`
    )
  },
}
