/** Invitations and passwords. The caller hashes a password first, so that no transaction waits for that. */
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import type { NewPerson } from '../../contract/access/people.ts'
import {
  type AccountRow,
  accountsWithEmail,
  findInvitedAccount,
  insertAccount,
  lockAccount,
  setInvitation,
  updateAccount,
} from '../../store/access/accounts.ts'
import { findPerson, type PersonRow, putPersonKey } from '../../store/access/people.ts'
import { deleteSessionsOfKey } from '../../store/access/sessions.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'
import { hashKey, makeApiKey, ownerOfNewKey } from './api-keys.ts'
import { requireCustomer } from './known-customer.ts'
import { withinLimits } from './limits.ts'
import { actorOf, linkContact, lockedPerson } from './people.ts'
import { clearSecondFactor, takeCode } from './second-factor.ts'
import { makeLinkToken } from './sign-in-links.ts'

const invitationS = 7 * 86_400

/** `token` is not stored, and cannot be shown again. */
export type Invited = { person: PersonRow; token: string }

async function createAccount(tx: Tx, actor: Actor, input: Static<typeof NewPerson>): Promise<string> {
  const { scope, name, email, contact_id = null } = input
  const customer_id = ownerOfNewKey(actor, input)
  if (customer_id !== null) await requireCustomer(tx.sql, customer_id)
  const { id, secret_hash } = makeApiKey(tx.runtime)
  await putPersonKey(tx.sql, { id, subject: `account:${id}`, scope, customer_id, name, secret_hash })
  const insert = () => insertAccount(tx.sql, { id, customer_id, email })
  if (!(await (customer_id === null ? insert() : withinLimits(tx, { customer_id }, ['accounts'], insert))))
    throw fieldError('email', 'belongs to somebody in the list: create a new link for them', 'CONFLICT')
  await linkContact(tx, { id, customer_id }, contact_id)
  await audit(tx, actor, 'person.create', { id, customer_id }, { name, email, scope, contact_id })
  return id
}

export const invitePerson = async (tx: Tx, actor: Actor, input: Static<typeof NewPerson>): Promise<Invited> =>
  await issueInvitation(tx, actor, { id: await createAccount(tx, actor, input) })

/** An earlier link stops working. The password and second factor stay valid until this one is used. */
export async function issueInvitation(tx: Tx, actor: Actor, { id }: ById): Promise<Invited> {
  const before = await lockedPerson(tx, actor, id)
  if (before.sign_in === 'single_sign_on')
    throw new MailscoutError('CONFLICT', 'This person uses single sign-on, and has no password here')
  if (id === actor.key_id) throw new MailscoutError('CONFLICT', 'Change your own password under Your account')
  const token = makeLinkToken(tx.runtime)
  await setInvitation(tx.sql, id, { hash: hashKey(token), by: actor.key_id, lastsS: invitationS })
  await audit(tx, actor, 'person.invite', before)
  return { person: found(await findPerson(tx.sql, actor.customer_id, id), 'person'), token }
}

export async function invitedAccount(sql: Sql, token: string): Promise<AccountRow> {
  const account = await findInvitedAccount(sql, hashKey(token))
  if (account !== undefined) return account
  throw new MailscoutError(
    'UNAUTHENTICATED',
    'This link has been used or has expired. Ask an administrator for a new one',
  )
}

export async function acceptInvitation(tx: Tx, token: string, passwordHash: string): Promise<AccountRow> {
  const account = await readLocked(
    () => invitedAccount(tx.sql, token),
    ({ id }) => lockAccount(tx.sql, id),
  )
  await clearSecondFactor(tx, account)
  return await setPassword(tx, account, passwordHash)
}

/** After a link from the host: creates an operator's account, or resets the one with this address. */
export async function claimAccount(
  tx: Tx,
  actor: Actor,
  { email, name = email }: { email: string; name?: string },
  passwordHash: string,
): Promise<AccountRow> {
  const known = (await accountsWithEmail(tx.sql, email)).find(({ customer_id }) => customer_id === null)
  const id = known?.id ?? (await createAccount(tx, actor, { scope: 'operator', email, name }))
  const account = found(await lockAccount(tx.sql, id), 'person')
  if (known !== undefined) await audit(tx, actor, 'person.reset', account)
  await clearSecondFactor(tx, account)
  return await setPassword(tx, account, passwordHash)
}

/** Ends all sessions except `keptSessionId`, and cancels an open link. */
export async function setPassword(
  tx: Tx,
  account: AccountRow,
  password_hash: string,
  keptSessionId?: string,
): Promise<AccountRow> {
  const change = { password_hash, password_version: account.password_version + 1, invitation_hash: null }
  await updateAccount(tx.sql, account.id, change)
  await deleteSessionsOfKey(tx.sql, account.id, { except: keptSessionId })
  await audit(tx, actorOf(account), 'person.set_password', account)
  return { ...account, ...change }
}

export const wrongPassword = () =>
  new MailscoutError('UNAUTHENTICATED', 'The e-mail address or the password is wrong')

/** Locks an account whose password was just verified, and throws if that has changed since. */
export async function lockVerified({ sql }: Tx, { id, password_version }: AccountRow): Promise<AccountRow> {
  const account = await lockAccount(sql, id)
  if (account?.password_version !== password_version) throw wrongPassword()
  return account
}

/** Completes a sign-in after the right password. */
export async function admitAccount(tx: Tx, verified: AccountRow, code: string): Promise<AccountRow> {
  const account = await lockVerified(tx, verified)
  if (account.totp_secret_id !== null && !(await takeCode(tx, account, account.totp_secret_id, code)))
    throw new MailscoutError(
      'SECOND_FACTOR_REQUIRED',
      code === ''
        ? 'Enter the code from your authenticator app'
        : 'This code is wrong or has been used: try the next one',
    )
  await audit(tx, actorOf(account), 'person.sign_in', account)
  return account
}
