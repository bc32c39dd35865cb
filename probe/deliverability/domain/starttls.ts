/** Connects to an MX host as a sending server would, to inspect its certificate. No message is sent. */

import type { X509Certificate } from 'node:crypto'
import type { ProblemCode } from '../../../common/deliverability/problems.ts'
import { DialogueFailure } from '../../../common/dialogue/failure.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type AddressPolicy, checkTarget } from '../../../common/smtp/address-policy.ts'
import { SmtpDialogue } from '../../../common/smtp/dialogue.ts'
import { isHostName } from '../../../common/smtp/mx.ts'
import type { Host } from './mail-hosts.ts'
import { bad, lookupFailed, unknown, type Verdict, worstVerdict } from './verdict.ts'

export type TlsSession = {
  /** The host's name, with the address if it has several. */
  server: string
  /** As presented, the host's own certificate first. */
  chain: X509Certificate[]
  /** Completes "The certificate …". */
  problem: string | undefined
}
export type Visit =
  ({ kind: 'tls' } & TlsSession) | { kind: 'plain' | 'no_handshake' | 'unknown'; detail: string }

export type VisitOptions = {
  runtime: Runtime
  policy: AddressPolicy
  heloName?: string | undefined
  port: number
  /** An authority to trust besides the public ones. */
  ca?: string
  port25Blocked: boolean
  signal: AbortSignal
}

/** The MTA-STS and DANE checks inspect this many of the most preferred MX hosts. */
export const visitedHostsMax = 5
const connectMs = 6000
/** Enough for the greeting delay of postscreen. */
const deadlineMs = 20_000

const notVisited = (detail: string): Visit => ({ kind: 'unknown', detail })

/** Visits the first and the last address, which covers both IPv4 and IPv6. */
export async function visitHost(host: Host, options: VisitOptions): Promise<Visit[]> {
  const { name, failure } = host
  if (failure !== undefined) return [notVisited(lookupFailed('address', name, failure).detail)]
  if (options.port25Blocked)
    return [notVisited('The certificates of the MX hosts were not checked, because port 25 is blocked here.')]
  if (!isHostName(name)) return [notVisited(`${name} is not a valid host name.`)]
  const addresses = host.addresses
    .filter((address) => checkTarget(address, options.port, options.policy).allowed)
    .filter((_, at, all) => at === 0 || at === all.length - 1)
  if (addresses.length === 0)
    return [notVisited(`${name} was not contacted, because none of its addresses is an allowed target.`)]
  const visits = await Promise.all(
    addresses.map((address) => {
      const server = addresses.length > 1 ? `${name} [${address}]` : name
      return visitAddress({ host: name, address, server }, options).catch((error) =>
        failedVisit(server, error),
      )
    }),
  )
  // This probe may have no IPv6. Monitors report addresses that are down.
  const reached = visits.filter(({ kind }) => kind !== 'unknown')
  return reached.length > 0 ? reached : visits
}

function failedVisit(server: string, error: unknown): Visit {
  if (!(error instanceof DialogueFailure)) throw error
  if (error.stage === 'connect') return notVisited(`${server} could not be reached on port 25.`)
  const detail = `The SMTP session with ${server} failed at the stage ${error.stage}.`
  return { kind: error.stage === 'tls' ? 'no_handshake' : 'unknown', detail }
}

/** The worst verdict for senders that require TLS. `withoutTls`: the problem of a host that has none. */
export function evaluateVisits(
  visits: readonly Visit[],
  withoutTls: ProblemCode,
  evaluate: (session: TlsSession) => Verdict,
): Verdict {
  const verdicts = visits.map((visit): Verdict => {
    if (visit.kind === 'tls') return evaluate(visit)
    if (visit.kind === 'plain') return bad(withoutTls, visit.detail)
    return { ...unknown(visit.detail), ...(visit.kind === 'no_handshake' && { code: 'handshake_failing' }) }
  })
  return worstVerdict(verdicts) ?? unknown('There is no MX host to check.')
}

function visitAddress(
  { host, address, server }: { host: string; address: string; server: string },
  options: VisitOptions,
): Promise<Visit> {
  const { runtime, port, ca, signal, heloName } = options
  const where = { host, address, port, ca, connectMs, deadlineMs }
  const dialogue = new SmtpDialogue({ ...where, runtime, signal, heloName, tls: 'opportunistic' })
  const { channel } = dialogue.talk
  return dialogue.talk.run(async (): Promise<Visit> => {
    const { capabilities } = await dialogue.open()
    const { tls } = channel
    if (tls === undefined)
      return {
        kind: 'plain',
        detail: `${server} ${capabilities.starttls ? 'refuses' : 'does not offer'} STARTTLS.`,
      }
    const problem = tls.authorized ? undefined : (tls.certificate?.problem ?? 'cannot be read')
    return { kind: 'tls', server, chain: channel.peerChain(), problem }
  })
}
