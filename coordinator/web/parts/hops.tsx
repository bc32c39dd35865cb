/** The servers that a message passed through, each with the time it took to get there. */
import type { Hop } from '../../contract/history/hops.ts'
import { delayText, legTitles, routeText, slowestHop } from '../text/hops.ts'
import { Mark } from './mark.tsx'
import { Moment } from './time.tsx'

const slowestMark = { word: 'Slowest', tone: 'warn', shape: 'clock', meaning: '' } as const

export function Hops({ hops }: { hops: readonly Hop[] }) {
  if (hops.length === 0) return null
  const slowest = slowestHop(hops)
  return (
    <div class="hops">
      {[...Map.groupBy(hops, ({ leg }) => leg)].map(([leg, ofLeg]) => (
        <div key={leg}>
          <p class="hops-leg">{legTitles[leg]}</p>
          <ol>
            {ofLeg.map((hop, index) => (
              <li key={index} class="hop">
                <span>{hop.by ?? 'Unnamed server'}</span>
                <span class="hop-delay">
                  {hop === slowest && <Mark mark={slowestMark} />}
                  <span class={(hop.delay_ms ?? -1) < 0 ? 'quiet' : 'num'}>{delayText(hop)}</span>
                </span>
                <span class="quiet">{routeText(hop)}</span>
                <span class="quiet hop-time">{hop.at !== null && <Moment time={hop.at} seconds />}</span>
              </li>
            ))}
          </ol>
        </div>
      ))}
      <p class="quiet">
        Times are by the remote servers’ own clocks, in whole seconds. Each delay is the time since the hop
        before, and includes any difference between the two clocks.
      </p>
    </div>
  )
}
