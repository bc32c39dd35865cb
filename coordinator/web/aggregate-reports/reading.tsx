/** How far the report mailbox has been read, for the operator. */

import { useEffect, useState } from 'preact/hooks'
import { amount, several } from '../../core/text/numbers.ts'
import type { ReportMailboxStatus } from '../../features/aggregate-reports/contract/mailbox.ts'
import { reportMailboxHref } from '../links.ts'
import { PagedList } from '../parts/page.tsx'
import { ActionError, Loaded, Panel } from '../parts/panel.tsx'
import { Age, Moment } from '../parts/time.tsx'
import { useAction, useLoad, useRound } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'

export const mailboxRequest = '/settings/report-mailbox'

type Reading = NonNullable<ReportMailboxStatus['reading']>

const reloadMs = 3000

/** `onRead` is called when a reading has brought new reports. */
export function MailboxPanel({ onRead }: { onRead: () => void }) {
  const { api } = useSession()
  const [loading, reload] = useLoad(() => api.get(mailboxRequest), '', useRound(reloadMs))
  const { mailbox, reading } = loading.state === 'ready' ? loading.value : { mailbox: null, reading: null }
  const finished = reading?.busy === false ? reading.reports : null
  const [known, setKnown] = useState<number | null>(null)
  useEffect(() => {
    if (reading === null) return
    if (known !== null && finished !== null && finished !== known) onRead()
    setKnown(finished ?? known ?? reading.reports)
  }, [finished, reading === null])
  return (
    <Panel title="DMARC mailbox" tools={mailbox && <a href={reportMailboxHref}>{mailbox.address}</a>}>
      <Loaded of={[loading, reload]} what="the mailbox">
        {({ reading }) =>
          reading ? (
            <Progress reading={reading} reload={reload} />
          ) : (
            <p>
              <a href={reportMailboxHref}>Set up a mailbox</a> to get reports every day, and warnings from
              them.
            </p>
          )
        }
      </Loaded>
    </Panel>
  )
}

function Progress({ reading, reload }: { reading: Reading; reload: () => void }) {
  const { api, mayAct } = useSession()
  const { busy, messages, messages_read, reports, duplicates, skipped, read_at, problem } = reading
  const [doing, readNow] = useAction(() => api.post(`${mailboxRequest}/read`).then(reload))
  const progress = `${amount(messages_read)} of ${several(messages, 'message')} read`
  return (
    <div class="stack">
      {problem && <p class="strong tone-warn words">It cannot be read: {problem}</p>}
      {messages_read < messages && <progress aria-label={progress} max={messages} value={messages_read} />}
      <div class="actions">
        <p class="num">
          {progress}: {several(reports, 'report')}
          {duplicates > 0 && `, ${several(duplicates, 'duplicate')}`}.{' '}
          <span class="quiet">
            {busy ? 'Reading…' : read_at && ['Last read ', <Age key="age" time={read_at} />, '.']}
          </span>
        </p>
        {mayAct && (
          <button type="button" class="button button-small" aria-disabled={busy} onClick={readNow}>
            Read now
          </button>
        )}
        <ActionError of={[doing]} />
      </div>
      {skipped > 0 && <Skipped count={skipped} />}
    </div>
  )
}

function Skipped({ count }: { count: number }) {
  const [isOpen, setOpen] = useState(false)
  return (
    <details class="disclose" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{several(count, 'message')} skipped, and left in the mailbox</summary>
      {isOpen && (
        <PagedList path={`${mailboxRequest}/skipped`} pageSize={20} empty="None.">
          {(messages) => (
            <ul class="record-rows">
              {messages.map(({ id, uid, from, received_at, reason, retry_at }) => (
                <li key={id}>
                  <p>
                    The message {reason}.{retry_at && ' It will be read again.'}
                  </p>
                  <p class="quiet small">
                    <Moment time={received_at} /> · UID {uid} {from && `· ${from}`}
                  </p>
                </li>
              ))}
            </ul>
          )}
        </PagedList>
      )}
    </details>
  )
}
