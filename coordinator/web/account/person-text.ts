import { inUnicode } from '../../core/text/international-domains.ts'
import type { Person } from './types.ts'

function wayIn({ sign_in, has_second_factor, invitation_expires_at }: Person): string {
  if (sign_in === 'single_sign_on') return 'Single sign-on'
  if (sign_in === 'invited') return invitation_expires_at === null ? 'Invitation expired' : 'Invited'
  return has_second_factor ? 'Password and second factor' : 'Password'
}

export const signInText = (person: Person): string =>
  person.email === null || person.email === person.name
    ? wayIn(person)
    : `${inUnicode(person.email)} · ${wayIn(person)}`
