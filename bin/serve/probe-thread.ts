/**
 * The thread of the built-in probe, or of one test of a mail account. An unexpected error ends only the
 * thread, and a busy coordinator does not distort the times that the probe measures.
 */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import type { Environment } from '../../common/config.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { terminalLogger } from '../../common/terminal-log.ts'
import { type ProbeConfig, readProbeConfig } from '../../probe/config.ts'
import { tokensFrom } from './token-port.ts'

export type Task = { work: 'run' | 'test'; environment: Environment }

const { work, environment, tokenPort } = workerData as Task & { tokenPort?: MessagePort }
const tokens = tokenPort && tokensFrom(tokenPort)
const config = withTokens(readProbeConfig(environment), tokens)

if (work === 'test') {
  const { tryAccount } = await import('../../probe/relay/try-account.ts')
  parentPort?.postMessage(await tryAccount(config, runtime, tokens))
} else {
  const { startProbe } = await import('../../probe/app.ts')
  const logger = terminalLogger('probe', config.logLevel)
  const stopping = new AbortController()
  const starting = startProbe({ config, runtime, logger, signal: stopping.signal })
  parentPort?.once('message', async () => {
    stopping.abort(new Error('The probe is stopping'))
    await (await starting).stop()
    // In a thread, this ends only the thread.
    process.exit(0)
  })
  await starting
  parentPort?.postMessage('ready')
}

function withTokens(given: ProbeConfig, oauth: AccessTokens | undefined): ProbeConfig {
  if (oauth === undefined || given.inbox?.kind !== 'imap' || given.relay === undefined) return given
  const { password: _, ...inbox } = given.inbox
  const relay = { ...given.relay, login: { user: inbox.user, oauth } }
  return { ...given, inbox: { ...inbox, oauth }, relay }
}
