/**
 * The process of the built-in probe, or of one test of a mail account. Unlike a thread, it can be ended while
 * it hangs in a system call, which also frees its folder and its port.
 */

import { rmSync } from 'node:fs'
import { credentialsOf } from '../../common/dialogue/credentials.ts'
import { errorMessage } from '../../common/errors.ts'
import { isSystemError } from '../../common/host/failure.ts'
import { beatMs } from '../../common/host/hangs.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { terminalLogger } from '../../common/terminal-log.ts'
import { isReturnAddress } from '../../common/wire/abilities.ts'
import type { AccountTest } from '../../coordinator/process/built-in/host.ts'
import type { RunningProbe } from '../../probe/app.ts'
import { type ProbeConfig, readProbeConfig } from '../../probe/config.ts'
import { setAsideDamagedIdentity, usableIdentity } from '../../probe/link/damaged-identity.ts'
import { identityPath } from '../../probe/link/identity.ts'
import { Calls, type Message } from './calls.ts'
import type { OfCoordinator, OfProbe, Task } from './probe-calls.ts'

const stopping = new AbortController()
let starting: Promise<RunningProbe> | undefined

const ofProbe: OfProbe = {
  async isEnrolled(environment, { rootX, probeX }) {
    const { dataDir, returnAddress } = readProbeConfig(environment)
    const identity = usableIdentity(dataDir)
    if (identity?.rootX !== rootX || identity.keyPair.x !== probeX) return false
    return returnAddress === (isReturnAddress(identity.returnAddress) ? identity.returnAddress : undefined)
  },
  async run(task, rootKids) {
    const config = configOf(task)
    if (rootKids !== null) dropIdentity(config.dataDir, rootKids, config.logLevel)
    const logger = terminalLogger('probe', config.logLevel)
    starting = import('../../probe/app.ts').then(({ startProbe }) =>
      startProbe({ config, runtime, logger, signal: stopping.signal }),
    )
    await starting
  },
  async stop() {
    stopping.abort(new Error('The probe is stopping'))
    await (await starting)?.stop()
  },
  async testAccount(task) {
    const { tryMail } = await import('../../probe/mail/trial/try-mail.ts')
    const config = configOf(task)
    const login = config.relay?.login
    // A permission that was granted since the last test is only in a new token.
    if (task.hasTokens) tokens.forget()
    const credentials = async () =>
      login && credentialsOf(login, login.password ?? (await tokens.current()).text)
    // An account with both servers has no other steps.
    return (await tryMail(config, { runtime, credentials, signal: stopping.signal })) as AccountTest
  },
}

const coordinator = new Calls<OfCoordinator>(ofProbe, (message) => process.send?.(message, () => {}))

const tokens: AccessTokens = {
  async current() {
    const { text, renewInMs } = await coordinator.call('token')
    return { text, renewAtMs: runtime.monotonicMs() + renewInMs }
  },
  forget: () => void coordinator.call('forgetToken'),
}

const fail = (error: unknown) => void coordinator.call('fail', errorMessage(error))
process.on('uncaughtException', fail)
process.on('unhandledRejection', fail)
process.on('message', (message: Message) => void coordinator.receive(message))
// The coordinator was killed. Everything important is on disk, and its successor needs the folder.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
if (!process.connected) process.exit(1)
// These may reach all processes of a terminal or a service. The coordinator stops this one.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => {})
setInterval(() => void coordinator.call('beat'), beatMs)

function configOf({ environment, hasTokens }: Task): ProbeConfig {
  const given = readProbeConfig(environment)
  if (!hasTokens || given.inbox?.kind !== 'imap' || given.relay === undefined) return given
  const { password: _, readPassword: __, ...inbox } = given.inbox
  const relay = { ...given.relay, login: { user: inbox.user, oauth: tokens } }
  return { ...given, inbox: { ...inbox, oauth: tokens }, relay }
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
