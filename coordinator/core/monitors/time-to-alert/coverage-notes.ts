/** What onboarding, imports and `apply` say about the coverage of their monitors. */

import { formatDuration, secondMs } from '../../../../common/durations.ts'
import { channelNames } from '../../notifications/channels.ts'
import { amount, several } from '../../text/numbers.ts'
import type { Coverage } from './coverage.ts'

export const boundText = ({ detection_bound_s }: Pick<Coverage, 'detection_bound_s'>): string =>
  formatDuration(Math.ceil(detection_bound_s) * secondMs)

const ofAlerts: Record<Coverage['alerts'], string | null> = {
  no_policy: 'has no escalation policy, so it alerts nobody.',
  nobody: 'alerts nobody, because no contact in its escalation policy can be reached.',
  once: 'alerts nobody a second time if the first alert is missed. Give its policy a later step, or repeats.',
  again: null,
}

function ofChannels({ missing_channels }: Coverage): string | null {
  if (missing_channels.length === 0) return null
  const names = missing_channels.map((channel) => channelNames[channel]).join(' or ')
  return `cannot alert by ${names} until the operator sets that up in the settings.`
}

function ofLocations(coverage: Coverage): string | null {
  const { independent_locations: count, vantages, quorum, is_paused, lacks_mail_account } = coverage
  if (is_paused) return 'is paused, so it alerts nobody.'
  if (lacks_mail_account) return 'cannot be tested until the operator sets up an account for test messages.'
  if (count >= vantages) return null
  if (count === 0) return 'has no probe that can test it now, so its time to alert does not apply yet.'
  const consequence = count < quorum ? 'an outage cannot be confirmed' : 'an alert can take longer'
  return `has only ${count} of ${several(vantages, 'independent location')} now, so ${consequence}.`
}

function ofSpeed(coverage: Coverage): string | null {
  const { quick } = coverage
  if (quick === null) return null
  return (
    `takes up to ${boundText(coverage)} to alert. ` +
    `With the preset Quick, it would take up to ${boundText(quick)}.`
  )
}

/** Monitors of which the same is true share a note. Beyond `namedMax`, they are counted. */
export function coverageNotes(monitors: readonly Coverage[], { namedMax = 5 } = {}): string[] {
  const hasOneCustomer = new Set(monitors.map(({ customer }) => customer)).size === 1
  const nameOf = ({ name, customer }: Coverage) => (hasOneCustomer ? `"${name}"` : `"${name}" of ${customer}`)
  const sentences = [({ alerts }: Coverage) => ofAlerts[alerts], ofChannels, ofLocations, ofSpeed].flatMap(
    (describe) =>
      [...Map.groupBy(monitors, describe)].flatMap(([text, alike]) =>
        text === null ? [] : `${subjectOf(alike.map(nameOf), namedMax)} ${text}`,
      ),
  )
  const warned = monitors.flatMap((monitor) =>
    monitor.warnings.map(({ text }) => ({ text, name: nameOf(monitor) })),
  )
  const warnings = [...Map.groupBy(warned, ({ text }) => text)].map(
    ([text, alike]) =>
      `${subjectOf(
        alike.map(({ name }) => name),
        namedMax,
      )}: ${text}`,
  )
  return [...sentences, ...warnings]
}

function subjectOf(names: readonly string[], namedMax: number): string {
  if (names.length === 1) return `The monitor ${names[0]}`
  const shown = names.slice(0, namedMax)
  const last = names.length > namedMax ? `${amount(names.length - namedMax)} more` : shown.pop()
  return `Each of the monitors ${shown.join(', ')} and ${last}`
}
