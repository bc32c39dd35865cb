/** Monitors whose outages wake Alice and Bob, for the tests of their answers. */

import { putBobOnCall } from '../alerting/phone-links.ts'
import { WatchedMonitor } from '../samples/watched-monitor.ts'
import { codeIn, type Phones } from './phones.ts'

export const regions = ['eu', 'us']

/** Alice is alerted at once, and Bob after five minutes. */
export async function watch(phones: Phones, ...names: string[]) {
  const monitors: WatchedMonitor[] = []
  for (const name of names) {
    const settings = { name, target: { address: `scout@${name}.example` } }
    const [beside] = monitors
    monitors.push(await WatchedMonitor.create(phones.api, { regions, settings, ...(beside && { beside }) }))
  }
  const [first] = monitors as [WatchedMonitor]
  return { first, monitors, bobsId: await putBobOnCall(first) }
}

export async function woken(phones: Phones) {
  const { first: monitor, bobsId } = await watch(phones, 'shop')
  const id = await monitor.goDown()
  const [sms] = await phones.sentAfter()
  return { monitor, bobsId, id, sms, code: codeIn(sms) }
}

export const acknowledgers = (...monitors: WatchedMonitor[]) =>
  Promise.all(monitors.map(async (monitor) => (await monitor.incidents()).at(-1)?.acknowledged_by))
