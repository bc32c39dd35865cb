/**
 * Messages as an attacker would make them: with the product's own code, and with whatever keys the attacker
 * has.
 */
import { buildReturnedMail } from '../../../../common/mail/returned-mail.ts'
import { buildTestMail } from '../../../../common/mail/test-mail.ts'
import {
  mintCertificate,
  mintToken,
  recipientHash,
  testMessageId,
  verifyToken,
} from '../../../../common/mail/token.ts'
import { systemRuntime, uuidv7 } from '../../../../common/runtime.ts'
import { createKeyPair, type KeyPair } from '../../../../common/wire/keys.ts'

export type ForgedTestMail = {
  /** Signs the certificate of the forger's probe. */
  root: KeyPair
  /** The address that the reply should go to. */
  from: string
  to: string
  /** The recipient that the token is made for; default: `to`. */
  for?: string
  /** UTC ms; default: now. */
  atMs?: number
  tid?: string
}

export type Forged = { tid: string; token: string; raw: string }

/** A test message from a probe that the forger has invented. */
export function forgeTestMail(forged: ForgedTestMail): Forged {
  const { root, from, to } = forged
  const nowS = Math.floor((forged.atMs ?? Date.now()) / 1000)
  const tid = forged.tid ?? uuidv7(systemRuntime)
  const probe = createKeyPair()
  const prb = uuidv7(systemRuntime)
  const certificate = mintCertificate(
    { sub: prb, x: probe.x, ret: from, nbf: nowS - 60, exp: nowS + 3600 },
    root.privateKey,
  )
  const mid = testMessageId(tid, from)
  const rcpt = recipientHash(forged.for ?? to)
  const claims = {
    tid,
    mon: uuidv7(systemRuntime),
    prb,
    rcpt,
    ret: from,
    mid,
    att: 1,
    iat: nowS,
    exp: nowS + 600,
  }
  const token = mintToken({ certificate, claims, probeKey: probe.privateKey })
  return { tid, token, raw: buildTestMail({ token, from, to, messageId: mid, dateMs: nowS * 1000, tid }) }
}

/**
 * The reply that a responder would give to that test. Its token is valid only under the forger's root key.
 */
export function forgeReturnedMail({
  root,
  from,
  to,
  tid,
}: Required<Pick<ForgedTestMail, 'root' | 'from' | 'to' | 'tid'>>): string {
  const { token } = forgeTestMail({ root, from: to, to: from, tid })
  const atMs = Date.now()
  return buildReturnedMail({
    verified: verifyToken(token, [root.x]),
    originalSubject: 'Mailscout test',
    receivedLines: [],
    stampMs: atMs,
    clockSuspect: false,
    responderVersion: '0.1.0',
    from,
    messageId: `<${uuidv7(systemRuntime)}@customer.test>`,
    dateMs: atMs,
  })
}
