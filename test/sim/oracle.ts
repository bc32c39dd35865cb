/**
 * Works out from the simulation's ground truth whether an outage had to be reported and by when, and whether
 * each alert had a cause. The oracle knows the maximum time to alert, but none of the product's code.
 */
import type { FailureDomain } from '../../coordinator/core/evaluation/failure-domain.ts'
import type { Notification } from './notifications.ts'
import type { Trouble, WorldSetting } from './setting.ts'
import type { Watch } from './watch.ts'

/**
 * Where the maximum time to alert counts from: the start of the outage (with all locations or with fewer), or
 * a later moment.
 */
export type CountedFrom = 'start' | 'start_fewer_vantages' | 'later'

export type OutageAccount = {
  fromMs: number
  toMs: number
  /** Set if the preconditions of the maximum time held long enough, so the outage must be reported. */
  must: { countedFrom: CountedFrom; fromMs: number; boundMs: number } | null
  /** The time from that moment to the alert, or null without an alert. */
  detectionMs: number | null
}

export type Account = {
  outages: OutageAccount[]
  violations: {
    kind:
      | 'false_page'
      | 'coincidence'
      | 'in_brownout'
      | 'missed'
      | 'late'
      | 'duplicate_page'
      | 'no_quorum'
      | 'false_all_clear'
      | 'baseless_operator_page'
    atMs: number
    what: string
  }[]
}

/** Allowance for the test's start, the evaluation, the gateway and failover. */
const budgetMs = 30_000
/** How long after a given moment a message in transit, or reported late, may still fail or pass. */
const marginMs = 120_000

type OracleSetting = Pick<WorldSetting, 'rules' | 'probes' | 'greylistMs' | 'lostProbe' | 'deferral'> & {
  /** The outage's mail is deferred without a reason, and so may be greylisted. */
  isDeferred?: boolean
  /** The probes to which a relay hides why the outage's mail fails. */
  hidden?: readonly string[]
}

/** The setting in which the maximum time to alert applies during these faults. */
export function promisedIn<Setting extends OracleSetting>(
  setting: Setting,
  troubles: readonly Trouble[],
): Setting {
  const isDeferred = troubles.some((trouble) => trouble.kind === 'mail' && trouble.fault === 'deferred')
  const promised = { ...setting, isDeferred: isDeferred && setting.deferral !== undefined }
  // A probe waits out greylisting first, so the short timeout does not apply.
  const isGreylisted =
    setting.greylistMs !== null && troubles.some(({ kind }) => kind === 'greylist_forgotten')
  return isGreylisted ? { ...promised, rules: { ...setting.rules, overdue_s: null } } : promised
}

export type Span = { fromMs: number; toMs: number }

export type History<Setting = WorldSetting> = {
  setting: Setting
  troubles: readonly Trouble[]
  pages: readonly Notification[]
  watches: readonly Watch[]
  /** Tests whose message was lost in mail delivery rather than at the probe. */
  failedMails: ReadonlySet<string>
}

export function evaluateHistory(history: History<OracleSetting>): Account {
  const { setting, troubles, pages, watches } = history
  const total = totalOutages(troubles)
  const promised = promisedIn(setting, troubles)
  const outages = total.map((outage) => accountOf(promised, outage, pages, watches))
  const violations: Account['violations'] = []
  for (const { fromMs, toMs, must, detectionMs } of outages) {
    if (must === null) continue
    if (detectionMs === null) {
      const length = Math.round((toMs - fromMs) / 1000)
      violations.push({ kind: 'missed', atMs: fromMs, what: `an outage of ${length} s was never told of` })
    } else if (detectionMs > must.boundMs) {
      const [tookS, boundS] = [detectionMs, must.boundMs].map((ms) => Math.round(ms / 1000))
      const what = `told of after ${tookS} s, bound ${boundS} s, counted from: ${must.countedFrom}`
      violations.push({ kind: 'late', atMs: fromMs, what })
    }
  }
  return { outages, violations: [...violations, ...notificationFaults(history, total)] }
}

/** The periods in which mail failed for all regions. */
export const totalOutages = (troubles: readonly Trouble[]): Span[] =>
  union(troubles.filter((trouble) => trouble.kind === 'mail' && trouble.regions === null))

/**
 * The maximum time to alert in ms, using the largest gap between the healthy locations' tests. With a short
 * timeout, the alert delay after a rejection dominates.
 */
export function boundMs(setting: OracleSetting, healthy: Watch['healthy']): number {
  const { rules } = setting
  const periodMs = rules.period_s * 1000
  const starts = healthy.map(({ startsMs }) => startsMs).sort((a, b) => a - b)
  const gaps = starts.map((start, index) => (starts[index + 1] ?? (starts[0] ?? 0) + periodMs) - start)
  const gapMs = Math.max(...gaps)
  const timeoutMs = rules.timeout_s * 1000
  const slowMs = rules.slow_s * 1000
  const waitMs = rules.retest_wait_s * 1000
  const bySlotsMs = quorumBySlotsMs(setting, healthy)
  const mode = rules.vantages === 1 ? 'seed' : rules.mode
  const confirmMs = {
    seed: waitMs + timeoutMs,
    fast: Math.min(bySlotsMs, timeoutMs),
    hedged: Math.min(slowMs, bySlotsMs, timeoutMs),
  }[mode]
  const overdueMs = (rules.overdue_s ?? Number.POSITIVE_INFINITY) * 1000
  const shortMs = 2 * overdueMs + 120_000
  const confirmedMs =
    shortMs <= timeoutMs ? shortMs + Math.min(overdueMs, slowMs, bySlotsMs) : timeoutMs + confirmMs
  return gapMs + Math.max(confirmedMs, rules.hard_confirm_s * 1000, lateMailMs(setting, healthy)) + budgetMs
}

/** How long it takes to rule out greylisting, as docs/internals/time-to-alert.md states it. */
function lateMailMs({ rules, isDeferred, hidden = [] }: OracleSetting, healthy: Watch['healthy']): number {
  const { overdue_s, timeout_s } = rules
  const followsUp = overdue_s && 2 * overdue_s + 120 <= timeout_s
  if (!followsUp) return isDeferred && timeout_s < 570 ? (360 + timeout_s) * 1000 : 0
  const isHidden = healthy.every(({ probeId }) => hidden.includes(probeId))
  return Math.max(isHidden ? 330 + 2 * overdue_s : 0, isDeferred ? 420 + overdue_s : 0) * 1000
}

/**
 * The longest time from one scheduled test until a quorum of independent locations has tested: (k - 1) g if
 * all locations are independent.
 */
function quorumBySlotsMs({ rules, probes }: OracleSetting, healthy: Watch['healthy']): number {
  const periodMs = rules.period_s * 1000
  const inTurn = [...healthy].sort((a, b) => a.startsMs - b.startsMs)
  const domainsOf = (ids: string[]) => probes.filter(({ id }) => ids.includes(id)).map(({ domain }) => domain)
  const waits = inTurn.map((first, index) => {
    const round = [...inTurn.slice(index), ...inTurn.slice(0, index)]
    const needed = round.findIndex((_, last) => {
      const seen = domainsOf(round.slice(0, last + 1).map(({ probeId }) => probeId))
      return independentCount(seen) >= rules.quorum
    })
    const last = round[needed]
    return last === undefined ? periodMs : (last.startsMs - first.startsMs + periodMs) % periodMs
  })
  return Math.max(...waits)
}

/** Counts independent locations. Those that share a region, a network or a return domain count as one. */
export function independentCount(domains: readonly FailureDomain[]): number {
  const groups: FailureDomain[][] = []
  for (const domain of domains) {
    const joined = groups.filter((group) =>
      group.some(
        (other) =>
          other.region === domain.region ||
          other.return_domain === domain.return_domain ||
          (other.asn !== null && other.asn === domain.asn),
      ),
    )
    for (const group of joined) groups.splice(groups.indexOf(group), 1)
    groups.push([domain, ...joined.flat()])
  }
  return groups.length
}

function accountOf(
  setting: OracleSetting,
  outage: Span,
  notifications: readonly Notification[],
  watches: readonly Watch[],
): OutageAccount {
  const told = notifications.find(
    (notification) =>
      (notification.kind === 'down' &&
        notification.atMs < outage.toMs + marginMs &&
        (notification.resolvedMs ?? Number.POSITIVE_INFINITY) > outage.fromMs) ||
      (notification.kind === 'past' &&
        notification.atMs > outage.fromMs &&
        notification.sinceMs < outage.toMs),
  )
  const must = duty(setting, outage, watches)
  const detectionMs = told === undefined ? null : Math.max(0, told.atMs - (must?.fromMs ?? outage.fromMs))
  return { ...outage, must, detectionMs }
}

/** The first moment of the outage from which the preconditions held unchanged for the whole maximum time. */
function duty(
  setting: OracleSetting,
  outage: Span,
  watches: readonly Watch[],
  moreMs = 0,
): OutageAccount['must'] {
  const { quorum, vantages } = setting.rules
  for (const [index, watch] of watches.entries()) {
    const fromMs = Math.max(watch.fromMs, outage.fromMs)
    const untilMs = Math.min(watches[index + 1]?.fromMs ?? Number.POSITIVE_INFINITY, outage.toMs)
    if (untilMs <= fromMs || !watch.coordinating) continue
    const domains = watch.healthy.flatMap(({ probeId }) =>
      setting.probes.filter(({ id }) => id === probeId).map(({ domain }) => domain),
    )
    if (independentCount(domains) < quorum) continue
    const bound = boundMs(setting, watch.healthy) + moreMs
    if (untilMs - fromMs < bound) continue
    const countedFrom =
      fromMs > outage.fromMs ? 'later' : watch.healthy.length < vantages ? 'start_fewer_vantages' : 'start'
    return { countedFrom, fromMs, boundMs: bound }
  }
  return null
}

/** Finds alerts without a cause or quorum, duplicate alerts, and recovery notifications during an outage. */
function notificationFaults(
  { setting, troubles, pages, failedMails }: History<OracleSetting>,
  total: readonly Span[],
): Account['violations'] {
  const faults: Account['violations'] = []
  // few-locations.ts checks the incidents of a monitor with a lost probe.
  const blinded =
    setting.lostProbe !== undefined ||
    troubles.some((trouble) => trouble.kind !== 'mail' && trouble.kind !== 'brownout')
  const blurred = union(
    troubles.filter(
      (trouble) =>
        trouble.kind === 'brownout' ||
        (trouble.kind === 'mail' && !coversQuorum(setting, trouble.regions, 'all')),
    ),
  )
  for (const notification of pages) {
    const since = `since ${new Date(notification.sinceMs).toISOString()}`
    if (notification.kind === 'unconfirmed') {
      if (!blinded && blurred.length === 0)
        faults.push({
          kind: 'baseless_operator_page',
          atMs: notification.atMs,
          what: `all vantages were there, ${since}`,
        })
      continue
    }
    const failing = notification.votes.filter(({ vote }) => vote === 'fail').map(({ probe_id }) => probe_id)
    const domains = setting.probes.filter(({ id }) => failing.includes(id)).map(({ domain }) => domain)
    if (!hasCause(setting, troubles, notification)) {
      const lost = notification.votes.filter(
        ({ vote, test_id }) => vote === 'fail' && test_id !== null && failedMails.has(test_id),
      )
      // While no location passes, a rejection counts together with a message that was lost by chance.
      const rejections =
        lost.length > 0 && nonePasses(notification) ? notification.votes.filter(isRejection) : []
      const met = [...lost, ...rejections]
      const metDomains = setting.probes
        .filter(({ id }) => met.some(({ probe_id }) => probe_id === id))
        .map(({ domain }) => domain)
      const metQuorum = independentCount(metDomains) >= setting.rules.quorum
      const chance = near(setting, troubles, notification).some(({ kind }) => kind === 'brownout')
        ? 'in_brownout'
        : 'coincidence'
      faults.push({
        kind: metQuorum ? chance : 'false_page',
        atMs: notification.atMs,
        what: `no outage, ${since}`,
      })
    }
    if (independentCount(domains) < setting.rules.quorum)
      faults.push({ kind: 'no_quorum', atMs: notification.atMs, what: `only ${failing.join(', ')} failed` })
  }
  for (const outage of total) {
    const told = pages.filter(
      (notification) =>
        notification.kind === 'down' && notification.atMs > outage.fromMs && notification.atMs < outage.toMs,
    )
    for (const notification of told.slice(1))
      faults.push({ kind: 'duplicate_page', atMs: notification.atMs, what: 'this outage had been told of' })
    for (const notification of pages) {
      const { resolvedMs } = notification
      const inMidst =
        resolvedMs !== null && resolvedMs > outage.fromMs + settledMs(setting) && resolvedMs < outage.toMs
      if (notification.kind === 'down' && inMidst)
        faults.push({ kind: 'false_all_clear', atMs: resolvedMs, what: 'the outage went on' })
    }
  }
  return faults
}

/** How long results from before the outage may still be reported. */
const settledMs = ({ rules }: OracleSetting): number => rules.timeout_s * 1000 + marginMs

/**
 * The faults within the period that one evaluation's votes may cover. The period is extended by the time for
 * which results may have been delayed: a link or coordinator was down, or a clock step cut a probe off.
 */
function near(setting: OracleSetting, troubles: readonly Trouble[], notification: Notification): Trouble[] {
  const { period_s, timeout_s, retest_wait_s, hard_confirm_s } = setting.rules
  const awayMs = troubles.reduce(
    (sum, trouble) => (keepsNewsBack(trouble) ? sum + trouble.toMs - trouble.fromMs : sum),
    0,
  )
  const spanMs = (period_s + 3 * timeout_s + retest_wait_s + hard_confirm_s) * 1000 + marginMs + awayMs
  return troubles.filter(
    (trouble) => trouble.fromMs < notification.atMs && trouble.toMs > notification.atMs - spanMs,
  )
}

/** Whether mail really failed for a quorum, for long enough to count. Brownouts are checked per message. */
function hasCause(setting: OracleSetting, troubles: readonly Trouble[], notification: Notification): boolean {
  const around = near(setting, troubles, notification)
  const blocked = around.filter((trouble) => trouble.kind === 'blocked')
  // While no location passes, a policy rejection counts as a failure, like a lost message.
  const refusesAll = nonePasses(notification) || regionsOf(blocked) === null
  const mail = [...around.filter((trouble) => trouble.kind === 'mail'), ...(refusesAll ? blocked : [])]
  const regions = regionsOf(mail)
  if (mail.length === 0 || !coversQuorum(setting, regions, 'quorum')) return false
  const lastedMs =
    Math.max(...mail.map((trouble) => trouble.toMs)) - Math.min(...mail.map((trouble) => trouble.fromMs))
  return lastedMs >= shortestMs(setting)
}

const nonePasses = ({ votes }: Notification): boolean => !votes.some(({ vote }) => vote === 'pass')
const isRejection = ({ vote, outcome }: Notification['votes'][number]): boolean =>
  vote === 'fail' && outcome === 'blocked'

/** Null means all regions. */
const regionsOf = (troubles: readonly { regions: readonly string[] | null }[]): string[] | null =>
  troubles.some(({ regions }) => regions === null) ? null : troubles.flatMap(({ regions }) => regions ?? [])

const keepsNewsBack = ({ kind }: Trouble): boolean =>
  kind === 'link' || kind === 'coordinator' || kind === 'uplink' || kind === 'crash' || kind === 'clock'

/**
 * A shorter outage cannot affect two tests that count: in mode `seed` a test and its re-test, otherwise two
 * scheduled tests or a test and its confirmation.
 */
function shortestMs({ rules }: OracleSetting): number {
  const gapMs = (rules.period_s * 1000) / rules.vantages
  if (rules.overdue_s) return 80_000
  const mode = rules.vantages === 1 ? 'seed' : rules.mode
  if (mode === 'seed')
    return Math.min(rules.timeout_s + rules.retest_wait_s, rules.hard_confirm_s) * 1000 - 10_000
  const confirmMs = mode === 'fast' ? rules.timeout_s * 1000 : rules.slow_s * 1000
  return Math.min(gapMs, confirmMs, rules.hard_confirm_s * 1000) - 10_000
}

/** Whether a fault in these regions affects all independent locations, or a quorum of them. */
function coversQuorum(
  setting: OracleSetting,
  regions: readonly string[] | null,
  whom: 'all' | 'quorum',
): boolean {
  if (regions === null) return true
  if (whom === 'all') return false
  const met = setting.probes
    .filter(({ domain }) => regions.includes(domain.region))
    .map(({ domain }) => domain)
  return independentCount(met) >= setting.rules.quorum
}

/** Merges spans that touch or overlap. */
export function union(spans: readonly Span[]): Span[] {
  const merged: Span[] = []
  for (const { fromMs, toMs } of [...spans].sort((a, b) => a.fromMs - b.fromMs)) {
    const last = merged.at(-1)
    if (last !== undefined && fromMs <= last.toMs) last.toMs = Math.max(last.toMs, toMs)
    else merged.push({ fromMs, toMs })
  }
  return merged
}
