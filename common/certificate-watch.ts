/**
 * Reads the certificates of the servers of Mailscout's own accounts, without logging in. Their ordinary use
 * does not do: an account for alerts is idle for weeks, and an IMAP session outlasts a renewal.
 */
import { warnFromMs } from './certificate-warning.ts'
import type { Certificate } from './dialogue/certificate.ts'
import { Talk } from './dialogue/talk.ts'
import { isVerified, type MailServer, smtpTlsOf } from './dialogue/tls-policy.ts'
import { hourMs, minuteMs } from './durations.ts'
import { ImapSession } from './imap/session.ts'
import { type Runtime, sleep } from './runtime.ts'
import { SmtpDialogue } from './smtp/dialogue.ts'
import { type MailResolver, resolveHost } from './smtp/mx.ts'
import { SmtpReplyParser } from './smtp/reply.ts'
import { atHosts, machineName } from './smtp/submit.ts'
import type { HostsOptions } from './smtp/try-hosts.ts'
import type { AccountCertificate } from './wire/results.ts'

export type WatchedServer = MailServer & {
  protocol: 'imap' | 'smtp' | 'https'
  legacy_tls?: boolean | undefined
  resolver: MailResolver
  admit?: HostsOptions['admit']
}

const deadlineMs = 30_000
const usualMs = 6 * hourMs
/** After a failure, and while a renewal is awaited. */
const soonMs = 15 * minuteMs

const keyOf = ({ host, port }: MailServer): string => `${host} ${port}`

export class CertificateWatch<Server extends WatchedServer> {
  readonly #runtime: Runtime
  readonly #servers: () => readonly Server[]
  #known = new Map<string, { certificate: Certificate | null; dueMs: number }>()

  constructor(runtime: Runtime, servers: () => readonly Server[]) {
    this.#runtime = runtime
    // An account that accepts any certificate goes on working with an expired one.
    this.#servers = () => servers().filter(isVerified)
  }

  seen(): (AccountCertificate & { server: Server })[] {
    return this.#servers().map((server) => {
      const certificate = this.#known.get(keyOf(server))?.certificate ?? null
      return { server, host: server.host, port: server.port, certificate }
    })
  }

  /** Resolves once `signal` is aborted. It waits first, so that a start makes no further connections. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(this.#runtime, minuteMs, signal).catch(() => {})
      if (signal.aborted) return
      await this.readDue(signal)
    }
  }

  async readDue(signal: AbortSignal): Promise<void> {
    const runtime = this.#runtime
    const servers = new Map(this.#servers().map((server) => [keyOf(server), server]))
    this.#known = new Map([...this.#known].filter(([key]) => servers.has(key)))
    for (const [key, server] of servers) {
      const before = this.#known.get(key)
      if (before !== undefined && runtime.monotonicMs() < before.dueMs) continue
      // A server that cannot be reached has its own fault, and keeps its last certificate here.
      const read = await readCertificate(server, runtime, signal).catch(() => undefined)
      const isFine = read !== undefined && runtime.wallMs() < warnFromMs(read)
      const dueMs = runtime.monotonicMs() + (isFine ? usualMs : soonMs)
      this.#known.set(key, { certificate: read ?? before?.certificate ?? null, dueMs })
    }
  }
}

/** It is not verified, so that an expired one is read too. Nothing secret is sent. */
async function readCertificate(server: WatchedServer, runtime: Runtime, signal: AbortSignal) {
  const { protocol, host, port, legacy_tls, resolver, admit } = server
  const { tls } = smtpTlsOf(server)
  const options = { runtime, signal, port, tls, legacy_tls, deadlineMs, admit }
  const findHosts = async () => [await resolveHost(host, resolver)]
  const report = await atHosts(options, findHosts, async (turn) => {
    if (protocol === 'smtp') {
      const dialogue = new SmtpDialogue({ ...options, ...turn, heloName: machineName(), verify: false })
      return await dialogue.talk.run(() => dialogue.open().then(() => dialogue.talk.report))
    }
    if (protocol === 'https') {
      // A web server ignores an empty line before a request (RFC 9112 §2.2), and nothing is read from it.
      const talk = new Talk(
        { createParser: () => new SmtpReplyParser(), goodbye: '' },
        { ...options, ...turn },
      )
      return await talk.run(async () => {
        await talk.connect()
        await talk.secure(false)
        return talk.report
      })
    }
    const session = new ImapSession({ ...options, ...turn }, undefined)
    return await session.talk.run(() => session.open(server.tls, false).then(() => session.talk.report))
  })
  if (report.tls?.certificate === undefined) return undefined
  // Without the account's CA, the reason why it is not trusted would be wrong.
  const { problem: _, ...certificate } = report.tls.certificate
  return certificate
}
