/** Browsers and people with accounts, for tests of the API. */
import { TOTP } from 'otpauth'
import type { Ask, TestApi } from './api.ts'

export const password = 'café horse battery'

let count = 0

/** Keeps its cookies, and has a client address of its own. */
export function newBrowser(api: Pick<TestApi, 'as'>): Ask & { cookie(): string } {
  const cookies = new Map<string, string>()
  const cookie = () => [...cookies.values()].join('; ')
  const own = {
    'sec-fetch-site': 'same-origin',
    'user-agent': 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) Version/18.0 Safari/604.1',
    'x-forwarded-for': `2001:db8:${(count++).toString(16)}::1`,
  }
  const ask: Ask = async (method, url, body, headers) => {
    const answer = await api.as('')(method, url, body, { ...own, cookie: cookie(), ...headers })
    for (const line of [answer.headers['set-cookie'] ?? []].flat()) {
      const [pair = ''] = String(line).split(';')
      cookies.set(pair.split('=')[0] ?? '', pair)
    }
    return answer
  }
  return Object.assign(ask, { cookie })
}

export const tokenOf = ({ url }: { url: string }): string => url.split('=')[1] ?? ''

/** Invites a person, who accepts in a new browser. */
export async function addPerson(api: TestApi, inviter: Ask, fields: object, chosen = password) {
  const { body } = await inviter('POST', '/v1/people', {
    name: 'Ann',
    email: `p${count++}@example.com`,
    ...fields,
  })
  const ask = newBrowser(api)
  await ask('POST', '/session', { invitation: tokenOf(body), password: chosen })
  return { id: body.id as string, email: body.email as string, ask }
}

export const codeAt = (secret: string, timestamp: number): string =>
  new TOTP({ secret }).generate({ timestamp })

export async function enrol(ask: Ask, nowMs: number): Promise<{ secret: string; recovery_codes: string[] }> {
  const { secret } = (await ask('POST', '/account/second-factor', { password })).body
  const { body } = await ask('POST', '/account/second-factor/confirm', { code: codeAt(secret, nowMs) })
  return { secret, ...body }
}
