/** Sends a probe the access token for a login in its assignments or jobs, encrypted to the probe's key. */

import { minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import type { TokenAnswer } from '../../common/wire/access-token.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { agreedKey, createBoxKeyPair, encrypt } from '../../common/wire/secret-box.ts'
import type { Issued } from '../flow/monitors/access-tokens.ts'
import { oauthSecretForProbe } from '../store/monitors/secrets.ts'
import type { LinkContext, Session } from './context.ts'
import { forwardLoginFor } from './forward-login.ts'
import { signedBy } from './handshake.ts'
import { mailTokensFor } from './mail-logins.ts'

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
  const { login } = (await forwardLoginFor(context, probe.id, [secret])) ?? {}
  const ofMailbox =
    typeof login === 'object' ? login : !stored && (await mailTokensFor(context, probe.id, secret))
  const issuing = ofMailbox ? tokenOfMailbox(context, ofMailbox) : stored && tokens.of(stored)
  if (issuing === undefined)
    return await answer({ reason: 'the login has been replaced or deleted', rejected: false, renewAtMs: 0 })
  // Not awaited: the probe's results must not wait behind a slow provider.
  void issuing
    .then(answer)
    .catch((error: unknown) =>
      logger.error({ err: error, probe: probe.id }, 'sending an access token failed'),
    )
}

/** The coordinator renews its own tokens shortly before they expire. Never rejects. */
async function tokenOfMailbox(
  { runtime }: LinkContext,
  tokens: Pick<AccessTokens, 'current'>,
): Promise<Issued> {
  try {
    const { text, renewAtMs } = await tokens.current()
    return { token: text, renewAtMs, endsAtMs: renewAtMs + minuteMs }
  } catch (error) {
    const renewAtMs = runtime.monotonicMs() + minuteMs
    return { reason: errorMessage(error).slice(0, 400), rejected: false, renewAtMs }
  }
}
