/**
 * An IMAP mailbox, whose replies are sent by SMTP with the same login. One connection stays open, because
 * providers throttle logins. Each poll is a search, so there is no cursor to lose.
 */

import type { Credentials } from '../../common/dialogue/credentials.ts'
import { DialogueError, DialogueFailure } from '../../common/dialogue/failure.ts'
import { isVerified, type MailServer, smtpTlsOf } from '../../common/dialogue/tls-policy.ts'
import { minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { openNamed } from '../../common/imap/open-folder.ts'
import { removeMessages } from '../../common/imap/remove.ts'
import { type ImapData, internalDateMs } from '../../common/imap/reply.ts'
import { searchDate, uidsIn } from '../../common/imap/search.ts'
import { ImapSession } from '../../common/imap/session.ts'
import { afterFailedLogin, type LoginBackoff } from '../../common/login-backoff.ts'
import { messageBytesMax } from '../../common/mail/message.ts'
import { type AccessTokens, accessTokensOf } from '../../common/oauth.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createResolver, resolveHost } from '../../common/smtp/mx.ts'
import { submitMail } from '../../common/smtp/submit.ts'
import { type Answer, heloName, type Submit } from '../submit.ts'
import type { ImapAccount } from './accounts.ts'
import { foldersIn } from './imap-folders.ts'
import {
  BackoffError,
  type ListedMail,
  lookBackMs,
  type Mailbox,
  type Place,
  requestMsMax,
  subjectMark,
} from './mailbox.ts'
import { keptRefreshToken } from './refresh-token.ts'

/** The default of `hard_confirm_s`. A shorter failure delays a test message, but does not lose it. */
const confirmAfterMs = 3 * minuteMs

/** A UID identifies a message only while its folder keeps the same UIDVALIDITY. */
type Where = { folder: string; validity: string | undefined; uid: number }

export class ImapMailbox implements Mailbox {
  readonly submit: Submit | undefined
  readonly #account: ImapAccount
  readonly #runtime: Runtime
  readonly #secret: string | AccessTokens
  #session: ImapSession | undefined
  /** One per server, because one may accept a password that the other rejects. */
  readonly #backoffs = new Map<MailServer, LoginBackoff>()

  constructor(account: ImapAccount, runtime: Runtime, stateDir: string | undefined) {
    const { secret, smtp } = account
    this.#account = account
    this.#runtime = runtime
    const given = typeof secret === 'string' ? undefined : secret.refreshToken
    const refreshToken = given === undefined ? undefined : keptRefreshToken(given, stateDir)
    this.#secret =
      typeof secret === 'string' ? secret : accessTokensOf({ client: secret, refreshToken, runtime })
    this.submit = smtp && ((answer, deadlineMs) => this.#send(smtp, answer, deadlineMs))
  }

  async list(): Promise<ListedMail[]> {
    // A server may end the session when its token expires, or at any other time.
    if (this.#session !== undefined) await this.#ask('NOOP').catch(() => this.close())
    try {
      this.#session ??= await this.#logIn()
      // Some servers create a folder only when its first message arrives.
      const folders = foldersIn(await this.#ask('LIST "" "*"'), this.#account.address)
      const mails = await this.#search('inbox', 'INBOX')
      for (const { name, place } of folders)
        mails.push(...(await this.#search(place, name).catch(unlessRefused)))
      return mails
    } catch (error) {
      this.close()
      throw error
    }
  }

  close(): void {
    this.#session?.talk.channel.quit()
    this.#session = undefined
  }

  async #search(place: Place, folder: string): Promise<ListedMail[]> {
    const validity = await this.#open('EXAMINE', folder)
    const since = searchDate(this.#runtime.wallMs() - lookBackMs)
    const left = this.#session?.supports('UIDPLUS') ? '' : 'UNDELETED '
    const found = await this.#ask(`UID SEARCH ${left}SINCE ${since} SUBJECT "${subjectMark}"`)
    return uidsIn(found).map((uid) => ({
      id: `${folder} ${validity} ${uid}`,
      place,
      read: () => this.#read({ folder, validity, uid }),
      remove: () => this.#remove({ folder, validity, uid }),
    }))
  }

  async #read({ folder, validity, uid }: Where): ReturnType<ListedMail['read']> {
    if ((await this.#open('EXAMINE', folder)) !== validity) return undefined
    const data = await this.#ask(`UID FETCH ${uid} (INTERNALDATE BODY.PEEK[]<0.${messageBytesMax}>)`)
    const [raw] = data.flatMap(({ literals }) => literals)
    return raw && { raw, receivedAtMs: internalDateMs(data) }
  }

  async #remove({ folder, validity, uid }: Where): Promise<void> {
    if ((await this.#open('SELECT', folder)) !== validity) return
    await this.#inSession((session) => removeMessages(session, [uid]))
  }

  /** Returns the folder's UIDVALIDITY. */
  async #open(command: 'EXAMINE' | 'SELECT', folder: string): Promise<string | undefined> {
    return (await this.#inSession((session) => openNamed(session, command, folder))).validity
  }

  #ask(command: string): Promise<ImapData[]> {
    return this.#inSession((session) => session.command(command))
  }

  async #inSession<T>(work: (session: ImapSession) => Promise<T>): Promise<T> {
    const session = this.#session
    if (session === undefined) throw new DialogueError('connection', 'The mailbox is closed.')
    return await session.talk.within(requestMsMax, () => work(session))
  }

  async #logIn(): Promise<ImapSession> {
    const { imap, tlsChoices } = this.#account
    const login = await this.#credentials()
    let firstError: unknown
    for (const { address } of (await resolveHost(imap.host, createResolver())).addresses) {
      const options = { ...imap, address, ...tlsChoices, deadlineMs: requestMsMax, runtime: this.#runtime }
      const session = new ImapSession(options, login)
      const { talk } = session
      try {
        await talk.within(requestMsMax, async () => {
          await session.open(imap.tls, isVerified(imap))
          await talk.during('auth', () => session.logIn(login))
          await session.learnCapabilities()
          await session.identify()
        })
        this.#backoffs.delete(imap)
        return session
      } catch (error) {
        talk.channel.quit()
        if (talk.stage === 'auth' && error instanceof DialogueError) throw this.#loginError(imap, error)
        firstError = error
      }
    }
    throw new Error(`${imap.host} port ${imap.port}: ${errorMessage(firstError)}`)
  }

  async #send(smtp: MailServer, { mail, from, to }: Answer, deadlineMs: number): Promise<void> {
    const { address, tlsChoices } = this.#account
    await submitMail({
      ...smtp,
      ...smtpTlsOf(smtp),
      ...tlsChoices,
      auth: await this.#credentials(),
      heloName: heloName(),
      // Servers reject the null sender from an authenticated client.
      envelope: { from: from || address, to },
      message: Buffer.from(mail, 'latin1'),
      deadlineMs,
      runtime: this.#runtime,
    }).catch((error: unknown) => {
      throw error instanceof DialogueFailure && error.stage === 'auth' ? this.#loginError(smtp, error) : error
    })
    this.#backoffs.delete(smtp)
  }

  async #credentials(): Promise<Credentials> {
    const { user } = this.#account
    if (typeof this.#secret === 'string') return { user, password: this.#secret }
    return { user, password: (await this.#secret.current()).text, isToken: true }
  }

  #loginError(server: MailServer, { category, message }: DialogueError | DialogueFailure): Error {
    const text = `${this.#account.user} cannot log in at ${server.host} port ${server.port}. ${message}`
    if (typeof this.#secret !== 'string') this.#secret.forget()
    if (typeof this.#secret !== 'string' || category !== 'permanent') return new Error(text)
    const startedMs = this.#runtime.monotonicMs()
    const attempt = { startedMs, confirmAtMs: startedMs + confirmAfterMs }
    const backoff = afterFailedLogin(this.#backoffs.get(server), attempt)
    this.#backoffs.set(server, backoff)
    return new BackoffError(text, Math.round(backoff.nextAtMs - startedMs))
  }
}

/** A folder that we may not open must not block replies to the inbox. */
function unlessRefused(error: unknown): [] {
  if (error instanceof DialogueError && error.category === 'permanent') return []
  throw error
}
