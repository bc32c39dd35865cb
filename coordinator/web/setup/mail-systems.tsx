import type { MailSystem } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import type { Collection } from './collection.tsx'

export const mailSystems: Collection<MailSystem> = {
  path: 'mail-systems',
  title: 'Mail systems',
  one: 'mail system',
  about:
    'Monitors that belong together: an outage of several makes one SMS. A monitor joins in its settings.',
  owned: 'always',
  // Each comes with all its monitors.
  atOnce: 12,
  blank: () => ({}),
  Fields: () => <Field name="name" />,
  Summary: ({ item }) => item.monitors.map(({ name }) => name).join(', ') || 'no monitor',
  Loss: () => <p>Its monitors stay, and each pages by itself from then on.</p>,
}
