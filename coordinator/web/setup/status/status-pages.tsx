import { several } from '../../../core/text/numbers.ts'
import type { StatusPage } from '../../api/resources.ts'
import { Entries, Field } from '../../forms/fields.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import type { Collection, FieldsProps } from '../collection.tsx'
import { Publication } from './publication.tsx'
import { Updates } from './updates.tsx'

export const statusPages: Collection<StatusPage> = {
  path: 'status-pages',
  title: 'Status pages',
  one: 'status page',
  about: 'A status page tells the users of a mail system whether it works. It shows no hosts or addresses.',
  owned: 'always',
  blank: () => ({ monitors: [{}] }),
  Fields,
  Summary({ item }) {
    const access = item.slug === null ? 'Published behind an unguessable link' : `Public at ${item.url}`
    return `${item.published ? access : 'Not published'} · ${several(item.monitors.length, 'monitor')}`
  },
  Extra: ({ item, reload }) => (
    <>
      <Publication page={item} reload={reload} />
      <Panel title="Notices and updates">
        <Updates page={item} />
      </Panel>
    </>
  ),
  DeleteWarning: () => <p>Its address, feed and badge stop working, and its updates are deleted.</p>,
}

function Fields({ customerId }: FieldsProps) {
  const isOperator = useSession().me.customer_id === null
  return (
    <>
      <Field name="title" />
      <Field
        name="slug"
        label="Public address (optional)"
        hint="The last part of the address. Leave empty for an unguessable link"
      />
      {isOperator && (
        <Field
          name="host"
          label="Own host name (optional)"
          hint="It must point to this installation, and then serves only this page"
        />
      )}
      <Loaded of={useAll('/monitors', customerId)} what="the monitors">
        {(monitors) => (
          <Entries name="monitors" one="service" blank={{}} ordered>
            {(entry) => (
              <>
                <Field name={`${entry}.monitor_id`} label="Monitor" hint="" options={monitors} />
                <Field name={`${entry}.name`} label="Public name" hint="" />
              </>
            )}
          </Entries>
        )}
      </Loaded>
    </>
  )
}
