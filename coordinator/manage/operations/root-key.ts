/** The database's part in replacing the root key. */
import { MailscoutError } from '../../../common/errors.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { awaitResponders } from '../../flow/monitors/restart.ts'
import { setStatementTimeout } from '../../store/db/connection.ts'
import {
  decertifyProbes,
  isCoordinatorRunning,
  lockRootKeys,
  readRootKeyRecord,
  saveRootKey,
} from '../../store/operations/root-keys.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { newToken } from '../fleet/probes.ts'

export type Replacement = {
  /** For each probe but the built-in one, which enrolls by itself. */
  tokens: { name: string; token: string }[]
  roundTrips: number
}

export const stillRunning = (): MailscoutError =>
  new MailscoutError(
    'CONFLICT',
    'Mailscout is running, and nothing was changed. Stop every coordinator, wait 10 seconds if one was ' +
      'killed, and run this command again.',
  )

/** `tx.keys` is the new key. `formerKid` is null if the old one is lost. Throws CONFLICT. */
export async function replaceRootKey(tx: Tx, actor: Actor, formerKid: string | null): Promise<Replacement> {
  const { sql, keys } = tx
  // This changes every round trip.
  await setStatementTimeout(sql, 0)
  await lockRootKeys(sql)
  if (await isCoordinatorRunning(sql)) throw stillRunning()
  const { certifying } = await readRootKeyRecord(sql)
  await saveRootKey(sql, keys.rootKid, formerKid === null ? certifying : [formerKid, ...certifying])
  const tokens = []
  for (const { id, name } of await decertifyProbes(sql)) {
    const { token } = await newToken(tx, id)
    if (id !== builtInProbeId) tokens.push({ name, token })
  }
  const roundTrips = await awaitResponders(tx, keys.rootX)
  await audit(tx, actor, 'root_key.replace', { id: keys.rootKid }, { root_key: keys.rootX })
  return { tokens, roundTrips }
}
