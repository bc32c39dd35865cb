import type { ServiceLevel } from '../api/resources.ts'
import { Choices, Field } from '../forms/fields.tsx'
import { several } from '../words/numbers.ts'
import { seconds } from '../words/time.ts'
import type { Collection } from './collection.tsx'

export const levelWords = ({ vantages, period_min_s, monitors_max }: ServiceLevel): string =>
  `${several(vantages, 'vantage')}, every ${seconds(period_min_s)} at most` +
  (monitors_max === null ? '' : `, up to ${several(monitors_max, 'monitor')}`)

export const serviceLevels: Collection<ServiceLevel> = {
  path: 'service-levels',
  title: 'Service levels',
  one: 'service level',
  about: 'What a contract grants. A change holds for monitors that are added or changed from then on.',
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
      <Choices name="channels" />
    </>
  ),
  Summary: ({ item }) => `${levelWords(item)}, ${item.mode}, ${item.sms_per_day} SMS a day`,
  Loss: () => <p>Nothing goes with it. Customers who have it must first get another one.</p>,
}
