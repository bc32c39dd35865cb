/** Tells apart the database errors that end a start from those that only delay it. */
import { errorMessage, isMailscoutError, MailscoutError } from '../../../common/errors.ts'
import { isDatabaseUnavailable, isServerUnusable } from '../db/errors.ts'
import { adviceFor, restoreAdvice } from './advice.ts'
import type { Place } from './place.ts'

/** SQLSTATE: a statement, a lock or an idle transaction has timed out. */
const timeouts = ['57014', '55P03', '25P03']

/** No class begins with E, as the codes of the operating system do. */
const sqlState = /^(?!E)[0-9A-Z]{5}$/
/** The classes for corruption, and for a missing or unreadable file. */
const damageState = /^(XX|58)/

type Coded = { code?: unknown }

function causesOf(error: unknown): Coded[] {
  return error instanceof Error ? [error as Coded, ...causesOf(error.cause)] : []
}

/** On a busy machine, a step of the start may time out or lose its connection. */
export const isDelay = (error: unknown): boolean =>
  causesOf(error).some((cause) => isDatabaseUnavailable(cause) || timeouts.includes(String(cause.code)))

/** `crashLoop`: as in `Server`. Returns undefined if the start should be tried again. */
export function fatalErrorOf(error: unknown, crashLoop: string | undefined, place: Place): unknown {
  const causes = causesOf(error)
  const mayBeDamaged = `Its files may be damaged. ${restoreAdvice(place)}`
  const unusable = (reason: string, advice: string) =>
    new MailscoutError(
      'DATABASE_UNAVAILABLE',
      `The embedded database in ${place.folder} cannot be used: ${reason}\n${advice}`.trimEnd(),
      { cause: error },
    )
  // To a client, such a server only ever looks unavailable.
  if (crashLoop !== undefined)
    return unusable(`it keeps crashing.\n${crashLoop}`, adviceFor(crashLoop, place) || mayBeDamaged)
  if (causes.some(isServerUnusable))
    return unusable(errorMessage(error), adviceFor(errorMessage(error), place))
  if (isDelay(error)) return undefined
  const fromServer = causes.find(({ code }) => sqlState.test(String(code)))
  if (fromServer === undefined) return error
  // Damage can cause nearly any error, so only one with an explanation of its own is left as it is.
  const isExplained = isMailscoutError(error) && error.code !== 'CONFIG_INVALID'
  if (isExplained && !damageState.test(String(fromServer.code))) return error
  return unusable(errorMessage(fromServer), mayBeDamaged)
}
