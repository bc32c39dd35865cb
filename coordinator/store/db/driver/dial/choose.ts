/**
 * Finds the server that matches `target_session_attrs`. All are tried in parallel, so an unresponsive one
 * causes no timeout, and a former primary that still accepts writes loses to its successor.
 */
import { errorMessage } from '../../../../../common/errors.ts'
import { isConnectionLost } from '../../errors.ts'
import { type Caller, type Login, logIn } from './login.ts'
import { type Destination, describeServer, type Server } from './url.ts'
import { codedError } from './wire.ts'

/** How long to wait for a better server after the first suitable one has responded. */
const othersMsMax = 500

type Candidate = Login & { rank: number }

/**
 * The rank of the server chosen last, shared by all pools with the same hosts. Without it, a connection made
 * while the new primary is slow would go to the former one, and its writes would be lost.
 */
const chosenRanks = new Map<string, number>()

export async function chooseServer(caller: Caller): Promise<Login> {
  const { servers, target } = caller.destination
  const choice = [target, ...servers.map(describeServer)].join()
  let timer: NodeJS.Timeout | undefined
  const attempts = servers.map((server) => ({ server, late: new AbortController(), isDone: false }))
  const dropLate = () => {
    for (const { late, isDone } of attempts) if (!isDone) late.abort()
  }
  const outcomes = await Promise.allSettled(
    attempts.map(async (attempt) => {
      const signal = AbortSignal.any([caller.signal, attempt.late.signal])
      const candidate = await examine(attempt.server, { ...caller, signal })
      attempt.isDone = true
      if (candidate.rank >= (chosenRanks.get(choice) ?? 0)) timer ??= setTimeout(dropLate, othersMsMax)
      return candidate
    }),
  )
  clearTimeout(timer)
  const [best, ...others] = outcomes
    .flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []))
    .toSorted((one, other) => other.rank - one.rank)
  for (const { wire } of others) wire.close()
  if (best === undefined)
    throw summarize(
      servers,
      outcomes.map((outcome) => (outcome as PromiseRejectedResult).reason),
    )
  chosenRanks.set(choice, best.rank)
  return best
}

/** Gives up after the connect timeout, which does not apply to the session once it is returned. */
async function examine(server: Server, caller: Caller): Promise<Candidate> {
  return await withinTimeout(caller, 'no answer', async (signal) => {
    const login = await logIn(server, { ...caller, signal })
    try {
      return { ...login, rank: await rankOf(login, caller.destination) }
    } catch (error) {
      login.wire.close()
      throw error
    }
  })
}

/** Aborts the signal if the work is not done within the connect timeout. */
export async function withinTimeout<T>(
  { signal, destination: { connectMsMax } }: Caller,
  what: string,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController()
  const timer = setTimeout(() => late.abort(), connectMsMax)
  try {
    return await work(AbortSignal.any([signal, late.signal]))
  } catch (error) {
    if (late.signal.aborted) throw codedError('CONNECT_TIMEOUT', `${what} within ${connectMsMax / 1000} s`)
    throw signal.aborted ? codedError('CONNECTION_DESTROYED', 'the connection was abandoned') : error
  } finally {
    clearTimeout(timer)
  }
}

/** Higher is better. Throws if the server is not suitable. */
async function rankOf({ wire }: Login, { target, servers }: Destination): Promise<number> {
  if (target === 'any') return 0
  const state = await wire.ask(`
    select case when pg_is_in_recovery() then 'a standby'
      when current_setting('transaction_read_only')::bool then 'read-only' else 'a primary' end`)
  const isSuitable = {
    'read-write': state === 'a primary',
    primary: state !== 'a standby',
    'read-only': state !== 'a primary',
    standby: state === 'a standby',
    'prefer-standby': true,
  }[target]
  // Callers retry errors of class 08, which is wanted here because a failover may be under way.
  if (!isSuitable) throw codedError('08001', `it is ${state}, and target_session_attrs is ${target}`)
  if (state === 'a standby') return Number.MAX_SAFE_INTEGER
  if (servers.length === 1) return 0
  // Each promotion starts a higher timeline, which is the prefix of WAL file names. Some hosted services hide
  // the WAL, but they have only one primary.
  const file = await wire.ask('select pg_walfile_name(pg_current_wal_lsn())').catch((error: unknown) => {
    if (isConnectionLost(error)) throw error
    return '0'
  })
  return Number.parseInt(file.slice(0, 8), 16)
}

/** A rejection takes precedence for the error code, because retrying will not fix it. */
function summarize(servers: readonly Server[], errors: readonly unknown[]): unknown {
  if (errors.length === 1) return errors[0]
  const decisive = (errors.find((error) => !isConnectionLost(error)) ?? errors[0]) as { code?: string }
  const reasons = servers.map((server, index) => `${describeServer(server)}: ${errorMessage(errors[index])}`)
  return codedError(decisive.code ?? '', reasons.join('; '))
}
