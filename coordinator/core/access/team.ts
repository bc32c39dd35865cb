/**
 * The operator's own team. Its contacts, schedules and policies belong to no customer, and have this id in
 * the place of one. Row-level security therefore hides them from every customer.
 */
export const teamId = '00000000-0000-7000-8000-000000000005'
export const teamName = 'Our team'
