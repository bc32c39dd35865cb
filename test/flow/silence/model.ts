/**
 * What must have been reported in a history. It knows the real state of the servers, what people asked for
 * and the SMS that arrived, and uses none of the product's rules.
 */
import { isDeepStrictEqual } from 'node:util'
import { minuteMs } from '../../../common/durations.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import { startMs } from '../../support/clocked/host.ts'
import { hostOf, type MailServer } from '../../support/clocked/probes.ts'
import type { Delivered, Story } from '../../support/clocked/story.ts'

/** The longest interval, first delay and confirmation of a history, and the 15 minutes of a flap. */
const limitMinutes = 32
/** For any time without a pass: the safety net's longest limit in a history, its interval and its sender's. */
const doubtMinutes = 46
/** The same while an earlier UNCONFIRMED stands. */
const longDoubtMinutes = 80

type Monitor = Pick<TestPlan, 'kind' | 'target'> & {
  id: string
  customer_id: string
  name: string
  rack: string | null
  is_paused: boolean
  has_policy: boolean
  /** Its incident that is open. */
  incident_id: string | null
  /** What the safety net has found in the last step. */
  silence: string | null
}
type Selector = { server?: MailServer; rack?: string; monitor_id?: string }

/** The last minute at which each of these was the case. */
type Track = {
  excused: number
  notDown: number
  untestable: number
  moved: number
  acknowledged: string | null
}

/** What a reader takes from an SMS about a monitor, or null if it is not named. */
function wordAbout(name: string, { text }: Delivered): string | null {
  const [main = '', ...others] = text.replace('(repeat) ', '').split('; ')
  const names = (part: string) => new RegExp(`\\b${name}\\b`).test(part)
  const beside = others.find(names)
  if (beside !== undefined) return beside.includes('still down') ? 'DOWN' : 'UP'
  return names(main) ? (/^[A-Z]{2,}( [A-Z]{2,})*\b/.exec(main)?.[0] ?? null) : null
}

const isDown = (word: string | null | undefined) => ['DOWN', 'STILL DOWN', 'MAYBE DOWN'].includes(word ?? '')
const isAlert = (word: string | null | undefined) => isDown(word) || word === 'UNSTABLE'

export class Model {
  /** By rule and monitor, the first violation. */
  readonly faults = new Map<string, string>()
  monitors: Monitor[] = []
  readonly #story: Story
  readonly #tracks = new Map<string, Track>()
  readonly #windows: (Selector & { until: number })[] = []
  /** By monitor, the minutes at which its silence was fine. */
  readonly #excuses = new Map<string, number[]>()

  constructor(story: Story) {
    this.#story = story
  }

  async look(): Promise<void> {
    this.monitors = await this.#story.admin<Monitor[]>`
      select id, customer_id, name, kind, target, labels->>'rack' as rack, pause is not null as is_paused,
        escalation_policy_id is not null as has_policy,
        (select id from incidents where monitor_id = m.id and resolved_at is null) as incident_id,
        (select text from silent_monitors where monitor_id = m.id and found_at = now()) as silence
      from monitors m order by name`
  }

  addWindow(minutes: number, selector: Selector): { end(): void } {
    const window = { ...selector, until: this.#story.minute + minutes }
    this.#windows.push(window)
    const same = (other: Selector) => other.server === selector.server && other.rack === selector.rack
    return {
      end: () => {
        for (const one of this.#windows.filter(same)) one.until = Math.min(one.until, this.#story.minute)
      },
    }
  }

  /** `acknowledged`: the incident, or null for a manual resolution. */
  noteAnswer(monitorId: string, acknowledged: string | null): void {
    Object.assign(this.#trackOf(monitorId), { acknowledged })
    this.#excuse(monitorId)
  }

  noteMove(monitorId: string): void {
    this.#trackOf(monitorId).moved = this.#story.minute
    this.#excuse(monitorId)
  }

  async check(): Promise<void> {
    await this.look()
    const { minute, probes, passes, gateway, isRunning } = this.#story
    const hasTrouble = probes.some(({ trouble }) => trouble !== null)
    for (const monitor of this.monitors) {
      const track = this.#trackOf(monitor.id)
      const server = this.#story.serverOf(hostOf(monitor))
      const pass = passes.get(monitor.id)
      const isWatched = !monitor.is_paused && isRunning && pass !== undefined
      const isTested = isWatched && pass.host === hostOf(monitor)
      if (!isWatched || gateway !== 'works' || this.#isSilenceChosen(monitor)) this.#excuse(monitor.id)
      if (server.isUp) track.notDown = minute
      const able = probes.filter(({ region }) => server.allows?.includes(region) ?? true)
      if (!isTested || !server.isUp || !able.some(({ isOnline }) => isOnline) || hasTrouble)
        track.untestable = minute

      this.#checkSilence(monitor, track, Math.max(pass?.minute ?? 0, track.moved))
      if (minute > Math.max(track.untestable, pass?.minute ?? 0) + limitMinutes)
        this.#note('lost', monitor, `works, and has passed no test from ${pass?.minute} to ${minute}`)
    }
  }

  /** `before` and `after`: the steps of the policy. */
  async checkOnboarding(before: unknown, after: unknown): Promise<void> {
    if (!isDeepStrictEqual(before, after)) this.faults.set('onboarding', 'has changed the steps')
    const hosts = this.monitors.map(hostOf)
    await this.look()
    if (!isDeepStrictEqual(hosts, this.monitors.map(hostOf))) this.faults.set('onboarding move', 'was undone')
  }

  async checkAfterwards(): Promise<void> {
    const { admin, delivered, minute } = this.#story
    const minuteOf = (ms: number) => (ms - startMs) / minuteMs
    const incidents = await admin<{ monitor_id: string; since: number; down: number; end: number }[]>`
      select monitor_id, since_at as since, down_at as down, resolved_at as end from incidents i
      where kind = 'down' and resolved_at is not null and not closed and (
        select resolved_at > down_at + (p.steps->0->>'after_s')::int * interval '1 second'
        from escalation_policies p where p.customer_id = i.customer_id)`
    // WAS DOWN would claim too much after MAYBE DOWN, so that ends with UP.
    const unconfirmed = await admin`select monitor_id from incidents where kind = 'unconfirmed'`
    for (const monitor of this.monitors) {
      const words = this.#wordsAbout(monitor).filter(({ to }) => to !== 'operator')
      const wasUnconfirmed = unconfirmed.some(({ monitor_id }) => monitor_id === monitor.id)
      if (words[0]?.word === 'UP' && !words[0].text.includes('monitors') && !wasUnconfirmed)
        this.#note('half the story', monitor, `its first message is ${words[0].text}`)
      for (const incident of incidents.filter(({ monitor_id }) => monitor_id === monitor.id)) {
        const [since = 0, down = 0, end = 0] = [incident.since, incident.down, incident.end].map(minuteOf)
        const isExcused = this.#excuses.get(monitor.id)?.some((at) => at >= since - 2 && at <= end + 2)
        const wasMassOutage = delivered.some((sms) => sms.text.includes('FLEET OVER') && sms.minute >= end)
        const isNamed = isAlert(words.at(-1)?.word) || words.some((word) => word.minute >= since)
        if (!isExcused && !wasMassOutage && !isNamed && end < minute - limitMinutes)
          this.#note('unreported', monitor, `was confirmed at ${down} and ended at ${end}`)
      }
    }
  }

  #isSilenceChosen(monitor: Monitor): boolean {
    const { acknowledged } = this.#trackOf(monitor.id)
    const servers = [this.#story.serverOf(hostOf(monitor)), this.#story.passes.get(monitor.id)?.server]
    const selects = ({ server, rack, monitor_id }: Selector) =>
      monitor_id === monitor.id || rack === monitor.rack || (server !== undefined && servers.includes(server))
    return (
      !monitor.has_policy ||
      (acknowledged !== null && acknowledged === monitor.incident_id) ||
      this.#windows.some((window) => window.until >= this.#story.minute && selects(window))
    )
  }

  /** `worked`: the minute of its last pass or move. */
  #checkSilence(monitor: Monitor, { excused, notDown }: Track, worked: number): void {
    const { minute, delivered } = this.#story
    const blind = delivered.findLast(({ text }) => text.includes('BLIND'))
    const isUnconfirmed = this.#lastWords(monitor).some(({ word }) => word === 'UNCONFIRMED')
    // Only under an old message may it be left to the safety net.
    const isDoubted = isUnconfirmed || (blind !== undefined && monitor.incident_id !== null)
    if (monitor.silence !== null && !isDoubted)
      this.#note('safety net', monitor, `${minute} ${monitor.silence}`)
    if (this.#isKnown(monitor, worked)) return
    const since = Math.max(excused, notDown)
    if (!isDoubted && minute > since + limitMinutes)
      this.#note('silent', monitor, `down since ${since}, and nobody knows at ${minute}`)
    if (minute > Math.max(excused, worked) + (isUnconfirmed ? longDoubtMinutes : doubtMinutes))
      this.#note('doubt', monitor, `no pass since ${worked}, and nobody knows at ${minute}`)
  }

  /** Somebody's last word is that it is down, or somebody was told since it worked. */
  #isKnown(monitor: Monitor, worked: number): boolean {
    const mayCover = new RegExp(`\\b${monitor.name}\\b|and \\d+ (more|other)`)
    const covers = ({ text }: Delivered) =>
      text.includes('BLIND') ||
      (/No alert (after|although)|WARNING.*no pass since an edit/.test(text) && mayCover.test(text))
    const { minute: passMinute = 0, host } = this.#story.passes.get(monitor.id) ?? {}
    // The previous target may pass once more after a further edit, which does not clear the warning.
    const lastOfEdit = this.#story.delivered.findLast(
      ({ text }) => /WARNING|CLEARED/.test(text) && mayCover.test(text),
    )
    if (host !== hostOf(monitor) && lastOfEdit !== undefined && covers(lastOfEdit)) return true
    return (
      this.#story.delivered.some((sms) => sms.minute >= passMinute && covers(sms)) ||
      this.#lastWords(monitor).some(
        ({ word, minute }) => isDown(word) || ((isAlert(word) || word === 'UNCONFIRMED') && minute >= worked),
      )
    )
  }

  #lastWords(monitor: Monitor) {
    const byReader = Map.groupBy(this.#wordsAbout(monitor), ({ to }) => to)
    return [...byReader.values()].flatMap((words) => words.slice(-1))
  }

  #wordsAbout({ name }: Monitor) {
    return this.#story.delivered.flatMap((sms) => {
      const word = wordAbout(name, sms)
      return word === null || /^(MAILSCOUT|NOT |WARNING|CLEARED)/.test(word) ? [] : { ...sms, word }
    })
  }

  #trackOf(id: string): Track {
    const track = this.#tracks.get(id) ?? {
      excused: 0,
      notDown: 0,
      untestable: 0,
      moved: 0,
      acknowledged: null,
    }
    this.#tracks.set(id, track)
    return track
  }

  #excuse(id: string): void {
    const { minute } = this.#story
    this.#trackOf(id).excused = minute
    this.#excuses.set(id, [...(this.#excuses.get(id) ?? []), minute])
  }

  #note(rule: string, { name }: Monitor, what: string): void {
    if (!this.faults.has(`${rule} ${name}`)) this.faults.set(`${rule} ${name}`, what)
  }
}
