/** How much one customer, or the team, may have. Monitors have a quota instead. */

export const customerLimits = {
  contacts: { max: 1000, what: 'contacts' },
  schedules: { max: 200, what: 'on-call schedules' },
  escalation_policies: { max: 1000, what: 'escalation policies' },
  api_keys: { max: 1000, what: 'API keys' },
  mail_systems: { max: 50_000, what: 'mail systems' },
  system_monitors: { max: 100, what: 'monitors in one mail system' },
  status_pages: { max: 10, what: 'status pages' },
  maintenance_windows: { max: 100, what: 'maintenance windows' },
  /** Each change leaves a version, and alerting reads those of the last day. */
  window_changes: { max: 1000, what: 'new or changed maintenance windows in 24 hours' },
} as const

export type Limited = keyof typeof customerLimits

/** A count beyond its limit. `of`: the id of the customer, or of the mail system. */
export type Excess = { kind: Limited; customer_id: string; of: string; count: number }

/** What was over a limit before may stay there, so that old data and its exports keep working. */
export function grownExcess(before: readonly Excess[], after: readonly Excess[]): Excess | undefined {
  const counts = new Map(before.map(({ kind, of, count }) => [`${kind} ${of}`, count]))
  return after.find(({ kind, of, count }) => count > (counts.get(`${kind} ${of}`) ?? 0))
}

export function excessText({ kind }: Excess): string {
  const { max, what } = customerLimits[kind]
  const remedy = kind === 'window_changes' ? 'try again later' : 'delete one first'
  return `A customer can have ${max} ${what}: ${remedy}`
}
