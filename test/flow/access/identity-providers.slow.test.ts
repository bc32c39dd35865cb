/** The recipes in the single sign-on guide, on tokens shaped like each provider's. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { directNetwork } from '../../../coordinator/channels/http/network.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { codeFor, hostedIdentity, type Tokens } from '../../support/servers/hosted-identity.ts'

type Provider = {
  issuer: string
  client: { id: string; secret: string }
  settings: Record<string, string>
  admitted: Record<string, Tokens>
  /** With words from the explanation. */
  refused: Record<string, [Tokens, string]>
}

const ann = { name: 'Ann Lee', email: 'ann@acme.example' }
const verified = { ...ann, email_verified: true }
const unverified = { ...ann, email_verified: false, preferred_username: ann.email }
const tid = '72a1c0de-0000-4000-8000-00000000000a'
const group = '5b9e77aa-0000-4000-8000-00000000000b'
const entra = (claims: object): Tokens => ({
  id: { ...ann, tid, ver: '2.0', preferred_username: ann.email, aio: 'hidden', ...claims },
  userinfo: ann,
})
const keycloak = (roles: string[], azp = 'mailscout'): Tokens => ({
  id: { ...unverified, typ: 'ID', sid: 'hidden' },
  access: { typ: 'Bearer', aud: 'account', azp, realm_access: { roles } },
})
const authentik = 'https://authentik.example/application/o/mailscout/'

const providers: Record<string, Provider> = {
  Google: {
    issuer: 'https://accounts.google.com',
    client: { id: '1234-abc.apps.googleusercontent.com', secret: 'GOCSPX-hidden_1' },
    settings: { MAILSCOUT_OIDC_ROLES: '@acme.example=operator; ben@gmail.com=operator' },
    admitted: {
      'a Workspace account': { id: { ...verified, hd: 'acme.example' } },
      'a private account with its own rule': { id: { ...verified, email: 'ben@gmail.com' } },
    },
    refused: {
      'a private account with a company address': [{ id: verified }, 'hd claim'],
      'an account of another Workspace': [{ id: { ...verified, hd: 'other.example' } }, 'hd claim'],
      'an unverified address': [{ id: { ...unverified, hd: 'acme.example' } }, 'not verified'],
    },
  },
  'Entra ID': {
    issuer: `https://login.microsoftonline.com/${tid}/v2.0`,
    client: { id: '0c1e2d3f-0000-4000-8000-00000000000c', secret: 'aB8Q~hidden.x_y-z' },
    settings: { MAILSCOUT_OIDC_ROLES: `group:${group}=operator; @acme.example=operator` },
    admitted: {
      "a group's object id": entra({ groups: [group] }),
      'an address with xms_edov': entra({ xms_edov: true }),
      'xms_edov as text': entra({ xms_edov: '1' }),
    },
    refused: {
      'the default claims': [entra({}), 'No claim named groups'],
      'an unverified domain': [entra({ xms_edov: false }), 'not verified'],
      'the same as text': [entra({ xms_edov: '0' }), 'not verified'],
      'an address from another source than its flag': [
        entra({ xms_edov: true, email: undefined }),
        'not verified',
      ],
      'more than 200 groups': [entra({ _claim_names: { groups: 'src1' } }), 'too many groups'],
    },
  },
  Keycloak: {
    issuer: 'https://keycloak.example/realms/staff',
    client: { id: 'mailscout', secret: 'hidden' },
    settings: {
      MAILSCOUT_OIDC_ROLES: 'group:mail-admins=operator; @acme.example=operator',
      MAILSCOUT_OIDC_GROUPS_CLAIM: 'realm_access.roles',
    },
    admitted: { 'a realm role in the access token': keycloak(['offline_access', 'mail-admins']) },
    refused: {
      'other roles': [keycloak(['offline_access']), 'offline_access'],
      'a similar role': [keycloak(['/Mail-Admins']), 'group:/Mail-Admins'],
      "another client's access token": [keycloak(['mail-admins'], 'other'), 'No claim named'],
    },
  },
  Authentik: {
    issuer: authentik,
    client: { id: 'k3Jd9', secret: 'hidden' },
    settings: {
      MAILSCOUT_OIDC_ISSUER: `${authentik}.well-known/openid-configuration`,
      MAILSCOUT_OIDC_ROLES: 'group:Mail Admins=operator; ann@acme.example=operator',
    },
    admitted: {
      'a group': { id: { ...unverified, groups: ['Mail Admins'] } },
      'an address that a custom mapping verifies': { id: { ...verified, groups: [] } },
    },
    refused: {
      'the default mapping': [{ id: { ...unverified, groups: ['a\0b'] } }, '"email_verified":"false"'],
    },
  },
}

describe.each(Object.entries(providers))('%s', (_, { issuer, client, settings, admitted, refused }) => {
  let api: TestApi
  let provider: Awaited<ReturnType<typeof hostedIdentity>>

  beforeAll(async () => {
    provider = await hostedIdentity(issuer, client)
    const { singleSignOn } = readCoordinatorConfig({
      MAILSCOUT_OIDC_ISSUER: issuer,
      MAILSCOUT_OIDC_CLIENT_ID: client.id,
      MAILSCOUT_OIDC_CLIENT_SECRET: client.secret,
      ...settings,
    })
    const network = { ...directNetwork, proxies: provider.proxies }
    api = await startTestApi({ singleSignOn, settings: testSettings({ network }) })
  })
  afterAll(() => Promise.all([provider.stop(), api.stop()]))

  async function signIn(tokens: Tokens): Promise<string> {
    const start = await api.app.inject('/sso')
    const { searchParams: asked, hash } = new URL(String(start.headers.location))
    const end = await api.app.inject({
      url: '/sso-callback',
      query: { state: asked.get('state') ?? '', code: codeFor(tokens, asked.get('nonce')) },
      cookies: Object.fromEntries(start.cookies.map(({ name, value }) => [name, value])),
    })
    return hash || new URL(String(end.headers.location)).hash
  }

  test.each(Object.entries(admitted))('admits %s', async (_, tokens) => {
    expect(await signIn(tokens)).toBe('#/')
  })

  test.each(Object.entries(refused))('refuses %s, and shows the operator why', async (_, [tokens, words]) => {
    expect(await signIn(tokens)).toBe('#sso=no_role')
    const [entry] = (await api.operator('GET', '/v1/audit-log?limit=1')).body.data
    expect(entry).toMatchObject({
      action: 'sign_in.refuse',
      customer_id: null,
      detail: { claims: { id_token: { iss: issuer, nonce: '(not shown)' }, userinfo: { email: ann.email } } },
    })
    expect(JSON.stringify(entry)).toContain(words)
    expect(JSON.stringify(entry)).not.toMatch(/hidden|eyJ|opaque/)
  })
})
