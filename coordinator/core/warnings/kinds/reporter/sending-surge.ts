/** Accounts on a reporter's server send far more than usual. One warning stands for all of them. */
import type { ServerState } from '../../../../../common/wire/server-report.ts'
import type { Surge } from '../../../../../common/wire/server-traffic.ts'
import { accountCommand } from '../../../reporters/account-command.ts'
import { currentTraffic, reportedTime, type ServerEvidence } from '../../../reporters/evidence.ts'
import { amount, several } from '../../../text/numbers.ts'
import type { Kind } from '../../kind.ts'

/** The figures are those of the largest surge. `queue_ids` has a message of each that the report lists. */
type Facts = Pick<ServerState, 'host' | 'system' | 'log'> &
  Pick<Surge, 'by' | 'recipients' | 'usual_recipients'> & { queue_ids: string[]; accounts: number }

const senders = {
  login: { name: 'login', remedy: 'change its password' },
  local_user: { name: 'local user', remedy: 'stop its script' },
}

export const sendingSurge: Kind<Facts, ServerEvidence> = {
  title: 'Sending surge',
  observe(evidence) {
    const traffic = currentTraffic(evidence)
    const largest = traffic?.surges[0]
    if (!largest) return []
    const { host, system, log } = evidence.state
    const { by, recipients, usual_recipients, since_s } = largest
    const queue_ids = traffic.surges.map(({ queue_id }) => queue_id)
    const accounts = queue_ids.length + traffic.omitted_surges
    const facts = { host, system, log, by, recipients, usual_recipients, queue_ids, accounts }
    return [{ key: '', urgency: 'normal', since_ms: reportedTime(evidence, since_s), facts }]
  },
  isOver: (_, evidence) => currentTraffic(evidence) !== null,
  brief: ({ by, recipients, queue_ids: [queueId] }) => ({
    forms: [`a ${senders[by].name} sent to ${several(recipients, 'recipient')} in 30 min`, 'sending surge'],
    notes: [`Search the mail log for ${queueId}`, `If it is spam, ${senders[by].remedy}`],
  }),
  describe(facts) {
    const { host, by, recipients, usual_recipients, queue_ids, accounts } = facts
    const { name, remedy } = senders[by]
    const usual =
      usual_recipients === 0 ? 'it has no history' : `its usual peak is ${amount(usual_recipients)}`
    const others = accounts === 1 ? '' : `Also far above usual: ${several(accounts - 1, 'other account')}. `
    const all = accounts === 1 ? 'the account' : 'the accounts'
    const found = queue_ids.length < accounts ? `the ${queue_ids.length} busiest` : all
    return (
      `A ${name} on ${host} sent to ${several(recipients, 'recipient')} in 30 minutes; ${usual}. ${others}` +
      `Run "${accountCommand(facts, queue_ids)}" there to find ${found}. ` +
      `If the mail is spam, ${remedy} and delete its messages from the queue`
    )
  },
}
