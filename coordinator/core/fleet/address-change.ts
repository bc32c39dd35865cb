/** A change of the installation's address: what still depends on the old one, and what to do about it. */
import { shellWord } from '../../../common/host/shell.ts'
import type { AddressState } from '../../../common/wire/address-change.ts'

/** What is set at a provider, where Mailscout cannot look. */
export const outsideUses = ['sms_replies', 'single_sign_on'] as const
export type OutsideUse = (typeof outsideUses)[number]

/** `from` and `to` are public URLs. `from` is null if the public URL had been changed beforehand. */
export type AddressChange = {
  id: string
  from: string | null
  to: string
  announced_ms: number
  /** Those that an administrator has said are changed. */
  confirmed: OutsideUse[]
}

export const probeLinkOf = (publicUrl: string): string => `ws${publicUrl.slice('http'.length)}/probe`

/** Null unless it looks like a host with an optional port. */
export const hostHeaderOf = ({
  headers: { host = '' },
}: {
  headers: { host?: string | undefined }
}): string | null => (/^[\w.:[\]-]{1,260}$/.test(host) ? host.toLowerCase() : null)

/**
 * Whether a request with this Host header came to the new address. Proxies may drop the port, so where only
 * the port or the path changes, a header without a port shows nothing.
 */
export function isAtNewAddress(hostHeader: string | null, { from, to }: AddressChange): boolean {
  if (hostHeader === null || !URL.canParse(`https://${hostHeader}`)) return false
  const seen = new URL(`https://${hostHeader}`)
  const wanted = new URL(to)
  if (seen.hostname.replace(/\.$/, '') !== wanted.hostname.replace(/\.$/, '')) return false
  const old = from === null ? null : new URL(from)
  if (old?.hostname !== wanted.hostname) return true
  return seen.port === wanted.port && old.port !== wanted.port && (seen.port !== '' || old.port === '')
}

export type MovingProbe = {
  id: string
  name: string
  connected: boolean
  link_host: string | null
  address: AddressState | null
}

export const probeStates = ['moved', 'trying', 'failing', 'offline', 'left', 'overridden'] as const
export type ProbeState = (typeof probeStates)[number]

export function probeStateOf(probe: MovingProbe, change: AddressChange): ProbeState {
  const told = probe.address?.id === change.id ? probe.address : null
  const isThere = isAtNewAddress(probe.link_host, change)
  if (told?.state === 'learned') return 'moved'
  if (told?.state === 'overridden') return isThere ? 'moved' : 'overridden'
  if (!probe.connected)
    return told?.state === 'leaving' ? 'left' : isThere && told === null ? 'moved' : 'offline'
  return told?.problem ? 'failing' : 'trying'
}

export function probeAdvice(state: ProbeState, probe: MovingProbe, { to }: AddressChange): string {
  const onHost = `set MAILSCOUT_COORDINATORS=${probeLinkOf(to)} on its host`
  const texts: Record<ProbeState, string> = {
    moved: 'It knows the new address.',
    trying: 'It is trying the new address.',
    failing: `It cannot use the new address: ${probe.address?.problem?.replace(/\.$/, '')}. It keeps trying.`,
    offline:
      'It is offline, and learns the new address when it connects. Until then, the old address must ' +
      `lead here. Otherwise ${onHost}.`,
    left:
      'It has gone to a coordinator at the new address, which has another database. Stop this ' +
      'coordinator for good: two must never run side by side.',
    overridden: `Its host's setting has been changed since, and that wins. To move it, ${onHost}.`,
  }
  return texts[state]
}

/** A reporter takes no instructions from the coordinator, so it is changed on its server. */
export function reporterCommand(reportsUrl: string): string {
  const escaped = reportsUrl.replaceAll("'", '%27').replaceAll(/[\\&|]/g, '\\$&')
  return `sed -i ${shellWord(`s|^url=.*|url='${escaped}'|`)} /etc/mailscout/reporter.conf`
}

/** Those that would find no coordinator if the name `from` gave way to `to` now. */
export function strandedProbes(
  probes: readonly MovingProbe[],
  { from, to }: { from: string; to: string },
  change: AddressChange | null,
): MovingProbe[] {
  const announced = change !== null && new URL(change.to).hostname === to ? change.id : null
  return probes.filter(
    ({ link_host, address }) =>
      link_host?.replace(/\.?(:\d+)?$/, '') === from && (announced === null || address?.id !== announced),
  )
}
