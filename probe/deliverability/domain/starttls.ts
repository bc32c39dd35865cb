/** Connects to an MX host as a sending server would, to inspect its certificate. No message is sent. */
import type { X509Certificate } from 'node:crypto'
import { DialogueFailure } from '../../../common/dialogue/failure.ts'
import { domainOf } from '../../../common/mail/headers.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type AddressPolicy, checkTarget } from '../../../common/smtp/address-policy.ts'
import { SmtpDialogue } from '../../../common/smtp/dialogue.ts'
import { isHostName } from '../../../common/smtp/mx.ts'
import type { Host } from './mail-hosts.ts'
import { lookupFailed } from './verdict.ts'

export type Visit =
  /** `chain`: as presented, the host's own certificate first. `problem` completes "The certificate …". */
  | { kind: 'tls'; chain: X509Certificate[]; problem: string | undefined }
  | { kind: 'plain' | 'unknown'; detail: string }

export type VisitOptions = {
  runtime: Runtime
  policy: AddressPolicy
  sender: string
  port: number
  /** An authority to trust besides the public ones. */
  ca?: string
  port25Blocked: boolean
  signal: AbortSignal
}

/** The MTA-STS and DANE checks inspect this many of the most preferred MX hosts. */
export const visitedHostsMax = 5
const addressesMax = 2
const connectMs = 6000
/** Enough for the greeting delay of postscreen. */
const deadlineMs = 20_000

const unknown = (detail: string): Visit => ({ kind: 'unknown', detail })

export async function visitHost(host: Host, options: VisitOptions): Promise<Visit> {
  const { name, failure } = host
  if (failure !== undefined) return unknown(lookupFailed('address', name, failure).detail)
  if (options.port25Blocked)
    return unknown('The certificates of the MX hosts were not checked, because port 25 is blocked here.')
  if (!isHostName(name)) return unknown(`${name} is not a valid host name.`)
  const allowed = host.addresses.filter(
    (address) => checkTarget(address, options.port, options.policy).allowed,
  )
  let visit = unknown(`${name} was not contacted, because none of its addresses is an allowed target.`)
  for (const address of allowed.slice(0, addressesMax)) {
    try {
      return await visitAddress(name, address, options)
    } catch (error) {
      if (!(error instanceof DialogueFailure)) throw error
      if (error.stage !== 'connect')
        return unknown(`The SMTP session with ${name} failed at the stage ${error.stage}.`)
      visit = unknown(`${name} could not be reached on port ${options.port}.`)
    }
  }
  return visit
}

function visitAddress(host: string, address: string, options: VisitOptions): Promise<Visit> {
  const { runtime, port, ca, signal } = options
  const domain = domainOf(options.sender)
  const heloName = isHostName(domain) ? domain : undefined
  const where = { host, address, port, ca, connectMs, deadlineMs }
  const dialogue = new SmtpDialogue({ ...where, runtime, signal, heloName, tls: 'opportunistic' })
  const { channel } = dialogue.talk
  return dialogue.talk.run(async (): Promise<Visit> => {
    const { capabilities } = await dialogue.open()
    const { tls } = channel
    if (tls === undefined)
      return {
        kind: 'plain',
        detail: `${host} ${capabilities.starttls ? 'refuses' : 'does not offer'} STARTTLS.`,
      }
    const problem = tls.authorized ? undefined : (tls.certificate?.problem ?? 'cannot be read')
    return { kind: 'tls', chain: channel.peerChain(), problem }
  })
}
