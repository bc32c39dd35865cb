/** Collects the facts for the readiness list, and logs what is not ready after the start. */

import { errorMessage } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { channelsWithoutAccount, type LiveSettings, operatorPhoneOf } from '../../channels/live-settings.ts'
import { reviewPhones } from '../../core/readiness/alerted-phones.ts'
import { unusableLists } from '../../core/readiness/blocklists.ts'
import { reviewMethods } from '../../core/readiness/destinations.ts'
import type { ReadinessFacts } from '../../core/readiness/facts.ts'
import { findGaps } from '../../core/readiness/on-call.ts'
import { evaluateReadiness, type Readiness } from '../../core/readiness/readiness.ts'
import { probesOutside } from '../../core/readiness/return-domains.ts'
import { findUnwarned } from '../../core/readiness/severe-warnings.ts'
import { phoneError } from '../../core/sms/phone-numbers.ts'
import type { ReadSecretKeys } from '../../keys/secret-keys.ts'
import { hasOneCustomer } from '../../store/access/customers.ts'
import { listUnreached } from '../../store/alerting/escalations.ts'
import { readSchedules } from '../../store/alerting/schedules.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Database } from '../../store/db/database.ts'
import { sampleBlocklistTallies } from '../../store/domains/domains.ts'
import { readMonitorGroups } from '../../store/fleet/monitor-groups.ts'
import { listLoadedProbes } from '../../store/fleet/probes.ts'
import { listRelayLoads } from '../../store/fleet/relay-caps.ts'
import { readEvaluationLagS } from '../../store/incidents/evaluation-queue.ts'
import { countForwards, readForwardLoad } from '../../store/monitors/forwards.ts'
import { listBusyMailboxes } from '../../store/monitors/volumes.ts'
import { listFailingMethods } from '../../store/notifications/destination-failures.ts'
import { problemsOfOperator } from '../../store/notifications/destinations.ts'
import {
  countedDomains,
  listOperatorTests,
  readStuckNotifications,
} from '../../store/notifications/sms-way.ts'
import {
  listOtherMethods,
  listPhones,
  listReachedPhones,
  listUsedPolicies,
  nameLongPending,
  nameMonitorsOf,
  nameSilentSteps,
  nameUntestedPhones,
  readMonitorFacts,
  readNewest,
} from '../../store/operations/readiness.ts'
import { nameOutdatedResponders } from '../../store/operations/root-keys.ts'
import { readQuorumRisks } from '../fleet/quorum-loss.ts'
import type { HeavyWork, TaskContext } from '../heavy-work.ts'
import type { SetupFacts } from '../monitors/installation.ts'
import { errorOfSecrets } from '../monitors/secrets.ts'
import { readInstallationEvidence } from '../warnings/installation.ts'

export type ReadinessContext = {
  database: Database
  settings: LiveSettings
  rootKey: string
  secretKeys: ReadSecretKeys
  setup: SetupFacts
}

export async function readReadiness(context: ReadinessContext): Promise<Readiness> {
  return evaluateReadiness(await readFacts(context))
}

export const readOwnReadiness = (context: TaskContext): Promise<Readiness> =>
  readReadiness({ ...context, rootKey: context.keys.rootX })

export const readinessFrom = (heavyWork: HeavyWork): Promise<Readiness> =>
  heavyWork.run(
    { owner: 'readiness', name: 'readiness' },
    { module: import.meta.url, run: readOwnReadiness },
    () => null,
  )

/** Probes reconnect within this time after a coordinator restart. */
const reconnectMs = 60_000
const ofProbes: readonly string[] = [
  'independent_probes',
  'offline_probes',
  'references',
  'inboxes',
  'clocks',
]

/**
 * Logs what is not ready, one line per item. Items about probes wait until known probes have had time to
 * reconnect. Unread settings and passwords were already logged at startup. The returned function cancels the
 * second check.
 */
export function logReadiness(
  { logger, runtime, setup }: { runtime: Runtime; logger: Logger; setup: SetupFacts },
  heavyWork: HeavyWork,
): () => void {
  const logged = new Set(['settings', 'passwords'])
  const logNewItems = async (isAtStart: boolean) => {
    const { items } = await readinessFrom(heavyWork)
    const mayReturn =
      isAtStart && items.some(({ concerns }) => concerns.first.some(({ kind }) => kind === 'probe'))
    const newItems = items.filter(
      ({ id, status }) => status !== 'ok' && !logged.has(id) && !(mayReturn && ofProbes.includes(id)),
    )
    for (const { id, status, title, finding, consequence } of newItems) {
      logged.add(id)
      logger[status === 'failing' ? 'error' : 'warn'](
        { item: id, status },
        `not ready: ${title}: ${finding} ${consequence ?? ''}`,
      )
    }
    if (newItems.length > 0) logger.warn('for how to fix this, see the dashboard or GET /v1/readiness')
  }
  const check = (isAtStart: boolean) =>
    void logNewItems(isAtStart).catch((error: unknown) =>
      logger.warn({ reason: errorMessage(error) }, 'could not check whether this installation is ready'),
    )
  // The demo is set up only after the coordinator has started.
  if (!setup.isDemo) check(true)
  return runtime.setTimer(reconnectMs, () => check(false))
}

async function readFacts({
  database,
  settings,
  rootKey,
  secretKeys,
  setup,
}: ReadinessContext): Promise<ReadinessFacts> {
  const { system: sql } = database
  const operatorPhone = operatorPhoneOf(settings)
  const passwordError = await errorOfSecrets(database, secretKeys)
  const [parts, monitors, newest, phones, operator_tests, stuck, watched_domains] = await Promise.all([
    readInstallationEvidence({ database, settings, setup }),
    readMonitorFacts(sql),
    readNewest(sql),
    readPhoneFacts(sql, settings),
    listOperatorTests(sql, operatorPhone),
    readStuckNotifications(sql),
    countedDomains(sql),
  ])
  const [busy_mailboxes, loaded_probes] = await Promise.all([listBusyMailboxes(sql), listLoadedProbes(sql)])
  const outside = probesOutside(parts.probes, setup.returnDomains).map(({ id }) => id)
  const zones = settings.blocklists.map(({ zone }) => zone)
  return {
    ...parts,
    monitors,
    newest,
    operator_tests,
    stuck,
    watched_domains,
    quorum_groups: settings.references.length === 0 ? await readMonitorGroups(sql, 2) : [],
    ...phones,
    ...(await readDestinationFacts(sql, settings)),
    evaluation_lag_s: await readEvaluationLagS(sql),
    unreached: await listUnreached(sql),
    password_error: passwordError?.message ?? null,
    public_url: setup.publicUrl,
    isDemo: setup.isDemo,
    has_one_customer: await hasOneCustomer(sql),
    has_heartbeat: settings.heartbeat !== null,
    unread: setup.unread,
    gateways: settings.gateways,
    root_key: rootKey,
    outdated_responders: await nameOutdatedResponders(sql),
    return_domains: setup.returnDomains,
    busy_mailboxes,
    lacks_forward_mailbox: settings.forwardMailbox === null && (await countForwards(sql)) > 0,
    forward_load: await readForwardLoad(sql, settings.forwardMailbox),
    loaded_probes,
    quorum_risks: await readQuorumRisks(sql),
    relay_loads: await listRelayLoads(sql, null),
    unusable_blocklists: zones.length === 0 ? [] : unusableLists(zones, await sampleBlocklistTallies(sql)),
    long_pending: await nameLongPending(sql),
    unanswered: await nameMonitorsOf(sql, outside),
    operator_phone:
      operatorPhone === null ? null : { address: operatorPhone, error: phoneError(operatorPhone) },
  }
}

async function readDestinationFacts(
  sql: Sql,
  settings: LiveSettings,
): Promise<Pick<ReadinessFacts, 'operator_others' | 'failing_destinations'>> {
  const problems = await problemsOfOperator(sql)
  const withoutAccount = channelsWithoutAccount(settings)
  const others = settings.operator.filter(({ destination }) => destination.kind !== 'sms')
  const own = settings.operator.flatMap(({ address, destination: { kind: channel } }) => {
    const reason = problems.get(address)?.disabled_reason ?? problems.get(address)?.failing_reason
    return reason ? [{ id: null, name: 'the operator', channel, reason }] : []
  })
  return {
    failing_destinations: [...own, ...(await listFailingMethods(sql))],
    operator_others: others.map(({ address, destination: { kind } }) => ({
      channel: kind,
      works: !problems.has(address) && !withoutAccount.includes(kind),
    })),
  }
}

type PhoneFacts =
  | 'silent_steps'
  | 'untested'
  | 'in_use'
  | 'broken_methods'
  | 'email_only'
  | 'unwarned'
  | 'on_call_gaps'

async function readPhoneFacts(sql: Sql, settings: LiveSettings): Promise<Pick<ReadinessFacts, PhoneFacts>> {
  const [policies, phones, reached, others] = await Promise.all([
    listUsedPolicies(sql),
    listPhones(sql),
    listReachedPhones(sql),
    listOtherMethods(sql),
  ])
  const scheduleIds = [
    ...new Set(policies.flatMap(({ steps }) => steps.flatMap((step) => step.schedule_ids ?? []))),
  ]
  const schedules = new Map((await readSchedules(sql, null, scheduleIds)).map((one) => [one.id, one]))
  const methods = reviewMethods(policies, phones, others, channelsWithoutAccount(settings), schedules)
  const { silent, untested } = reviewPhones(
    policies,
    phones,
    reached,
    (address) => phoneError(address) === null,
    methods.reachable,
    schedules,
  )
  const unwarned = findUnwarned(policies, phones, others, channelsWithoutAccount(settings), schedules)
  const namePolicies = (ids: readonly string[]) =>
    nameSilentSteps(
      sql,
      ids.map((policy_id) => ({ policy_id, step: 1 })),
    )
  const { count, first } = await nameUntestedPhones(sql, untested)
  return {
    silent_steps: await nameSilentSteps(sql, silent),
    untested: { count, first: first.map((phone) => ({ ...phone, error: phoneError(phone.address) })) },
    on_call_gaps: schedules.size === 0 ? [] : findGaps(policies, schedules, await databaseNowMs(sql)),
    in_use: methods.in_use,
    broken_methods: methods.broken,
    email_only: await namePolicies(methods.email_only),
    unwarned: {
      ...(await namePolicies(unwarned.map(({ id }) => id))),
      is_chosen: unwarned.every(({ warnings }) => warnings === 'none'),
    },
  }
}
