import { isDomain } from '../../../common/mail/headers.ts'
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import { doctorServersMax, serversOf } from '../../../common/wire/doctor.ts'
import { peersOf } from '../../core/fleet/peers.ts'
import { isPublic, observedAddresses, recordAddresses } from '../../core/fleet/probe-addresses.ts'
import { readFleet } from '../../store/fleet/peers.ts'
import {
  findReachingProbe,
  listMonitoredServers,
  listSubmissionHosts,
} from '../../store/fleet/probe-checks.ts'
import { findProbe } from '../../store/fleet/probes.ts'
import type { ById, Tx } from '../actor.ts'
import { found } from '../errors.ts'
import { askProbe } from './requests.ts'

/** Has the probe run its doctor, and another probe try its inbox. Checks that are running go on instead. */
export async function startChecks(tx: Tx, { id }: ById): Promise<void> {
  const { sql, settings } = tx
  const probe = found(await findProbe(sql, id), 'probe')
  const { return_address: address, health } = probe
  // Servers of both kinds, because a peer's own firewall would look like a blocked port.
  const ours = serversOf([...settings.references, ...peersOf(id, await readFleet(sql))])
  const monitored = await listMonitoredServers(sql, doctorServersMax / 2)
  const servers = [...ours.slice(0, doctorServersMax / 2), ...monitored]
  const addresses = recordAddresses(observedAddresses(probe)).filter(isPublic)
  const hosts = (await listSubmissionHosts(sql, id, doctorServersMax / 2)).filter(isDomain)
  const submission = hosts.length > 0 && { submission_hosts: hosts }
  const request = await askProbe(tx, id, 'doctor', { servers, addresses, ...submission })
  if (request === null || address === null || !isReturnAddress(address)) return
  if (health?.inbox_source?.kind !== 'listener') return
  const other = await findReachingProbe(sql, id)
  if (other !== undefined) await askProbe(tx, other, 'reach', { address })
}
