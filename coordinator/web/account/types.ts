import type { Static } from 'typebox'
import type * as account from '../../contract/access/account.ts'
import type * as people from '../../contract/access/people.ts'

export type Account = Static<typeof account.Account>
export type Enrolment = Static<typeof account.Enrolment>
export type Invitee = Static<typeof account.Invitee>
export type RecoveryCodes = Static<typeof account.RecoveryCodes>
export type Sessions = Static<typeof account.Sessions>
export type InvitedPerson = Static<typeof people.InvitedPerson>
export type Person = Static<typeof people.Person>
export type RemovalPreview = Static<typeof people.RemovalPreview>
export type Removed = Static<typeof people.Removed>
