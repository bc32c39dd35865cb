/** What suggests a failure before the next test shows it. A sign starts tests, and never votes. */
import { isServerError } from '../../../common/greylisting.ts'
import { isProviderHost } from '../../../common/mail-providers.ts'
import type { ServerState } from '../../../common/wire/server-report.ts'
import type { CauseFacts } from '../incidents/cause-facts.ts'
import { providerDomains } from '../monitors/quotas/providers.ts'
import { sendingServiceAt } from '../monitors/quotas/sending-services.ts'
import type { Server } from '../monitors/servers.ts'
import { refusesMail } from '../reporters/spool.ts'

/** `id` names what is in trouble. Signs with the same kind and id are one. */
export type Sign =
  /** One of its service checks has begun to fail. */
  | { kind: 'mail_system'; id: string }
  /** Its MX records have changed. */
  | { kind: 'domain'; id: string }
  /** A monitor is down because this server fails. `names`: its address and host name. */
  | { kind: 'server'; id: string; names: string[] }
  /** Its server turns mail away, or takes mail and keeps it. */
  | { kind: 'reporter' | 'stuck_queue'; id: string }

/** Until here, a server knows nothing of the account or the recipient. */
const openingStages = ['connect', 'banner', 'greeting', 'ehlo']

/** RFC 3463: too many recipients, or a policy. Without such a status, 452 means a full disk. */
const ofAccountLimit = /^452[ -]4\.[57]\./

/** Mail that was accepted and never returned does not count: the address's responder may be at fault. */
function isOfServer(cause: CauseFacts): boolean {
  // Behind a relay, the probe has asked the MX itself.
  const { code, stage = '', response = '' } = cause.finding?.source === 'mx' ? cause.finding.answer : cause
  if (cause.is_bounce) return false
  if (code === 'no_connection') return openingStages.includes(stage || 'connect')
  if (code !== 'refused' && code !== 'refuses_all' && code !== 'deferred') return false
  if (openingStages.includes(stage)) return true
  return stage !== 'auth' && isServerError(response) && !ofAccountLimit.test(response)
}

/** A large provider has many machines, and its outages reach only some of its customers. */
const isLarge = (name: string): boolean =>
  providerDomains.includes(name) || isProviderHost(name) || sendingServiceAt(name) !== undefined

export function signOfOutage({ server, server_name }: Server, cause: CauseFacts): Sign | undefined {
  const names = [server, server_name].filter((name) => name !== null)
  if (server === null || names.some(isLarge) || !isOfServer(cause)) return undefined
  return { kind: 'server', id: server, names }
}

/** A little more than the time between two reports. */
const recentS = 90
/** One or two messages can be stuck for reasons of their own. */
const stuckMin = 3
/** Messages that wait for their first attempt. A busy server always has a few. */
const waitingMin = 10

/** The next hop is a filter or a delivery agent on the server itself. */
const isLocalHop =
  /\blocalhost\b|\b127\.\d+\.\d+\.\d+|\[::1\]|private\/|deferred transport|transport unavailable/i

function failingParts({ is_running, spool, problems, traffic }: ServerState): Set<string> {
  const parts = new Set<string>(problems.filter(({ age_s }) => age_s <= recentS).map(({ part }) => part))
  if (traffic?.open_filter) parts.delete('milter')
  if (spool !== null && refusesMail(spool)) parts.add('disk')
  if (!is_running) parts.add('server')
  return parts
}

const hasDeadHop = ({ queue }: ServerState): boolean =>
  (queue?.deferrals ?? [])
    .filter(
      ({ newest_s, response }) =>
        newest_s <= recentS && isLocalHop.test(response) && !/4\.2\.2|quota/i.test(response),
    )
    .reduce((sum, { messages }) => sum + messages, 0) >= stuckMin

const waitingIn = ({ queue }: ServerState): number =>
  queue ? queue.messages - queue.deferred - queue.held : 0

function keepsMail(state: ServerState, before: ServerState): boolean {
  const held = state.queue && before.queue ? state.queue.held - before.queue.held : 0
  const hasStalled = waitingIn(before) >= stuckMin && waitingIn(state) >= waitingIn(before) + waitingMin / 2
  return (
    (hasDeadHop(state) && !hasDeadHop(before)) ||
    held >= stuckMin ||
    (hasStalled && waitingIn(state) >= waitingMin)
  )
}

/** Only a change is a sign, because a server may have a failing part that it does without. */
export function signOfReport(id: string, state: ServerState, before: ServerState | null): Sign | undefined {
  if (before === null) return undefined
  const failedBefore = failingParts(before)
  const failing = [...failingParts(state)].filter((part) => !failedBefore.has(part))
  // A transport is used only after the message has been accepted.
  if (failing.includes('transport') || keepsMail(state, before)) return { kind: 'stuck_queue', id }
  return failing.length > 0 ? { kind: 'reporter', id } : undefined
}
