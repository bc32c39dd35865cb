/** The probe's own listener for returned mail. It takes mail for its return address, and for nobody else. */
import type { AddressInfo } from 'node:net'
import { domainToASCII } from 'node:url'
import type { SMTPServer, SMTPServerOptions } from 'smtp-server'
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { headerValue, readMessage } from '../../common/mail/message.ts'
import { printable } from '../../common/printable.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type CertificateSource, readCertificate, renewCertificate } from './certificate.ts'
import { type Inbox, type InboxState, inboxStateAfter, type OnMail, rawBytesMax } from './inbox.ts'
import { openedAtMs, PromptServer } from './prompt-server.ts'
import { connectionHandlers, connectionOf, reply } from './smtp-connections.ts'

export type SmtpInboxOptions = {
  host: string
  /** 0 takes any free port; `address()` tells which. */
  port: number
  returnAddress: string
  /** The name that the listener gives itself; default: the domain of the return address. */
  name?: string
  /** STARTTLS is offered only where there is a certificate. */
  tls?: CertificateSource
  onMail: OnMail
  runtime: Runtime
  logger: Logger
  /** Connections at once from one address (IPv6: one /64), and altogether. */
  connectionsPerAddressMax?: number
  connectionsMax?: number
}

export type SmtpInbox = Inbox & { address(): { host: string; port: number } | undefined }

/** A mail system returns tests over a few connections. Whoever opens more should wait. */
const connectionsPerAddressMaxDefault = 20
const connectionsMaxDefault = 200
/** RFC 5321 §4.5.3.2 gives a sender minutes; one that is silent for a minute on our small mails is gone. */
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
  let state: InboxState = { ok: false, detail: 'not started', sinceWallMs: runtime.wallMs() }
  let server: PromptServer | undefined
  let stopRenewing = (): void => {}

  const setState = (ok: boolean, detail: string): void => {
    state = inboxStateAfter(state, ok, detail, runtime.wallMs())
  }

  return {
    async start() {
      server = new PromptServer(handlers(options, counters), runtime)
      server.on('error', (error) => logger.debug({ error: errorMessage(error) }, 'a sender disconnected'))
      await listening(server, options)
      server.server.on('error', (error) => setState(false, `the listener failed: ${error.message}`))
      stopRenewing = renewCertificate(server, options.tls, options)
      const { address, port } = server.server.address() as AddressInfo
      setState(true, `listening on ${address} port ${port}`)
      logger.info({ host: address, port }, 'the SMTP inbox is listening')
    },
    async stop() {
      const stopping = server
      server = undefined
      stopRenewing()
      setState(false, 'stopped')
      if (stopping !== undefined) await new Promise<void>((resolve) => stopping.close(resolve))
    },
    state: () => state,
    counters: () => counters,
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
      if (recipientOf(address, returnAddress) !== undefined) return done()
      counters.refused_recipients += 1
      done(reply(550, 'no such address here'))
    },

    onData: dataHandler(options, counters),
  }
}

/** RFC 5321 §4.5.1: a server takes mail for `postmaster`, with its domain and without. */
function recipientOf(address: string, returnAddress: string): 'return' | 'postmaster' | undefined {
  const recipient = comparable(address)
  if (recipient === comparable(returnAddress)) return 'return'
  const isPostmaster = ['postmaster', `postmaster@${domainOf(returnAddress)}`].includes(recipient)
  return isPostmaster ? 'postmaster' : undefined
}

/** smtp-server hands an international domain on in its Unicode form. */
function comparable(address: string): string {
  const domain = domainOf(address)
  return address.slice(0, -domain.length).toLowerCase() + (domainToASCII(domain) || domain)
}

/** Hands a mail on, then answers its sender: 250 once it is recorded or is not ours, or 451 to try again. */
function dataHandler(
  { runtime, logger, returnAddress, onMail, tls }: SmtpInboxOptions,
  counters: Counters,
): NonNullable<SMTPServerOptions['onData']> {
  return (stream, session, done) => {
    const chunks: Buffer[] = []
    stream.on('data', (chunk: Buffer) => {
      // An oversized mail is refused after its end; until then nothing of it needs keeping.
      if (!stream.sizeExceeded) chunks.push(chunk)
    })
    // A sender that breaks off in the middle has delivered nothing: there is nobody left to answer.
    stream.on('error', (error) => done(error))
    stream.on('end', () => {
      const [receivedAtWallMs, receivedAtMonotonicMs] = [runtime.wallMs(), runtime.monotonicMs()]
      // The server itself answers 552 then.
      if (stream.sizeExceeded) return done()
      const raw = Buffer.concat(chunks)
      const { mailFrom, rcptTo } = session.envelope
      const from = mailFrom === false ? '' : mailFrom.address
      if (recipientOf(rcptTo[0]?.address ?? '', returnAddress) === 'postmaster') {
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
        envelope: { from, to: returnAddress },
        connection: connectionOf(session, tls !== undefined),
        via: 'smtp' as const,
      }
      onMail(mail).then(
        (fate) => {
          counters[fate] += 1
          // Mail that is not ours is accepted and dropped. If refused, it would bounce to somebody
          // uninvolved.
          done(null, fate === 'recorded' ? 'recorded' : 'taken')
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
