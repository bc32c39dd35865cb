/** The message of one `send-test`, and how it is told from other mail. */
import { createHash, createPrivateKey } from 'node:crypto'
import { lateMailMsMax } from '../../../common/limits.ts'
import { type InboundMail, readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { publicXOf } from '../../../common/mail/jws.ts'
import { buildTestMail } from '../../../common/mail/test-mail.ts'
import { mintCertificate, mintToken, recipientHash, testMessageId } from '../../../common/mail/token.ts'
import type { Uncounted } from '../../../common/reason-codes.ts'
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import { noReturnDomain } from '../../../common/wire/abilities.ts'
import { type Claim, claimOf } from '../../checks/mailbox/own-mail.ts'
import { uncountedKindOf } from '../../runner/uncounted.ts'

/** What comes before an Ed25519 seed in PKCS #8 (RFC 8410 §7). */
const seedPrefix = Buffer.from('302e020100300506032b657004220420', 'hex')

type Bounce = Extract<InboundMail, { kind: 'bounce' | 'delayed' }>
export type Arrival = { raw: Buffer; bounce?: Bounce }

export type TestMessage = {
  id: string
  text: string
  claim(raw: Uint8Array | string): Claim
  /** The message itself or its bounce, once `claim` has wanted it. */
  arrival(): Arrival | undefined
  /** What else has arrived with its token. */
  uncounted(): Uncounted | undefined
}

/**
 * The key follows from the mailbox's user, so that a later run recognizes and deletes a message that came too
 * late. It is no secret: no responder trusts it, and only the random id of this run makes a message pass.
 */
export function createMessage(
  runtime: Runtime,
  { from, to, user, timeoutMs }: { from: string; to: string; user: string; timeoutMs: number },
): TestMessage {
  const seed = createHash('sha256').update(`mailscout send-test ${user.toLowerCase()}`).digest()
  const key = createPrivateKey({ key: Buffer.concat([seedPrefix, seed]), format: 'der', type: 'pkcs8' })
  const x = publicXOf(key)
  const id = uuidv7(runtime)
  const dateMs = runtime.wallMs()
  const iat = Math.floor(dateMs / 1000)
  const exp = Math.ceil((dateMs + timeoutMs + lateMailMsMax) / 1000)
  const ret = `send-test@${noReturnDomain}`
  const mid = testMessageId(id, from)
  const token = mintToken({
    certificate: mintCertificate({ sub: id, x, ret, nbf: iat, exp }, key),
    probeKey: key,
    claims: { tid: id, mon: 'send-test', prb: id, rcpt: recipientHash(to), ret, mid, att: 1, iat, exp },
  })
  let arrival: Arrival | undefined
  let uncounted: Uncounted | undefined
  return {
    id,
    text: buildTestMail({ token, from, to, messageId: mid, dateMs, tid: id, destination: 'mailbox' }),
    claim(raw) {
      // The address may forward to the mailbox, in any of the forms that forwards have.
      const mail = readReturnedMail(raw, { rootKeysX: [x], probeX: x }, (tid) => tid === id)
      const bounce = mail.kind === 'bounce' && mail.tid === id ? mail : undefined
      const isWanted = bounce !== undefined || (mail.kind === 'echo' && mail.token.tid === id)
      const claim = isWanted ? 'wanted' : claimOf(raw, id, { rootX: x, probeX: x }, runtime.wallMs())
      if (claim === 'wanted') arrival ??= { raw: Buffer.from(raw), ...(bounce && { bounce }) }
      else if ('tid' in mail && mail.tid === id) uncounted ??= uncountedKindOf(raw)
      return claim
    },
    arrival: () => arrival,
    uncounted: () => uncounted,
  }
}
