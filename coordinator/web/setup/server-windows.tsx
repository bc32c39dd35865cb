/** The operator's maintenance across customers: opens, lists, extends and ends server windows. */

import { coverageText, selectorText } from '../../core/monitors/server-windows.ts'
import type { ServerWindow } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { FormDialog } from '../forms/form-dialog.tsx'
import { LabelsField } from '../forms/labels-field.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { Empty, Loaded, Panel } from '../parts/panel.tsx'
import { Moment } from '../parts/time.tsx'
import { useLoad, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'

/** Deploy scripts open and end windows too. */
const reloadMs = 15_000
const halfHour = { duration_s: 1800 }

export function ServerWindows() {
  const { api } = useSession()
  const round = String(Math.floor(useNow() / reloadMs))
  const open = useLoad(
    () => api.list<ServerWindow>('/server-windows?active=true', Number.POSITIVE_INFINITY),
    round,
  )
  const [loading, reload] = open
  return (
    <Page
      title="Server maintenance"
      about="One window for all monitors on a server. Each customer sees only its own monitors in it."
      tools={<Start onDone={reload} />}
    >
      <Panel title="Open">
        <Loaded of={open} what="the open windows">
          {({ items }) =>
            items.length === 0 ? (
              <Empty title="No window is open." />
            ) : (
              <Rows windows={items} onChange={reload} />
            )
          }
        </Loaded>
      </Panel>
      <h2>Ended</h2>
      {loading.state === 'ready' && (
        <PagedList<ServerWindow>
          key={loading.value.items.map(({ id }) => id).join()}
          path="/server-windows?active=false"
          pageSize={20}
          empty="None yet."
        >
          {(windows) => <Rows windows={windows} onChange={reload} />}
        </PagedList>
      )}
    </Page>
  )
}

function Rows({ windows, onChange }: { windows: ServerWindow[]; onChange: () => void }) {
  const { api } = useSession()
  return (
    <ul class="rows with-actions">
      {windows.map((window) => (
        <li key={window.id}>
          <div>
            <p class="strong">{selectorText(window)}</p>
            <p class="quiet">
              {window.name} · {coverageText(window)} · <Moment time={window.starts_at} /> to{' '}
              <Moment time={window.ends_at} />
            </p>
            {window.active && window.server !== null && window.addresses.length === 0 && (
              <p class="tone-warn">DNS gave no address, so monitors that use another name are not covered.</p>
            )}
          </div>
          {window.active && (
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
                act={() => api.post(`/server-windows/${window.id}/end`, {}).then(onChange)}
              >
                <p>Monitors that are still down alert after a short grace period.</p>
              </Confirm>
            </div>
          )}
        </li>
      ))}
    </ul>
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
