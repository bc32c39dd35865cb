/** A monitor's login: a password, or OAuth as in the agent's `agent.json`. Responses omit the secrets. */
import { type Static, Type } from 'typebox'
import { passwordCharsMax } from '../../../common/limits.ts'
import { nameSchemas } from '../names.ts'

/** Allows for the text that tools print around a PEM block, which users may paste with it. */
export const pemCharsMax = 16_000

// A line break would inject another protocol command.
const withoutControls = '^[^\\u0000-\\u001f\\u007f]*$'

const text = (expects: string, description: string, example: string, more = {}) =>
  Type.String({ minLength: 1, maxLength: 400, expects, description, examples: [example], ...more })

const secret = (expects: string, description: string, maxLength: number) =>
  Type.Optional(
    text(expects, `${description}. It stays on the coordinator, encrypted, and is never shown`, '…', {
      maxLength,
      writeOnly: true,
    }),
  )

const tokenUrl = (description: string, example: string) =>
  Type.Optional(text('an https:// address', description, example, { pattern: '^https?://\\S+$' }))

const OAuth = Type.Object(
  {
    tenant: Type.Optional(
      text(
        'the ID or a domain of a Microsoft 365 tenant',
        'Microsoft 365: the directory (tenant) ID. It sets `token_url` and `scope`',
        'acme.onmicrosoft.com',
        { pattern: '^[\\w.-]+$', maxLength: 253 },
      ),
    ),
    token_url: tokenUrl(
      'The token endpoint. Not needed with `tenant`, or for a server at gmail.com',
      'https://login.acme.example/token',
    ),
    client_id: text(
      'the ID of an OAuth client',
      'The application (client) ID',
      '3f1c9a52-7be4-4d0a-9c61-52d8e7a0b413',
    ),
    client_secret: secret('the value of a client secret', "The client secret's value, not its ID", 1000),
    refresh_token: secret('a refresh token', 'To act as the user instead of as an application', 8000),
    scope: Type.Optional(text('one or more scopes', 'The scope to ask for', 'email')),
  },
  {
    additionalProperties: false,
    description: 'Log in with OAuth, by client credentials or by a refresh token',
    examples: [{ tenant: 'acme.onmicrosoft.com', client_id: '3f1c9a52-…', client_secret: '…' }],
  },
)

type KeyFile = Record<string, unknown>

const ServiceAccount = Type.Object(
  {
    client_email: text(
      "the service account's address",
      'The address of the service account',
      'mailscout@acme-1234.iam.gserviceaccount.com',
    ),
    private_key: secret('a PEM private key', 'The key of the service account', pemCharsMax),
    token_uri: tokenUrl("Default: Google's token endpoint", 'https://oauth2.googleapis.com/token'),
  },
  {
    additionalProperties: false,
    description:
      'Log in with a Google service account that has domain-wide delegation. You can give ' +
      "Google's key file as it is: its other members are ignored",
    examples: [{ client_email: 'mailscout@acme-1234.iam.gserviceaccount.com', private_key: '…' }],
    read: (file: KeyFile): KeyFile =>
      Object.fromEntries(
        Object.entries(file).filter(([name]) => ['client_email', 'private_key', 'token_uri'].includes(name)),
      ),
  },
)

export const oauthLogins = { oauth: Type.Optional(OAuth), service_account: Type.Optional(ServiceAccount) }

export const Login = Type.Object(
  {
    user: Type.String({
      minLength: 1,
      maxLength: 320,
      pattern: withoutControls,
      expects: 'the name of an account',
      description: 'The user name. Use an account dedicated to monitoring',
      examples: ['scout@acme.example'],
    }),
    password: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: passwordCharsMax,
        pattern: withoutControls,
        verbatim: true,
        writeOnly: true,
        expects: `a password of 1 to ${passwordCharsMax} characters on one line`,
        description:
          'Stored encrypted and never shown. When editing, you can omit it if host, port and user stay the ' +
          'same and the TLS settings are not weakened',
        examples: ['correct horse battery staple'],
      }),
    ),
    ...oauthLogins,
  },
  {
    additionalProperties: false,
    description:
      'The login: a user with one of `password`, `oauth` and `service_account`. Without it, the test does ' +
      'not log in',
    examples: [{ user: 'scout@acme.example', password: 'correct horse battery staple' }],
  },
)
export type Login = Static<typeof Login>

nameSchemas({ Login, OAuthLogin: OAuth, ServiceAccountLogin: ServiceAccount })
