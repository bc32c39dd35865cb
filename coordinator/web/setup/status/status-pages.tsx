import type { ComponentChildren } from 'preact'
import { several } from '../../../core/text/numbers.ts'
import type { StatusPage } from '../../api/resources.ts'
import { Entries } from '../../forms/entries.tsx'
import { Field } from '../../forms/fields.tsx'
import { Ask, Folded } from '../../forms/layout.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { Tabs, useTab } from '../../parts/tabs.tsx'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { monitorOption } from '../../text/kinds.ts'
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
  Lead: ({ item, reload }) => <Publication page={item} reload={reload} />,
  Layout,
  DeleteWarning: () => <p>Its address, feed and badge stop working.</p>,
}

const tabs = [
  { id: '', title: 'Content' },
  { id: 'notices', title: 'Notices' },
] as const

function Layout({ item, form }: { item: StatusPage; form: ComponentChildren }) {
  const tab = useTab(tabs)
  return (
    <>
      <Tabs label="Status page" href={`#/status-pages/${item.id}`} tabs={tabs} />
      {tab.id === '' ? (
        form
      ) : (
        <Panel title="Notices and updates">
          <Updates page={item} />
        </Panel>
      )}
    </>
  )
}

function Fields({ customerId }: FieldsProps) {
  const isOperator = useSession().me.customer_id === null
  return (
    <>
      <Ask title="What does it show?" about="Visitors see the public names, and no hosts or addresses.">
        <div class="field-wide">
          <Field name="title" />
        </div>
        <Loaded of={useAll('/monitors', customerId)} what="the monitors">
          {(monitors) => (
            <Entries name="monitors" one="service" blank={{}} ordered>
              {(entry) => (
                <>
                  <Field name={`${entry}.monitor_id`} label="Monitor" options={monitors.map(monitorOption)} />
                  <Field name={`${entry}.name`} label="Public name" />
                </>
              )}
            </Entries>
          )}
        </Loaded>
      </Ask>
      <Ask title="Who can see it?">
        <Field
          name="slug"
          label="Public address (optional)"
          hint="With acme, anybody can read it at /status/acme. Empty: only those with its secret link"
        />
        {isOperator && (
          <Folded title="Use your own host name" openIfSet={['host']}>
            <Field
              name="host"
              label="Own host name (optional)"
              hint="Point it to this installation. It then serves only this page"
            />
          </Folded>
        )}
      </Ask>
    </>
  )
}
