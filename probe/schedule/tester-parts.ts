/**
 * Wires up everything that runs tests:
 *
 *   slots, jobs, re-tests, self-checks ─► scheduler ─► running-tests ─► send-mail ─► mail servers
 *   mail servers ─► inbox ─► match-mail ─► running-tests ─► spool
 */

import type { Logger } from '../../common/log.ts'
import { uuidv7 } from '../../common/runtime.ts'
import { isReturnAddress } from '../../common/wire/abilities.ts'
import { createClock } from '../clock.ts'
import type { ProbeConfig } from '../config.ts'
import { ControlLookups, type LookUp } from '../control-lookups.ts'
import { Forwards } from '../forwards/forwards.ts'
import { mailboxServers } from '../forwards/mailbox-servers.ts'
import type { OnMail } from '../inbox/inbox.ts'
import { lazyInbox } from '../inbox/lazy-inbox.ts'
import type { AssignmentSet } from '../link/assignments.ts'
import type { Spool } from '../link/spool.ts'
import { machineTimeServers } from '../machine-time-servers.ts'
import { createPeers, type Peers } from '../peers/peers.ts'
import type { RouteCheck } from '../runner/find-routes.ts'
import type { FindServer } from '../runner/find-server.ts'
import { followJobs, type ReportProgress } from '../runner/job-progress.ts'
import { createJournal } from '../runner/journal.ts'
import { LateCopies } from '../runner/late-copies.ts'
import { type MailAccess, type MailAccessOptions, mailAccess } from '../runner/mail-access.ts'
import { createMailboxSearch } from '../runner/mailbox-search.ts'
import { createMatcher, type MailOutcome, type MatcherOptions, noteFoundLate } from '../runner/match-mail.ts'
import { createOwnChecks } from '../runner/own-checks.ts'
import { createRouting, followRouting, type MailInUse } from '../runner/routing.ts'
import type { Runner } from '../runner/runner.ts'
import { RunningTests } from '../runner/running-tests.ts'
import { followUpOrder, isMailOrder } from '../runner/test-order.ts'
import { Sequences } from './retest-sequences.ts'
import { Scheduler } from './scheduler.ts'
import { SelfCheckRounds } from './self-checks.ts'
import { ServerTurns } from './server-turns.ts'
import { testEnded } from './test-ended.ts'

export type TesterOptions = MailAccessOptions & {
  config: Pick<ProbeConfig, 'ntpServers'> & Partial<Pick<ProbeConfig, 'inbox'>>
  spool: Pick<Spool, 'put'>
  assignments: AssignmentSet
  logger: Logger
  reportProgress?: ReportProgress
  onReply?: MatcherOptions['onReply']
  /** Used while the probe's inbox is an IMAP mailbox. */
  searchInbox?: () => Promise<boolean>
  lacksReturnDomain?: () => boolean
  /** Sends the messages. Defaults to SMTP to the target's mail servers. */
  runner?: Runner
  /** Finds the routes of a target; by default from DNS and this machine's network. */
  findRoutes?: RouteCheck
  /** Finds the server that gets a test's message; by default from DNS. */
  findServer?: FindServer
  /** Makes control look-ups; by default through the resolver of the tests. */
  lookUp?: LookUp
  /** The limit on concurrent tests. Any beyond it are reported as not run. */
  testsMax?: number
}

/** A probe with 10,000 monitors runs about 30 tests at once. */
export const testsMaxUsual = 2000
/** If all fail together, each has a scheduled test or a confirmation, its follow-up and one more. */
export const testsPerMonitorInOutage = 3
/** Route tests are limited to a quarter of the usual limit. */
const routeTestsShare = 4

export function createTesterParts(options: TesterOptions) {
  const { runtime, config, identity, store, spool, assignments, logger } = options
  const { testsMax, reportProgress: report } = options
  const access: MailAccess = mailAccess({
    ...options,
    onFoundLate: (testId) => noteFoundLate(matching, testId),
    onUncounted: (testId, what) => tests.dispatch(testId, { kind: 'uncounted', what }),
    onPort25Answer: () => peers.checker.serverAnswered(),
  })
  const { runner, findRoutes, findServer, lookUp } = { ...access, ...options }
  const returnAddress = isReturnAddress(identity.returnAddress) ? identity.returnAddress : undefined
  const mail: MailInUse = { mailSource: 'host', returnAddress, inbox: config.inbox, relay: config.relay }
  const inUse = { mail, routing: createRouting(returnAddress, config.relay) }
  const routing = followRouting(() => inUse.routing)
  const journal = createJournal({ store, bootId: runtime.bootId })
  const listeners = new Set<(isRoutine: boolean) => void>()
  const onRecord = (isRoutine = false) => {
    for (const callback of listeners) callback(isRoutine)
  }
  const sequences = new Sequences(journal)
  const selfChecks = new SelfCheckRounds()
  const lateCopies = new LateCopies()
  const canSendMail = () => inUse.mail.returnAddress !== undefined && inUse.mail.obstacle === undefined
  const turns = new ServerTurns({ runtime, findServer })
  const timeServers = config.ntpServers ?? machineTimeServers(logger)
  const clock = createClock({ runtime, servers: timeServers, logger })
  const lookups = new ControlLookups({ runtime, lookUp, logger })
  const peers: Peers = createPeers({ ...access, ...options, routing, mail: () => inUse.mail })
  const trusted = { rootX: identity.rootX, probeX: identity.keyPair.x }
  // Only the host's own setting exempts a server from the address policy.
  const inbox = config.inbox?.kind === 'imap' ? config.inbox : undefined
  const forwards = new Forwards({
    runtime,
    assignments,
    open: (mailbox) =>
      lazyInbox(runtime, async () => {
        const { openForwardMailbox } = await import('../forwards/open-mailbox.ts')
        return openForwardMailbox(mailbox, {
          ...options,
          ...access,
          inbox,
          trusted,
          onMail: receive,
        })
      }),
    begin: (order) => tests.begin(routing.control(order)),
    logger,
  })
  const tests: RunningTests = new RunningTests({
    runtime,
    store,
    journal,
    spool,
    lacksReturnDomain: options.lacksReturnDomain,
    runner,
    askMx: access.askMx,
    clock: () => clock.reading(),
    onEnd: (test, afterCommit) =>
      testEnded({ access, forwards, selfChecks, tests, lateCopies, sequences, logger }, test, afterCommit),
    afterEnd: ({ order, state: { back, sent, startedAt } }) => {
      turns.ended(order.id)
      if (back !== null && isMailOrder(order))
        turns.answered(sent?.detail.address ?? '', startedAt.monotonicMs)
    },
    onControlWanted: (sinceMs, testTimeoutMs, test) => {
      if (routing.grantsControl(test, assignments.current(), runtime.monotonicMs()))
        selfChecks.request(sinceMs, testTimeoutMs)
      if (test.state.course.forwarded && test.state.phase === 'out') forwards.requestControl(sinceMs)
    },
    forwardMailbox: forwards,
    mailboxSearch: createMailboxSearch({
      forwards,
      runner,
      hasImapInbox: () => inUse.mail.inbox?.kind === 'imap',
      searchInbox: options.searchInbox,
    }),
    ownChecks: createOwnChecks({
      lookups,
      peers: peers.checker,
      hasReferences: () => assignments.current().references.length > 0 && canSendMail(),
    }),
    followUp: (first) => {
      const id = uuidv7(runtime)
      scheduler.begin(followUpOrder(id, first))
      return id
    },
    onRecord,
    onChange: () => scheduler.sleep(),
    logger,
  })
  const scheduler: Scheduler = new Scheduler({
    runtime,
    assignments,
    journal,
    tests,
    sequences,
    selfChecks,
    turns,
    routing,
    testsMax: () =>
      testsMax ?? Math.max(testsMaxUsual, testsPerMonitorInOutage * assignments.current().assignments.length),
    logger,
  })
  const routes = {
    findRoutes,
    tests,
    newId: () => uuidv7(runtime),
    isRunning: () => scheduler.isRunning,
    routeTestsMax: (testsMax ?? testsMaxUsual) / routeTestsShare,
    logger,
  }
  const progress = report && followJobs({ runtime, stateOf: (id) => tests.stateOf(id), report })
  const mails: Partial<Record<MailOutcome, number>> = {}
  const matching: MatcherOptions = {
    lateCopies,
    runtime,
    store,
    journal,
    spool,
    tests,
    trusted,
    returnAddress: () => identity.returnAddress,
    forwardMailbox: mailboxServers(runtime, access.resolver, () => assignments.current().forwardMailbox),
    takeFromPeer: peers.receive,
    onOutcome: (outcome) => {
      mails[outcome] = (mails[outcome] ?? 0) + 1
    },
    onRecord,
    onReply: options.onReply,
    logger,
  }
  const matcher = createMatcher(matching)
  const started = Promise.withResolvers<void>()
  const receive: OnMail = async (mail) => {
    await started.promise
    return await matcher(mail)
  }
  const parts = { access, sequences, clock, lookups, peers, forwards, tests, scheduler, routes, progress }
  return { ...parts, inUse, canSendMail, listeners, mails, started, receive }
}
