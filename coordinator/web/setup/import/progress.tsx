/** An uploaded import: its preview, its progress and its result. It is stored, so a reload loses nothing. */
import { useEffect } from 'preact/hooks'
import type { Import } from '../../../contract/config/imports.ts'
import { several } from '../../../core/text/numbers.ts'
import { browser } from '../../browser.ts'
import { ActionError, Loaded, Panel } from '../../parts/panel.tsx'
import { useAction, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

type Row = Import['rows'][number]

const pollMs = 1000

export function Progress({ id }: { id: string }) {
  const { api, reload: reloadAll } = useSession()
  const path = `/imports/${encodeURIComponent(id)}`
  const [loading, reload] = useLoad(() => api.get<Import>(path), path)
  const state = loading.state === 'ready' ? loading.value.state : loading.state
  useEffect(() => {
    // Retry a failed read, because the import continues after a coordinator restart.
    if (state === 'failed') return browser.setTimer(5 * pollMs, reload)
    return state === 'preparing' || state === 'importing' ? browser.setTimer(pollMs, reload) : undefined
  }, [loading, state, reload])
  // New customers change the navigation.
  useEffect(() => void (state === 'done' && reloadAll()), [state])
  return (
    <Loaded of={[loading, reload]} what="the import">
      {(shown) => {
        const failed = shown.rows.filter((row) => row.state === 'failed')
        const others = shown.rows.filter((row) => row.state !== 'failed')
        return (
          <>
            <Summary shown={shown} path={path} reload={reload} />
            <Rows title="Rows with errors" rows={failed} />
            <Rows title={state === 'done' ? 'Imported rows' : 'Rows to import'} rows={others} />
          </>
        )
      }}
    </Loaded>
  )
}

const countCreated = (rows: readonly Row[], what: string): string =>
  several(rows.flatMap(({ details }) => details).filter(({ type }) => type === what).length, what)

function Summary({ shown, path, reload }: { shown: Import; path: string; reload: () => void }) {
  const { api } = useSession()
  const { state, rows, ignored_columns, ignored_sheets } = shown
  const duplicates = rows.filter(({ duplicate_of }) => duplicate_of !== null).length
  const warned = rows.filter(({ warnings }) => warnings.length > 0).length
  const count = (...states: Row['state'][]) => rows.filter((row) => states.includes(row.state)).length
  const [starting, start] = useAction(async () => {
    await api.post(`${path}/start`)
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

const waitingText: Partial<Record<Row['state'], string>> = {
  queued: 'Waiting for a probe…',
  discovering: 'Finding mail servers…',
  checking: 'Checking…',
}

function Rows({ title, rows }: { title: string; rows: readonly Row[] }) {
  if (rows.length === 0) return null
  return (
    <Panel title={title} note={rows.length}>
      <ul class="rows import-rows">
        {rows.map((row) => (
          <li key={row.number}>
            <p>
              <span class="quiet">Row {row.number}</span> <span class="strong">{row.customer}</span>{' '}
              {row.subject}
            </p>
            <Outcome {...row} />
          </li>
        ))}
      </ul>
    </Panel>
  )
}

function Outcome({ state, details, existing, duplicate_of, warnings, left_out, error }: Row) {
  return (
    <div>
      {error !== null && <p class="tone-bad">{error}</p>}
      {duplicate_of !== null && <p class="strong">Duplicate of row {duplicate_of}</p>}
      {warnings.map((warning) => (
        <p key={warning} class="tone-warn">
          {warning}
        </p>
      ))}
      {waitingText[state] && <p class="quiet">{waitingText[state]}</p>}
      {details.map(({ label, settings }) => (
        <p key={label}>
          {state === 'imported' ? 'Created' : 'New'} {label}
          {settings && <span class="quiet">: {settings}</span>}
        </p>
      ))}
      {existing.length > 0 && duplicate_of === null && (
        <p class="quiet">Exists, or is in an earlier row: {existing.join(', ')}</p>
      )}
      {left_out.length > 0 && (
        <details class="quiet">
          <summary>Left out: {left_out.length}</summary>
          <ul class="bullets">
            {left_out.map((sentence) => (
              <li key={sentence}>{sentence}</li>
            ))}
          </ul>
        </details>
      )}
    </div>
  )
}
