import type { Probe } from '../../api/resources.ts'
import { useSession } from '../../state/session.tsx'

export const useLive = (probe: Probe): Probe => useSession().state.probes?.get(probe.id) ?? probe
