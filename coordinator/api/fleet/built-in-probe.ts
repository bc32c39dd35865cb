/** Requests that need the built-in probe, which restarts when its networks are saved. */
import { MailscoutError } from '../../../common/errors.ts'
import { sleep } from '../../../common/runtime.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { readRequestability } from '../../store/fleet/requests.ts'
import type { ApiContext } from '../context.ts'

/** A start ends by itself, if only as a failure. This keeps the wait within the dashboard's three minutes. */
const waitMsMax = 150_000
/** A probe that runs may never get ready, such as when its link is refused. */
const readyMsMax = 18_000
const pollMs = 100

/**
 * Waits while the probe starts, or runs but is not ready. The review ends its old run, which would still
 * refuse a network that was just allowed.
 */
export async function awaitBuiltInProbe(
  { setup: { builtIn }, runtime }: ApiContext,
  isReady: () => Promise<boolean>,
): Promise<void> {
  if (builtIn === undefined) return
  const endMs = runtime.monotonicMs() + waitMsMax
  await builtIn.review()
  let runsSinceMs = runtime.monotonicMs()
  while (runtime.monotonicMs() < Math.min(endMs, runsSinceMs + readyMsMax)) {
    const { state } = builtIn.status
    if (state === 'starting') runsSinceMs = runtime.monotonicMs()
    else if (state !== 'running' || (await isReady())) return
    await sleep(runtime, pollMs)
  }
}

/** False if the probe is retired or has stopped. Throws with the reason if it takes no stored account. */
export async function canBuiltInProbeTest(context: ApiContext): Promise<boolean> {
  const { builtIn } = context.setup
  const refusal = (message: string) => new MailscoutError('CONFLICT', message)
  if (builtIn === undefined)
    throw refusal(
      'Only "mailscout serve" has a built-in probe. Give other probes an account on their own pages',
    )
  if (builtIn.mailVariable !== null)
    throw refusal(
      `The built-in probe's mail is set by ${builtIn.mailVariable}: change it there, or remove that variable`,
    )
  await awaitBuiltInProbe(context, async () => {
    const probe = await readRequestability(context.database.system, builtInProbeId)
    return probe?.is_connected === true
  })
  const { state } = builtIn.status
  if (state === 'starting')
    throw refusal('The built-in probe, which tests the account, is still starting: try again')
  return state !== 'failed' && state !== 'retired'
}
