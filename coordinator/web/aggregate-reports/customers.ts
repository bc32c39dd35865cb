import type { Me } from '../api/resources.ts'

/** Also counts customers without monitors, because they can have reports. */
export const servesSeveral = ({ me, hasOneCustomer }: { me: Me; hasOneCustomer: boolean }): boolean =>
  me.customer_id === null && !hasOneCustomer
