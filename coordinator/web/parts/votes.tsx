/** Results by location, as chips. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { IncidentLocation, Verdict } from '../api/resources.ts'
import { courseOf, type ShownTest } from '../charts/shown-tests.ts'
import { tellingTest } from '../text/locations.ts'
import { verdictReason } from '../text/reasons.ts'
import { testMark } from '../text/tests.ts'
import { measuredShort } from '../text/time.ts'
import { outcomeMark, verdictMark } from '../text/verdicts.ts'
import { StateShape } from './mark.tsx'
import { Age } from './time.tsx'

type ChipsProps = { verdicts: readonly Verdict[]; kind: Kind; tests: readonly ShownTest[] }

/** A monitor's latest result from each location: region, status, round-trip time and age. */
export function VerdictChips({ verdicts, kind, tests }: ChipsProps) {
  if (verdicts.length === 0) return <p class="quiet">No locations assigned yet.</p>
  const shared = (region: string) => verdicts.filter((verdict) => verdict.region === region).length > 1
  return (
    <ul class="verdicts">
      {[...verdicts]
        .sort((a, b) => (`${a.region} ${a.probe_name}` < `${b.region} ${b.probe_name}` ? -1 : 1))
        .map((verdict) => {
          const test = tellingTest(tests.filter(({ probe_id }) => probe_id === verdict.probe_id))
          const failing = test && courseOf(test) === 'failing' ? test : undefined
          // A verdict does not tell that attempts have failed.
          const retried = test && courseOf(test) === 'retried' && ['pass', 'slow'].includes(verdict.verdict)
          const told = test && (failing || retried) ? testMark(test, kind) : undefined
          const mark = told ?? verdictMark(verdict.verdict, kind)
          const at = failing?.started_at ?? verdict.at
          const reason = told || verdict.reason === null ? mark.meaning : verdictReason(verdict.reason, kind)
          return (
            <li
              key={verdict.probe_id}
              class={`verdict tone-${mark.tone}`}
              title={`${verdict.probe_name}: ${reason}`}
            >
              <StateShape shape={mark.shape} />
              <span class="verdict-region">
                {shared(verdict.region) ? verdict.probe_name : verdict.region}
              </span>
              <span class="verdict-word">{mark.word}</span>
              <span class="verdict-rtt num">
                {failing || verdict.rtt_ms === null || verdict.verdict === 'no_data'
                  ? ''
                  : measuredShort(verdict.rtt_ms)}
              </span>
              <span class="verdict-age">{at === null ? '' : <Age time={at} />}</span>
            </li>
          )
        })}
    </ul>
  )
}

export function VoteChips({ locations, kind }: { locations: readonly IncidentLocation[]; kind: Kind }) {
  return (
    <ul class="votes" aria-label="Results by location">
      {locations.map((location) => {
        const mark = verdictMark(location.verdict)
        const outcome = location.outcome === null ? null : outcomeMark(location.outcome, kind)
        // "no data" would be wrong for a test that has an outcome but does not count yet.
        const showsVerdict = location.verdict !== 'no_data' || outcome === null
        return (
          <li key={location.probe_id} class={`vote tone-${mark.tone}`}>
            <StateShape shape={mark.shape} />
            <span class="verdict-region">{location.region}</span>
            {showsVerdict && <span class="verdict-word">{mark.word}</span>}
            {outcome !== null && location.verdict !== 'pass' && <span class="quiet">{outcome.word}</span>}
          </li>
        )
      })}
    </ul>
  )
}
