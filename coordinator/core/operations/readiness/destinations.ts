/** Which contacts the channels other than SMS reach, and which destinations do not work. */

import type { ChannelKind } from '../../notifications/channels.ts'
import { channelNames } from '../../notifications/channels.ts'
import { alertAccountFailing } from '../../warnings/kinds/installation/alert-accounts.ts'
import type { ContactPhone } from './alerted-phones.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import { alertsOneOf, contactsIn, type Rotations, type UsedPolicy } from './targets.ts'

export type OtherMethod = { contact_id: string; name: string; channel: ChannelKind; is_disabled: boolean }

const namedMax = 5

export function reviewMethods(
  policies: readonly UsedPolicy[],
  phones: readonly ContactPhone[],
  methods: readonly OtherMethod[],
  withoutAccount: readonly ChannelKind[],
  rotations: Rotations,
) {
  const idsOf = (some: readonly { contact_id: string }[]) => new Set(some.map(({ contact_id }) => contact_id))
  const used = contactsIn(policies, rotations)
  const works = ({ channel, is_disabled }: OtherMethod) => !is_disabled && !withoutAccount.includes(channel)
  const working = methods.filter(works)
  const broken = methods.filter((method) => used.has(method.contact_id) && !works(method))
  const reachable = idsOf(working)
  const beyondEmail = idsOf([...phones, ...working.filter(({ channel }) => channel !== 'email')])
  const reaches = alertsOneOf(reachable, rotations)
  const reachesBeyondEmail = alertsOneOf(beyondEmail, rotations)
  const isEmailOnly = ({ steps }: UsedPolicy) => steps.some(reaches) && !steps.some(reachesBeyondEmail)
  return {
    reachable,
    in_use: {
      sms: phones.some(({ contact_id }) => used.has(contact_id)),
      others: working.some(({ contact_id }) => used.has(contact_id)),
    },
    broken: {
      count: broken.length,
      first: broken.slice(0, namedMax).map(({ contact_id: id, ...method }) => ({ id, ...method })),
    },
    email_only: policies.filter(isEmailOnly).map(({ id }) => id),
  }
}

export function destinations(facts: ReadinessFacts): ReadinessItem {
  const { broken_methods: broken, failing_destinations: failing, email_only: emailOnly } = facts
  const accounts = alertAccountFailing.observe(facts).map((condition) => condition.facts)
  if (accounts.length > 0)
    return item('destinations', 'warning', accounts.map(({ name, text }) => `${name}: ${text}`).join(' '), {
      consequence: 'Alerts on that channel do not arrive.',
      steps: accounts.map(({ advice = alertAccountFailing.advice }) => step(advice)),
    })
  const count = broken.count + failing.length
  if (count > 0) {
    const first = [
      ...failing.slice(0, namedMax).map((one) => ({
        ...one,
        why: one.has_opted_out ? 'opted out, until it texts START' : `keeps failing: ${one.reason}`,
      })),
      ...broken.first.map((one) => ({ ...one, why: one.is_disabled ? 'disabled' : 'no account is set up' })),
    ]
    const text = first.map(({ name, channel, why }) => `${channelNames[channel]} of ${name} (${why})`)
    const contacts = first.flatMap(({ id, name }) =>
      id === null ? [] : { kind: 'contact' as const, id, name },
    )
    return item('destinations', 'warning', `Cannot be sent to: ${some(text, count)}.`, {
      consequence: 'These destinations get no alerts.',
      steps: [
        step('Correct the address, or fix the cause and send a test message.'),
        step('The accounts for e-mail, SMS and phone calls are under Settings.'),
      ],
      concerns: { count: broken.count + failing.filter(({ id }) => id !== null).length, first: contacts },
    })
  }
  if (emailOnly.count === 0)
    return item(
      'destinations',
      'ok',
      'No destination is disabled or failing, and no policy depends on e-mail alone.',
    )
  const text = emailOnly.first.map(({ name, customer }) => `“${name}” (${customer})`)
  return item('destinations', 'warning', `Alerts go only by e-mail in ${some(text, emailOnly.count)}.`, {
    consequence: 'An e-mail outage may also stop the alert about it.',
    steps: [step('Add a destination on another channel, such as ntfy, to one of the contacts.')],
    concerns: {
      count: emailOnly.count,
      first: emailOnly.first.map(({ id, name }) => ({ kind: 'policy', id, name })),
    },
  })
}
