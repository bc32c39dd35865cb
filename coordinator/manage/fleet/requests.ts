import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { ParamsOf, RequestKind } from '../../../common/wire/requests.ts'
import { insertRequest, readRequestability } from '../../store/fleet/requests.ts'
import type { Tx } from '../actor.ts'
import { found } from '../errors.ts'

/** Returns the request's id, or null while the probe works on another of that kind. */
export async function askProbe<K extends RequestKind>(
  { sql, runtime }: Pick<Tx, 'sql' | 'runtime'>,
  probeId: string,
  kind: K,
  params: ParamsOf<K>,
): Promise<string | null> {
  const probe = found(await readRequestability(sql, probeId), 'probe')
  if (!probe.is_connected) throw new MailscoutError('CONFLICT', 'The probe is not connected')
  const id = uuidv7(runtime)
  return (await insertRequest(sql, probeId, { id, kind, params })) ? id : null
}
