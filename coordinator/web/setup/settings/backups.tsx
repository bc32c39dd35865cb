/** The automatic backups: the newest under Settings, and all of them on their own page. */

import { amount } from '../../../core/text/numbers.ts'
import type { Answer } from '../../api/routes.ts'
import { HelpLink } from '../../help/help-link.tsx'
import { helpHref, topics } from '../../help/links.ts'
import { settingsHref } from '../../links.ts'
import { Page } from '../../parts/page.tsx'
import { ActionError, Empty, Loaded, Panel } from '../../parts/panel.tsx'
import { type Column, Table } from '../../parts/table.tsx'
import { Age, Moment } from '../../parts/time.tsx'
import { useAction, usePoll } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export const title = 'Backups'
export const backupsPath = 'backups'

type Backups = Answer<'GET', '/backups'>
type Props = { backups: Backups; reload: () => void }

const manual = helpHref(topics.backups)

function useBackups() {
  const { api } = useSession()
  return usePoll(
    () => api.get('/backups'),
    '',
    1000,
    ({ is_running }) => !is_running,
  )
}

const SwitchedOff = () => (
  <p>
    Backups are switched off with <code>MAILSCOUT_BACKUP_KEEP=0</code>. To{' '}
    <HelpLink href={manual}>make one</HelpLink>, run <code>mailscout backup FILE</code>.
  </p>
)

export function BackupSummary() {
  const [loading, reload] = useBackups()
  if (loading.state !== 'ready') return null
  if (loading.value.folder === null)
    return (
      <Panel title={title}>
        <SwitchedOff />
      </Panel>
    )
  return (
    <Panel title={title} tools={<a href={settingsHref(backupsPath)}>All backups</a>}>
      <Newest backups={loading.value} reload={reload} />
    </Panel>
  )
}

export function BackupsPage() {
  const [loading, reload] = useBackups()
  return (
    <Page title={title} about="A backup has the whole database and the keys.">
      <Loaded of={[loading, reload]} what="the backups">
        {(backups) =>
          backups.folder === null ? (
            <Empty title="This installation makes no backups itself">
              <SwitchedOff />
            </Empty>
          ) : (
            <>
              <div class="panel">
                <Newest backups={backups} reload={reload} />
              </div>
              <Files backups={backups} />
            </>
          )
        }
      </Loaded>
    </Page>
  )
}

function Newest({ backups: { files, problem, is_running, is_on_data_disk }, reload }: Props) {
  const { api, mayAct } = useSession()
  const [starting, start] = useAction(() => api.post('/backups').then(reload))
  const newest = files.find(({ is_own }) => is_own)
  return (
    <div class="stack">
      <p role="status">
        {newest === undefined ? (
          'There is no daily backup yet.'
        ) : (
          <>
            The newest backup is from <Moment time={newest.made_at} />.
          </>
        )}
        {is_running && ' A new one is being made…'}
      </p>
      {newest && (
        <p class="quiet small">
          {newest.name}, <Age time={newest.made_at} />
        </p>
      )}
      {problem !== null && <p class="strong tone-warn">The last attempt failed: {problem}.</p>}
      {is_on_data_disk && (
        <p>
          Backups are kept on the same disk as the data.{' '}
          <HelpLink href={helpHref(topics.backupCopies)}>Keep a copy elsewhere</HelpLink>.
        </p>
      )}
      {mayAct && (
        <div>
          <button type="button" class="button" disabled={is_running} onClick={start}>
            Back up now
          </button>
        </div>
      )}
      <ActionError of={[starting]} />
    </div>
  )
}

const size = (bytes: number): string =>
  bytes < 1e7 ? `${amount(Math.ceil(bytes / 1e3))} kB` : `${amount(Math.round(bytes / 1e6))} MB`

const kinds = { daily: 'Daily', extra: 'Extra', before_upgrade: 'Before an upgrade' }

function Files({ backups }: { backups: Backups }) {
  const { folder, host, has_passphrase } = backups
  const files = [
    ...backups.files,
    ...backups.upgrade_files.map((file) => ({ ...file, kind: 'before_upgrade' as const })),
  ]
  const { mayAct } = useSession()
  const columns: Column<(typeof files)[number]>[] = [
    { label: 'File', cell: ({ name }) => name },
    { label: 'Type', cell: ({ kind, is_own }) => (is_own ? kinds[kind] : 'Of another installation') },
    {
      label: 'Encryption',
      cell: ({ name, is_encrypted }) => (
        <>
          {is_encrypted ? 'Encrypted' : 'Not encrypted'}
          {is_encrypted && mayAct && (
            <>
              {' · '}
              <a href={`./v1/backups/${name}`} download>
                Download<span class="hidden"> {name}</span>
              </a>
            </>
          )}
        </>
      ),
    },
    { label: 'Size', cell: ({ bytes }) => size(bytes), isFigure: true },
    { label: 'Made', cell: ({ made_at }) => <Age time={made_at} />, isFigure: true },
  ]
  return (
    <div class="panel stack">
      {files.length > 0 && <Table label={title} columns={columns} rows={files} keyOf={({ name }) => name} />}
      <p class="quiet">
        Folder: <span class="words">{folder}</span>
        {host !== null && ` on ${host}`}
      </p>
      <p class="quiet">
        A backup has the root key, so only an administrator can download one, and only if it is encrypted.
        {!has_passphrase &&
          ' To encrypt new ones, set MAILSCOUT_BACKUP_PASSPHRASE on the host, and restart Mailscout.'}
      </p>
    </div>
  )
}
