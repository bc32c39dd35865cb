/** Whether anybody would notice that Mailscout's host has died. */
import { isOwnMachine } from '../../../../common/dialogue/tls-policy.ts'
import type { DeadHostProblem } from '../dead-host.ts'
import type { DeadHostFacts, ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

const reasons: Record<DeadHostProblem | 'same_host' | 'unconfirmed', string> = {
  old_server: 'is older than ntfy 2.16, and cannot postpone a message',
  no_cache: 'has no message cache, and cannot keep a scheduled message',
  refused: 'refuses the scheduled message',
  allowance: 'accepts few more messages today, and those are kept for real alerts',
  unreachable: 'cannot be reached',
  same_host: 'runs on this host, and would fail with it',
  unconfirmed: 'has not confirmed the scheduled message yet',
}

function reasonOf({ address, due_at, problem }: DeadHostFacts, nowMs: number): keyof typeof reasons | null {
  const isHeld = due_at !== null && due_at > nowMs
  // A request that got no answer leaves the confirmed message in place.
  if (problem !== null && !(isHeld && problem === 'unreachable')) return problem
  if (isOwnMachine(new URL(address).hostname)) return 'same_host'
  return isHeld ? null : 'unconfirmed'
}

export function heartbeat(facts: ReadinessFacts): ReadinessItem | null {
  if (facts.has_heartbeat) return item('heartbeat', 'ok', 'A heartbeat URL is set.')
  if (facts.isDemo) return null
  if (facts.declines_dead_host_alert)
    return item('heartbeat', 'ok', 'You have chosen to do without an alert if this host fails.')
  const found = facts.dead_host_alerts.map((one) => ({
    server: new URL(one.address).host,
    reason: reasonOf(one, facts.now_ms),
  }))
  const holder = found.find(({ reason }) => reason === null)
  if (holder)
    return item('heartbeat', 'ok', `If this host fails, ${holder.server} alerts you within an hour.`)
  const why = found.map(({ server, reason }) => reason && `The ntfy server ${server} ${reasons[reason]}.`)
  return item('heartbeat', 'warning', ['Nothing would report a failure of this host.', ...why].join(' '), {
    consequence: 'If this host stops or loses its network, Mailscout cannot tell you.',
    steps: [
      step('Under Settings > Alerts about Mailscout, add a push message through ntfy on another host.'),
      step('Or enter a heartbeat URL there, from a service such as Healthchecks or Uptime Kuma.'),
      step('If something else watches this host, switch on "Do without the dead-host alert" there.'),
    ],
  })
}
