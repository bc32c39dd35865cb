/** Hashes and verifies passwords, within the limits on attempts. See docs/decisions/0007-accounts.md. */
import { argon2, createHmac } from 'node:crypto'
import { promisify } from 'node:util'
import { KeyedLimiter } from '../../../../common/keyed-limiter.ts'
import type { Runtime } from '../../../../common/runtime.ts'
import { attemptLimits, normalizePassword, passwordError } from '../../../core/access/passwords.ts'
import { wrongPassword } from '../../../manage/access/accounts.ts'
import { fieldError } from '../../../manage/errors.ts'
import { type AccountRow, accountsWithEmail } from '../../../store/access/accounts.ts'
import { clearAttempts, takeAttempt } from '../../../store/access/sign-in-attempts.ts'
import { readSignInSeed } from '../../../store/access/sign-in-rules.ts'
import type { Database } from '../../../store/db/database.ts'
import { RateLimited } from '../../problem.ts'
import { TokenBuckets } from '../../rate-limit.ts'
import { sameHash } from '../auth.ts'
import { commonPasswords } from './common-list.ts'

/** `memory` is in KiB. Stored hashes record these, but only hashes with the same values are accepted. */
const cost = { memory: 19_456, passes: 2, parallelism: 1 }
/** Per client or known browser, whatever the address. It keeps one of them from filling the queue. */
export const requestRate = { burst: 30, perSecond: 1 }
/**
 * One check at a time, so that a flood of sign-ins takes one of Node's four pool threads, one database
 * connection and the memory of one hash. Lanes take turns, so a full one delays others by one check.
 */
export const checkLimits = { runningMax: 1, waitingPerKeyMax: 40 }

type Limit = keyof typeof attemptLimits
/** `proof`: the cookie from an earlier sign-in with this address, or empty. */
type Attempt = { email: string; password: string; code: string; client: string; proof: string }

const versionOf = (account: AccountRow): string => `${account.id}_${account.password_version}`
const laneOf = ({ customer_id }: Pick<AccountRow, 'customer_id'>): string => customer_id ?? 'operator'
const tooManySignIns = (retryAfterS: number) =>
  new RateLimited('Too many sign-ins: try again in a few seconds', retryAfterS)

export class PasswordChecker {
  readonly #database: Database
  readonly #runtime: Runtime
  readonly #queue = new KeyedLimiter(checkLimits)
  readonly #requests = new TokenBuckets(requestRate)
  #seed: string | undefined

  constructor(database: Database, runtime: Runtime) {
    this.#database = database
    this.#runtime = runtime
  }

  /** Throws if the password is too weak. */
  async hashNew(
    owner: Pick<AccountRow, 'email' | 'customer_id'>,
    password: string,
    field = 'password',
  ): Promise<string> {
    const error = passwordError(password, owner.email, await commonPasswords())
    if (error !== undefined) throw fieldError(field, error)
    return await this.#inTurn(laneOf(owner), () => this.#hash(owner.email, password))
  }

  /** Throws unless this is the password of the person who is signed in. */
  confirm(account: AccountRow, sessionId: string, password: string): Promise<void> {
    return this.#inTurn(laneOf(account), async () => {
      await this.#require('session', sessionId)
      if (!sameHash(await this.#hash(account.email, password), account.password_hash ?? ''))
        throw fieldError('password', 'is wrong')
      await this.#clear('session', sessionId)
    })
  }

  /** Calls `admit`, which checks the code, with the account that has this address and password. */
  async signIn<T>(attempt: Attempt, admit: (account: AccountRow) => Promise<T>): Promise<T> {
    const [lane = '', version = ''] = attempt.proof.split('.')
    const isProven = sameHash(attempt.proof, await this.#proof(lane, version, attempt.email))
    this.limitRate(isProven ? version : attempt.client)
    const { account, isKnown } = await this.#inTurn(isProven ? lane : 'unknown', () =>
      this.#find(attempt, isProven ? version : null),
    )
    if (!isKnown && attempt.code !== '') await this.#require('code', versionOf(account))
    const admitted = await admit(account)
    await this.#clear(isKnown ? 'browser' : 'code', versionOf(account))
    return admitted
  }

  /** Shows that a browser has signed in with the account's current password. It grants no access. */
  proofFor(account: AccountRow): Promise<string> {
    return this.#proof(laneOf(account), versionOf(account), account.email)
  }

  limitRate(caller: string): void {
    const allowed = this.#requests.take(caller, this.#runtime.monotonicMs())
    if (!allowed.taken) throw tooManySignIns(allowed.retryAfterS)
  }

  #inTurn<T>(lane: string, check: () => Promise<T>): Promise<T> {
    return this.#queue.run(lane, check, () => {
      throw tooManySignIns(5)
    })
  }

  /** Runs the same statements and one hash, whether the address has no account, one or several. */
  async #find({ email, password, client }: Attempt, version: string | null) {
    const accounts = await accountsWithEmail(this.#database.system, email)
    let hash: string | undefined
    const match = async (candidates: AccountRow[]) => {
      const typed = hash ?? (await this.#hash(email, password))
      hash = typed
      return candidates.find(({ password_hash }) => sameHash(typed, password_hash ?? ''))
    }
    const known = accounts.find((account) => versionOf(account) === version)
    const isKnown = known !== undefined && (await this.#take('browser', versionOf(known)))
    if (isKnown && (await match([known]))) return { account: known, isKnown }
    // Successes count too. Any customer can create an account with this address, and could otherwise test
    // guesses for free by making them its password.
    for (const [limit, name] of [
      ['client', `${client} ${email}`],
      ['address', email],
    ] as const)
      if (!(await this.#take(limit, name))) throw isKnown ? wrongPassword() : tooManyAttempts(limit)
    const account = await match(accounts)
    if (account === undefined) throw wrongPassword()
    return { account, isKnown: false }
  }

  /** The salt depends on the address, so that one hash can be compared with all its accounts. */
  async #hash(email: string, password: string): Promise<string> {
    const nonce = Buffer.from(await this.#derive('salt', email), 'base64url').subarray(0, 16)
    const message = normalizePassword(password)
    const tag = await promisify(argon2)('argon2id', { ...cost, message, nonce, tagLength: 32 })
    const [salt, hash] = [nonce, tag].map((bytes) => bytes.toString('base64').replaceAll('=', ''))
    return `$argon2id$v=19$m=${cost.memory},t=${cost.passes},p=${cost.parallelism}$${salt}$${hash}`
  }

  async #proof(lane: string, version: string, email: string): Promise<string> {
    return `${lane}.${version}.${await this.#derive('proof', lane, version, email)}`
  }

  async #derive(...parts: string[]): Promise<string> {
    this.#seed ??= await readSignInSeed(this.#database.system)
    return createHmac('sha256', this.#seed).update(JSON.stringify(parts)).digest('base64url')
  }

  async #take(limit: Limit, name: string): Promise<boolean> {
    return await takeAttempt(this.#database.system, await this.#derive(limit, name), attemptLimits[limit])
  }

  async #require(limit: Limit, name: string): Promise<void> {
    if (!(await this.#take(limit, name))) throw tooManyAttempts(limit)
  }

  async #clear(limit: Limit, name: string): Promise<void> {
    await clearAttempts(this.#database.system, await this.#derive(limit, name))
  }
}

function tooManyAttempts(limit: Limit): RateLimited {
  const { everyS } = attemptLimits[limit]
  const otherWay = limit === 'session' ? '' : ', or use a browser in which you have signed in before'
  return new RateLimited(`Too many attempts. Wait ${everyS / 60} min${otherWay}`, everyS)
}
