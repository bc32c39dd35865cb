import { noteCapped } from '../../store/fleet/relay-caps.ts'
import type { AdmittedResult } from '../../store/history/compact-form.ts'
import type { DatabaseContext } from '../context.ts'

export async function noteRelayCaps(
  context: DatabaseContext,
  probeId: string,
  results: readonly AdmittedResult[],
): Promise<void> {
  const [capped] = results.flatMap(({ outcome, detail, customer_id }) => {
    const per_hour = outcome === 'not_run' ? detail.relay_per_hour : undefined
    return per_hour === undefined ? [] : { customer_id, per_hour }
  })
  if (capped !== undefined) await noteCapped(context.database.system, probeId, capped)
}
