/** Sends a probe the access token for a login in its assignments or jobs, encrypted to the probe's key. */
import type { TokenAnswer } from '../../common/wire/access-token.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { agreedKey, createBoxKeyPair, encrypt } from '../../common/wire/secret-box.ts'
import type { Issued } from '../flow/monitors/access-tokens.ts'
import { oauthSecretForProbe } from '../store/monitors/secrets.ts'
import type { LinkContext, Session } from './context.ts'
import { signedBy } from './handshake.ts'

export async function sendToken(
  context: LinkContext,
  { probe, socket }: Session,
  frame: Extract<ProbeFrame, { type: 'want_token' }>,
): Promise<void> {
  const { keys, runtime, database, tokens, logger } = context
  const { secret, x } = (await open('token_request', frame.request, signedBy(context, probe))).body
  const ours = createBoxKeyPair()
  const key = agreedKey(ours, x)
  const stored = await oauthSecretForProbe(database.system, probe.id, secret)
  const answer = async (issued: Issued): Promise<void> => {
    const untilMs = (atMs: number) => Math.max(0, atMs - runtime.monotonicMs())
    const common = { secret, renew_in_ms: untilMs(issued.renewAtMs) }
    const body: TokenAnswer =
      'token' in issued
        ? {
            ...common,
            x: ours.x,
            box: encrypt(key, issued.token, [probe.id, secret], runtime).toString('base64url'),
            ends_in_ms: untilMs(issued.endsAtMs),
          }
        : { ...common, reason: issued.reason, rejected: issued.rejected }
    const signer = { key: keys.signing, issuer: keys.installation, audience: probe.id }
    const token = await seal('token', body, { ...signer, issuedAtMs: runtime.wallMs() })
    socket.sendFrame({ v: wireVersion, type: 'token', token })
  }
  if (stored === undefined)
    return await answer({ reason: 'the login has been replaced or deleted', rejected: false, renewAtMs: 0 })
  // Not awaited: the probe's results must not wait behind a slow provider.
  void tokens
    .of(stored)
    .then(answer)
    .catch((error: unknown) =>
      logger.error({ err: error, probe: probe.id }, 'sending an access token failed'),
    )
}
