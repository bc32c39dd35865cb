/** How a probe reaches mail servers: one resolver, one address policy, its relay, and port 25. */

import { noProxies } from '../../common/http/proxies.ts'
import type { Uncounted } from '../../common/reason-codes.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type AddressPolicy, checkTarget, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createResolver, type MailResolver, smtpPort } from '../../common/smtp/mx.ts'
import type { CheckerOptions } from '../checks/checker.ts'
import { checkService } from '../checks/service.ts'
import type { ProbeConfig } from '../config.ts'
import type { LookUp } from '../control-lookups.ts'
import type { Identity } from '../link/identity.ts'
import { Port25 } from '../port-25.ts'
import { credentialsOf } from '../relay/credentials.ts'
import { Relay } from '../relay/relay.ts'
import type { RelayConfig } from '../relay/setting.ts'
import type { Sign } from '../sending/dkim-signer.ts'
import type { Store } from '../store.ts'
import { type AskMx, createAskMx } from './ask-mx.ts'
import { createRouteCheck, type RouteCheck } from './find-routes.ts'
import { createFindServer, type FindServer } from './find-server.ts'
import { createRunner, type Runner } from './runner.ts'

export type MailAccessOptions = {
  runtime: Runtime
  config: Pick<ProbeConfig, 'dnsServers' | 'allowTargets'> & Partial<Pick<ProbeConfig, 'relay' | 'proxies'>>
  identity: Pick<Identity, 'probeId' | 'keyPair' | 'returnAddress' | 'rootX' | 'certificate'>
  store: Store
  passwordOf: CheckerOptions['passwordOf']
  sign?: Sign
  /** For EHLO (sending/helo-name.ts). */
  heloName?: () => string | undefined
  /** A server has accepted a test's connection on port 25. */
  onPort25Answer?: () => void
  onFoundLate?: (testId: string) => void
  onUncounted?: (testId: string, what: Uncounted) => void
}

export type MailAccess = {
  resolver: MailResolver
  policy: AddressPolicy
  runner: Runner
  findRoutes: RouteCheck
  findServer: FindServer
  askMx: AskMx
  lookUp: LookUp
  port25: Port25
  relay(): Relay | undefined
  /** The new relay starts without the problems and the login back-off of the old one. */
  useRelay(account: RelayConfig | undefined): void
}

export function mailAccess(options: MailAccessOptions): MailAccess {
  const { runtime, identity, config, store, passwordOf, sign, heloName = () => undefined } = options
  const policy = createAddressPolicy(config.allowTargets)
  const resolver = createResolver(config.dnsServers)
  const { proxies = noProxies } = config
  const relayOf = (account: RelayConfig | undefined) =>
    account && new Relay(account, runtime, credentialsOf(account, { runtime, store, proxies }))
  let relay = relayOf(config.relay)
  const port25: Port25 = new Port25({
    runtime,
    store,
    async retry(host, signal) {
      await checkService(
        { kind: 'smtp', target: { host, port: smtpPort, tls: 'none' } },
        {
          runtime,
          resolver,
          signal,
          sender: identity.returnAddress,
          heloName: heloName(),
          login: undefined,
          admit: (address, port) => checkTarget(address, port, policy),
          deadlineMs: 20_000,
          notePort25: port25.note,
        },
      )
    },
  })
  return {
    resolver,
    policy,
    runner: createRunner({
      runtime,
      identity,
      resolver,
      policy,
      passwordOf,
      relay: () => relay,
      sign,
      heloName,
      onFoundLate: options.onFoundLate,
      onUncounted: options.onUncounted,
      notePort25(address, what) {
        port25.note(address, what)
        if (what === 'answered') options.onPort25Answer?.()
      },
    }),
    findRoutes: createRouteCheck({ runtime, resolver }),
    findServer: createFindServer({ runtime, resolver }),
    askMx: createAskMx({ runtime, resolver, policy, port25, heloName, sender: () => identity.returnAddress }),
    lookUp: resolver.resolve4,
    port25,
    relay: () => relay,
    useRelay(account) {
      relay = relayOf(account)
    },
  }
}
