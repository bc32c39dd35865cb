/** The probe's own SMTP listener for replies. It accepts mail only for its return address and postmaster. */

import type { AddressInfo } from 'node:net'
import { domainToASCII } from 'node:url'
import type { SMTPServer, SMTPServerOptions } from 'smtp-server'
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { headerValue, readMessage } from '../../common/mail/message.ts'
import { printable } from '../../common/printable.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { InboxSource } from '../../common/wire/results.ts'
import { type Certificate, type CertificateSource, readCertificate, renewCertificate } from './certificate.ts'
import { type Inbox, type InboxState, inboxStateAfter, type OnMail, rawBytesMax } from './inbox.ts'
import { connectionHandlers, connectionOf, reply } from './smtp-connections.ts'
import { openedAtMs, TrackingServer } from './tracking-server.ts'

export type SmtpInboxOptions = {
  host: string
  /** 0 picks any free port, which `address()` then returns. */
  port: number
  returnAddress: string
  /** The addresses that are accepted at present. By default only the return address. */
  recipients?: () => readonly string[]
  /** The host name that the listener announces. Defaults to the domain of the return address. */
  name?: string
  /** STARTTLS is offered only where there is a certificate. */
  tls?: CertificateSource
  onMail: OnMail
  runtime: Runtime
  logger: Logger
  /** Limits on concurrent connections per address (per /64 for IPv6), and in total. */
  connectionsPerAddressMax?: number
  connectionsMax?: number
}

export type SmtpInbox = Inbox & {
  address(): { host: string; port: number } | undefined
  /** Changes the name that it announces, without closing the port. */
  rename(name: string, certificate: Certificate): void
}

/** A busy Postfix uses 20 and has more closing. Once rejected, it defers all its replies for five minutes. */
export const connectionsPerAddressMaxDefault = 50
export const connectionsMaxDefault = 500
/** RFC 5321 §4.5.3.2 allows a sender minutes, but with small messages a minute of silence is fatal. */
const idleMsMax = 60_000
const closeMsMax = 500

export function createSmtpInbox(options: SmtpInboxOptions): SmtpInbox {
  const { runtime, logger } = options
  const counters = {
    received: 0,
    recorded: 0,
    not_ours: 0,
    postmaster: 0,
    failed: 0,
    failed_tls: 0,
    refused_recipients: 0,
    refused_connections: 0,
  }
  let state: InboxState = { ok: false, source: null, detail: 'not started', sinceWallMs: runtime.wallMs() }
  let server: TrackingServer | undefined
  let stopRenewing = (): void => {}

  const setState = (source: InboxSource | null, detail: string): void => {
    state = inboxStateAfter(state, source, detail, runtime.wallMs())
  }

  return {
    async start() {
      server = new TrackingServer(handlers(options, counters), runtime)
      server.on('error', (error) => logger.debug({ error: errorMessage(error) }, 'a sender disconnected'))
      await listening(server, options)
      server.server.on('error', (error) => setState(null, `the listener failed: ${error.message}`))
      stopRenewing = renewCertificate(server, options.tls, options)
      const { address, port } = server.server.address() as AddressInfo
      setState({ kind: 'listener' }, `listening on ${address} port ${port}`)
      logger.info({ host: address, port }, 'the SMTP inbox is listening')
    },
    async stop() {
      const stopping = server
      server = undefined
      stopRenewing()
      setState(null, 'stopped')
      if (stopping !== undefined) await new Promise<void>((resolve) => stopping.close(resolve))
    },
    state: () => state,
    counters: () => counters,
    rename(name, certificate) {
      if (server === undefined) return
      server.options.name = name
      server.updateSecureContext(certificate)
    },
    address() {
      const bound = server?.server.address()
      return typeof bound === 'object' && bound !== null
        ? { host: bound.address, port: bound.port }
        : undefined
    },
  }
}

function listening(server: SMTPServer, { host, port }: SmtpInboxOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.server.once('error', reject)
    server.listen(port, host, () => {
      server.server.removeListener('error', reject)
      resolve()
    })
  })
}

type Counters = {
  received: number
  recorded: number
  not_ours: number
  postmaster: number
  failed: number
  failed_tls: number
  refused_recipients: number
  refused_connections: number
}

function handlers(options: SmtpInboxOptions, counters: Counters): SMTPServerOptions {
  const { returnAddress, tls } = options
  const certificate = tls && readCertificate(tls)
  return {
    ...certificate,
    name: options.name ?? domainOf(returnAddress),
    banner: 'Mailscout return address',
    // The default waits 100 ms to catch early talkers, which would add to every measured return time.
    greetingDelay: 0,
    size: rawBytesMax,
    rejectOversized: true,
    maxClients: options.connectionsMax ?? connectionsMaxDefault,
    maxRecipients: 1,
    socketTimeout: idleMsMax,
    closeTimeout: closeMsMax,
    hideENHANCEDSTATUSCODES: false,
    disableReverseLookup: true,
    authOptional: true,
    disabledCommands: certificate === undefined ? ['AUTH', 'STARTTLS'] : ['AUTH'],
    logger: false,

    ...connectionHandlers(options.connectionsPerAddressMax ?? connectionsPerAddressMaxDefault, counters),

    onRcptTo({ address }, _session, done) {
      if (recipientOf(address, options) !== undefined) return done()
      counters.refused_recipients += 1
      done(reply(550, 'no such address here'))
    },

    onData: dataHandler(options, counters),
  }
}

/** RFC 5321 §4.5.1: a server must accept mail for `postmaster`, with or without its domain. */
function recipientOf(address: string, options: SmtpInboxOptions): { to: string } | 'postmaster' | undefined {
  const accepted = options.recipients?.() ?? [options.returnAddress]
  const recipient = comparable(address)
  const to = accepted.find((one) => comparable(one) === recipient)
  if (to !== undefined) return { to }
  const isPostmaster = ['postmaster', ...accepted.map((one) => `postmaster@${domainOf(one)}`)].includes(
    recipient,
  )
  return isPostmaster ? 'postmaster' : undefined
}

/** smtp-server passes an internationalized domain in its Unicode form. */
function comparable(address: string): string {
  const domain = domainOf(address)
  return address.slice(0, -domain.length).toLowerCase() + (domainToASCII(domain) || domain)
}

/** Passes a message to `onMail`, then responds 250 if it was recorded or is not ours, or 451 for a retry. */
function dataHandler(
  options: SmtpInboxOptions,
  counters: Counters,
): NonNullable<SMTPServerOptions['onData']> {
  const { runtime, logger, returnAddress, onMail, tls } = options
  return (stream, session, done) => {
    const chunks: Buffer[] = []
    stream.on('data', (chunk: Buffer) => {
      // An oversized message is rejected after its end, so the rest need not be buffered.
      if (!stream.sizeExceeded) chunks.push(chunk)
    })
    // The sender disconnected mid-message, so nothing was delivered and no response is possible.
    stream.on('error', (error) => done(error))
    stream.on('end', () => {
      const receivedAtWallMs = runtime.wallMs()
      const receivedAtMonotonicMs = runtime.monotonicMs()
      // smtp-server itself responds with 552 in this case.
      if (stream.sizeExceeded) return done()
      const raw = Buffer.concat(chunks)
      const { mailFrom, rcptTo } = session.envelope
      const from = mailFrom === false ? '' : mailFrom.address
      const recipient = recipientOf(rcptTo[0]?.address ?? '', options)
      if (recipient === 'postmaster') {
        counters.postmaster += 1
        const subject = printable(headerValue(readMessage(raw), 'Subject') ?? '').slice(0, 200)
        logger.info({ from, subject }, 'a message to postmaster was accepted and discarded')
        return done(null, 'taken')
      }
      counters.received += 1
      const mail = {
        raw,
        receivedAtWallMs,
        receivedAtMonotonicMs,
        connectedAtMonotonicMs: openedAtMs(session) ?? receivedAtMonotonicMs,
        envelope: { from, to: recipient?.to ?? returnAddress },
        connection: connectionOf(session, tls !== undefined),
        via: 'smtp' as const,
      }
      onMail(mail).then(
        (outcome) => {
          counters[outcome] += 1
          // Mail that is not ours is accepted and dropped, because rejecting it would cause backscatter.
          done(null, outcome === 'recorded' ? 'recorded' : 'taken')
        },
        (error: unknown) => {
          counters.failed += 1
          logger.error(
            { error: errorMessage(error) },
            'a reply could not be recorded; the sender will try again',
          )
          done(reply(451, 'could not be recorded, try again later'))
        },
      )
    })
  }
}
