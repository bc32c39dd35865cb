/** What the end of "Add monitor" may claim about the new monitors. */
import { several } from '../../core/text/numbers.ts'
import type { Monitor } from '../api/resources.ts'
import { noAlertsMark, noAlertsSentence } from './time-to-alert.ts'

const isWorking = ({ decision, pause }: Monitor): boolean =>
  pause === null && (decision === 'up' || decision === 'slow')
const isWaiting = ({ decision, pause }: Monitor): boolean => pause !== null || decision === 'pending'

/** `complete`: the title if nothing is left to do. */
export function setupOutcome(
  monitors: readonly Monitor[],
  complete: string,
): { title: string; about: string } {
  const waiting = monitors.filter(isWaiting).length
  const ofAll = (count: number) =>
    monitors.length === 1 ? 'The monitor' : `${count} of ${several(monitors.length, 'monitor')}`
  const is = (count: number) => (count === 1 ? 'is' : 'are')
  const about = 'A monitor starts alerting once a test has passed. You can leave this page.'
  if (waiting === monitors.length) return { title: 'Nothing is monitored yet', about }
  if (waiting > 0) return { title: `${ofAll(waiting)} ${is(waiting)} not monitoring yet`, about }
  const failing = monitors.filter((one) => !isWorking(one)).length
  if (failing > 0)
    return { title: `${ofAll(failing)} ${is(failing)} not up`, about: 'A monitor’s page says why.' }
  const silent = monitors.flatMap(
    (one) => noAlertsMark(one)?.meaning ?? noAlertsSentence(one.detection_bound_lacks) ?? [],
  )
  const [why] = silent
  if (why === undefined) return { title: complete, about: 'These monitors now alert when they fail.' }
  const who = silent.length === monitors.length ? 'nobody is alerted' : 'some alert nobody'
  return { title: `The tests pass, but ${who}`, about: why }
}
