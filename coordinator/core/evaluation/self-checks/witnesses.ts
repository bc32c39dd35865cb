/**
 * Decides when a probe's failures at other servers speak against it. One address or one provider counts once,
 * however many domains it serves: otherwise a full disk there would look like a fault of ours.
 */
import { isWithin } from '../../../../common/domains.ts'
import type { Outcome } from '../../../../common/wire/results.ts'
import { providerDomains } from '../../monitors/quotas/providers.ts'
import { mailSystemOf } from '../contradiction.ts'
import { type FailedTestContext, hasStartedSince, type OtherFailure } from './record.ts'
import { cameBack, sameMomentMs, selfChecksAround } from './references.ts'

/** The provider behind an MX name, or else the name's parent domain. */
export const mailSystemOfHost = (domain: string, mx: string | null | undefined): string =>
  (mx && providerDomains.find((provider) => isWithin(mx.toLowerCase(), [provider]))) ||
  mailSystemOf(domain, mx ?? undefined)

type AtServer = Pick<OtherFailure, 'domain' | 'address'>

/** Groups failures that share a mail system or an address, also through others. */
export function groupByMailSystem<T extends AtServer>(failures: readonly T[]): T[][] {
  return failures.reduce<T[][]>((groups, failure) => {
    const joined = groups.filter((group) => group.some((other) => isSameWitness(other, failure)))
    return [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), failure]]
  }, [])
}

const isSameWitness = (a: AtServer, b: AtServer): boolean =>
  a.domain === b.domain || (Boolean(a.address) && a.address === b.address)

/** Bounces that do not say which server took the message may all come from the same. */
const namesServer = ({
  outcome,
  address,
}: {
  outcome: Outcome | null
  address?: string | null | undefined
}) => outcome !== 'bounced' || Boolean(address)

const errorResponses: readonly (Outcome | null)[] = ['refused', 'deferred', 'auth', 'blocked']

const isAlike = (a: Outcome | null, b: Outcome): boolean =>
  a === b || (errorResponses.includes(a) && errorResponses.includes(b))

/**
 * The probe has since tried other servers on the same port, and all failed in the same way. A monitor whose
 * incident began while this one still worked is no witness, because that outage has another cause.
 */
export function failsAlike({ test, record, monitor }: FailedTestContext): boolean {
  const port = test.port ?? monitor.port
  const tested = { domain: mailSystemOfHost(monitor.domain, test.mx), address: test.address ?? null }
  const isWitness = (other: OtherFailure) =>
    other.port === port &&
    !isSameWitness(other, tested) &&
    namesServer(other) &&
    (other.incident_since_ms ?? Number.POSITIVE_INFINITY) >= monitor.trouble_since_ms
  const usesSameStep = (port ?? 25) === 25 || test.outcome === 'dns'
  const references = usesSameStep ? record.selfChecks.filter(({ dead }) => !dead) : []
  const others = [...references, ...record.failures.filter(isWitness)].filter(
    (other) => other.domain !== monitor.domain && hasStartedSince(test, other),
  )
  return (
    namesServer(test) && others.length > 0 && others.every(({ outcome }) => isAlike(outcome, test.outcome))
  )
}

/** A reference server gave the same kind of error at that time. A later pass shows only a repair. */
export function referencesFailAlike(failure: FailedTestContext): boolean {
  const near = selfChecksAround(failure).filter(({ dead }) => !dead)
  const isOverruled = (atMs: number) =>
    near.some(
      ({ outcome, started_uptime_ms }) => cameBack(outcome) && started_uptime_ms <= atMs + sameMomentMs,
    )
  return (
    errorResponses.includes(failure.test.outcome) &&
    near.some(
      ({ outcome, started_uptime_ms }) => errorResponses.includes(outcome) && !isOverruled(started_uptime_ms),
    )
  )
}
