/** TOTP (RFC 6238) and recovery codes. The caller has locked the account, so that each code works once. */
import { Secret, TOTP } from 'otpauth'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import { type AccountRow, updateAccount } from '../../store/access/accounts.ts'
import { readSignInRules } from '../../store/access/sign-in-rules.ts'
import { deleteSecrets, findSecret, insertSecret } from '../../store/monitors/secrets.ts'
import { audit, type Tx } from '../actor.ts'
import { fieldError } from '../errors.ts'
import { hashKey } from './api-keys.ts'
import { actorOf } from './people.ts'
import { requireOwner } from './team.ts'

const recoveryCodeCount = 10
/** 80 bits cannot be guessed, so the codes need no slow hash. */
const recoveryCodeBytes = 10

const ownerOf = (account: AccountRow): string => account.customer_id ?? teamId
const randomBase32 = ({ runtime }: Tx, bytes: number): string =>
  Secret.fromHex(Buffer.from(runtime.randomBytes(bytes)).toString('hex')).base32
const dropSecrets = (tx: Tx, account: AccountRow, ids: (string | null)[]) =>
  deleteSecrets(
    tx.sql,
    ownerOf(account),
    ids.filter((id) => id !== null),
  )

/** An existing second factor stays in force until the new one is confirmed. */
export async function beginEnrolment(tx: Tx, account: AccountRow): Promise<{ secret: string; uri: string }> {
  const name = { customer_id: ownerOf(account), id: uuidv7(tx.runtime) }
  const secret = randomBase32(tx, 20)
  await requireOwner(tx.sql, name.customer_id)
  await dropSecrets(tx, account, [account.pending_secret_id])
  await insertSecret(tx.sql, tx.secretKeys().encrypt(name, secret))
  await updateAccount(tx.sql, account.id, { pending_secret_id: name.id })
  return { secret, uri: new TOTP({ issuer: 'Mailscout', label: account.email, secret }).toString() }
}

/** Returns the recovery codes. */
export async function confirmEnrolment(tx: Tx, account: AccountRow, code: string): Promise<string[]> {
  const { pending_secret_id } = account
  if (pending_secret_id === null)
    throw new MailscoutError('CONFLICT', 'No second factor is being set up: start again')
  const totp_step = await stepOf(tx, account, pending_secret_id, code)
  if (totp_step === null) throw fieldError('code', "is wrong: try the next one, and check your phone's clock")
  const codes = Array.from({ length: recoveryCodeCount }, () =>
    randomBase32(tx, recoveryCodeBytes).toLowerCase(),
  )
  await dropSecrets(tx, account, [account.totp_secret_id])
  await updateAccount(tx.sql, account.id, {
    totp_secret_id: pending_secret_id,
    pending_secret_id: null,
    totp_step,
    recovery_hashes: codes.map((one) => hashRecoveryCode(account, one)),
  })
  await audit(tx, actorOf(account), 'person.add_second_factor', account)
  return codes.map((one) => one.replace(/.{4}(?=.)/g, '$&-'))
}

export async function switchOffSecondFactor(tx: Tx, account: AccountRow): Promise<void> {
  if ((await readSignInRules(tx.sql)).require_second_factor)
    throw new MailscoutError('CONFLICT', 'A second factor is required here, so it can only be replaced')
  await clearSecondFactor(tx, account)
}

export async function clearSecondFactor(tx: Tx, account: AccountRow): Promise<void> {
  await dropSecrets(tx, account, [account.totp_secret_id, account.pending_secret_id])
  await updateAccount(tx.sql, account.id, {
    totp_secret_id: null,
    pending_secret_id: null,
    recovery_hashes: [],
  })
  if (account.totp_secret_id !== null)
    await audit(tx, actorOf(account), 'person.remove_second_factor', account)
}

/** A secret is encrypted for its owner, so it must be encrypted again when the account gets another. */
export async function moveSecondFactor(tx: Tx, account: AccountRow, customer_id: string): Promise<void> {
  const { totp_secret_id: id, pending_secret_id } = account
  const stored = id === null ? undefined : await findSecret(tx.sql, { customer_id: ownerOf(account), id })
  const name = { customer_id, id: uuidv7(tx.runtime) }
  const keys = tx.secretKeys()
  if (stored) await insertSecret(tx.sql, keys.encrypt(name, keys.decrypt(stored)))
  await updateAccount(tx.sql, account.id, { totp_secret_id: stored ? name.id : id, pending_secret_id: null })
  await dropSecrets(tx, account, [id, pending_secret_id])
}

/** Uses up a code from the app or a recovery code. False if it is neither, or was used before. */
export async function takeCode(
  tx: Tx,
  account: AccountRow,
  secretId: string,
  code: string,
): Promise<boolean> {
  const recovery_hashes = account.recovery_hashes.filter((hash) => hash !== hashRecoveryCode(account, code))
  if (recovery_hashes.length < account.recovery_hashes.length) {
    await updateAccount(tx.sql, account.id, { recovery_hashes })
    await audit(tx, actorOf(account), 'person.use_recovery_code', account)
    return true
  }
  const totp_step = await stepOf(tx, account, secretId, code)
  // RFC 6238 §5.2.
  if (totp_step === null || totp_step <= account.totp_step) return false
  await updateAccount(tx.sql, account.id, { totp_step })
  return true
}

/** Base32 has no 0 or 1, so on paper they were misread letters. */
const hashRecoveryCode = ({ id }: AccountRow, code: string): string =>
  hashKey(`${id} ${code.replaceAll('0', 'o').replaceAll('1', 'l')}`)

/** The time step of this code, if it is the current one or next to it. */
async function stepOf(tx: Tx, account: AccountRow, id: string, token: string): Promise<number | null> {
  if (!/^\d{6}$/.test(token)) return null
  const stored = await findSecret(tx.sql, { customer_id: ownerOf(account), id })
  const keys = tx.secretKeys()
  if (stored === undefined || !keys.ids.includes(stored.key_id))
    throw new MailscoutError('CONFLICT', 'The server lacks the key to check this code: use a recovery code')
  const totp = new TOTP({ secret: keys.decrypt(stored) })
  const timestamp = tx.runtime.wallMs()
  const delta = totp.validate({ token, timestamp, window: 1 })
  return delta === null ? null : totp.counter({ timestamp }) + delta
}
