import { useState } from 'preact/hooks'
import { roleOf } from '../../core/access/roles.ts'
import { apiUrl } from '../api/routes.ts'
import { withQuery } from '../links.ts'
import { Confirm } from '../parts/dialog.tsx'
import { CustomerFilter } from '../parts/filters.tsx'
import { LoadingPage } from '../parts/loading-page.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { Age } from '../parts/time.tsx'
import { useLoad } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { Invite } from './invite.tsx'
import { WhoSeesAll } from './operator-access.tsx'
import { PersonPage } from './person-page.tsx'
import { signInText } from './person-text.ts'
import { RemovePerson } from './remove-person.tsx'
import type { Person } from './types.ts'

export function PeoplePage() {
  const { id } = useSession().route
  return id === '' ? <List /> : id === 'new' ? <Invite /> : <One id={id} />
}

function One({ id }: { id: string }) {
  const { api, route } = useSession()
  const [loading, reload] = useLoad(() => api.get(apiUrl('/people/:id', { id })), id)
  if (loading.state !== 'ready') return <LoadingPage what="the person" loading={loading} onRetry={reload} />
  const View = route.action === 'remove' ? RemovePerson : PersonPage
  return <View person={loading.value} />
}

function List() {
  const { me, route, mayAct, hasOneCustomer } = useSession()
  const customers = useCustomers()
  const [limited, setLimited] = useState(0)
  const { customer } = route.params
  const path = apiUrl('/people', { customer_id: customer })
  const hasCustomers = me.customer_id === null && !hasOneCustomer
  const columns: (Column<Person> | false)[] = [
    {
      label: 'Name',
      cell: (person) => (
        <>
          <a href={`#/people/${person.id}`}>{person.name}</a>
          {person.id === me.key_id && ' (you)'}
          <span class="fact-note">{signInText(person)}</span>
        </>
      ),
    },
    hasCustomers && {
      label: 'Customer',
      cell: (person) => customers.find(({ id }) => id === person.customer_id)?.name,
    },
    { label: 'Role', cell: (person) => roleOf(person, hasOneCustomer) },
    {
      label: 'Last active',
      cell: ({ last_used_at }) => last_used_at !== null && <Age time={last_used_at} />,
    },
  ]
  const invite = (
    <a class="button button-primary" href={withQuery('#/people/new', { customer })}>
      Invite a person
    </a>
  )
  return (
    <Page
      title="Users"
      about="Who can sign in to this dashboard. To get alerts, a person needs a contact."
      tools={mayAct && invite}
    >
      <div class="filters">{hasCustomers && <CustomerFilter customers={customers} />}</div>
      <PagedList key={`${path} ${limited}`} path={path} empty="Nobody has an account yet.">
        {(people) => <Table label="Users" columns={columns} rows={people} keyOf={byId} />}
      </PagedList>
      {hasCustomers && mayAct && <WhoSeesAll onLimited={() => setLimited((count) => count + 1)} />}
      {me.customer_id === null && <Rules />}
    </Page>
  )
}

function Rules() {
  const { api, onRead } = useSession()
  const [loading, reload] = useLoad(() => api.get('/sign-in-rules'), '')
  const save = async (require_second_factor: boolean) => {
    await api.send('PATCH', '/sign-in-rules', { require_second_factor })
    onRead(await api.entrance())
    reload()
  }
  return (
    <Panel title="Second factor">
      <Loaded of={[loading, reload]} what="the rules">
        {({ require_second_factor: isRequired }) => (
          <div class="stack">
            <p>{isRequired ? 'Required' : 'Optional'} for everybody who signs in with a password.</p>
            <div class="actions">
              {isRequired ? (
                <Confirm
                  button="Make optional"
                  title="Make the second factor optional?"
                  act={() => save(false)}
                >
                  <p>Users keep their second factor until they switch it off.</p>
                </Confirm>
              ) : (
                <Confirm button="Require" title="Require a second factor?" act={() => save(true)}>
                  <p>
                    Anybody without one must set it up before they can continue, even if they are signed in
                    now. API keys, single sign-on and links in alerts are not affected.
                  </p>
                </Confirm>
              )}
            </div>
          </div>
        )}
      </Loaded>
    </Panel>
  )
}
