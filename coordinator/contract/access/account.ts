/** What people send and see when they sign in and manage their own account. */
import { Type } from 'typebox'
import { readMailbox } from '../../../common/typed.ts'
import { nameSchemas } from '../names.ts'
import { at, field, Id, Int, Name, orNull, query, Text, Time, Truth } from '../schemas.ts'

export const Email = Type.String({
  maxLength: 254,
  pattern: '^[^@\\s,;<>\\p{C}]+@[^@\\s,;<>\\p{C}]+$',
  expects: 'an e-mail address',
  description: 'The address with which the person signs in. Case is ignored, and nothing is sent to it',
  examples: ['ann@acme.example'],
  read: (text: string) => readMailbox(text).toLowerCase(),
})
const Password = Type.String({
  maxLength: 256,
  verbatim: true,
  expects: 'text of at most 256 characters',
  description: 'The password',
})
const Code = Type.String({
  maxLength: 100,
  expects: 'a code',
  description: 'The code from the authenticator app. To sign in, a recovery code works too',
  examples: ['492039'],
  read: (text: string) =>
    text
      .normalize('NFKC')
      .replace(/[\s\p{Pd}]/gu, '')
      .toLowerCase(),
})
const Token = (description: string) =>
  Type.String({
    maxLength: 100,
    expects: 'the token of a sign-in link',
    description,
    examples: ['9f2c41d07be85a36c1f04d92e7a8b503'],
  })

export const NewSession = query({
  keep: Type.Optional(field(Truth, 'Stay signed in for 30 days instead of 12 hours', false)),
  key: Type.Optional(
    Type.String({
      maxLength: 512,
      verbatim: true,
      expects: 'an API key',
      description: 'An API key. Use this instead of `Authorization` if a proxy needs that header',
      examples: ['msk_…'],
    }),
  ),
  link: Type.Optional(Token('Instead of a key: the token of a link from `mailscout sign-in`')),
  invitation: Type.Optional(Token('Instead of a key: the token of an invitation, with the new `password`')),
  email: Type.Optional(Email),
  password: Type.Optional(Password),
  code: Type.Optional(Code),
})
export const InvitationQuery = query({ token: Token('The token in the link') })
export const Invitee = Type.Object({
  email: Email,
  has_second_factor: field(Truth, 'True if accepting removes a second factor', false),
})

export const NewAccount = query({
  email: Email,
  password: Password,
  name: Type.Optional(field(Name, 'The name of a new account. Default: the address', 'Ann Lee')),
})
export const PasswordChange = query({ password: Password, new_password: field(Password, 'The new password') })
export const PasswordCheck = query({ password: Password })
export const CodeCheck = query({ code: Code })

export const Sessions = Type.Array(
  Type.Object({
    id: field(Id, 'The id of the session'),
    browser: field(orNull(Text), 'The browser and its system; null if unknown', 'Safari on iPhone'),
    created_at: field(Time, 'When it signed in', at('08:02:11.310')),
    expires_at: field(Time, 'When the session ends', at('20:02:11.310')),
    is_current: field(Truth, 'True for the session that made this request', false),
  }),
  { description: 'The open sessions, newest first' },
)
export const SignOut = query({
  session_id: Type.Optional(field(Id, 'The session to end. Default: all but the current one')),
})

export const Account = Type.Object({
  email: field(orNull(Text), 'Null after signing in by key, link or single sign-on', 'ann@acme.example'),
  has_second_factor: field(Truth, 'True if signing in needs a code', true),
  require_second_factor: field(Truth, 'True if the second factor cannot be switched off', false),
  recovery_codes_left: field(Int, 'The number of unused recovery codes', 10),
  sessions: Sessions,
})
export const Enrolment = Type.Object({
  secret: field(Text, 'The TOTP secret in Base32. It is shown only once', 'JBSWY3DPEHPK3PXP…'),
  uri: field(Text, 'The same for a QR code', 'otpauth://totp/…'),
})
export const RecoveryCodes = Type.Object({
  recovery_codes: field(Type.Array(Text), 'Each works once. They are shown only once', ['k7qx-2m4d-…']),
})

nameSchemas({
  NewSession,
  InvitationToken: InvitationQuery,
  Invitee,
  Account,
  NewAccount,
  PasswordChange,
  PasswordCheck,
  CodeCheck,
  OpenSession: Sessions.items,
  SignOut,
  SecondFactorSetup: Enrolment,
  RecoveryCodes,
})
