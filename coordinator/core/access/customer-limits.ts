/** Resource limits for each customer and for the team. Monitors have a quota instead. */

export const customerLimits = {
  contacts: { max: 1000, what: 'contacts' },
  schedules: { max: 200, what: 'on-call schedules' },
  escalation_policies: { max: 1000, what: 'escalation policies' },
  api_keys: { max: 1000, what: 'API keys' },
  accounts: { max: 1000, what: 'people with a password or invitation' },
  mail_systems: { max: 50_000, what: 'mail systems' },
  system_monitors: { max: 100, what: 'monitors in one mail system' },
  status_pages: { max: 10, what: 'status pages' },
  reporters: { max: 200, what: 'reporters' },
  maintenance_windows: { max: 100, what: 'maintenance windows' },
  /** Each change stores a version, and alerting reads all versions of the last day. */
  window_changes: { max: 1000, what: 'new or changed maintenance windows in 24 hours' },
} as const

export type Limited = keyof typeof customerLimits

/** A count that exceeds its limit. `of` is the id of the customer or mail system. */
export type Excess = { kind: Limited; customer_id: string; of: string; count: number }

/** Finds an excess that has grown. Existing ones are tolerated, so old data and its exports keep working. */
export function grownExcess(before: readonly Excess[], after: readonly Excess[]): Excess | undefined {
  const counts = new Map(before.map(({ kind, of, count }) => [`${kind} ${of}`, count]))
  return after.find(({ kind, of, count }) => count > (counts.get(`${kind} ${of}`) ?? 0))
}

export function excessText({ kind }: Excess): string {
  const { max, what } = customerLimits[kind]
  const remedy = kind === 'window_changes' ? 'try again later' : 'delete one first'
  return `A customer can have ${max} ${what}: ${remedy}`
}
