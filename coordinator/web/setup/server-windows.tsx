/** The operator's maintenance across customers: opens, lists, extends and ends server windows. */

import { useState } from 'preact/hooks'
import { coverageText, selectorText } from '../../core/monitors/server-windows.ts'
import type { ServerWindow } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { Field } from '../forms/fields.tsx'
import { FormDialog } from '../forms/form-dialog.tsx'
import { LabelsField } from '../forms/labels-field.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { PagedList } from '../parts/page.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { Moment } from '../parts/time.tsx'
import { useLoad, useRound } from '../state/hooks.ts'
import { servesSeveral } from '../state/select.ts'
import { useSession } from '../state/session.tsx'

/** Deploy scripts open and end windows too. */
const reloadMs = 15_000
const halfHour = { duration_s: 1800 }

/** The lone administrator has no use for them, unless a script opens one or a link leads here. */
export function ServerWindows() {
  const session = useSession()
  const { api, me, route } = session
  const open = useLoad(
    () => api.list(apiUrl('/server-windows', { active: true }), Number.POSITIVE_INFINITY),
    me.customer_id === null ? '' : null,
    useRound(reloadMs),
  )
  const [loading, reload] = open
  const [showsEnded, setShowsEnded] = useState(false)
  const ids = loading.state === 'ready' ? loading.value.items.map(({ id }) => id) : []
  if (!servesSeveral(session) && ids.length === 0 && route.collection !== 'server-windows') return null
  const tools = (
    <div class="actions">
      <button
        type="button"
        class="button"
        aria-expanded={showsEnded}
        onClick={() => setShowsEnded(!showsEnded)}
      >
        {showsEnded ? 'Hide' : 'Show'} ended
      </button>
      <Start onDone={reload} />
    </div>
  )
  return (
    <>
      <Panel title="Whole servers" tools={tools}>
        <Loaded of={open} what="the open windows">
          {({ items }) =>
            items.length === 0 ? (
              <p class="quiet">
                No window is open. One covers all monitors on a server, and each customer sees only its own.
              </p>
            ) : (
              <Windows windows={items} onChange={reload} />
            )
          }
        </Loaded>
      </Panel>
      {showsEnded && (
        <PagedList
          title="Ended"
          path={apiUrl('/server-windows', { active: false })}
          pageSize={20}
          version={ids.join()}
          empty="None yet."
        >
          {(windows) => <Windows windows={windows} />}
        </PagedList>
      )}
      <h2>Single customers and monitors</h2>
    </>
  )
}

/** Only open windows have `onChange`. */
function Windows({ windows, onChange }: { windows: ServerWindow[]; onChange?: () => void }) {
  const { mayAct } = useSession()
  const actions: Column<ServerWindow> | false = mayAct &&
    onChange !== undefined && {
      label: 'Actions',
      cell: (window) => <Actions window={window} onChange={onChange} />,
    }
  return <Table label="Server windows" columns={[...columns, actions]} rows={windows} keyOf={byId} />
}

const columns: Column<ServerWindow>[] = [
  {
    label: 'Server',
    cell: (window) => (
      <>
        <span class="strong">{selectorText(window)}</span>
        <span class="fact-note">{window.name}</span>
      </>
    ),
  },
  {
    label: 'Covers',
    cell: (window) => (
      <>
        {coverageText(window)}
        {window.active && window.server !== null && window.addresses.length === 0 && (
          <p class="tone-warn">DNS gave no address, so monitors that use another name are not covered.</p>
        )}
      </>
    ),
  },
  {
    label: 'Time',
    cell: ({ starts_at, ends_at }) => (
      <>
        <Moment time={starts_at} /> to <Moment time={ends_at} />
      </>
    ),
  },
]

function Actions({ window, onChange }: { window: ServerWindow; onChange: () => void }) {
  const { api } = useSession()
  return (
    <div class="actions">
      <FormDialog
        button="Extend"
        title={`Extend ${selectorText(window)}`}
        request="POST /server-windows/:id/extend"
        id={window.id}
        initial={halfHour}
        submit="Save"
        onDone={onChange}
      >
        <Field name="duration_s" hint="From now" />
      </FormDialog>
      <Confirm
        button="End"
        title={`End the maintenance of ${selectorText(window)}?`}
        act={() => api.post(apiUrl('/server-windows/:id/end', { id: window.id })).then(onChange)}
      >
        <p>Monitors that are still down alert after a short grace period.</p>
      </Confirm>
    </div>
  )
}

const Start = ({ onDone }: { onDone: () => void }) => (
  <FormDialog
    button="Start maintenance"
    title="Start server maintenance"
    request="POST /server-windows"
    initial={halfHour}
    submit="Start now"
    onDone={onDone}
  >
    <Field name="server" hint="Its host name or IP address" />
    <LabelsField hint="Instead of a server, or to narrow it down" />
    <Field name="duration_s" hint="From now" />
    <Field name="name" label="Name (optional)" hint="Customers see it" />
  </FormDialog>
)
