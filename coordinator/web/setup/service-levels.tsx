import { paidChannels } from '../../core/notifications/channels.ts'
import { several } from '../../core/text/numbers.ts'
import type { ServiceLevel } from '../api/resources.ts'
import { Choices, Field } from '../forms/fields.tsx'
import { channelTitle } from '../text/destinations.ts'
import { modeNames } from '../text/kinds.ts'
import { seconds } from '../text/time.ts'
import type { Collection } from './collection.tsx'
import { TeamPolicyField } from './team-policy-field.tsx'

export const levelText = ({ vantages, period_min_s, monitors_max }: ServiceLevel): string =>
  `${several(vantages, 'location')}, interval ≥ ${seconds(period_min_s)}` +
  (monitors_max === null ? '' : `, up to ${several(monitors_max, 'monitor')}`)

export const serviceLevels: Collection<ServiceLevel> = {
  path: 'service-levels',
  title: 'Service levels',
  one: 'service level',
  about: 'Limits for a customer’s monitors. Changes apply to monitors that are added or edited afterwards.',
  owned: 'never',
  blank: () => ({
    vantages: 3,
    quorum: 2,
    period_min_s: 300,
    mode: 'seed',
    channels: ['sms'],
    sms_per_day: 50,
  }),
  Fields: () => (
    <>
      {['name', 'period_min_s', 'vantages', 'quorum', 'mode', 'sms_per_day', 'monitors_max'].map((name) => (
        <Field key={name} name={name} />
      ))}
      <Field name="uptime_target_percent" />
      <TeamPolicyField none="None" hint="Alerts your team for all monitors of customers on this level." />
      <Choices name="channels" options={paidChannels.map((id) => ({ id, name: channelTitle(id) }))} />
    </>
  ),
  Summary: ({ item }) =>
    `${levelText(item)}, mode “${modeNames[item.mode]}”, ${item.sms_per_day} SMS per day`,
  DeleteWarning: () => <p>Move any customers on this service level to another one first.</p>,
}
