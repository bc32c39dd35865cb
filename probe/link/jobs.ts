/** Verifies one-off test requests and accepts each once, even across restarts or under a new signature. */
import { decodeJwt } from 'jose'
import { MailscoutError } from '../../common/errors.ts'
import { clockToleranceMs, jobStartMsMax } from '../../common/limits.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Job } from '../../common/wire/assignment.ts'
import { open } from '../../common/wire/seal.ts'
import type { Store } from '../store.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'
import { fromCoordinator } from './parties.ts'

/** Longer than any clock skew at which a job could still be accepted. */
const rememberMs = 10 * 60_000

export type Jobs = {
  /**
   * Verifies and records a job, and returns it with its start deadline (UTC, ms). Throws DOCUMENT_REPLAYED if
   * it was accepted before, or DOCUMENT_EXPIRED, AUDIENCE_WRONG, ISSUER_UNKNOWN, SIGNATURE_INVALID or
   * DOCUMENT_MALFORMED.
   */
  accept(jws: string): Promise<{ job: Job; startBeforeMs: number }>
}

export function createJobs(options: {
  runtime: Runtime
  store: Store
  identity: Pick<Identity, 'probeId' | 'installation'>
  keys: CoordinatorKeys
}): Jobs {
  const { runtime, store, identity, keys } = options
  store.database.exec(`
    CREATE TABLE IF NOT EXISTS jobs_seen (name TEXT PRIMARY KEY, forget_ms INTEGER NOT NULL);
    CREATE INDEX IF NOT EXISTS jobs_seen_by_age ON jobs_seen (forget_ms)`)
  const record = store.database.prepare(
    'INSERT INTO jobs_seen (name, forget_ms) VALUES (?, ?) ON CONFLICT (name) DO NOTHING',
  )
  const forget = store.database.prepare('DELETE FROM jobs_seen WHERE forget_ms < ?')

  /**
   * True only if neither the document nor its job has been seen before. It needs no disk sync of its own:
   * recording the test syncs the log, with this commit in it, before the test starts.
   */
  const isNew = (names: readonly string[], forgetMs: number): boolean =>
    store.transaction(() => {
      forget.run(runtime.wallMs())
      return names.every((name) => Number(record.run(name, forgetMs).changes) === 1)
    }, 'process')

  return {
    async accept(jws) {
      const nowMs = runtime.wallMs()
      const { body: job, id, issuedAtMs } = await open('job', jws, fromCoordinator(identity, keys, nowMs))
      const { exp } = decodeJwt(jws)
      if (exp === undefined || id === undefined || issuedAtMs === undefined)
        throw new MailscoutError('DOCUMENT_MALFORMED', 'A test request must have iat, exp and jti')
      // Jobs dated in the future are run. If our clock is behind, that is every job, and the quorum would
      // lack our results.
      if (nowMs - issuedAtMs > jobStartMsMax + clockToleranceMs)
        throw new MailscoutError('DOCUMENT_EXPIRED', 'The test request is too old')
      const names = [`document ${id}`, `job ${job.id}`]
      if (!isNew(names, exp * 1000 + rememberMs)) {
        throw new MailscoutError('DOCUMENT_REPLAYED', `Test request ${job.id} was already accepted`)
      }
      return { job, startBeforeMs: exp * 1000 }
    },
  }
}
