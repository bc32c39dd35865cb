/** Which tests a probe can run. It imports no schema, because `mailscout check` loads it. */
import { sendsMail } from '../monitor-types/kinds.ts'
import type { TargetOf, TestPlan } from './assignment.ts'
import type { Abilities } from './results.ts'

/**
 * Enrollment and the probe certificate need an address. A probe that receives no mail enrolls with one in
 * this domain, which cannot exist (RFC 2606).
 */
export const noReturnDomain = 'no-return.invalid'

export const isReturnAddress = (address: string): boolean =>
  address !== '' && !address.endsWith(`.${noReturnDomain}`)

/** A relay chooses the server and the port itself. */
export const isRelayable = ({ host, port = 25 }: Pick<TargetOf<'roundtrip'>, 'host' | 'port'>): boolean =>
  host === undefined && port === 25

type Part = {
  ca?: string
  legacy_tls?: boolean
  auth?: { oauth?: object }
  mailbox?: Part
  submission?: Part
}

/** Whether the target has a field that probes before 0.3 do not know. */
export function needsVersion03(target: TestPlan['target'] | Part): boolean {
  const { ca, legacy_tls, auth, mailbox, submission } = target as Part
  if ([ca, legacy_tls, auth?.oauth, submission].some((member) => member !== undefined)) return true
  return mailbox !== undefined && needsVersion03(mailbox)
}

export type KnownAbilities = Pick<Abilities, 'return_mail' | 'relay' | 'port_25'>
type Plan = Pick<TestPlan, 'kind' | 'target'>

/**
 * `unlikely`: the test needs port 25, which seems to be blocked. `abilities` is null for a probe that reports
 * none, which is the case before 0.3.
 */
export function canRun(abilities: KnownAbilities | null, { kind, target }: Plan): 'yes' | 'unlikely' | 'no' {
  if (abilities === null) return needsVersion03(target) ? 'no' : 'yes'
  if (sendsMail(kind) && !abilities.return_mail) return 'no'
  if (sendsMail(kind) && abilities.relay !== null && isRelayable(target)) return 'yes'
  if ('dns_only' in target && target.dns_only) return 'yes'
  return abilities.port_25 === 'blocked' && (target.port ?? 25) === 25 ? 'unlikely' : 'yes'
}

/**
 * The probes that can run the test. A blocked port is only a guess, so such probes are still used if there
 * are no others: a wrong guess must not leave a monitor untested.
 */
export function ableToRun<T extends { abilities?: KnownAbilities | null }>(
  probes: readonly T[],
  plan: Plan,
): T[] {
  const those = (answer: string) =>
    probes.filter(({ abilities = null }) => canRun(abilities, plan) === answer)
  const able = those('yes')
  return able.length > 0 ? able : those('unlikely')
}
