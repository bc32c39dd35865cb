/** A monitor's recent tests as a strip, for the overview. Pure. */
import { recentTestsMax } from '../../core/history/history.ts'
import { several } from '../../core/text/numbers.ts'
import type { Monitor } from '../api/resources.ts'
import { isBeforeSetup, isOfEarlierTarget } from '../text/results.ts'
import { failuresText } from '../text/tests.ts'
import { seriesOf } from './chart-data.ts'
import { byStart, type EndedTest, hasFailed, type RunningTest, type ShownTest } from './shown-tests.ts'
import { marksInOrder, slotWidth, type TestMark } from './test-marks.ts'

/** `lanes` has their names, and is empty if there is only one. */
export type Strip = { marks: readonly TestMark[]; lanes: readonly string[]; width: number; label: string }

/** After a failure each location has a lane, or one that fails would look like flapping. */
export function recentStrip(
  monitor: Monitor,
  ended: readonly EndedTest[],
  running: readonly RunningTest[],
): Strip {
  const tests = [
    ...ended.filter((test) => !isBeforeSetup(monitor, test) && !isOfEarlierTarget(monitor, test)),
    ...running,
  ]
    .sort(byStart)
    .slice(-recentTestsMax)
  const locations = tests.some(hasFailed) && monitor.verdicts.length > 1 ? seriesOf(monitor, [], []) : []
  // Substitutes and replaced probes share the lane after the last location's.
  const laneOf = ({ probe_id }: ShownTest) =>
    locations.find(({ probeId }) => probeId === probe_id)?.place ?? locations.length
  const hasOthers = locations.length > 0 && tests.some((test) => laneOf(test) === locations.length)
  const lanes = [...locations.map(({ label }) => label), ...(hasOthers ? ['Another location'] : [])]
  return {
    marks: marksInOrder(tests, recentTestsMax, { count: Math.max(1, lanes.length), of: laneOf }),
    lanes,
    width: recentTestsMax * slotWidth,
    label:
      tests.length === 0
        ? 'No recent tests'
        : `Last ${several(tests.length, 'test')}, ${failuresText(tests)}`,
  }
}
