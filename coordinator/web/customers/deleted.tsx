import { useState } from 'preact/hooks'
import type { Static } from 'typebox'
import type * as contract from '../../contract/access/deletions.ts'
import { apiUrl } from '../api/routes.ts'
import { Confirm, Dialog } from '../parts/dialog.tsx'
import { TextFilter } from '../parts/filters.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { Moment } from '../parts/time.tsx'
import { useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { Leftovers } from './leftovers.tsx'

type Deletion = Static<typeof contract.Deletion>

const refreshMs = 5000
const states = {
  kept: 'Kept',
  waiting: 'Erasure starts when its alerts have ended',
  erasing: 'Being erased',
  erased: 'Erased',
}

const nameOf = ({ name, kind, id }: Deletion): string => name ?? `The ${kind} …${id.slice(-6)}`

export function DeletedPage() {
  const path = apiUrl('/deletions', { search: useSession().route.params.search })
  const [requests, setRequests] = useState(0)
  const version = `${requests} ${Math.floor(useNow() / refreshMs)}`
  const columns: Column<Deletion>[] = [
    { label: 'Name', cell: nameOf },
    {
      label: 'Was',
      cell: (one) => (one.kind === 'customer' ? 'Customer' : `Contact of ${one.customer_name}`),
    },
    { label: 'Deleted', cell: ({ deleted_at }) => <Moment time={deleted_at} /> },
    {
      label: 'History',
      cell: ({ state, erased_at, kept_records }) => (
        <>
          {states[state]} {erased_at !== null && <Moment time={erased_at} />}
          {state === 'erased' && kept_records > 0 && (
            <div class="quiet small">
              Older records with this name, kept because they may mean somebody else: {kept_records}
            </div>
          )}
        </>
      ),
    },
    {
      label: 'Actions',
      cell: (one) => one.state === 'kept' && <Actions of={one} onErase={() => setRequests(requests + 1)} />,
    },
  ]
  return (
    <Page
      title="Deleted customers and contacts"
      about="Their names, numbers and addresses stay in the history until you erase them."
    >
      <div class="filters">
        <TextFilter name="search" label="Search" type="search" />
      </div>
      <PagedList key={path} path={path} version={version} empty="No deleted customers or contacts.">
        {(rows) => <Table label="Deleted" columns={columns} rows={rows} keyOf={byId} />}
      </PagedList>
    </Page>
  )
}

function Actions({ of, onErase }: { of: Deletion; onErase: () => void }) {
  const { api } = useSession()
  const erase = () => api.send('POST', apiUrl('/deletions/:id/erase', { id: of.id })).then(onErase)
  return (
    <div class="actions">
      {of.kind === 'customer' && (
        <Dialog button="Clean up servers" title={`Remove Mailscout from the servers of ${nameOf(of)}`}>
          {(close) => (
            <>
              <Leftovers customerId={of.id} />
              <div class="actions">
                <button type="button" class="button" onClick={close}>
                  Close
                </button>
              </div>
            </>
          )}
        </Dialog>
      )}
      <Confirm button="Erase" title={`Erase ${nameOf(of)} from the history?`} act={erase}>
        <p>
          This permanently erases its names, numbers and addresses from incidents, notifications and the audit
          log. IDs, times and the figures for billing stay. Existing backups and log files are not changed.
        </p>
        {of.kind === 'customer' && (
          <p class="strong">Copy the instructions under “Clean up servers” first: they are erased too.</p>
        )}
      </Confirm>
    </div>
  )
}
