/**
 * The token endpoint of a mail provider, as Microsoft and Google document theirs, and the check by which a
 * mail server asks whether a token is good.
 *
 * https://learn.microsoft.com/entra/identity-platform/v2-oauth2-client-creds-grant-flow
 * https://learn.microsoft.com/entra/identity-platform/v2-oauth2-auth-code-flow#refresh-the-access-token
 * https://developers.google.com/gmail/xoauth2_protocol, and RFC 6749 §6 for what it leaves to the standard
 */
import { generateKeyPairSync, type KeyObject } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { jwtVerify } from 'jose'

export type TokenEndpoint = {
  tokenUrl: string
  /** For `tokeninfo_url` of Dovecot. */
  checkUrl: string
  /** The forms that were posted. */
  asked: Record<string, string>[]
  /** The lifetime of tokens issued from here on. */
  lifetimeS: number
  /** Overrides the next response with this status and body. */
  fault: [status: number, body: object] | undefined
  /** Makes a service account that may act for the user, and returns its key file. */
  serviceAccount(): object
  close(): Promise<void>
}

export async function tokenEndpoint(
  provider: 'microsoft' | 'google',
  user = 'scout',
): Promise<TokenEndpoint> {
  const good = new Set<string>()
  const issuer = 'mailscout@project.iam.gserviceaccount.com'
  let accountKey: KeyObject
  const faultInAssertion = async (assertion = ''): Promise<[number, object] | undefined> => {
    const expected = {
      issuer,
      subject: user,
      audience: endpoint.tokenUrl,
      algorithms: ['RS256'],
      maxTokenAge: 60,
    }
    const verified = await jwtVerify(assertion, accountKey, expected).catch(() => undefined)
    return verified?.payload.scope === 'https://mail.google.com/'
      ? undefined
      : [400, { error: 'invalid_grant' }]
  }
  const server = createServer(async (request, response) => {
    const reply = (status: number, body: object) =>
      response
        .writeHead(status, { 'content-type': 'application/json; charset=utf-8' })
        .end(JSON.stringify(body))
    const url = new URL(request.url ?? '', 'http://localhost')
    if (request.method === 'GET') {
      const isGood = good.has(url.searchParams.get('access_token') ?? '')
      return reply(isGood ? 200 : 401, isGood ? { email: user } : { error: 'invalid_token' })
    }
    const form = Object.fromEntries(new URLSearchParams(await new Response(request).text()))
    endpoint.asked.push(form)
    const isSigned = form.grant_type === 'urn:ietf:params:oauth:grant-type:jwt-bearer'
    const fault = endpoint.fault ?? (isSigned ? await faultInAssertion(form.assertion) : faultIn(form))
    endpoint.fault = undefined
    if (fault !== undefined) return reply(...fault)
    const accessToken = `${provider === 'google' ? 'ya29.' : 'eyJ0eXAi.'}${endpoint.asked.length}`
    good.add(accessToken)
    const answer = { access_token: accessToken, expires_in: endpoint.lifetimeS, token_type: 'Bearer' }
    if (provider === 'google') return reply(200, { ...answer, scope: 'https://mail.google.com/' })
    const isRotated = form.grant_type === 'refresh_token' && form.scope?.includes('offline_access')
    return reply(200, {
      ...answer,
      ext_expires_in: endpoint.lifetimeS,
      ...(isRotated ? { refresh_token: `refresh-${endpoint.asked.length}` } : {}),
    })
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const endpoint: TokenEndpoint = {
    tokenUrl: `http://127.0.0.1:${port}/token`,
    checkUrl: `http://127.0.0.1:${port}/check?access_token=`,
    asked: [],
    lifetimeS: 3599,
    fault: undefined,
    serviceAccount() {
      const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
      accountKey = publicKey
      const private_key = privateKey.export({ type: 'pkcs8', format: 'pem' })
      return { type: 'service_account', client_email: issuer, private_key, token_uri: endpoint.tokenUrl }
    },
    async close() {
      server.closeAllConnections()
      server.close()
      await once(server, 'close')
    },
  }
  return endpoint
}

function faultIn(form: Record<string, string>): [number, object] | undefined {
  if (form.client_secret !== 'let+me/in~') return wrongSecret
  return form.refresh_token?.startsWith('revoked') ? revokedToken : undefined
}

const wrongSecret: [number, object] = [
  401,
  {
    error: 'invalid_client',
    error_description:
      'AADSTS7000215: Invalid client secret provided.\r\nTrace ID: 255d1aef-8c98-452f-ac51-23d051240864\r\n' +
      'Timestamp: 2026-01-09 02:02:12Z',
    error_codes: [7000215],
  },
]
const revokedToken: [number, object] = [
  400,
  { error: 'invalid_grant', error_description: 'Token has been expired or revoked.' },
]
