/**
 * The HTTP server of a coordinator.
 *
 *   request ─► id and headers ─► peer ─► authentication, rate limit, permissions ─► (worker process)
 *           ─► size ─► schema ─► route ─► change or read ─► response or problem
 *
 * The probe link attaches to `app.server` and handles the WebSocket upgrades at /probe.
 */

import { Histogram, type Registry } from '@prometheus-io/client'
import { features } from '../features/list.ts'
import type { DatabaseContext } from '../flow/context.ts'
import type { HeavyWork } from '../flow/heavy-work.ts'
import { createInstallation } from '../flow/monitors/installation.ts'
import type { InstallationSettings } from '../settings/installation-settings.ts'
import type { ReadSecretKeys } from '../settings/keys/secret-keys.ts'
import type { CoordinatorKeys } from '../settings/keys/signing-keys.ts'
import type { SingleSignOn } from '../settings/single-sign-on.ts'
import { defaultProxies, type TrustedProxies } from '../settings/trusted-proxies.ts'
import type { Replica } from '../store/db/replica.ts'
import { registerAccount } from './access/account.ts'
import { registerApiKeys } from './access/api-keys.ts'
import { createAuthenticator, hasBearer, requireEnrolled, requireRights } from './access/auth.ts'
import { registerCustomerSummaries } from './access/customer-summaries.ts'
import { registerCustomers } from './access/customers.ts'
import { registerDeletions } from './access/deletions.ts'
import { FailedSignIns } from './access/failed-sign-ins.ts'
import { registerMe } from './access/me.ts'
import { PasswordChecker } from './access/passwords/checker.ts'
import { registerInvitation } from './access/passwords/sign-in.ts'
import { registerPeople } from './access/people.ts'
import { refusePlainHttp } from './access/plain-http/guard.ts'
import type { PeerRules } from './access/plain-http/peer.ts'
import { registerServiceLevels } from './access/service-levels.ts'
import { registerSession } from './access/session.ts'
import { requireOwnOrigin } from './access/session-cookie.ts'
import { registerSignInRules } from './access/sign-in-rules.ts'
import { registerSingleSignOn } from './access/sso/routes.ts'
import { refuseIfSuspended } from './access/suspension.ts'
import { registerContacts } from './alerting/contacts.ts'
import { registerDrills } from './alerting/drills.ts'
import { registerLadder } from './alerting/ladder.ts'
import { registerPhonePages } from './alerting/phone/routes.ts'
import { identifyClients } from './client-address.ts'
import { withConnectionShares } from './connection-share.ts'
import type { ApiContext, ApiServer, Setup } from './context.ts'
import { serveDashboard } from './dashboard.ts'
import { registerDomainChanges } from './domains/changes.ts'
import { registerDomainSummaries } from './domains/domain-summaries.ts'
import { registerDomains } from './domains/domains.ts'
import { registerQuorum } from './evaluation/quorum.ts'
import { MailChanges } from './fleet/mail-changes.ts'
import { registerProbeChecks } from './fleet/probe-checks.ts'
import { registerProbeDownloads } from './fleet/probe-downloads.ts'
import { registerProbeInstaller } from './fleet/probe-installer.ts'
import { registerProbeMail } from './fleet/probe-mail.ts'
import { registerProbeRecords } from './fleet/probe-records.ts'
import { registerProbeSummaries } from './fleet/probe-summaries.ts'
import { registerProbes } from './fleet/probes.ts'
import { registerRollout } from './fleet/rollout.ts'
import { registerSendingAddresses } from './fleet/sending-addresses.ts'
import { serveForms } from './forms.ts'
import { forwardHeavyRoutes } from './forward.ts'
import { createFramework } from './framework.ts'
import { registerHeavyPublicRoutes, registerHeavyResources } from './heavy-resources.ts'
import { registerAvailability } from './history/availability.ts'
import { registerCorrections } from './history/corrections.ts'
import { registerHistory } from './history/history.ts'
import { registerLegs } from './history/legs.ts'
import { registerResults } from './history/results.ts'
import { registerIncidentGroups } from './incidents/groups.ts'
import { registerIncidents } from './incidents/incidents.ts'
import { startLive } from './incidents/live.ts'
import { liveReaders } from './incidents/live-readers.ts'
import { registerStream } from './incidents/stream.ts'
import { registerDiscoveries } from './monitors/discoveries.ts'
import { registerForwards } from './monitors/forwards.ts'
import { registerJobProgress } from './monitors/job-progress.ts'
import { registerMaintenanceWindows } from './monitors/maintenance-windows.ts'
import { registerMonitorPreview } from './monitors/monitor-preview.ts'
import { registerMonitors } from './monitors/monitors.ts'
import { registerPauses } from './monitors/pauses.ts'
import { registerPrivateAddresses } from './monitors/private-addresses.ts'
import { registerResponder } from './monitors/responder.ts'
import { registerResponderFiles } from './monitors/responder-downloads.ts'
import { registerResponderTests } from './monitors/responder-tests.ts'
import { registerCallbacks } from './notifications/callbacks/routes.ts'
import { registerNotifications } from './notifications/notifications.ts'
import { registerSmsGateways } from './notifications/sms-gateways.ts'
import { registerSmsTests } from './notifications/sms-tests.ts'
import { registerTestMessages } from './notifications/test-messages.ts'
import { collectReference, serveReference } from './openapi/reference.ts'
import { registerBackups } from './operations/backups.ts'
import { registerOperations } from './operations/operations.ts'
import { registerRestores } from './operations/restores.ts'
import { registerSearch } from './operations/search.ts'
import { describeProblem, RateLimited, sendProblem } from './problem.ts'
import { TokenBuckets } from './rate-limit.ts'
import { registerQueueHistory } from './reporters/queue-history.ts'
import { registerReporters } from './reporters/reporters.ts'
import { registerServerReports } from './reporters/server-reports.ts'
import { addSecurityHeaders } from './security-headers.ts'
import { registerAddressChange } from './settings/address-change.ts'
import { registerBranding, serveLogo } from './settings/branding.ts'
import { CurrentBranding } from './settings/current-branding.ts'
import { registerForwardMailbox } from './settings/forward-mailbox.ts'
import { registerMailAccount } from './settings/mail-account.ts'
import { registerSettings } from './settings/settings.ts'
import { registerWarnings } from './warnings/warnings.ts'

export type ServerOptions = DatabaseContext & {
  version: string
  keys: Pick<CoordinatorKeys, 'rootX' | 'rootKid' | 'certifiedUntilMs'>
  secretKeys: ReadSecretKeys
  /** The folder of the built dashboard. */
  webRoot: string
  /** The built responder, for downloads. */
  responderPath: string
  /** The folder of the probe's built archive and installer. */
  probeFolder: string
  registry: Registry
  heavyWork: HeavyWork
  setup: Setup
  settings: InstallationSettings
  singleSignOn?: SingleSignOn | null
  trustedProxies?: TrustedProxies
  allowHttpFrom?: PeerRules['allowHttpFrom']
  replica?: Replica | undefined
  /** Per key. The default is enough for an onboarding script and a dozen dashboards. */
  requestRate?: { burst: number; perSecond: number }
}

/** Longer than the event stream's ping interval, so that only dead connections are closed. */
const socketIdleMsMax = 120_000
export const requestRateDefault = { burst: 300, perSecond: 50 }
/** A customer may have any number of keys, so their combined rate is capped at that of this many keys. */
export const keysAtFullRate = 4
/** Without a limit, on-demand tests could be used to flood a mailbox. */
export const testNowRate = { burst: 5, perSecond: 1 / 60 }

/** The caller starts the server with `await server.listen({ host, port })`. */
export async function buildServer(given: ServerOptions): Promise<ApiServer> {
  const options = {
    ...given,
    database: withConnectionShares(given.database),
    replica: given.replica && withConnectionShares(given.replica),
  }
  const { runtime, database, trustedProxies = defaultProxies, allowHttpFrom = [] } = options
  const backing = createInstallation(options, options.setup)
  const live = await startLive(options, liveReaders(backing))
  const context: ApiContext = {
    ...options,
    live,
    hasSingleSignOn: Boolean(options.singleSignOn),
    branding: new CurrentBranding(options),
    backing,
    authenticator: createAuthenticator(database, runtime, options.keys.rootKid),
    passwords: new PasswordChecker(database, runtime),
    failedSignIns: new FailedSignIns(options.logger, runtime),
    testNow: new TokenBuckets(testNowRate),
  }
  const app = createFramework(options)
  // Set per request, not per connection, to avoid a timer for every probe. Node's own timeout closes
  // connections that send no request.
  app.server.on('request', ({ socket }) => socket.setTimeout(socketIdleMsMax))
  identifyClients(app, trustedProxies)
  app.addHook('onClose', await context.branding.follow())
  for (const { serveFirst } of features) await serveFirst?.(app, context)
  refuseUnknownRoutes(app)
  forwardHeavyRoutes(app, context)
  addSecurityHeaders(app)
  refusePlainHttp(app, { trustedProxies, allowHttpFrom }, runtime)
  measure(app, options.registry)

  const reference = collectReference(app, options.version)
  serveForms(app)
  registerOperations(app, { ready: () => database.ping(), registry: options.registry })
  await app.register(async (v1) => registerV1(v1.withTypeProvider(), context, options.requestRate), {
    prefix: '/v1',
  })
  registerServerReports(app, context)
  registerSession(app, context)
  registerInvitation(app, context)
  serveLogo(app, context)
  await app.register(async (scope) => registerAccount(scope.withTypeProvider(), context))
  if (options.singleSignOn) registerSingleSignOn(app, context, options.singleSignOn)
  registerResponderFiles(app, context)
  registerResponderTests(app, context)
  registerProbeDownloads(app, context)
  registerPhonePages(app, context)
  registerHeavyPublicRoutes(app, context)
  registerCallbacks(app, context)
  await serveReference(app, reference, options.setup)
  await serveDashboard(app, options.webRoot)
  // Open event streams would keep the server from closing.
  app.addHook('preClose', () => live.close())
  await app.ready()
  return app
}

function registerV1(app: ApiServer, context: ApiContext, requestRate = requestRateDefault): void {
  guard(app, context, requestRate)
  registerResources(app, context)
}

export function registerResources(app: ApiServer, context: ApiContext): void {
  registerMe(app, context)
  registerCustomers(app, context)
  registerCustomerSummaries(app, context)
  registerDeletions(app, context)
  registerServiceLevels(app, context)
  registerApiKeys(app, context)
  registerPeople(app, context)
  registerSignInRules(app, context)
  registerContacts(app, context)
  registerMonitors(app, context)
  registerMonitorPreview(app, context)
  registerDiscoveries(app, context)
  registerPauses(app, context)
  registerResults(app, context)
  registerJobProgress(app, context)
  registerPrivateAddresses(app, context)
  registerAvailability(app, context)
  registerHistory(app, context)
  registerLegs(app, context)
  registerResponder(app, context)
  registerReporters(app, context)
  registerQueueHistory(app, context)
  registerIncidents(app, context)
  registerIncidentGroups(app, context)
  registerCorrections(app, context)
  registerQuorum(app, context)
  registerLadder(app, context)
  registerDrills(app, context)
  registerWarnings(app, context)
  registerDomains(app, context)
  registerDomainSummaries(app, context)
  registerSearch(app, context)
  registerDomainChanges(app, context)
  registerNotifications(app, context)
  registerMaintenanceWindows(app, context)
  registerBranding(app, context)
  registerProbeInstaller(app, context)
  registerProbes(app, context)
  registerProbeSummaries(app, context)
  registerProbeRecords(app, context)
  registerProbeChecks(app, context)
  registerSendingAddresses(app, context)
  registerRollout(app, context)
  registerSmsTests(app, context)
  registerSmsGateways(app, context)
  registerTestMessages(app, context)
  registerSettings(app, context)
  registerAddressChange(app, context)
  registerBackups(app, context)
  registerRestores(app, context)
  const mailChanges = new MailChanges(context)
  registerMailAccount(app, context, mailChanges)
  registerProbeMail(app, context, mailChanges)
  registerForwardMailbox(app, context)
  registerForwards(app, context)
  registerStream(app, context)
  for (const register of features.flatMap(({ routes = [] }) => routes)) register(app, context)
  registerHeavyResources(app, context)
}

/** Authenticates, rate-limits and authorizes requests. Every route must declare `needs`. */
function guard(app: ApiServer, context: ApiContext, rate: typeof requestRateDefault): void {
  const ofKeys = new TokenBuckets(rate)
  const ofCustomers = new TokenBuckets({
    burst: keysAtFullRate * rate.burst,
    perSecond: keysAtFullRate * rate.perSecond,
  })
  app.addHook('onRoute', (route) => {
    if (route.config?.needs === undefined) throw new Error(`${route.url} does not say what key it needs`)
  })
  app.addHook('onRequest', async (request) => {
    const attempt = context.authenticator.authenticate(request.headers)
    request.identity = await (hasBearer(request.headers)
      ? context.failedSignIns.watch(request, 'api', attempt)
      : attempt)
    requireEnrolled(request.identity)
    const onlyReads = request.method === 'GET' || request.method === 'HEAD'
    if (request.identity.bySession && !onlyReads) requireOwnOrigin(request.headers, context.setup.publicUrl)
    const { key_id, customer_id } = request.identity
    const admit = (buckets: TokenBuckets, name: string, who: string) => {
      const allowed = buckets.take(name, context.runtime.monotonicMs())
      if (!allowed.taken) throw new RateLimited(`${who} sends too many requests`, allowed.retryAfterS)
    }
    admit(ofKeys, key_id, 'This key')
    if (customer_id !== null) admit(ofCustomers, customer_id, 'This customer')
    const { needs } = request.routeOptions.config
    if (needs !== undefined) requireRights(request.identity, needs, onlyReads)
    if (needs === 'write' && !onlyReads) await refuseIfSuspended(context, request.identity)
  })
}

/** Responds with 405 and the allowed methods if only the method is wrong, and otherwise with 404. */
function refuseUnknownRoutes(app: ApiServer): void {
  const methodsByPath = new Map<string, { pattern: RegExp; methods: Set<string> }>()
  app.addHook('onRoute', ({ url, method }) => {
    if (url.includes('*')) return
    const known = methodsByPath.get(url) ?? { pattern: pathPattern(url), methods: new Set() }
    methodsByPath.set(url, known)
    for (const one of [method].flat()) known.methods.add(one)
  })
  app.setNotFoundHandler((request, reply) => {
    const path = request.url.split('?')[0] ?? ''
    const methods = [...methodsByPath.values()]
      .filter(({ pattern }) => pattern.test(path))
      .flatMap((route) => [...route.methods])
    if (methods.length === 0 || methods.includes(request.method))
      return sendProblem(
        reply,
        describeProblem('NOT_FOUND', 'No such endpoint: see /docs for the API reference'),
      )
    const allow = [...new Set(methods)].sort().join(', ')
    return sendProblem(
      reply.header('allow', allow),
      describeProblem('METHOD_NOT_ALLOWED', `This endpoint only supports ${allow}`),
    )
  })
}

const pathPattern = (url: string): RegExp => {
  const parts = url.split('/').map((part) => (part.startsWith(':') ? '[^/]+' : RegExp.escape(part)))
  return new RegExp(`^${parts.join('/')}/?$`)
}

function measure(app: ApiServer, registry: Registry): void {
  const seconds = new Histogram({
    name: 'mailscout_http_request_seconds',
    help: 'Response time, by route and status',
    labelNames: ['method', 'route', 'status'],
    buckets: [0.005, 0.02, 0.05, 0.2, 1, 5],
    registers: [registry],
  })
  app.addHook('onResponse', async (request, reply) => {
    const route = request.routeOptions.url ?? 'unknown'
    seconds.observe(
      { method: request.method, route, status: String(reply.statusCode) },
      reply.elapsedTime / 1000,
    )
    request.log.debug(
      { method: request.method, route, status: reply.statusCode, ms: Math.round(reply.elapsedTime) },
      'answered',
    )
  })
}
