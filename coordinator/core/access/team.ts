/**
 * The operator's own team. Its contacts, schedules and policies use this id instead of a customer id, so
 * row-level security hides them from every customer.
 */
export const teamId = '00000000-0000-7000-8000-000000000005'
export const teamName = 'Our team'
