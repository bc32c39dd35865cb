import { apiUrl } from '../api/routes.ts'
import type { Session } from '../state/session.tsx'

/** Read when a form is saved, because the user may have added some meanwhile. */
export async function loadRecipients({ api, unusableChannels }: Session, customer_id: string) {
  const [contacts, schedules] = await Promise.all([
    api.list(apiUrl('/contacts', { customer_id }), Number.POSITIVE_INFINITY),
    api.list(apiUrl('/schedules', { customer_id }), Number.POSITIVE_INFINITY),
  ])
  return { contacts: contacts.items, schedules: schedules.items, unusable: unusableChannels }
}
