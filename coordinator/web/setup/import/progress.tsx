/** An uploaded import: its preview, its progress and its result. It is stored, so a reload loses nothing. */

import { useEffect } from 'preact/hooks'
import { several } from '../../../core/text/numbers.ts'
import type { Import } from '../../../features/imports/contract/imports.ts'
import { apiUrl, type Url } from '../../api/routes.ts'
import { forwardMailboxPath, settingsHref } from '../../links.ts'
import { ActionError, Loaded } from '../../parts/panel.tsx'
import { useAction, usePoll } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { FailedRows, Rows } from './rows.tsx'

type Row = Import['rows'][number]

const pollMs = 1000

export function Progress({ id }: { id: string }) {
  const { api, reload: reloadAll } = useSession()
  const path = apiUrl('/imports/:id', { id })
  const [loading, reload] = usePoll(
    () => api.get(path),
    path,
    pollMs,
    ({ state }) => state === 'ready' || state === 'done',
  )
  const state = loading.state === 'ready' ? loading.value.state : loading.state
  // New customers change the navigation.
  useEffect(() => void (state === 'done' && reloadAll()), [state])
  return (
    <Loaded of={[loading, reload]} what="the import">
      {(shown) => {
        const failed = shown.rows.filter((row) => row.state === 'failed')
        const others = shown.rows.filter((row) => row.state !== 'failed')
        return (
          <>
            <Obstacles obstacles={shown.obstacles} />
            <Summary shown={shown} path={path} reload={reload} />
            <FailedRows rows={failed} />
            <Rows title={state === 'done' ? 'Imported rows' : 'Rows to import'} rows={others} />
          </>
        )
      }}
    </Loaded>
  )
}

const countCreated = (rows: readonly Row[], what: string): string =>
  several(rows.flatMap(({ details }) => details).filter(({ type }) => type === what).length, what)

function Summary({ shown, path, reload }: { shown: Import; path: Url<'/imports/:id'>; reload: () => void }) {
  const { api } = useSession()
  const { state, rows, ignored_columns, ignored_sheets } = shown
  const duplicates = rows.filter(({ duplicate_of }) => duplicate_of !== null).length
  const warned = rows.filter(({ warnings }) => warnings.length > 0).length
  const attached = rows.flatMap(({ given_policy }) => given_policy).length
  const count = (...states: Row['state'][]) => rows.filter((row) => states.includes(row.state)).length
  const [starting, start] = useAction(async () => {
    await api.post(apiUrl('/imports/:id/start', { id: shown.id }))
    reload()
  })
  const [discarding, discard] = useAction(async () => {
    await api.send('DELETE', path)
    location.replace('#/import')
  })
  const finished = count('failed', state === 'preparing' ? 'ready' : 'imported')
  const amounts = `${countCreated(rows, 'customer')} and ${countCreated(rows, 'monitor')}`
  const sentence = {
    preparing: `Finding mail servers: ${finished} of ${several(rows.length, 'row')} checked.`,
    ready: `Ready to create ${amounts}. Nothing has been created yet.`,
    importing: `Importing: ${finished} of ${several(rows.length, 'row')} done.`,
    done: `Created ${amounts}.`,
  }[state]
  return (
    <div class="panel stack">
      <p class="strong" role="status">
        {sentence}
      </p>
      {(state === 'preparing' || state === 'importing') && (
        <progress class="import-progress" aria-label="Progress" max={rows.length} value={finished} />
      )}
      {count('failed') > 0 && (
        <p>
          {several(count('failed'), 'row')} cannot be imported. You can correct the table and import all of it
          again: nothing is created twice.
        </p>
      )}
      {attached > 0 && (
        <p>
          {several(attached, 'existing monitor')} without a policy {state === 'done' ? 'got' : 'will get'} the
          row’s contact.
        </p>
      )}
      {warned > 0 && <p>Check the warnings in {several(warned, 'row')}.</p>}
      {duplicates > 0 && <p class="quiet">Duplicate rows: {duplicates}</p>}
      {ignored_sheets.length > 0 && <p class="quiet">Ignored sheets: {ignored_sheets.join(', ')}</p>}
      {ignored_columns.length > 0 && <p class="quiet">Ignored columns: {ignored_columns.join(', ')}</p>}
      <ActionError of={[starting, discarding]} />
      <p class="actions">
        {state === 'ready' && count('ready') > 0 && (
          <button type="button" class="button button-primary" onClick={start}>
            Import {several(count('ready'), 'row')}
          </button>
        )}
        {state === 'done' ? (
          <>
            <a class="button button-primary" href="#/">
              Show monitors
            </a>
            <a class="button" href="#/import">
              Import another table
            </a>
          </>
        ) : (
          <button type="button" class="button" onClick={discard}>
            {state === 'importing' ? 'Stop' : 'Discard'}
          </button>
        )}
      </p>
    </div>
  )
}

const obstacleLinks: Partial<Record<Import['obstacles'][number]['code'], { href: string; text: string }>> = {
  no_probe: { href: '#/probes/new', text: 'Add probe' },
  no_mail_account: { href: settingsHref(), text: 'Open the settings' },
  sms_gateway: { href: settingsHref('sms-gateways'), text: 'Open the settings' },
  no_forward_mailbox: { href: settingsHref(forwardMailboxPath), text: 'Open the settings' },
}

function Obstacles({ obstacles }: Pick<Import, 'obstacles'>) {
  return obstacles.map(({ code, text }) => {
    const link = obstacleLinks[code]
    return (
      <p key={code} class="notice tone-warn">
        <span>
          {text} {link && <a href={link.href}>{link.text}</a>}
        </span>
      </p>
    )
  })
}
