/** What the one-off commands take from the machine that they run on. */
import type { Environment } from '../../common/config.ts'
import type { Credentials } from '../../common/dialogue/credentials.ts'
import { printable } from '../../common/printable.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type AddressPolicy, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { isHostName } from '../../common/smtp/mx.ts'
import { machineName } from '../../common/smtp/submit.ts'
import { type ServiceTarget, urlOf } from './target.ts'
import { UsageError } from './usage.ts'

export type Machine = {
  runtime: Runtime
  environment: Environment
  hostname: string
  /** Set if the output goes to a terminal. */
  columns?: number
  promptPassword: (question: string) => Promise<string | undefined>
}

/** The user could reach any address and port from here anyway. Metadata services stay forbidden. */
export const ownPolicy = (): AddressPolicy => createAddressPolicy(['0.0.0.0/0', '::/0'])

export function defaultSender({ hostname }: Machine): string {
  const name = hostname.toLowerCase()
  return `mailscout@${isHostName(name) ? name : 'localhost'}`
}

/** Never the sender's domain, which may be a provider's: see sending/helo-name.ts. */
export const heloNameOf = ({ helo }: { helo: string | undefined }, { hostname }: Machine) =>
  helo ?? machineName(hostname)

/** `configured.password` is the value of the environment variable, if it is set. */
export async function loginFor(
  { service, user }: ServiceTarget,
  configured: { variable: string; password: string | undefined },
  { promptPassword }: Machine,
): Promise<Credentials | undefined> {
  if (user === undefined) return undefined
  const password =
    configured.password ?? (await promptPassword(printable(`Password for ${user} at ${urlOf(service)}: `)))
  if (!password) throw new UsageError(`No password. Set ${configured.variable}, or enter it in a terminal.`)
  // A line break would inject another command.
  if (/\p{Cc}/u.test(password)) throw new UsageError('The password contains a control character.')
  return { user, password }
}
