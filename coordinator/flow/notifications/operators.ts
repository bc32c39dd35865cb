import type { Destination } from '../../core/alerting/inputs.ts'
import type { Transaction } from '../context.ts'

export const operatorsOf = ({ settings }: Pick<Transaction, 'settings'>): Destination[] =>
  settings.operator.map(({ address, destination }) => ({
    recipient: 'operator',
    contact_method_id: null,
    channel: destination.kind,
    address,
  }))
