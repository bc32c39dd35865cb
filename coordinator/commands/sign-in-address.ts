/** Where a printed link leads. It never invites a sign-in over plain HTTP across the internet. */

import type { CoordinatorConfig } from '../config.ts'
import { exposureOf, isLocal, tunnelTo } from '../core/access/plain-http.ts'

/** `notes`: the lines that say how to get to `base`. */
export function signInAddress(
  publicUrl: string,
  { host, port, allowHttpFrom }: CoordinatorConfig,
): { base: string; notes: string[] } {
  const tunnel = tunnelTo(host, port)
  const throughTunnel = ['From another computer, open a tunnel first:', tunnel.command]
  if (isLocal(publicUrl)) return { base: publicUrl, notes: throughTunnel }
  if (exposureOf(publicUrl) === 'none' || allowHttpFrom.length > 0) return { base: publicUrl, notes: [] }
  return {
    base: tunnel.url,
    notes: [
      ...throughTunnel,
      `From a private network, use ${publicUrl} instead. From the internet, it needs HTTPS.`,
    ],
  }
}
