/** The monitors that a row gets without naming them. */
import { type MailKind, sendsMail } from '../../../../common/monitor-types/kinds.ts'
import { nameOf } from '../../../core/monitors/discovery/services.ts'
import { recommendedTest } from '../../../core/monitors/discovery/stacks.ts'
import type { RowMonitor, RowRequest } from './rows.ts'

type Delivery = Extract<MailKind, 'forward' | 'roundtrip'>

/** Nobody is asked during an import, and a forward lasts wherever the greetings cannot tell. */
export const recommendedFor = ({ stack }: Pick<RowRequest, 'stack'>): Delivery =>
  stack ? recommendedTest(stack) : 'forward'

export const deliveryMonitor = (kind: Delivery, address: string): RowMonitor => ({
  name: nameOf(kind === 'forward' ? 'Forward' : 'Round trip', address.slice(address.lastIndexOf('@') + 1)),
  kind,
  target: { address },
})

export function withDeliveryTest(request: RowRequest): RowMonitor[] {
  const { monitors, domain, delivery_test = 'none' } = request
  if (domain === undefined || delivery_test === 'none' || monitors.some(({ kind }) => sendsMail(kind)))
    return monitors
  const kind = delivery_test === 'recommended' ? recommendedFor(request) : delivery_test
  return [...monitors, deliveryMonitor(kind, `scout@${domain}`)]
}

/** For a row that names its server, which another check contacts already. */
export const recordsMonitor = (domain: string): RowMonitor => ({
  name: nameOf('DNS of', domain),
  kind: 'smtp',
  target: { domain, dns_only: true },
})
