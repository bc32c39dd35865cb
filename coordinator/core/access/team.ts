/**
 * The operator's own team. Its contacts, schedules and policies use this id instead of a customer id, so
 * row-level security hides them from every customer.
 */
export const teamId = '00000000-0000-7000-8000-000000000005'
export const teamName = 'Our team'

/** The team policy that more than half of these service levels have, which a new level starts with. */
export function usualTeamPolicy(levels: readonly { team_policy_id: string | null }[]): string | null {
  const groups = Map.groupBy(levels, ({ team_policy_id }) => team_policy_id)
  return [...groups].find(([, same]) => same.length > levels.length / 2)?.[0] ?? null
}
