/** The contacts, schedules and policies of the operator's own team, which belong to no customer. */

import { teamId } from '../../core/access/team.ts'
import { withQuery } from '../links.ts'
import { Page } from '../parts/page.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { type NamedList, useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import type { Collection } from './collection.tsx'
import { contacts } from './contacts.tsx'
import { policies } from './policies/policies.tsx'
import { schedules } from './schedules/schedules.tsx'

export function TeamPage() {
  return (
    <Page
      title="On-call team"
      about="Your own staff, who can be alerted for any customer's monitors. Customers do not see them."
    >
      <OfTeam of={contacts} />
      <OfTeam of={schedules} />
      <OfTeam of={policies} />
      <p class="quiet">
        A policy takes effect once it is the team policy of a <a href="#/service-levels">service level</a> or
        of a monitor.
      </p>
    </Page>
  )
}

function OfTeam<T extends { id: string; name: string }>({ of }: { of: Collection<T> }) {
  const href = (id: string) => withQuery(`#/${of.path}/${id}`, { customer: teamId })
  const add = useSession().mayAct && (
    <a class="button button-small" href={href('new')}>
      Add {of.one}
    </a>
  )
  const columns: Column<T>[] = [
    { label: 'Name', cell: ({ id, name }) => <a href={href(id)}>{name}</a> },
    { label: 'Details', cell: (item) => <of.Summary item={item} /> },
  ]
  return (
    <Panel title={of.title} tools={add}>
      <Loaded of={useAll(`/${of.path}` as NamedList, teamId)} what="the list">
        {(items: { id: string }[]) =>
          items.length === 0 ? (
            <p class="quiet">None yet.</p>
          ) : (
            <Table label={of.title} columns={columns} rows={items as T[]} keyOf={byId} />
          )
        }
      </Loaded>
    </Panel>
  )
}
