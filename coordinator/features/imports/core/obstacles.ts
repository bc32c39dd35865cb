/** What would keep the monitors of an import from working. Each cause is named once, for all rows. */
import { sendsMail } from '../../../../common/monitor-types/kinds.ts'
import { type FleetProbe, whyNoMessages } from '../../../core/monitors/discovery/fleet.ts'
import { several } from '../../../core/text/numbers.ts'
import type { Planned, RowOutcome } from './rows.ts'

export const obstacleCodes = [
  'no_probe',
  'no_mail_account',
  'no_forward_mailbox',
  'port_25_blocked',
  'no_alerts',
  'sms_gateway',
] as const
export type Obstacle = { code: (typeof obstacleCodes)[number]; monitors: number; text: string }
/** `gatewayNote`: set while an SMS gateway is untested or failing. */
export type Abilities = {
  fleet: readonly FleetProbe[]
  hasForwardMailbox: boolean
  gatewayNote?: string | undefined
}

function causeOf(monitor: Planned, { fleet, hasForwardMailbox }: Abilities): Obstacle['code'] | undefined {
  const { port, dns_only } = monitor.target
  if (fleet.length === 0) return 'no_probe'
  if (sendsMail(monitor.kind) && whyNoMessages(fleet) !== undefined) return 'no_mail_account'
  if (monitor.kind === 'forward' && !hasForwardMailbox) return 'no_forward_mailbox'
  const isBlocked = port === 25 && !dns_only && fleet.every(({ port_25_blocked }) => port_25_blocked)
  return isBlocked ? 'port_25_blocked' : undefined
}

const texts: Record<Obstacle['code'], (monitors: string, abilities: Abilities) => string> = {
  no_probe: (monitors) => `There is no probe, so ${monitors} cannot be tested. Add a probe.`,
  no_mail_account: (monitors) =>
    `No probe can send test messages, so ${monitors} cannot be tested. Set up an account for test messages.`,
  no_forward_mailbox: (monitors) =>
    `There is no mailbox to forward to, so ${monitors} cannot be tested. Set up the forward mailbox.`,
  port_25_blocked: (monitors) =>
    `Port 25 seems to be blocked for every probe, so ${monitors} cannot reach a server. Add a probe ` +
    'elsewhere, or remove the host from those rows.',
  no_alerts: (monitors) =>
    `Nobody is alerted about ${monitors}. Add a contact to those rows, or give the service level a ` +
    'team policy.',
  sms_gateway: (_, { gatewayNote = '' }) => gatewayNote,
}

export function obstaclesOf(outcomes: readonly RowOutcome[], abilities: Abilities): Obstacle[] {
  const causes = outcomes.flatMap(({ details = [], alerts_nobody }) =>
    details.flatMap(({ monitor, coverage }) =>
      monitor === undefined
        ? []
        : [
            causeOf(monitor, abilities),
            alerts_nobody && 'no_alerts',
            abilities.gatewayNote && coverage?.uses_sms && 'sms_gateway',
          ],
    ),
  )
  const unalerted = new Set(outcomes.flatMap(({ unalerted_ids = [] }) => unalerted_ids))
  causes.push(...Array.from(unalerted, () => 'no_alerts'))
  return obstacleCodes.flatMap((code) => {
    const monitors = causes.filter((cause) => cause === code).length
    return monitors === 0
      ? []
      : { code, monitors, text: texts[code](several(monitors, 'monitor'), abilities) }
  })
}
