/** Policies in use by which a severe warning, such as lost mail, would reach nobody. */
import type { ChannelKind } from '../../notifications/channels.ts'
import { fallsBackToSms, sendsWarnings, type WarningSettings } from '../../warnings/notify.ts'
import type { ContactPhone } from './alerted-phones.ts'
import type { OtherMethod } from './destinations.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import { alertsOneOf, type Rotations, type UsedPolicy } from './targets.ts'

/** `gets_warnings`: a monitor that sends mail has it as its own policy or, lacking one, as the team's. */
export type WarningPolicy = UsedPolicy &
  WarningSettings & { escalate_warnings: boolean; gets_warnings: boolean }

/** Those that reach nobody at all are left to the item about silent steps. */
export function findUnwarned(
  policies: readonly WarningPolicy[],
  phones: readonly ContactPhone[],
  others: readonly OtherMethod[],
  withoutAccount: readonly ChannelKind[],
  rotations: Rotations,
): WarningPolicy[] {
  const enabled = others.filter(({ is_disabled }) => !is_disabled)
  const free = enabled.filter(
    ({ channel }) => sendsWarnings('free_channels', channel) && !withoutAccount.includes(channel),
  )
  const reaches = (methods: readonly { contact_id: string }[]) =>
    alertsOneOf(new Set(methods.map(({ contact_id }) => contact_id)), rotations)
  const hasAny = reaches([...phones, ...enabled])
  const hasFree = reaches(free)
  const called = enabled.filter(({ channel }) => channel === 'voice' && !withoutAccount.includes(channel))
  const hasPhone = reaches([...phones, ...called])
  return policies.filter((policy) => {
    const first = policy.steps.find(hasAny)
    if (first === undefined || !policy.gets_warnings || policy.escalate_warnings) return false
    if (policy.warnings !== 'free_channels') return policy.warnings === 'none'
    return !hasFree(first) && !(fallsBackToSms(policy) && hasPhone(first))
  })
}

export function severeWarnings({ unwarned }: ReadinessFacts): ReadinessItem | null {
  if (unwarned.count === 0) return null
  const names = unwarned.first.map(({ name, customer }) => `“${name}” (${customer})`)
  const finding = `A severe warning would reach nobody in ${some(names, unwarned.count)}.`
  const shown = item('severe_warnings', unwarned.is_chosen ? 'ok' : 'warning', finding, {
    consequence: 'A server could lose half of its mail, and nobody would be notified.',
    steps: [
      step('In the policy, set “Send warnings to step 1 by” to “Free channels, or else SMS if severe”.'),
      step('With “Free channels only”, its first step needs a destination such as ntfy or e-mail.'),
    ],
    concerns: {
      count: unwarned.count,
      first: unwarned.first.map(({ id, name }) => ({ kind: 'policy', id, name })),
    },
  })
  return { ...shown, suggestion: unwarned.is_chosen }
}
