/**
 * The invariants of every history. The model knows the history and what was delivered where, and uses none of
 * the engine's rules. It reads a message as a recipient would: by its level and the monitors it names.
 */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { describeAlert } from '../../../coordinator/core/notifications/message.ts'
import {
  covers,
  endMs,
  graceMs,
  type History,
  type Outage,
  type Span,
  startMs,
  versionAt,
} from './history.ts'
import { type Arrival, type Played, sendingMsMax } from './play.ts'

/** The documented delays. A message may wait for the previous one, and then takes its own sending time. */
const atOnceMs = 3 * sendingMsMax
const updateMs = 5 * minuteMs + atOnceMs
/** An update, two minutes of attempts, and the spacing of the operator's own messages. */
const operatorMs = updateMs + 2 * minuteMs + 5 * minuteMs + atOnceMs
/** The longest pause before a failed message is tried again. */
const healedMs = hourMs + updateMs
/** How long a flapping monitor must pass before people get its recovery. */
const steadyMs = 15 * minuteMs
const flapMs = 15 * minuteMs

type Said = Arrival & { down: string[]; up: string[]; news: string[]; level: string }

function read(arrival: Arrival): Said {
  const { alert, listed = [] } = arrival
  const names = ({ text }: { text: string }): string[] => text.match(/\w+_\d/g) ?? []
  const level = describeAlert(alert, null).level
  if (alert.type === 'summary') {
    const news = names(alert.named)
    const rest = names(alert.still_down)
    return {
      ...arrival,
      level,
      news,
      down: alert.of === 'past' ? rest : [...news, ...rest],
      up: [...names(alert.up), ...(alert.of === 'past' ? news.filter((name) => !rest.includes(name)) : [])],
    }
  }
  const news = 'monitor_name' in alert ? [alert.monitor_name] : []
  if (alert.type === 'resolved') return { ...arrival, level, news: [], down: [], up: news }
  if (alert.type === 'past') return { ...arrival, level, news, down: [], up: news }
  // The coordinator adds the other monitors of the mail system to the text.
  const others = listed.map((id) => id.replace(/#.*/, ''))
  return { ...arrival, level, news, down: [...news, ...others], up: [] }
}

/** A longer flap is an ordinary outage. Its first test failed a second before it was detected. */
const isShort = ({ from, to }: Outage): boolean => to < from - 1000 + flapMs

const clock = (at: number): string => new Date(at).toISOString().slice(11, 19)

export class Model {
  readonly #history: History
  readonly #played: Played
  readonly #said: Map<string, Said[]>
  readonly #minutes = Array.from(
    { length: (endMs - startMs) / minuteMs },
    (_, index) => startMs + index * minuteMs,
  )

  constructor(history: History, played: Played) {
    this.#history = history
    this.#played = played
    this.#said = Map.groupBy(played.arrivals.map(read), ({ to }) => to.address)
  }

  /** Every due recipient hears of each unacknowledged outage in time, or the operator learns why not. */
  *untold(): Generator<string> {
    for (const outage of this.#history.outages)
      for (const owner of Object.keys(outage.monitor.policies))
        for (const at of this.#minutes.filter((minute) => covers(outage, minute))) {
          const isReported = this.#played.notices
            .findLast((notice) => notice.at <= at)
            ?.unreached.includes(`${owner} ${outage.id}`)
          const what = `${outage.id} at ${clock(at)}`
          for (const { id, places } of this.#history.people.filter((one) => one.owner === owner)) {
            const { at: editedMs, value } = versionAt(places, at)
            if (value.some(({ address }) => this.#knowsOf(address, outage, owner, at))) continue
            const sinceMs = Math.max(this.#dueSince(outage, owner, id, at), editedMs)
            const healthy = value.filter(({ address }) => this.#isHealthy(address, at))
            const isBusy = healthy.every(({ address }) => this.#lastMessage(address, at) > sinceMs - updateMs)
            if (healthy.length > 0 && at > sinceMs + (isBusy ? updateMs : atOnceMs))
              yield `${id} was not told of ${what}`
            else if (at > sinceMs + operatorMs && !isReported)
              yield `neither ${id} nor the operator was told of ${what}`
          }
          const isKnown = [...this.#said.values()]
            .flat()
            .some(
              (said) =>
                said.owner === owner &&
                said.at <= at &&
                said.at >= this.#seriesStart(outage, owner) &&
                said.down.includes(outage.monitor.id),
            )
          if (!isKnown && !isReported && at > this.#dueSince(outage, owner, null, at) + operatorMs)
            yield `nobody of ${owner} nor the operator was told of ${what}`
        }
  }

  /** Whoever was due for an outage that nobody acknowledged reads of it, at the latest when it is over. */
  *unreported(): Generator<string> {
    const settledMs = endMs - healedMs
    for (const outage of this.#history.outages.filter(({ to }) => to < settledMs - hourMs))
      for (const { id, owner, places } of this.#history.people) {
        const { at: editedMs, value } = versionAt(places, endMs)
        const texts = value.filter(({ channel }) => channel !== 'voice')
        // A low daily limit on calls may have been used up by the alerts.
        const written = texts.length > 0 || this.#history.callsMax < 100 ? texts : value
        // Somebody who goes off duty before their channel works again is not owed the report.
        const staysDue = this.#minutes
          .filter((at) => at > outage.to - minuteMs && at < outage.to + 2 * healedMs)
          .every((at) => this.#dueSince(outage, owner, id, at) < outage.to)
        const mayBeLost = this.#history.faults.some(
          ({ address, how }) => how === 'unknown' && address.startsWith(id),
        )
        if (written.length === 0 || editedMs > outage.from || !staysDue || mayBeLost) continue
        const hasRead = written.some(({ address }) =>
          this.#said
            .get(address)
            ?.some(({ at, alert, news, down, up }) =>
              address.includes('webhook')
                ? 'code' in alert && alert.code === outage.id
                : at >= this.#seriesStart(outage, owner) &&
                  [...news, ...down, ...up].includes(outage.monitor.id),
            ),
        )
        if (!hasRead) yield `${id} never read of ${outage.id}`
      }
  }

  /** No person reads that a flapping monitor is up before it has passed for 15 minutes. */
  *hasty(): Generator<string> {
    for (const { alert, to, written_ms } of this.#played.arrivals) {
      const outage = this.#history.outages.find(({ id }) => alert.type === 'resolved' && id === alert.code)
      if (
        outage &&
        to.channel !== 'webhook' &&
        isShort(outage) &&
        this.#isFlap(outage) &&
        written_ms < outage.to + steadyMs
      )
        yield `${to.address} got the recovery of ${outage.id} at ${clock(written_ms)}`
    }
  }

  /** Written messages are corrected in time, and none reads as a recovery while its group is still down. */
  *untrue(): Generator<string> {
    const { monitors, outages } = this.#history
    for (const [address, messages] of this.#said) {
      if (address.includes('voice')) {
        const isReport = ({ alert }: Said) => (alert.type === 'summary' ? alert.of : alert.type) === 'past'
        if (messages.some((one) => one.level !== 'alert' && !isReport(one)))
          yield `${address} was called without need`
        continue
      }
      const isGivenUp = (at: number) =>
        !this.#isInUse(address, at) && this.#played.failures.some((one) => one.address === address)
      for (const { id } of monitors)
        for (const at of this.#minutes) {
          const wasDown = outages.some(
            (one) => one.monitor.id === id && one.from <= at && at < this.#correctedBy(one, address),
          )
          if (
            !wasDown &&
            this.#believesDown(address, id, at) &&
            this.#isHealthy(address, at) &&
            !isGivenUp(at)
          )
            yield `${address} still believes at ${clock(at)} that ${id} is down`
        }
      for (const { level, up, owner, at, written_ms } of messages) {
        if (level !== 'recovery' || address.includes('webhook')) continue
        const recovered = monitors.filter(({ id }) => up.includes(id))
        const isLinked = ({ monitor }: Outage) =>
          (monitor.customer === owner || owner in monitor.policies) &&
          recovered.some(
            (one) =>
              one === monitor || (one.server ?? 0) === monitor.server || (one.system ?? 0) === monitor.system,
          )
        const open = outages.find(
          (outage) =>
            isLinked(outage) && outage.from < Math.max(written_ms, at - sendingMsMax) && outage.to > at,
        )
        if (open !== undefined) yield `${address} got an all clear at ${clock(at)} while ${open.id} was down`
      }
    }
  }

  /** Every alert has a reason, updates are spaced, and so the number of messages is bounded. */
  *excess(): Generator<string> {
    const { outages, isOneServer } = this.#history
    for (const [address, all] of this.#said) {
      // A message whose delivery is uncertain arrives several times.
      const messages = all.filter((one, index) => all.findIndex(({ alert }) => alert === one.alert) === index)
      const owner = messages[0]?.owner ?? ''
      const theirs = outages.filter(({ monitor }) => monitor.customer === owner || owner in monitor.policies)
      const reasons = theirs.reduce((sum, outage) => sum + this.#messagesMax(outage, owner), 0)
      if (messages.length > reasons) yield `${address} got ${messages.length} messages for ${reasons} reasons`
      for (const { alert, news, written_ms: at } of messages) {
        if (('of' in alert ? alert.of : alert.type) !== 'down') continue
        const needless = news.find(
          (id) =>
            !theirs.some((outage) => outage.monitor.id === id && this.#mayAlert(outage, owner, address, at)),
        )
        if (needless !== undefined)
          yield `${address} was alerted to ${needless} at ${clock(at)} without being due`
      }
      if (address.includes('webhook')) {
        if (messages.some(({ alert }) => alert.type === 'summary')) yield `${address} got a summary`
        continue
      }
      if (!isOneServer || this.#played.failures.some((one) => one.address === address)) continue
      const updates = messages.filter(({ level }) => level !== 'info')
      for (const [index, { at, down }] of updates.entries()) {
        // The same outage has lasted since that earlier message, so this one is an update.
        const follows = (earlier: Said | undefined, withinMs: number) =>
          earlier !== undefined &&
          at - earlier.at < withinMs &&
          theirs.some(
            (one) => earlier.down.includes(one.monitor.id) && one.from <= earlier.written_ms && one.to > at,
          )
        const isEarly =
          follows(updates[index - 1], 2 * minuteMs) ||
          (new Set(updates[index - 1]?.down).size > 1 && follows(updates[index - 2], 5 * minuteMs))
        if (new Set(down).size > 1 && isEarly) yield `${address} got an update too early at ${clock(at)}`
      }
    }
  }

  /**
   * The outage's alert, acknowledgement, reminder and recovery, plus the escalation steps that fit in before
   * it was handled.
   */
  #messagesMax({ from, to, acknowledged }: Outage, owner: string): number {
    const rounds =
      1 + Math.floor((Math.min(to, acknowledged[owner] ?? endMs, endMs) - from) / (15 * minuteMs))
    return 4 + 3 * Math.min(rounds, 4 + rounds / 4)
  }

  #before({ monitor, from }: Outage): Outage[] {
    return this.#history.outages.filter((one) => one.monitor === monitor && one.from < from)
  }

  /** The third outage within an hour, or one that begins before such an outage's monitor is steady. */
  #isFlap(outage: Outage): boolean {
    const isThird = (this.#before(outage).at(-2)?.from ?? 0) > outage.from - hourMs
    return isThird || this.#flapBefore(outage) !== undefined
  }

  #flapBefore(outage: Outage): Outage | undefined {
    const last = this.#before(outage).at(-1)
    return last && outage.from < last.to + steadyMs && this.#isFlap(last) ? last : undefined
  }

  /** From when an alert stands for this outage. An acknowledgement ends with its own outage. */
  #seriesStart(outage: Outage, owner: string): number {
    const before = this.#flapBefore(outage)
    return before === undefined || owner in before.acknowledged
      ? outage.from
      : this.#seriesStart(before, owner)
  }

  #correctedBy(outage: Outage, address: string): number {
    if (this.#isFlap(outage) && !address.includes('webhook')) return outage.to + steadyMs + 2 * updateMs
    return outage.from < outage.to ? outage.to + 2 * updateMs : 0
  }

  /** A webhook must get each incident's own event. */
  #knowsOf(address: string, outage: Outage, owner: string, at: number): boolean {
    const isOrdinary = address.includes('webhook') || at > outage.from + flapMs + updateMs
    const fromMs = isOrdinary ? outage.from : this.#seriesStart(outage, owner)
    const wasAlerted = (this.#said.get(address) ?? []).some(
      (said) => said.at >= fromMs && said.at <= at && said.down.includes(outage.monitor.id),
    )
    return wasAlerted && this.#believesDown(address, outage.monitor.id, at)
  }

  #holds({ monitor }: Outage): Span[] {
    return this.#history.maintenance.filter((window) => window.monitor === monitor.id)
  }

  #policyAt({ monitor }: Outage, owner: string, at: number) {
    const policy = this.#history.policies.get(monitor.policies[owner] ?? '')
    return policy && versionAt(policy.versions, at)
  }

  #shiftAt(owner: string, at: number) {
    return this.#history.shifts.find(
      (shift) => shift.owner === owner && shift.known <= at && covers(shift, at),
    )
  }

  /** The latest time from which the person (null: the last step) is due, or Infinity if not due at `at`. */
  #dueSince(outage: Outage, owner: string, person: string | null, at: number): number {
    const policy = this.#policyAt(outage, owner, at)
    if (policy === undefined || (outage.acknowledged[owner] ?? endMs) <= at) return Number.POSITIVE_INFINITY
    const holds = [
      ...this.#holds(outage).map(({ from, to }) => ({ from, to: to + graceMs })),
      ...this.#history.massOutages,
    ]
    let dueMs = Math.max(outage.from, policy.at, ...holds.flatMap(({ from, to }) => (from <= at ? to : [])))
    const shift = this.#shiftAt(owner, at)
    const times = policy.value.steps.map(({ after_s, contact_ids, schedule_ids }) => {
      dueMs += after_s * 1000
      if (person === null || contact_ids.includes(person)) return dueMs
      return schedule_ids && shift?.person === person
        ? Math.max(dueMs, shift.from, shift.known)
        : Number.POSITIVE_INFINITY
    })
    return person === null ? Math.max(...times, shift?.from ?? 0, shift?.known ?? 0) : Math.min(...times)
  }

  #mayAlert(outage: Outage, owner: string, address: string, at: number): boolean {
    const [person] = address.split(' ')
    const { steps = [] } = this.#policyAt(outage, owner, at)?.value ?? {}
    const isNamed = steps.some(({ contact_ids, schedule_ids }) =>
      (schedule_ids ? [this.#shiftAt(owner, at)?.person] : contact_ids).includes(person),
    )
    const isHeld = this.#holds(outage).some(
      ({ from, to }) => to >= outage.from && covers({ from, to: to + graceMs }, at),
    )
    return (
      covers(outage, at) &&
      at < (outage.acknowledged[owner] ?? endMs) &&
      !isHeld &&
      isNamed &&
      this.#isInUse(address, at)
    )
  }

  #isInUse(address: string, at: number): boolean {
    return this.#history.people.some(({ places }) =>
      versionAt(places, at).value.some((place) => place.address === address),
    )
  }

  #isHealthy(address: string, at: number): boolean {
    return !this.#played.failures.some(
      (one) => one.address === address && one.at > at - healedMs && one.at <= at + sendingMsMax,
    )
  }

  #lastMessage(address: string, at: number): number {
    return this.#said.get(address)?.findLast((said) => said.at <= at)?.at ?? 0
  }

  #believesDown(address: string, monitor: string, at: number): boolean {
    if (address.includes('webhook')) {
      // A webhook receiver tracks each incident separately.
      const events = this.#said.get(address)?.filter((said) => said.at <= at) ?? []
      const latest = new Map(events.map((said) => ['code' in said.alert && said.alert.code, said]))
      return [...latest.values()].some(({ down }) => down.includes(monitor))
    }
    const last = this.#said
      .get(address)
      ?.findLast((said) => said.at <= at && [...said.down, ...said.up].includes(monitor))
    return last?.down.includes(monitor) === true
  }
}
