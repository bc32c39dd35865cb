/** What to print for an error that ends a command. Only a bug in Mailscout gets a stack trace. */
import { getSystemErrorMap, inspect } from 'node:util'
import { errorMessage, isMailscoutError } from '../errors.ts'
import { readSandbox, restrictionOn } from './sandbox.ts'
import { userName } from './user.ts'

/** Whether the operating system refused something. */
export const isSystemError = (error: unknown, code?: string): error is NodeJS.ErrnoException =>
  error instanceof Error &&
  'syscall' in error &&
  (code === undefined || ('code' in error && error.code === code))

/** The system, the databases and TLS give their errors a code. So does Node if it is called wrongly. */
export const isBug = (error: unknown): boolean =>
  !(error instanceof Error && 'code' in error) || error instanceof TypeError || error instanceof RangeError

export function describeFailure(error: unknown): string {
  if (isMailscoutError(error)) return `${error.code}: ${error.message}`
  return isBug(error) ? inspect(error) : plainMessage(error)
}

/** Like `errorMessage`, but explains why a file cannot be used. */
export function plainMessage(error: unknown): string {
  if (!isSystemError(error) || error.path === undefined) return errorMessage(error)
  return `Cannot use ${error.path}: ${systemReason(error)}.${adviceFor(error.path, error.code)}`
}

/** Such as `no such file or directory`. */
export const systemReason = (error: unknown): string =>
  (isSystemError(error) && getSystemErrorMap().get(error.errno ?? 0)?.[1]) || errorMessage(error)

function adviceFor(path: string, code: string | undefined): string {
  const sandbox = readSandbox()
  const restriction = restrictionOn(sandbox, path)
  if (restriction === 'hidden' || restriction === 'temporary')
    return ` The sandbox of ${sandbox.unit} hides that folder: move the file to /etc/mailscout.`
  return code === 'EACCES' ? ` The user ${userName()} needs access to it.` : ''
}
