import { useEffect, useRef } from 'preact/hooks'
import { usualTeamPolicy } from '../../core/access/team.ts'
import { paidChannels } from '../../core/notifications/channels.ts'
import { several } from '../../core/text/numbers.ts'
import type { ServiceLevel } from '../api/resources.ts'
import type { Cost } from '../costs/cost.ts'
import { Choices, Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { Ask, Folded } from '../forms/layout.tsx'
import { useAll } from '../state/lists.ts'
import { channelTitle } from '../text/destinations.ts'
import { seconds } from '../text/time.ts'
import type { Collection } from './collection.tsx'
import { TeamPolicyField } from './monitors/policy-fields.tsx'

export const levelText = ({ vantages, period_min_s, monitors_max }: ServiceLevel): string =>
  `${several(vantages, 'location')}, interval ≥ ${seconds(period_min_s)}` +
  (monitors_max === null ? '' : `, up to ${several(monitors_max, 'monitor')}`)

const speeds = [
  { id: 'quick', name: 'Quick' },
  { id: 'classic', name: 'Classic' },
]

type OfTeam = Pick<ServiceLevel, 'team_policy_id'>

export const teamCosts = (before: OfTeam, after: OfTeam): Cost[] =>
  before.team_policy_id && !after.team_policy_id
    ? [
        {
          what: 'Your on-call team is alerted for',
          before: 'all of these monitors',
          after: 'only monitors with their own team policy',
        },
      ]
    : []

export const serviceLevels: Collection<ServiceLevel> = {
  path: 'service-levels',
  title: 'Service levels',
  one: 'service level',
  about: 'Limits for a customer’s monitors. Existing monitors follow a change.',
  owned: 'never',
  blank: () => ({
    vantages: 3,
    quorum: 2,
    period_min_s: 300,
    mode: 'seed',
    channels: ['sms'],
    sms_per_day: 50,
  }),
  Fields: ({ isNew }) => (
    <>
      <Ask title="What do its customers get?">
        <Field name="name" hint="Spreadsheets and the API assign the level by this name" />
        <Field name="monitors_max" placeholder="No limit" hint="For each customer, paused ones included" />
        <Field
          name="uptime_target_percent"
          placeholder="None"
          hint="Monthly reports compare with it, for example 99.9"
        />
      </Ask>
      <Ask title="How soon can they be alerted?">
        <Field name="period_min_s" hint="With 5 min, a location tests a monitor at most 288 times a day" />
        <Field name="vantages" hint="A monitor uses this many, if there are enough probes" />
        <Field
          name="preset"
          label="Default speed"
          options={speeds}
          none="None"
          hint="For monitors without a speed of their own. With none, they are Classic"
        />
        <Folded title="How an outage is confirmed">
          <Field name="quorum" hint="As far as there are locations. With 1, monitors use one location" />
          <Field
            name="mode"
            label="Fastest confirmation"
            hint="Retry first is the slowest, and Confirm early sends the most tests"
          />
        </Folded>
      </Ask>
      <Ask title="Which alerts do you pay for?" about="Push, chat, e-mail and webhooks are always allowed.">
        <Choices name="channels" options={paidChannels.map((id) => ({ id, name: channelTitle(id) }))} />
        <Field name="sms_per_day" hint="Above this, test SMS and drills stop. Alerts are still sent" />
        <TeamPolicyField none="None" />
        {isNew && <StartWithUsualTeam />}
      </Ask>
    </>
  ),
  costs: teamCosts,
  Summary: ({ item }) => `${levelText(item)}, ${item.sms_per_day} SMS per day`,
  DeleteWarning: () => <p>No customer has this service level.</p>,
}

function StartWithUsualTeam() {
  const { values, set } = useForm()
  const [levels] = useAll('/service-levels')
  const usual = levels.state === 'ready' ? usualTeamPolicy(levels.value) : null
  const wasOffered = useRef(false)
  useEffect(() => {
    if (usual === null || values.team_policy_id !== undefined) return
    // None must be sent as null, because the API fills in a field that is left out.
    set('team_policy_id', wasOffered.current ? null : usual)
    wasOffered.current = true
  }, [usual, values.team_policy_id])
  return null
}
