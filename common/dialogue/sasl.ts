/** The login mechanisms that SMTP, IMAP and POP3 share (RFC 4422), and the order in which they are tried. */
import { createHmac } from 'node:crypto'
import {
  base64,
  bearerResponse,
  type Credentials,
  type Endpoint,
  plainResponse,
  xoauth2Response,
} from './credentials.ts'
import { DialogueError } from './failure.ts'

export type Mechanism = 'PLAIN' | 'LOGIN' | 'CRAM-MD5' | 'XOAUTH2' | 'OAUTHBEARER'

/** Exchange opens a shared mailbox for `user\shared` or `domain/user/shared` by LOGIN, but not by PLAIN. */
export const namesSharedMailbox = ({ user }: Credentials): boolean => /[\\/]/.test(user)

/**
 * The offered mechanisms that fit the login, best first. CRAM-MD5 is last, because servers offer it even if
 * they store passwords in a form that it cannot use.
 */
export function mechanismsFor(login: Credentials, offered: readonly string[]): Mechanism[] {
  const ours: Mechanism[] = login.isToken
    ? ['XOAUTH2', 'OAUTHBEARER']
    : namesSharedMailbox(login)
      ? ['LOGIN', 'PLAIN', 'CRAM-MD5']
      : ['PLAIN', 'LOGIN', 'CRAM-MD5']
  const shared = ours.filter((name) => offered.includes(name))
  // Some servers accept XOAUTH2 without announcing it. The token is sent only once they ask for it.
  return login.isToken && shared.length === 0 ? ['XOAUTH2'] : shared
}

/** More challenges than any mechanism needs, including one that reports an error. */
const challengesMax = 4

/** The client's side of one login. Challenges and responses are in base64. */
export class SaslExchange {
  readonly #mechanism: Mechanism
  readonly #responses: ((challenge: string) => string)[]
  #turn = 0

  constructor(mechanism: Mechanism, login: Credentials, server: Endpoint) {
    this.#mechanism = mechanism
    this.#responses = responsesOf(mechanism, login, server)
  }

  /** Until this is true, a rejection concerns the mechanism and says nothing about the credentials. */
  get hasResponded(): boolean {
    return this.#turn > 0
  }

  /**
   * The command's arguments. Only PLAIN sends an initial response, if it fits in `charsMax`. Tokens exceed
   * the command length that servers allow (RFC 4954 §4, RFC 5034 §4).
   */
  start(charsMax: number): string {
    const response = this.#mechanism === 'PLAIN' ? this.#responses[0]?.('') : undefined
    if (response === undefined || response.length > charsMax) return this.#mechanism
    this.#turn = 1
    return `${this.#mechanism} ${response}`
  }

  respond(challenge: string): string {
    if (this.#turn >= challengesMax)
      throw new DialogueError('protocol', 'The server keeps asking for credentials.')
    // `*` cancels the exchange.
    return this.#responses[this.#turn++]?.(challenge) ?? '*'
  }
}

/** A server that rejects a token sends the reason as a challenge, and waits for a dummy response. */
function responsesOf(
  mechanism: Mechanism,
  login: Credentials,
  server: Endpoint,
): ((challenge: string) => string)[] {
  switch (mechanism) {
    case 'PLAIN':
      return [() => plainResponse(login)]
    case 'LOGIN':
      // By position, because servers word their prompts differently.
      return [() => base64(login.user), () => base64(login.password)]
    case 'CRAM-MD5':
      return [(challenge) => cramResponse(login, challenge)]
    case 'XOAUTH2':
      return [() => xoauth2Response(login), () => '']
    case 'OAUTHBEARER':
      return [() => bearerResponse(login, server), () => base64('\x01')]
  }
}

/** RFC 2195. */
export function cramResponse({ user, password }: Credentials, challenge: string): string {
  const digest = createHmac('md5', password).update(Buffer.from(challenge, 'base64')).digest('hex')
  return base64(`${user} ${digest}`)
}

export const isUnsupported = (error: unknown): error is DialogueError =>
  error instanceof DialogueError && error.category === 'unsupported'

/**
 * Logs in with the first method that the server supports. Rejected credentials are not retried with another
 * method, which would count as a second failed login.
 */
export async function logInByFirst<Method>(
  methods: readonly Method[],
  attempt: (method: Method) => Promise<unknown>,
  none: (last: DialogueError | undefined) => DialogueError,
): Promise<void> {
  let last: DialogueError | undefined
  for (const method of methods) {
    try {
      await attempt(method)
      return
    } catch (error) {
      if (!isUnsupported(error)) throw error
      last = error
    }
  }
  throw none(last)
}

/** Reclassifies a permanent rejection as an unsupported login method. Other errors are returned unchanged. */
export const asUnsupported = (error: unknown): unknown =>
  error instanceof DialogueError && error.category === 'permanent' && error.reply !== undefined
    ? new DialogueError('unsupported', error.message, { reply: error.reply })
    : error

/** Whether a rejection's text points to the login method rather than the credentials. */
export const blamesMethod = (response: string): boolean =>
  /\b(unsupported|unknown|invalid) (\w+ )?mechanism\b|\b(plain|clear) ?text\b/i.test(response)
