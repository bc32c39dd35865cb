/** `oidc-provider` on loopback. Its development pages ask for the account, and accept any password. */
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
// @ts-expect-error: the package has no types
import Provider from 'oidc-provider'

export const client = { id: 'mailscout', secret: 'a secret of the client: with+odd/characters' }

/** `accounts` holds the claims by login name, and may be changed while it runs. */
export async function startIdentityProvider(publicUrl: string, accounts: Record<string, object>) {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const provider = new Provider(issuer, {
    clients: [
      { client_id: client.id, client_secret: client.secret, redirect_uris: [`${publicUrl}/sso-callback`] },
    ],
    jwks: { keys: [privateKey.export({ format: 'jwk' })] },
    cookies: { keys: ['only for tests'] },
    pkce: { required: () => true },
    claims: { email: ['email', 'email_verified'], profile: ['name'], groups: ['groups'] },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_: unknown, sub: string) => ({ accountId: sub, claims: () => ({ sub, ...accounts[sub] }) }),
  })
  // Its pages would load a font from the internet.
  provider.use(async (context: { body: unknown }, next: () => Promise<void>) => {
    await next()
    if (typeof context.body === 'string') context.body = context.body.replace(/@import url\(.*?\);/g, '')
  })
  server.on('request', provider.callback())
  return {
    issuer,
    /** Signs in and consents as a browser would. Returns the URL that the provider redirects to. */
    async answer(start: URL, login: string): Promise<URL> {
      const jar = new Map<string, string>()
      const prompts = ['login', 'consent']
      let url = start
      while (url.origin === issuer) {
        const form = url.pathname.startsWith('/interaction') && { prompt: prompts.shift() ?? '', login }
        const response = await fetch(url, {
          redirect: 'manual',
          headers: { cookie: [...jar.values()].join('; ') },
          ...(form && { method: 'POST', body: new URLSearchParams(form) }),
        })
        for (const [pair = ''] of response.headers.getSetCookie().map((cookie) => cookie.split(';')))
          jar.set(pair.split('=')[0] ?? '', pair)
        const next = response.headers.get('location')
        const body = await response.text()
        if (next === null) throw new Error(body)
        url = new URL(next, url)
      }
      return url
    },
    stop() {
      server.close()
      server.closeAllConnections()
    },
  }
}
