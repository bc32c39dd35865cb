/** Implements the coordinator's `ProbeHost` interface for the built-in probe, using the probe's code. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { Environment } from '../../common/config.ts'
import { errorMessage } from '../../common/errors.ts'
import { isSystemError } from '../../common/host/failure.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { providerOf } from '../../common/mail-providers.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import { createResolver } from '../../common/smtp/mx.ts'
import { terminalLogger } from '../../common/terminal-log.ts'
import { isReturnAddress } from '../../common/wire/abilities.ts'
import type {
  AccountTest,
  KnownProvider,
  ProbeHost,
  ProbePlan,
  ProbeRun,
} from '../../coordinator/built-in/host.ts'
import type { CoordinatorConfig } from '../../coordinator/config.ts'
import { readProbeConfig } from '../../probe/config.ts'
import { setAsideDamagedIdentity, usableIdentity } from '../../probe/link/damaged-identity.ts'
import { identityPath } from '../../probe/link/identity.ts'
import { mailVariableOf, probeEnvironment, probeFolder } from './probe-environment.ts'
import type { Task } from './probe-thread.ts'
import { offerTokens } from './token-port.ts'

/** The longest that a probe takes to stop gracefully. */
const stopMsMax = 10_000

/** Throws CONFIG_INVALID if the probe's variables are invalid, so that errors show at startup. */
export function createProbeHost(config: CoordinatorConfig, given: Environment): ProbeHost {
  const folder = probeFolder(config)
  const environmentOf = (plan: ProbePlan) => probeEnvironment(config, given, plan)
  const { dnsServers } = readProbeConfig(environmentOf({ account: null, networks: [] }))
  return {
    mailVariable: mailVariableOf(given),
    isEnrolled(plan, { rootX, probeX }) {
      const identity = usableIdentity(folder)
      const { returnAddress } = readProbeConfig(environmentOf(plan))
      if (identity?.rootX !== rootX || identity.keyPair.x !== probeX) return false
      return returnAddress === (isReturnAddress(identity.returnAddress) ? identity.returnAddress : undefined)
    },
    start(plan, enrollment, tokens) {
      if (enrollment !== null) dropIdentity(folder, enrollment.rootKids, config.logLevel)
      const environment = { ...environmentOf(plan), MAILSCOUT_ENROLMENT_TOKEN: enrollment?.token }
      // The stored account's tokens must not go to the servers that the variables name.
      return runProbe(environment, mailVariableOf(given) === null ? tokens : undefined)
    },
    testAccount: (account, tokens) => testAccount(environmentOf({ account, networks: [] }), tokens),
    findProvider: (address) => findProvider(domainOf(address), dnsServers),
  }
}

function dropIdentity(folder: string, rootKids: readonly string[], logLevel: string): void {
  try {
    for (const sentence of setAsideDamagedIdentity(folder)) terminalLogger('probe', logLevel).warn(sentence)
    // Keep the keys and the queued results, unless they belong to another installation.
    const identity = usableIdentity(folder)
    const isForeign = identity !== undefined && !rootKids.includes(identity.root.kid)
    rmSync(isForeign ? folder : identityPath(folder), { recursive: true, force: true })
  } catch (error) {
    // The probe then fails too, with the command that helps, and readiness shows that.
    if (!isSystemError(error, 'EACCES')) throw error
  }
}

function startThread(task: Task, tokens?: AccessTokens): { worker: Worker; ended: Promise<string> } {
  const tokenPort = tokens && offerTokens(tokens)
  const worker = new Worker(join(import.meta.dirname, './probe-thread.ts'), {
    workerData: { ...task, tokenPort },
    transferList: tokenPort ? [tokenPort] : [],
  })
  let reason = 'it ended unexpectedly'
  worker.on('error', (error) => {
    reason = errorMessage(error)
  })
  return { worker, ended: new Promise((resolve) => worker.once('exit', () => resolve(reason))) }
}

function runProbe(environment: Environment, tokens?: AccessTokens): ProbeRun {
  const { worker, ended } = startThread({ work: 'run', environment }, tokens)
  return {
    ready: new Promise((resolve) => worker.once('message', () => resolve())),
    ended,
    async stop() {
      worker.postMessage('stop')
      const timer = setTimeout(() => void worker.terminate(), stopMsMax)
      await ended
      clearTimeout(timer)
    },
  }
}

function testAccount(environment: Environment, tokens?: AccessTokens): Promise<AccountTest> {
  const { worker, ended } = startThread({ work: 'test', environment }, tokens)
  return Promise.race([
    new Promise<AccountTest>((resolve) => worker.once('message', resolve)),
    ended.then((detail): AccountTest => ({ ok: false, steps: [{ name: 'mailbox', ok: false, detail }] })),
  ]).finally(() => void worker.terminate())
}

async function findProvider(domain: string, dnsServers: readonly string[]): Promise<KnownProvider | null> {
  const records = await createResolver(dnsServers)
    .resolveMx(domain)
    .catch(() => [])
  const [preferred] = records.toSorted((a, b) => a.priority - b.priority)
  const provider = preferred && providerOf(preferred.exchange.toLowerCase())
  const [smtp, imap] = (['submission', 'imap'] as const).map((role) => {
    const { host, port, tls } = provider?.endpoints?.find((one) => one.role === role) ?? {}
    return host && port && tls ? { host, port, tls } : undefined
  })
  return provider && smtp && imap ? { provider: provider.name, smtp, imap } : null
}
