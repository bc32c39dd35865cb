/** Runs a discovery and waits for it, for an action that needs the result. */
import { ApiError, readProblem } from '../../api/problem.ts'
import type { Discovery } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { browser } from '../../browser.ts'
import type { useSession } from '../../state/session.tsx'

type Api = ReturnType<typeof useSession>['api']

export const pollMs = 500
const waitMsMax = 60_000

export const failure = (detail: string) => new ApiError(readProblem(409, { detail }))

export const readDiscovery = (api: Api, id: string) => api.get(apiUrl('/discoveries/:id', { id }))

export async function readUntil(api: Api, id: string, isReady: (discovery: Discovery) => boolean) {
  const untilMs = browser.wallMs() + waitMsMax
  let discovery = await readDiscovery(api, id)
  while (!isReady(discovery) && browser.wallMs() < untilMs) {
    await new Promise<void>((resolve) => browser.setTimer(pollMs, resolve))
    discovery = await readDiscovery(api, id)
  }
  return discovery
}

export async function discover(
  api: Api,
  request: { subject: string; probe_id?: string },
): Promise<Discovery> {
  // The request waits for the built-in probe, which restarts when its networks are saved.
  const started = await api.sendSlow('POST', '/discoveries', request)
  const discovery = await readUntil(api, started.id, ({ state }) => state !== 'running')
  if (discovery.state !== 'done') throw failure(discovery.failure ?? 'The probe did not answer. Try again')
  return discovery
}
