/** Connects the peer checks to the network, the inbox and the manifest. */
import { setMaxListeners } from 'node:events'
import { minuteMs } from '../../common/durations.ts'
import { usesPort25 } from '../../common/monitor-types/peer-steps.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { PeerChecks } from '../../common/wire/peers.ts'
import type { AssignmentSet } from '../link/assignments.ts'
import type { Identity } from '../link/identity.ts'
import type { MailAccess } from '../runner/mail-access.ts'
import type { MailInUse, Routing } from '../runner/routing.ts'
import type { Store } from '../store.ts'
import { dailyBound } from './daily-bound.ts'
import { PeerMessages } from './messages.ts'
import { PeerChecker } from './peer-checks.ts'
import { PeerSessions } from './sessions.ts'

type Options = Pick<MailAccess, 'resolver' | 'policy' | 'port25' | 'runner'> & {
  runtime: Runtime
  mail: () => MailInUse
  identity: Pick<Identity, 'returnAddress' | 'rootX'>
  heloName?: () => string | undefined
  store: Store
  routing: Routing
  assignments: AssignmentSet
}

export type Peers = {
  checker: PeerChecker
  receive(raw: Buffer): boolean
  health(): PeerChecks
  start(): void
  mailChanged(): void
  stop(): void
}

export function createPeers(options: Options): Peers {
  const { runtime, store, assignments } = options
  const stopping = new AbortController()
  const { signal } = stopping
  // Each open session listens to it.
  setMaxListeners(0, signal)
  const sessions = new PeerSessions({ ...options, signal })
  const bound = dailyBound(store, runtime)
  const messages = new PeerMessages({ ...options, signal, mayUseAccount: bound.take })
  const checker = new PeerChecker({
    runtime,
    openSession: sessions.open,
    exchangeMessages: messages.exchange,
    get inbox() {
      return inboxOf(options)
    },
  })
  const takePeers = () => {
    const { peers = [], assignments: given } = assignments.current()
    const hasRelay = options.mail().relay !== undefined
    const testsPort25 = given.some(({ plan }) => usesPort25(plan, hasRelay))
    checker.setPeers(peers, { testsPort25 })
  }
  let cancelLookUp = (): void => {}
  const keepLookingUp = () => {
    void sessions.lookUpMissing(assignments.current().peers ?? [])
    cancelLookUp = runtime.setTimer(5 * minuteMs, keepLookingUp)
  }
  return {
    checker,
    receive: (raw) => messages.receive(raw),
    health() {
      const { peers = [] } = assignments.current()
      const { port_25, inbox } = checker.latest()
      const needsAccount = inboxOf(options) !== 'listener' || peers.every(({ uses_account }) => uses_account)
      // The stated time to alert must not rely on a check that cannot be made again today.
      return {
        port_25,
        inbox: needsAccount && bound.isUsedUp() ? null : inbox,
        peers: sessions.report(peers),
      }
    },
    start() {
      signal.addEventListener('abort', assignments.onChange(takePeers))
      takePeers()
      keepLookingUp()
    },
    mailChanged: takePeers,
    stop() {
      checker.stop()
      cancelLookUp()
      stopping.abort()
    },
  }
}

function inboxOf({ mail }: Options) {
  const { returnAddress, obstacle, relay, inbox } = mail()
  if (returnAddress === undefined || obstacle !== undefined) return 'none'
  if (relay !== undefined) return 'relay'
  return inbox?.kind === 'imap' ? 'mailbox' : 'listener'
}
