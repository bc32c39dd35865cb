import type { MailSystem } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { Panel } from '../parts/panel.tsx'
import { GroupPath } from '../path/picture.tsx'
import type { Collection } from './collection.tsx'

export const mailSystems: Collection<MailSystem> = {
  path: 'mail-systems',
  title: 'Mail systems',
  one: 'mail system',
  about:
    'Named groups of monitors that share one alert when they fail together. Edit a monitor to add it to one.',
  owned: 'always',
  // Each mail system is loaded with all its monitors.
  pageSize: 12,
  blank: () => ({}),
  Fields: () => <Field name="name" hint="An alert for several of its monitors begins with it" />,
  Summary: ({ item }) => item.monitors.map(({ name }) => name).join(', ') || 'no monitors',
  Extra: ({ item }) =>
    item.monitors.length > 0 ? (
      <Panel title="Mail path">
        <GroupPath of={{ customer_id: item.customer_id, group: item.name }} />
      </Panel>
    ) : null,
}
