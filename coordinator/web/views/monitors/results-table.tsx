/** The latest tests, one row each, with their stages and the server's response. */

import { useState } from 'preact/hooks'
import { measured, several } from '../../../core/text/numbers.ts'
import type { Monitor, Result, Stage } from '../../api/resources.ts'
import type { RunningTest } from '../../charts/shown-tests.ts'
import { Hops } from '../../parts/hops.tsx'
import { Mark } from '../../parts/mark.tsx'
import { Empty, Failure, Panel, Waiting } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useRunningTests } from '../../state/monitor-tests.ts'
import { useFetchResults } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { placeBeside, placeMeaning } from '../../text/failure-stages.ts'
import { labels, textForKind } from '../../text/kinds.ts'
import {
  beforeSetupMark,
  causeWord,
  earlierTargetMark,
  explanation,
  isBeforeSetup,
  isOfEarlierTarget,
  relayNote,
  stageWord,
} from '../../text/results.ts'
import { attemptsText, testMark } from '../../text/tests.ts'

const rowsStep = 10
const resultsRead = 200

export function ResultsTable({ monitor }: { monitor: Monitor }) {
  const { state } = useSession()
  const fetchResults = useFetchResults()
  const [loading, reload] = useLoad(
    () => fetchResults(monitor.id, resultsRead),
    `${monitor.id} ${state.loads}`,
  )
  const [rows, setRows] = useState(rowsStep)
  const [failedOnly, setFailedOnly] = useState(false)
  const all = state.results.get(monitor.id) ?? []
  const wanted = failedOnly ? all.filter((result) => testMark(result, monitor.kind).tone !== 'good') : all
  const results = wanted.slice(-rows).reverse()
  const running = useRunningTests(monitor).toReversed()
  const regionOf = ({ probe_id }: RunningTest) =>
    monitor.verdicts.find((verdict) => verdict.probe_id === probe_id)?.region
  const hasLocations =
    new Set([...all.map(({ region }) => region), ...running.flatMap((test) => regionOf(test) ?? [])]).size > 1
  const note = relayNote(results)
  const tools = (
    <label class="check">
      <input
        type="checkbox"
        checked={failedOnly}
        onChange={(event) => setFailedOnly(event.currentTarget.checked)}
      />
      Failures only
    </label>
  )
  return (
    <Panel title="Recent tests" tools={tools}>
      {loading.state === 'failed' ? (
        <Failure sentence={loading.sentence} onRetry={reload} />
      ) : !state.results.has(monitor.id) ? (
        <Waiting what="the tests" />
      ) : results.length + running.length === 0 ? (
        <Empty title={failedOnly ? 'No failed tests.' : 'No tests yet.'}>
          {!failedOnly && <p>Wait for the first scheduled test, or start one with “Test now”.</p>}
        </Empty>
      ) : (
        <table class="results">
          <thead>
            <tr>
              <th scope="col">{textForKind(labels.started, monitor.kind)}</th>
              <th scope="col">{hasLocations ? 'Location' : 'Reason'}</th>
              <th scope="col">Result</th>
              <th scope="col" class="right">
                {textForKind(labels.duration, monitor.kind)}
              </th>
              <th scope="col">Details</th>
            </tr>
          </thead>
          <tbody>
            {running.map((test) => (
              <RunningRow
                key={test.id}
                test={test}
                kind={monitor.kind}
                region={hasLocations ? regionOf(test) : undefined}
              />
            ))}
            {results.map((result) => (
              <ResultRow key={result.id} result={result} monitor={monitor} hasLocations={hasLocations} />
            ))}
          </tbody>
        </table>
      )}
      {note !== null && <p class="quiet small">{note}</p>}
      {wanted.length > rows && (
        <button type="button" class="button button-wide" onClick={() => setRows(rows + rowsStep)}>
          Show more
        </button>
      )}
    </Panel>
  )
}

function RunningRow({
  test,
  kind,
  region,
}: {
  test: RunningTest
  kind: Monitor['kind']
  region: string | undefined
}) {
  const mark = testMark(test, kind)
  return (
    <tr>
      <td class="result-time">
        <Moment time={test.started_at} seconds />
      </td>
      <td class="result-from">{region}</td>
      <td class="result-outcome">
        <Mark mark={mark} />
      </td>
      <td class="result-rtt right num">{measured(null)}</td>
      <td class="result-stages">
        <p class="words">{mark.meaning}</p>
      </td>
    </tr>
  )
}

function ResultRow({
  result,
  monitor,
  hasLocations,
}: {
  result: Result
  monitor: Monitor
  hasLocations: boolean
}) {
  const { kind } = monitor
  const explanationText = explanation(result)
  const attempts = attemptsText(result, kind)
  const place = placeBeside(result)
  const mark = isBeforeSetup(monitor, result) ? beforeSetupMark : testMark(result, kind)
  const cause = causeWord(result) ?? (hasLocations ? undefined : 'scheduled')
  return (
    <tr>
      <td class="result-time">
        <Moment time={result.sent_at ?? result.started_at} seconds />
      </td>
      <td class="result-from">
        {hasLocations && result.region}
        {cause !== undefined && <span class="quiet small"> {cause}</span>}
      </td>
      <td class="result-outcome">
        <Mark mark={isOfEarlierTarget(monitor, result) ? earlierTargetMark : mark} />
        {place !== null && (
          <span
            class="result-place"
            title={result.place === null ? undefined : placeMeaning(result.place, kind)}
          >
            {place}
          </span>
        )}
      </td>
      <td class="result-rtt right num">{measured(result.rtt_ms)}</td>
      <td class="result-stages">
        {attempts !== null && <p class="words">{attempts}.</p>}
        {explanationText !== null && <p class="words">{explanationText}</p>}
        {result.stages.length + result.hops.length > 0 && (
          <details class="result-hops">
            <summary>Timings{result.hops.length > 0 && ` and ${several(result.hops.length, 'hop')}`}</summary>
            <Stages stages={result.stages} />
            {result.hops.length > 0 && <Hops hops={result.hops} />}
          </details>
        )}
      </td>
    </tr>
  )
}

function Stages({ stages }: { stages: readonly Stage[] }) {
  if (stages.length === 0) return null
  return (
    <ul class="stages">
      {stages.map((stage) => (
        <li key={stage.name}>
          <span class="quiet">{stageWord(stage.name)}</span> <span class="num">{measured(stage.ms)}</span>
        </li>
      ))}
    </ul>
  )
}
