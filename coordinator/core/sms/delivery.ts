/** Whether this installation can send SMS, based on its settings and on past attempts. */

export type GatewayName = { name: string; kind: string }
/** A test SMS to the operator's phone. `arrived` is null until somebody confirms or denies it. */
export type OperatorSmsTest = {
  created_ms: number
  attempts: readonly { gateway: string; outcome: string; said: string | null }[]
  arrived: boolean | null
}
/** Notifications that no gateway has accepted for minutes. */
export type StuckNotifications = { count: number; since_ms: number; error: string }

export type GatewayStatus =
  | { status: 'untested' }
  | { status: 'proven' | 'unanswered' | 'lost'; at_ms: number }
  | { status: 'refusing'; at_ms: number; said: string }

/** Based on the newest test that tried this gateway. */
export function gatewayStatus(name: string, tests: readonly OperatorSmsTest[]): GatewayStatus {
  for (const { created_ms: at_ms, attempts, arrived } of tests) {
    const attempt = attempts.find(({ gateway }) => gateway === name)
    if (attempt === undefined) continue
    if (attempt.outcome === 'refused' || attempt.outcome === 'unavailable')
      return { status: 'refusing', at_ms, said: attempt.said ?? attempt.outcome }
    return { status: arrived === null ? 'unanswered' : arrived ? 'proven' : 'lost', at_ms }
  }
  return { status: 'untested' }
}

/**
 * `terminal`: messages are only printed, but somebody is watching, as in the demo. `console`: they are
 * printed, and perhaps nobody sees them.
 */
export type SmsDelivery = 'gateway' | 'terminal' | 'console' | 'failing'

export const isConsole = ({ kind }: GatewayName): boolean => kind === 'console'

export function smsDelivery(
  { gateways, isDemo }: { gateways: readonly GatewayName[]; isDemo: boolean },
  tests: readonly OperatorSmsTest[],
  stuck: StuckNotifications | null,
): SmsDelivery {
  const real = gateways.filter((gateway) => !isConsole(gateway))
  if (real.length === 0) return isDemo ? 'terminal' : 'console'
  const fails = ({ name }: GatewayName) => ['refusing', 'lost'].includes(gatewayStatus(name, tests).status)
  return stuck !== null || real.every(fails) ? 'failing' : 'gateway'
}
