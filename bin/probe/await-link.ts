/**
 * Waits until a newly started probe has connected. Being ready does not show that, because a probe also works
 * offline. Each session brings a new manifest, so a stored one proves the link, the signatures and the store.
 */
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout } from 'node:timers/promises'

const waitMsMax = 60_000

export async function awaitLink(dataDir: string, sinceMs: number): Promise<boolean> {
  const deadlineMs = performance.now() + waitMsMax
  while (performance.now() < deadlineMs) {
    await setTimeout(500)
    if (manifestAcceptedMs(dataDir) >= sinceMs) return true
  }
  return false
}

function manifestAcceptedMs(dataDir: string): number {
  try {
    using store = new DatabaseSync(join(dataDir, 'probe.sqlite'), { readOnly: true })
    return Number(store.prepare('SELECT accepted_ms FROM order_manifest').get()?.accepted_ms ?? 0)
  } catch {
    // The probe has not created it yet.
    return 0
  }
}
