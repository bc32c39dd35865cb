/** Deferred mail piles up on a reporter's server. One warning stands for all recipient domains. */
import { formatDuration, minuteMs, secondMs } from '../../../../../common/durations.ts'
import type { ServerState } from '../../../../../common/wire/server-report.ts'
import { currentState, type ServerEvidence } from '../../../reporters/evidence.ts'
import { findPile, type Pile, restMax, restOf } from '../../../reporters/piles.ts'
import { several } from '../../../text/numbers.ts'
import type { Kind } from '../../kind.ts'

/** `peak`: the most messages that it has had. `seen_ms`: the last report that showed it. */
type Facts = Pile &
  Pick<ServerState, 'host' | 'system'> & { peak: number; seen_ms: number; is_partial: boolean }

/** While the server retries, messages are still in the queue but do not count as deferred. */
const retryMs = 10 * minuteMs
const listCommands = { postfix: 'postqueue -p', exim: 'exim -bp' }

export const queuePiling: Kind<Facts, ServerEvidence> = {
  title: 'Mail piling up',
  observe(evidence, [open] = []) {
    const { reported_ms: seen_ms, state } = evidence
    const queue = currentState(evidence)?.queue
    if (!queue) return []
    const { deferrals } = queue
    const rest = open && restOf(open, deferrals)
    // A busy server always has some mail that was deferred a moment ago.
    const isLeft = rest && rest.messages >= restMax(open.peak) && rest.oldest_s * secondMs >= retryMs
    const pile = findPile(deferrals) ?? (isLeft ? rest : null)
    if (pile === null) return []
    const peak = Math.max(pile.messages, open?.peak ?? 0)
    // A report names only the largest domains, and a shared cause may affect the others too.
    const listed = deferrals.reduce((sum, { messages }) => sum + messages, 0)
    const is_partial = queue.is_partial || (pile.domains.length > 1 && listed < queue.deferred)
    const facts = { ...pile, host: state.host, system: state.system, peak, seen_ms, is_partial }
    return [{ key: '', urgency: 'normal', since_ms: seen_ms, facts }]
  },
  isOver({ peak, seen_ms }, evidence) {
    const queue = currentState(evidence)?.queue
    if (!queue || queue.is_partial) return false
    return queue.messages < restMax(peak) || evidence.reported_ms - seen_ms >= retryMs
  },
  brief({ messages, domains, response, is_partial }) {
    const count = `${is_partial ? 'at least ' : ''}${several(messages, 'message')}`
    const where = domains.length === 1 ? domains[0] : several(domains.length, 'domain')
    return { forms: [`${count} for ${where} deferred`, `${count} deferred`], quote: response }
  },
  describe({ messages, domains: [first, ...others], oldest_s, response, host, system, is_partial }) {
    const count = `${is_partial ? 'At least ' : ''}${several(messages, 'message')}`
    const where = others.length === 0 ? first : `${first} and ${several(others.length, 'other domain')}`
    const age = formatDuration(Math.floor(oldest_s / 60) * minuteMs)
    const reason = response === '' ? '' : `: ${response.replace(/\.$/, '')}`
    return (
      `${count} for ${where} deferred for up to ${age}${reason}. ` +
      `Run "${listCommands[system]}" on ${host} to list them`
    )
  },
}
