/** Sends a probe the passwords for its assignments and jobs, encrypted to a key that only the probe has. */

import { isMailscoutError, type MailscoutError } from '../../common/errors.ts'
import type { Secrets } from '../../common/wire/documents.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { agreedKey, createBoxKeyPair, encrypt } from '../../common/wire/secret-box.ts'
import { type EncryptedSecret, secretsForProbe } from '../store/monitors/secrets.ts'
import type { HubContext, Session } from './context.ts'
import { forwardLoginFor } from './forward-login.ts'
import { signedBy } from './handshake.ts'
import { mailLoginsOf } from './mail-logins.ts'

export async function sendSecrets(
  context: HubContext,
  session: Session,
  frame: Extract<ProbeFrame, { type: 'want_secrets' }>,
): Promise<void> {
  const { keys, runtime, database } = context
  const { probe } = session
  const { body: request } = await open('secrets_request', frame.request, signedBy(context, probe))
  const ours = createBoxKeyPair()
  const key = agreedKey(ours, request.x)
  const stored = await secretsForProbe(database.system, probe.id, request.secrets)
  const passwords = readPasswords(context, probe.id, stored)
  const ofForwards = await forwardLoginFor(context, probe.id, request.secrets)
  if (typeof ofForwards?.login === 'string') passwords.set(ofForwards.secret, ofForwards.login)
  const ofMail = await mailLoginsOf(context, probe.id)
  for (const { id, login } of ofMail)
    if (request.secrets.includes(id) && login?.password !== undefined) passwords.set(id, login.password)
  const boxes = [...passwords].map(([secret, password]) => ({
    secret,
    box: encrypt(key, password, [probe.id, secret], runtime).toString('base64url'),
  }))
  const refused = request.secrets
    .filter((secret) => !passwords.has(secret))
    .map((secret) => ({
      secret,
      detail: [...stored, ...ofMail].some(({ id }) => id === secret)
        ? 'The coordinator cannot decrypt the password of this login. See its log.'
        : 'The password of this login has been replaced or deleted.',
    }))
  const body: Secrets = { x: ours.x, boxes, refused }
  const secrets = await seal('secrets', body, {
    key: keys.signing,
    issuer: keys.installation,
    audience: probe.id,
    issuedAtMs: runtime.wallMs(),
  })
  session.socket.sendFrame({ v: wireVersion, type: 'secrets', secrets })
}

/** Returns the passwords by secret id. Those that cannot be decrypted are left out and logged. */
function readPasswords(
  { secretKeys, logger }: HubContext,
  probe: string,
  stored: readonly EncryptedSecret[],
): Map<string, string> {
  const passwords = new Map<string, string>()
  let firstError: MailscoutError | undefined
  for (const secret of stored) {
    try {
      passwords.set(secret.id, secretKeys().decrypt(secret))
    } catch (error) {
      if (!isMailscoutError(error)) throw error
      firstError ??= error
    }
  }
  if (firstError !== undefined) {
    const facts = { probe, code: firstError.code, passwords: stored.length - passwords.size }
    logger.error(facts, `passwords of monitors cannot be decrypted: ${firstError.message}`)
  }
  return passwords
}
