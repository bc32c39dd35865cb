/** Where a printed link leads. It never invites a sign-in over plain HTTP across the internet. */

import type { CoordinatorConfig } from '../config.ts'
import { exposureOf, isLocal, tunnelTo } from '../core/access/plain-http.ts'
import {
  findingLines,
  type HttpsStatus,
  isServing,
  nextAttemptText,
  problemWords,
} from '../core/https/status.ts'

/** `status` is null if no coordinator has told it. */
export type HttpsNow = { status: HttpsStatus | null; nowMs: number }

/** `notes`: the lines that say how to get to `base`. `trouble`: those about HTTPS, which come first. */
export function signInAddress(
  publicUrl: string,
  { host, port, allowHttpFrom }: CoordinatorConfig,
  https?: HttpsNow,
): { base: string; notes: string[]; trouble: string[] } {
  const tunnel = tunnelTo(host, port)
  const throughTunnel = ['From another computer, open a tunnel first:', tunnel.command]
  const trouble = https === undefined ? [] : troubleOf(publicUrl, https)
  if (https !== undefined && !(https.status && isServing(https.status, https.nowMs)))
    return { base: tunnel.url, notes: throughTunnel, trouble }
  if (isLocal(publicUrl)) return { base: publicUrl, notes: throughTunnel, trouble }
  if (exposureOf(publicUrl) === 'none' || allowHttpFrom.length > 0)
    return { base: publicUrl, notes: [], trouble }
  return {
    base: tunnel.url,
    notes: [
      ...throughTunnel,
      `From a private network, use ${publicUrl} instead. From the internet, it needs HTTPS.`,
    ],
    trouble,
  }
}

function troubleOf(publicUrl: string, { status, nowMs }: HttpsNow): string[] {
  if (status === null) return [`Mailscout is not running as ${publicUrl}. Start it, or restart it.`]
  if (status.problem === null)
    return isServing(status, nowMs) ? [] : [...findingLines(status, nowMs), nextAttemptText(status, nowMs)]
  return [
    ...findingLines(status, nowMs),
    problemWords(status.name, status.problem).remedy,
    nextAttemptText(status, nowMs),
    `After a fix, run "mailscout sign-in": it tries again as soon as the authority's limits allow.`,
  ]
}
