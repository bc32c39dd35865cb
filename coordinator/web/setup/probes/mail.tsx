import type { Probe } from '../../api/resources.ts'
import { DnsRecords } from './dns-records.tsx'

type Props = {
  probe: Probe
  recommended?: 'inbox' | 'relay' | undefined
  suggestedDomain?: string | undefined
}

export function MailPanel({ probe }: Props) {
  const ownDomain = probe.abilities?.relay ? undefined : probe.return_address?.split('@')[1]
  return ownDomain ? <DnsRecords probeId={probe.id} domain={ownDomain} /> : null
}
