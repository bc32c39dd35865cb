/** Delivery and return times, as precisely as two clocks allow. The list is collapsed by default. */

import { useState } from 'preact/hooks'
import { measured } from '../../../core/text/numbers.ts'
import { asSentence } from '../../api/problem.ts'
import type { LegsOfTest, LegsReading, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { StateShape } from '../../parts/mark.tsx'
import { Failure, Panel } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { clockText, intervalText, legsExplanation } from '../../text/legs.ts'

const shownMax = 12
const renewMs = 60_000

export function LegsPanel({ monitor }: { monitor: Monitor }) {
  const { api } = useSession()
  const [open, setOpen] = useState(false)
  const [loading, reload] = useLoad(
    () => api.get(apiUrl('/monitors/:id/legs', { id: monitor.id, limit: shownMax })),
    monitor.id,
    useRound(renewMs),
  )
  return (
    <Panel title="Delivery and return times">
      {loading.state === 'failed' && <Failure sentence={loading.sentence} onRetry={reload} />}
      {loading.state === 'ready' && <Clock reading={loading.value} />}
      <details class="disclose" onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>Show recent messages</summary>
        {open && loading.state === 'ready' && <Legs reading={loading.value} />}
      </details>
    </Panel>
  )
}

function Clock({ reading }: { reading: LegsReading }) {
  const clock = clockText(reading)
  return (
    <>
      {reading.notice !== null && (
        <p class="notice tone-warn" role="note">
          <StateShape shape="clock" />
          {asSentence(reading.notice)}
        </p>
      )}
      {clock !== null && (
        <p class="num">
          <span class="quiet">Server clock: </span>
          {clock}
        </p>
      )}
      {reading.error_assumed && (
        <p class="small quiet">The margin of error is assumed, because no probe checks its own clock.</p>
      )}
      {reading.step_ms !== null && reading.since !== null && (
        <p class="small quiet">
          The clock was set {reading.step_ms > 0 ? 'forward' : 'back'} by at least{' '}
          {measured(Math.abs(reading.step_ms))} shortly before <Moment time={reading.since} />.
        </p>
      )}
    </>
  )
}

function Legs({ reading }: { reading: LegsReading }) {
  return (
    <div class="legs">
      <p class="small quiet">{legsExplanation(reading)}</p>
      <ul class="leg-rows">
        {reading.data.map((test) => (
          <LegRow key={test.result_id} test={test} />
        ))}
      </ul>
    </div>
  )
}

function LegRow({ test }: { test: LegsOfTest }) {
  const { outbound_ms: out, return_ms: back } = test
  return (
    <li class="leg-row">
      <p class="leg-head">
        <Moment time={test.sent_at} seconds /> {test.region}
        {(out === null || back === null) && <span class="small quiet"> times cannot be separated</span>}
      </p>
      {out !== null && back !== null && (
        <>
          <LegBar outMin={out.min} outMax={out.max} whole={out.max + back.min} />
          <p class="small num">
            <span class="leg-key leg-key-out" aria-hidden="true" />
            <span class="quiet">delivery</span> {intervalText(out)} <span class="quiet">·</span>{' '}
            <span class="leg-key leg-key-back" aria-hidden="true" />
            <span class="quiet">return</span> {intervalText(back)}
          </p>
        </>
      )}
    </li>
  )
}

/** The round trip as one bar: delivery time, the part that could be either, then return time. */
function LegBar({ outMin, outMax, whole }: { outMin: number; outMax: number; whole: number }) {
  const share = (ms: number): number => (whole <= 0 ? 0 : (100 * ms) / whole)
  return (
    <svg class="leg-bar" viewBox="0 0 100 6" preserveAspectRatio="none" aria-hidden="true">
      <rect class="leg-unsure" width="100" height="6" />
      <rect class="leg-out" width={share(outMin)} height="6" />
      <rect class="leg-back" x={share(outMax)} width={100 - share(outMax)} height="6" />
    </svg>
  )
}
