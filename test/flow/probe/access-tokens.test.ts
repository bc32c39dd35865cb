/** How a probe gets the access tokens of its return mailbox. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import type { OAuthClient } from '../../../common/oauth.ts'
import { createAccessTokens, isRefusal } from '../../../probe/inbox/oauth.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { type TokenEndpoint, tokenEndpoint } from '../../support/servers/token-endpoint.ts'

let endpoint: TokenEndpoint
let store = openStore(':memory:')
let runtime = new FakeRuntime()
beforeEach(() => {
  store = openStore(':memory:')
  runtime = new FakeRuntime()
})
afterEach(() => endpoint.close())

const id = '00001111-aaaa-2222-bbbb-3333cccc4444'
const secret = 'let+me/in~'
/** The token source of a freshly started probe. */
const tokensOf = (client: Partial<OAuthClient> = {}) =>
  createAccessTokens({ client: { tokenUrl: endpoint.tokenUrl, id, secret, ...client }, store, runtime })
const used = () => endpoint.asked.map(({ refresh_token: token }) => token)

describe('an access token', () => {
  it('is requested with client credentials, as Microsoft documents it', async () => {
    endpoint = await tokenEndpoint('microsoft')
    const { text } = await tokensOf({ scope: 'https://outlook.office365.com/.default' }).current()
    expect(text).toBe('eyJ0eXAi.1')
    expect(endpoint.asked).toEqual([
      {
        client_id: id,
        client_secret: secret,
        scope: 'https://outlook.office365.com/.default',
        grant_type: 'client_credentials',
      },
    ])
  })

  it('is requested with a refresh token, as Google documents it', async () => {
    endpoint = await tokenEndpoint('google')
    const { text } = await tokensOf({ refreshToken: '1//0g' }).current()
    expect(text).toBe('ya29.1')
    expect(endpoint.asked).toEqual([
      { client_id: id, client_secret: secret, refresh_token: '1//0g', grant_type: 'refresh_token' },
    ])
  })

  it('is reused for every login until five minutes before it expires', async () => {
    endpoint = await tokenEndpoint('microsoft')
    const tokens = tokensOf()
    const first = await tokens.current()
    runtime.advance(3599 * secondMs - 5 * minuteMs - 1)
    expect(await tokens.current()).toEqual(first)
    runtime.advance(1)
    expect((await tokens.current()).text).toBe('eyJ0eXAi.2')
  })

  it('is replaced when the mailbox has refused it', async () => {
    endpoint = await tokenEndpoint('microsoft')
    const tokens = tokensOf()
    await tokens.current()
    tokens.forget()
    expect((await tokens.current()).text).toBe('eyJ0eXAi.2')
  })
})

describe('a refresh token', () => {
  const refreshing = {
    refreshToken: 'given',
    scope: 'https://outlook.office.com/IMAP.AccessAsUser.All offline_access',
  }

  it('is replaced by the latest that Microsoft sent, across restarts', async () => {
    endpoint = await tokenEndpoint('microsoft')
    for (let start = 0; start < 3; start += 1) await tokensOf(refreshing).current()
    expect(used()).toEqual(['given', 'refresh-1', 'refresh-2'])
  })

  it('that the operator replaces is used at once', async () => {
    endpoint = await tokenEndpoint('microsoft')
    await tokensOf(refreshing).current()
    await tokensOf({ ...refreshing, refreshToken: 'another' }).current()
    expect(used()).toEqual(['given', 'another'])
  })

  it('is kept while the provider rejects the client secret, as when that has expired', async () => {
    endpoint = await tokenEndpoint('microsoft')
    await tokensOf(refreshing).current()
    await expect(tokensOf({ ...refreshing, secret: 'ended' }).current()).rejects.toThrow('invalid_client')
    await tokensOf(refreshing).current()
    expect(used()).toEqual(['given', 'refresh-1', 'refresh-1'])
  })

  it('from the configuration is tried again when the latest is rejected', async () => {
    endpoint = await tokenEndpoint('microsoft')
    const tokens = tokensOf(refreshing)
    await tokens.current()
    tokens.forget()
    endpoint.fault = [400, { error: 'invalid_grant' }]
    await expect(tokens.current()).rejects.toThrow('invalid_grant')
    await tokens.current()
    expect(used()).toEqual(['given', 'refresh-1', 'given'])
  })
})

describe('without an access token', () => {
  it.each<[string, Partial<OAuthClient>, RegExp]>([
    [
      'the secret is wrong',
      { secret: 'guess' },
      /from 127.0.0.1:\d+: the client secret is wrong.*\(invalid_client: AADSTS7000215: .* provided\.\)$/,
    ],
    [
      'the refresh token was revoked',
      { refreshToken: 'revoked' },
      /invalid_grant: Token has been expired or/,
    ],
  ])('the probe reports why, and treats it as a rejection, when %s', async (_, client, why) => {
    endpoint = await tokenEndpoint('microsoft')
    const fault = await tokensOf(client)
      .current()
      .catch((error: unknown) => error)
    expect(fault).toMatchObject({ message: expect.stringMatching(why) })
    expect(fault).toMatchObject({ message: expect.not.stringMatching(/guess|Trace ID/) })
    expect(isRefusal(fault)).toBe(true)
  })

  it('the probe retries soon when the provider is failing, busy or unreachable', async () => {
    endpoint = await tokenEndpoint('microsoft')
    const away = await tokenEndpoint('microsoft')
    await away.close()
    const errorOf = (client: Partial<OAuthClient> = {}) =>
      tokensOf(client)
        .current()
        .catch((error: unknown) => error)
    endpoint.fault = [503, { error: 'temporarily_unavailable' }]
    const faults = [await errorOf()]
    endpoint.fault = [429, {}]
    faults.push(await errorOf(), await errorOf({ tokenUrl: away.tokenUrl }))
    expect(faults.map(isRefusal)).toEqual([false, false, false])
    expect(faults.map(String)).toEqual([
      expect.stringContaining('temporarily_unavailable'),
      expect.stringContaining('HTTP 429'),
      expect.stringMatching(/no access token from 127.0.0.1:\d+: connect ECONNREFUSED/),
    ])
  })
})
