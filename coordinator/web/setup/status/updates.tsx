/** Posts to a status page: notices from the status page's form, updates from an incident's page. */
import { useState } from 'preact/hooks'
import { noticesOf, updateStateNames } from '../../../features/status-pages/core/updates.ts'
import type { Incident, StatusPage, StatusUpdate } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { TextArea } from '../../forms/text-area.tsx'
import { Confirm, Dialog } from '../../parts/dialog.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { optionsFrom } from '../../parts/select.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { moment } from '../../text/time.ts'

/** The API limits how many pages and updates there can be. */
const all = Number.POSITIVE_INFINITY

/** One panel for each status page that shows the incident's monitor. */
export function IncidentUpdates({ incident }: { incident: Incident }) {
  const { api } = useSession()
  const path = apiUrl('/status-pages', { customer_id: incident.customer_id })
  const [loading] = useLoad(() => api.list(path, all), path)
  const pages = loading.state === 'ready' ? loading.value.items : []
  return pages
    .filter(({ monitors }) => monitors.some(({ monitor_id }) => monitor_id === incident.monitor_id))
    .map((page) => (
      <Panel
        key={page.id}
        title={`Public updates: ${page.title}`}
        note={page.published ? undefined : 'not published'}
        tools={<a href={`#/status-pages/${page.id}`}>Status page</a>}
      >
        <Updates page={page} incident_id={incident.id} />
      </Panel>
    ))
}

export function Updates({ page, incident_id }: { page: StatusPage; incident_id?: string }) {
  const { api, mayAct } = useSession()
  const about = { status_page_id: page.id, incident_id }
  const path = apiUrl('/status-updates', about)
  const [loading, reload] = useLoad(async () => (await api.list(path, all)).items, path)
  const [posted, setPosted] = useState(0)
  const onPosted = () => {
    setPosted(posted + 1)
    reload()
  }
  return (
    <div class="stack">
      {mayAct && (
        <Form
          key={posted}
          request="POST /status-updates"
          initial={{ ...about, state: 'investigating' }}
          submit={incident_id ? 'Post update' : 'Post notice'}
          onDone={onPosted}
        >
          {!incident_id && (
            <Field
              name="title"
              label="Notice title"
              hint="To write about an incident, use the incident’s page"
            />
          )}
          <UpdateFields />
        </Form>
      )}
      <Loaded of={[loading, reload]} what="the updates">
        {(updates) => <UpdateList updates={updates} reload={reload} />}
      </Loaded>
    </div>
  )
}

const UpdateFields = () => (
  <>
    <Field name="state" options={optionsFrom(updateStateNames)} />
    <TextArea name="text" label="Message" hint="Visitors see this text exactly as you write it" />
  </>
)

function UpdateList({ updates, reload }: { updates: StatusUpdate[]; reload: () => void }) {
  const { api } = useSession()
  const now = useNow()
  const latest = noticesOf(updates.toReversed()).map((notice) => notice.at(-1))
  const isOpen = (update: StatusUpdate) => latest.includes(update) && update.state !== 'resolved'
  const row = (update: StatusUpdate) => (
    <li key={update.id}>
      <p>
        {update.title ?? <a href={`#/incidents/${update.incident_id}`}>Incident</a>} ·{' '}
        <span class="strong">{updateStateNames[update.state]}</span>{' '}
        <span class="quiet">{moment(update.created_at, now)}</span>
      </p>
      <p class="written">{update.text}</p>
      <div class="actions">
        {isOpen(update) && <UpdateDialog how="follow" update={update} reload={reload} />}
        <UpdateDialog how="edit" update={update} reload={reload} />
        <Confirm
          button="Delete"
          title="Delete this update?"
          act={() => api.send('DELETE', apiUrl('/status-updates/:id', { id: update.id })).then(reload)}
        >
          <p>It disappears from the page and its feed. Feed readers may have kept a copy.</p>
        </Confirm>
      </div>
    </li>
  )
  return updates.length === 0 ? null : <ul class="rows updates">{updates.map(row)}</ul>
}

const dialogs = {
  follow: { button: 'Update or resolve', request: 'POST /status-updates', submit: 'Post update' },
  edit: { button: 'Edit', request: 'PATCH /status-updates/:id', submit: 'Save' },
} as const

type DialogProps = { how: keyof typeof dialogs; update: StatusUpdate; reload: () => void }

function UpdateDialog({ how, update, reload }: DialogProps) {
  const { button, request, submit } = dialogs[how]
  return (
    <Dialog button={button} title={update.title ?? 'Public update'}>
      {(close) => (
        <Form
          request={request}
          id={update.id}
          initial={how === 'edit' ? update : { ...update, text: null }}
          submit={submit}
          onDone={() => {
            close()
            reload()
          }}
          beside={
            <button type="button" class="button" onClick={close}>
              Cancel
            </button>
          }
        >
          <UpdateFields />
        </Form>
      )}
    </Dialog>
  )
}
