/**
 * A stand-in for an identity provider at its real issuer URL. It is reached through a proxy on loopback,
 * which answers every tunnel itself.
 */
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { SignJWT } from 'jose'
import { readProxies } from '../../../common/http/proxies.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'

/** The claims by where they arrive. Without `access`, the access token is opaque. */
export type Tokens = { id: object; userinfo?: object; access?: object }

const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })

/** The authorization code says what it is exchanged for. */
export const codeFor = (tokens: Tokens, nonce: string | null) => JSON.stringify({ ...tokens, nonce })

export async function hostedIdentity(issuer: string, client: { id: string; secret: string }) {
  const { origin, hostname } = new URL(issuer)
  const sub = 'subject-1'
  const sign = (claims: object) =>
    new SignJWT({ iss: issuer, sub, ...claims })
      .setProtectedHeader({ alg: 'RS256' })
      .setIssuedAt()
      .setExpirationTime('1h')
      .sign(privateKey)
  const metadata = {
    issuer,
    authorization_endpoint: `${origin}/authorize`,
    token_endpoint: `${origin}/token`,
    userinfo_endpoint: `${origin}/userinfo`,
    token_endpoint_auth_methods_supported: ['client_secret_post', 'client_secret_basic'],
  }
  let lastUser = {}

  async function answer(request: IncomingMessage): Promise<[number, object]> {
    if (request.url?.endsWith('/.well-known/openid-configuration')) return [200, metadata]
    if (request.url === '/userinfo') return [200, { sub, ...lastUser }]
    const form = new URLSearchParams(await text(request))
    // Like Google, it does not decode the credentials of HTTP Basic.
    const basic = atob(request.headers.authorization?.replace('Basic ', '') ?? '')
    const login = basic || `${form.get('client_id')}:${form.get('client_secret')}`
    if (login !== `${client.id}:${client.secret}`) return [401, { error: 'invalid_client' }]
    const { id, userinfo = id, access, nonce } = JSON.parse(form.get('code') ?? '')
    lastUser = userinfo
    const id_token = await sign({ aud: client.id, nonce, ...id })
    return [200, { token_type: 'Bearer', id_token, access_token: access ? await sign(access) : 'opaque' }]
  }

  const certificate = selfSigned(hostname, systemRuntime)
  const trusted = getCACertificates()
  setDefaultCACertificates([certificate.cert])
  const server = createTlsServer(certificate, async (request, response) => {
    const [status, body] = await answer(request)
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
  })
  const proxy = createServer().on('connect', (_, socket) =>
    socket.write('HTTP/1.1 200 Connection established\r\n\r\n', () => server.emit('connection', socket)),
  )
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  return {
    proxies: readProxies({ HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` }),
    stop() {
      proxy.close()
      setDefaultCACertificates(trusted)
    },
  }
}
