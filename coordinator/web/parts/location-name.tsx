import { probeHref } from '../links.ts'
import { useSession } from '../state/session.tsx'

/** Leads to the probe's page, for those who may see it. */
export function LocationName({ probeId, name }: { probeId: string; name: string }) {
  const isKnown = useSession().state.probes?.has(probeId)
  return <span class="location-name">{isKnown ? <a href={probeHref(probeId)}>{name}</a> : name}</span>
}
