/** Where the facts of the readiness list come from, besides the evidence of the installation's warnings. */

import { channelsWithoutAccount, type LiveSettings, operatorPhoneOf } from '../../channels/live-settings.ts'
import { phoneError } from '../../core/notifications/sms/phone-numbers.ts'
import { factsIn, withFacts } from '../../core/operations/partial-facts.ts'
import { reviewPhones } from '../../core/operations/readiness/alerted-phones.ts'
import { unusableLists } from '../../core/operations/readiness/blocklists.ts'
import { reviewMethods } from '../../core/operations/readiness/destinations.ts'
import type { ReadinessFacts } from '../../core/operations/readiness/facts.ts'
import { findGaps } from '../../core/operations/readiness/on-call.ts'
import { findUnwarned } from '../../core/operations/readiness/severe-warnings.ts'
import type { InstallationEvidence } from '../../core/warnings/evidence.ts'
import type { ReadSecretKeys } from '../../settings/keys/secret-keys.ts'
import { hasOneCustomer } from '../../store/access/customers.ts'
import { isTeamUnasked } from '../../store/access/team.ts'
import { listUnreached } from '../../store/alerting/escalations.ts'
import { readSchedules } from '../../store/alerting/schedules.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { sampleBlocklistTallies } from '../../store/domains/domains.ts'
import { readEvaluationLagS } from '../../store/evaluation/evaluation-queue.ts'
import { listTrialGroups } from '../../store/fleet/joining.ts'
import { listLoadedProbes } from '../../store/fleet/probes.ts'
import { listRelayLoads } from '../../store/fleet/relay-caps.ts'
import { countForwards, readForwardLoad } from '../../store/monitors/forwards.ts'
import { listBusyMailboxes } from '../../store/monitors/volumes.ts'
import { listFailingMethods } from '../../store/notifications/destination-failures.ts'
import { problemsOfOperator } from '../../store/notifications/destinations.ts'
import { countedDomains, listOperatorTests, readOperatorAnswers } from '../../store/notifications/sms-way.ts'
import { listDeadHostAlerts } from '../../store/operations/dead-host.ts'
import {
  listOtherMethods,
  listPhones,
  listReachedPhones,
  listUsedPolicies,
  namedMax,
  nameLongPending,
  nameSilentSteps,
  nameUntestedPhones,
  readMonitorFacts,
  readNewest,
} from '../../store/operations/readiness.ts'
import { nameOutdatedResponders } from '../../store/operations/root-keys.ts'
import { readQuorumFacts } from '../fleet/quorum-loss.ts'
import { errorOfSecrets } from '../monitors/secrets.ts'
import type { InstallationFacts, SourceContext } from '../warnings/installation-sources.ts'
import { deadHostDestinations } from './dead-host.ts'
import { builtResponderPath, readResponderChecksums } from './downloads.ts'
import type { Sources } from './sources.ts'

type Context = SourceContext & {
  installation: InstallationFacts
  rootKey: string
  secretKeys: ReadSecretKeys
}

/** The facts that one source reads together. */
const grouped = {
  setup: [
    'public_url',
    'isDemo',
    'has_heartbeat',
    'declines_dead_host_alert',
    'unread',
    'gateways',
    'root_key',
    'return_domains',
    'operator_phone',
  ],
  phones: ['silent_steps', 'untested', 'in_use', 'broken_methods', 'email_only', 'unwarned', 'on_call_gaps'],
  destinations: ['operator_others', 'failing_destinations'],
  quorums: ['quorum_groups', 'quorum_risks'],
} as const

type Grouped = typeof grouped
type Groups = { [Name in keyof Grouped]: Pick<ReadinessFacts, Grouped[Name][number]> }
type OwnFacts = Omit<ReadinessFacts, keyof InstallationEvidence>
type Read = Groups & Omit<OwnFacts, Grouped[keyof Grouped][number]>

export const readinessSources: Sources<Context, Read> = {
  setup: { what: 'the settings', read: setupFactsOf },
  password_error: {
    what: 'the stored passwords',
    read: async ({ database, secretKeys }) => (await errorOfSecrets(database, secretKeys))?.message ?? null,
  },
  responder_checksums: { what: 'the responder', read: () => readResponderChecksums(builtResponderPath) },
  monitors: { what: 'the monitors', read: ({ sql }) => readMonitorFacts(sql) },
  newest: { what: 'the newest customer', read: ({ sql }) => readNewest(sql) },
  phones: { what: 'the policies and contacts', read: ({ sql, settings }) => readPhoneFacts(sql, settings) },
  destinations: {
    what: 'the destinations',
    read: ({ sql, settings }) => readDestinationFacts(sql, settings),
  },
  operator_tests: {
    what: 'the test SMS',
    read: ({ sql, settings }) => listOperatorTests(sql, operatorPhoneOf(settings)),
  },
  operator_answered_ms: {
    what: 'the answered notifications',
    async read({ sql, settings }) {
      const phone = operatorPhoneOf(settings)
      return phone === null ? null : ((await readOperatorAnswers(sql, [phone])).get(phone) ?? null)
    },
  },
  dead_host_alerts: {
    what: 'the dead-host alert',
    async read({ sql, settings }) {
      const rows = await listDeadHostAlerts(sql)
      return (await deadHostDestinations(sql, settings)).map(({ address }) => {
        const { due_at = null, problem = null } = rows.findLast((row) => row.address === address) ?? {}
        return { address, due_at, problem }
      })
    },
  },
  watched_domains: { what: 'the monitored domains', read: ({ sql }) => countedDomains(sql) },
  quorums: {
    what: 'the quorums',
    read: ({ sql, settings }) => readQuorumFacts(sql, settings.references.length > 0),
  },
  evaluation_lag_s: { what: 'the evaluation lag', read: ({ sql }) => readEvaluationLagS(sql) },
  unreached: { what: 'the alerts that reach nobody', read: ({ sql }) => listUnreached(sql) },
  has_one_customer: { what: 'the number of customers', read: ({ sql }) => hasOneCustomer(sql) },
  is_team_unasked: { what: 'the team policies', read: ({ sql }) => isTeamUnasked(sql) },
  outdated_responders: { what: 'the outdated responders', read: ({ sql }) => nameOutdatedResponders(sql) },
  busy_mailboxes: { what: 'the load on mailboxes', read: ({ sql }) => listBusyMailboxes(sql) },
  lacks_forward_mailbox: {
    what: 'the forwards',
    read: async ({ sql, settings }) => settings.forwardMailbox === null && (await countForwards(sql)) > 0,
  },
  forward_load: {
    what: 'the load on the forward mailbox',
    read: ({ sql, settings }) => readForwardLoad(sql, settings.forwardMailbox),
  },
  loaded_probes: { what: 'the load on probes', read: ({ sql }) => listLoadedProbes(sql) },
  relay_loads: { what: 'the load on relays', read: ({ sql }) => listRelayLoads(sql, null) },
  unusable_blocklists: {
    what: 'the answers of blocklists',
    async read({ sql, settings }) {
      const zones = settings.blocklists.map(({ zone }) => zone)
      return zones.length === 0 ? [] : unusableLists(zones, await sampleBlocklistTallies(sql))
    },
  },
  long_pending: { what: 'the pending monitors', read: ({ sql }) => nameLongPending(sql) },
  trials: { what: 'the trials of probes', read: ({ sql }) => listTrialGroups(sql, namedMax) },
}

export function ungrouped(read: Read): OwnFacts {
  const withSetup = withFacts(read, factsIn(read, 'setup', grouped.setup))
  const withPhones = withFacts(withSetup, factsIn(read, 'phones', grouped.phones))
  const withDestinations = withFacts(withPhones, factsIn(read, 'destinations', grouped.destinations))
  return withFacts(withDestinations, factsIn(read, 'quorums', grouped.quorums))
}

function setupFactsOf({ settings, setup, rootKey }: Context): Groups['setup'] {
  const phone = operatorPhoneOf(settings)
  return {
    public_url: setup.publicUrl,
    isDemo: setup.isDemo,
    has_heartbeat: settings.heartbeat !== null,
    declines_dead_host_alert: settings.declinesDeadHostAlert,
    unread: setup.unread,
    gateways: settings.gateways,
    root_key: rootKey,
    return_domains: setup.returnDomains,
    operator_phone: phone === null ? null : { address: phone, error: phoneError(phone) },
  }
}

async function readDestinationFacts(sql: Sql, settings: LiveSettings): Promise<Groups['destinations']> {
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

async function readPhoneFacts(sql: Sql, settings: LiveSettings): Promise<Groups['phones']> {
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
