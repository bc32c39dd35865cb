/** Records what attempts show about the SMS gateways. `gatewayStatus` draws the conclusion. */
import type { Outlets, Sent } from '../../channels/channel.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { blameOf } from '../../core/notifications/sms/blame.ts'
import { type GatewayEvidence, isConsole, isGatewaysFault } from '../../core/notifications/sms/delivery.ts'
import type { Sql } from '../../store/db/connection.ts'
import {
  type KnownGateway,
  noteAcceptance,
  noteFailure,
  readFailures,
  readGatewayEvidence,
} from '../../store/notifications/gateway-states.ts'

/** Those that can reach a phone. */
export const knownGateways = (gateways: readonly Gateway[]): KnownGateway[] =>
  gateways
    .filter((gateway) => !isConsole(gateway))
    .map(({ name, kind, fingerprint }) => ({ name, kind, fingerprint: fingerprint?.() ?? name }))

export const readGateways = (sql: Sql, settings: Pick<Outlets, 'gateways'>): Promise<GatewayEvidence[]> =>
  readGatewayEvidence(sql, knownGateways(settings.gateways))

type Message = { address: string; is: 'operators_test' | 'test' | 'first_attempt' | 'retry' }

/** `carrier`: the fingerprint of the gateway that has the message, or may have it. */
type Conclusion = { carrier: string | null; blamesDestination: boolean }

/** Call it outside a transaction, because concurrent messages share these rows. */
export async function recordAttempts(
  sql: Sql,
  { attempts, gateways = [] }: Sent,
  { address, is }: Message,
): Promise<Conclusion> {
  if (attempts === undefined) return { carrier: null, blamesDestination: true }
  const known = knownGateways(gateways)
  const isTest = is === 'operators_test' || is === 'test'
  let carrier: string | null = null
  let blamesDestination = false
  for (const attempt of attempts) {
    const { outcome, error: said = outcome } = attempt
    const fingerprint = known.find(({ name }) => name === attempt.gateway)?.fingerprint ?? null
    carrier = outcome === 'refused' || outcome === 'unavailable' ? null : fingerprint
    if (fingerprint === null) continue
    if (outcome === 'accepted') await noteAcceptance(sql, fingerprint)
    const blame = blameOf(attempt, is === 'operators_test')
    if (blame === 'number') blamesDestination = true
    if (blame === null || blame === 'number') continue
    // The retries for dead numbers would otherwise undo every acceptance.
    if (blame !== 'unclear' || is !== 'retry')
      await noteFailure(sql, fingerprint, { blame, said, address, isTest })
    if (blame !== 'unclear') continue
    const failures = await readFailures(sql, fingerprint)
    if (failures === null || !isGatewaysFault(failures)) blamesDestination = true
  }
  return { carrier, blamesDestination }
}
