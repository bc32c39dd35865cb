/**
 * The process of the built-in probe. Unlike a thread, it can be ended while it hangs in a system call, which
 * also frees its folder and its port.
 */

import { rmSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { errorMessage } from '../../common/errors.ts'
import { isSystemError } from '../../common/host/failure.ts'
import { beatMs } from '../../common/host/hangs.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { terminalLogger } from '../../common/terminal-log.ts'
import type { RunningProbe } from '../../probe/app.ts'
import { readProbeConfig } from '../../probe/config.ts'
import { setAsideDamagedIdentity, usableIdentity } from '../../probe/link/damaged-identity.ts'
import { identityPath } from '../../probe/link/identity.ts'
import type { Call, FromProbe, OfProbe } from './probe-calls.ts'
import { configOf } from './probe-environment.ts'

const stopping = new AbortController()
let starting: Promise<RunningProbe> | undefined

const ofProbe: OfProbe = {
  async isEnrolled(environment, { rootX, probeX }) {
    const { dataDir, returnAddress } = readProbeConfig(environment)
    const identity = usableIdentity(dataDir)
    if (identity?.rootX !== rootX || identity.keyPair.x !== probeX) return false
    // An address that the variables set is accepted by enrolling with it.
    return returnAddress === undefined || returnAddress === identity.returnAddress
  },
  async run(task, rootKids) {
    const config = configOf(task)
    if (rootKids !== null) dropIdentity(config.dataDir, rootKids, config.logLevel)
    const logger = terminalLogger('probe', config.logLevel)
    starting = import('../../probe/app.ts').then(({ startProbe }) =>
      startProbe({ config, runtime, logger, signal: stopping.signal }),
    )
    await starting
    // Node would save NODE_COMPILE_CACHE only at a normal exit, but this process is ended by a signal.
    flushCompileCache()
  },
  async stop() {
    stopping.abort(new Error('The probe is stopping'))
    await (await starting)?.stop()
  },
}

const send = (message: FromProbe) => process.send?.(message, () => {})
const fail = (error: unknown) => send({ type: 'fail', reason: errorMessage(error) })
process.on('uncaughtException', fail)
process.on('unhandledRejection', fail)
process.on('message', ({ id, name, args }: Call) =>
  Reflect.apply(ofProbe[name], ofProbe, args).then(
    (value: unknown) => send({ type: 'answer', id, value }),
    (error: unknown) => send({ type: 'answer', id, failure: errorMessage(error) }),
  ),
)
// The coordinator was killed. Everything important is on disk, and its successor needs the folder.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
if (!process.connected) process.exit(1)
// These may reach all processes of a terminal or a service. The coordinator stops this one.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => {})
setInterval(() => send({ type: 'beat' }), beatMs)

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
