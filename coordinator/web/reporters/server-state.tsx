/** The parts of a server's last report. */

import type { ServerState } from '../../../common/wire/server-report.ts'
import { accountCommand } from '../../core/reporters/account-command.ts'
import { bytesText } from '../../core/reporters/spool.ts'
import { amount, several } from '../../core/text/numbers.ts'
import { CopyBlock } from '../parts/copy.tsx'
import { Panel } from '../parts/panel.tsx'
import { Age } from '../parts/time.tsx'
import { howLong } from '../text/time.ts'

export function Figures({ state: { queue, spool } }: { state: ServerState }) {
  const count = (value: number | undefined) =>
    value === undefined ? null : `${queue?.is_partial ? 'at least ' : ''}${amount(value)}`
  const figures = {
    Messages: count(queue?.messages),
    Deferred: count(queue?.deferred),
    Held: count(queue?.held),
    Oldest: queue?.oldest_s == null ? null : howLong(queue.oldest_s * 1000),
    'Free space': spool && `${bytesText(spool.free_bytes)} of ${bytesText(spool.total_bytes)}`,
    'Free inodes': spool?.free_inodes == null ? null : amount(spool.free_inodes),
  }
  return (
    <dl class="queue-figures">
      {Object.entries(figures).map(([label, value]) => (
        <div key={label}>
          <dt class="quiet small">{label}</dt>
          <dd class="num strong">{value ?? '–'}</dd>
        </div>
      ))}
    </dl>
  )
}

const partNames: Record<ServerState['problems'][number]['part'], string> = {
  fatal: 'Mail system',
  milter: 'Milter',
  policy_service: 'Policy service',
  table: 'Lookup table',
  disk: 'Disk',
  transport: 'Transport',
}

export function Problems({ state, reportedMs }: { state: ServerState; reportedMs: number }) {
  const lacks = [
    !state.is_running && 'The mail system is not running.',
    state.queue === null && 'The reporter could not read the queue.',
    state.spool === null && 'The reporter could not measure the free space.',
    state.log === null &&
      'The reporter could not read the mail log, so it counts no mail, and alerts may lack the reason.',
  ].filter((text) => text !== false)
  if (lacks.length + state.problems.length === 0) return null
  return (
    <Panel title="Problems">
      <ul class="rows reported">
        {lacks.map((text) => (
          <li key={text}>{text}</li>
        ))}
        {state.problems.map(({ part, text, age_s }, index) => (
          <li key={index}>
            <p>
              <span class="strong">{partNames[part]}</span> · <Age time={reportedMs - age_s * 1000} />
            </p>
            <p class="quiet">{text}</p>
          </li>
        ))}
      </ul>
    </Panel>
  )
}

/** The warning has the same command, but inside a sentence. */
export function FindAccounts({ state }: { state: ServerState }) {
  const queueIds = state.traffic?.surges.map(({ queue_id }) => queue_id) ?? []
  if (queueIds.length === 0) return null
  return (
    <Panel title="Find who is sending" note={`as root on ${state.host}`}>
      <CopyBlock text={accountCommand(state, queueIds)} label="command" />
    </Panel>
  )
}

export function Deferrals({ queue }: Pick<ServerState, 'queue'>) {
  if (queue === null || queue.deferrals.length === 0) return null
  const unlisted = queue.deferrals.reduce((rest, { messages }) => rest - messages, queue.deferred)
  return (
    <Panel title="Deferred mail">
      <ul class="rows reported">
        {queue.deferrals.map(({ domain, messages, recipients, oldest_s, response }, index) => (
          <li key={index}>
            <p>
              <span class="strong">{domain}</span> · {several(messages, 'message')} for{' '}
              {several(recipients, 'recipient')} · oldest {howLong(oldest_s * 1000)}
            </p>
            <p class="quiet">{response}</p>
          </li>
        ))}
        {unlisted > 0 && <li class="quiet">And {several(unlisted, 'message')} for other domains.</li>}
      </ul>
    </Panel>
  )
}
