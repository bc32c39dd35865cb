/** Handles a connection's frames: the handshake, then reports. Each handler checks the sender's authority. */

import { errorMessage, MailscoutError } from '../../common/errors.ts'
import { uuidv7 } from '../../common/runtime.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open } from '../../common/wire/seal.ts'
import { takeHealth } from '../flow/fleet/health.ts'
import { withoutHoldingUp } from '../flow/ingest/after-ingest.ts'
import { withClockKnown } from '../flow/ingest/ingest.ts'
import { ingestOrSetAside } from '../flow/ingest/set-aside.ts'
import { version as ownVersion } from '../helpers/version.ts'
import { announce } from '../store/db/announce.ts'
import { openSession } from '../store/fleet/probe-link.ts'
import { saveJobProgress } from '../store/monitors/job-progress.ts'
import { sendToken } from './access-tokens.ts'
import { sendChunks } from './assignments.ts'
import { closeCodes } from './close-codes.ts'
import type { HubContext, LinkContext, Session } from './context.ts'
import { receiveCheckFrame } from './domain-checks.ts'
import { enrol } from './enrolment.ts'
import {
  type Challenged,
  challenge,
  checkProof,
  checkVersion,
  currentCertificate,
  signedBy,
} from './handshake.ts'
import { noteJobTaken, sendJobs } from './jobs.ts'
import { followReturnAddress, takeMailState } from './mail-state.ts'
import { receiveAnswer, sendRequests } from './requests.ts'
import { sendSecrets } from './secrets.ts'

export type Connection = Session['socket'] & {
  /** Where it comes from, if that is known. */
  address: string | null
  /** The name by which it has reached us. */
  host: string | null
  challenged: Challenged | null
  /** Null until the probe has proved its identity. */
  session: Session | null
  opened(session: Session): void
}

/** Handles one frame. Throws a MailscoutError, which is sent to the probe. */
export async function receive(
  context: LinkContext,
  connection: Connection,
  frame: ProbeFrame,
): Promise<void> {
  const { session, challenged } = connection
  if (session !== null) return await receiveResults(context, session, frame)
  if (frame.type === 'enrol') return connection.sendFrame(await enrol(context, frame, connection.address))
  if (frame.type === 'hello') {
    const { challenged: next, answer } = await challenge(context, frame)
    connection.challenged = next
    return connection.sendFrame(answer)
  }
  if (frame.type === 'prove' && challenged !== null) {
    await checkProof(context, challenged, frame)
    await checkVersion(context, challenged)
    connection.challenged = null
    connection.session = await welcome(context, challenged, connection)
    connection.opened(connection.session)
    await sendJobs(context, connection.session)
    return await sendRequests(context, connection.session, { discoveries: true, requests: true })
  }
  throw new MailscoutError('FRAME_UNEXPECTED', `A frame ${frame.type} must follow hello, challenge and prove`)
}

async function welcome(
  context: HubContext,
  { probe, version }: Challenged,
  socket: Connection,
): Promise<Session> {
  const { database, runtime, coordinatorId } = context
  const session: Session = {
    id: uuidv7(runtime),
    probe,
    socket,
    buckets: [],
    manifestVersion: 0,
    takenUntilMore: 0,
  }
  const certificate = await database.system.begin(async (sql) => {
    await openSession(sql, probe.id, {
      id: session.id,
      coordinatorId,
      version,
      address: socket.address,
      host: socket.host,
    })
    await announce(sql, 'live', { kind: 'probe', customer_id: null, id: probe.id })
    await announce(sql, 'probe', { probe_id: probe.id })
    return await currentCertificate(context, sql, probe)
  })
  socket.sendFrame({
    v: wireVersion,
    type: 'welcome',
    server_time: runtime.wallMs(),
    certificate,
    version: ownVersion,
  })
  return session
}

async function receiveResults(context: LinkContext, session: Session, frame: ProbeFrame): Promise<void> {
  switch (frame.type) {
    case 'batch':
      return await receiveBatch(context, session, frame)
    case 'want_pages':
      return await sendChunks(session, frame.hashes)
    case 'want_secrets':
      return await sendSecrets(context, session, frame)
    case 'want_token':
      return await sendToken(context, session, frame)
    case 'discovered':
    case 'response':
      return await receiveAnswer(context, session, frame)
    case 'domain_checked':
    case 'sample':
      return receiveCheckFrame(context, session, frame)
    case 'job_taken':
      // Not awaited, so that the frames of a burst are stored together, and results do not queue behind them.
      return void noteJobTaken(context, session, frame.job_id).catch((error: unknown) => {
        context.logger.error({ err: error }, `probe link: ${errorMessage(error)}`)
        // The next session sends the jobs that are still waiting.
        session.socket.close(closeCodes.internalError, 'INTERNAL')
      })
    case 'job_progress':
      return await saveJobProgress(context.database.system, session.probe.id, frame.job_id, frame.progress)
    case 'applied':
      return context.logger.debug(
        { probe: session.probe.id, version: frame.manifest_version },
        'manifest applied',
      )
    case 'error':
      return context.logger.warn(
        { probe: session.probe.id, code: frame.code, detail: frame.detail },
        'the probe rejected a frame',
      )
    default:
      throw new MailscoutError('FRAME_UNEXPECTED', `A frame ${frame.type} is not valid in an open session`)
  }
}

async function receiveBatch(
  context: LinkContext,
  session: Session,
  frame: Extract<ProbeFrame, { type: 'batch' }>,
): Promise<void> {
  const { probe } = session
  const nowMs = context.runtime.wallMs()
  const { body, id, issuedAtMs = nowMs } = await open('result_batch', frame.batch, signedBy(context, probe))
  if (id !== frame.id)
    throw new MailscoutError('DOCUMENT_REPLAYED', 'The signed batch is not the one that the frame names')
  const batch = await withClockKnown(context.database.system, body, issuedAtMs)
  const { mail } = batch.health
  if (mail !== undefined) await followReturnAddress(context, session, mail, issuedAtMs)
  const refused = await ingestOrSetAside(context, probe, batch)
  // The next batch brings a newer report, so this one needs no retry.
  await withoutHoldingUp(
    context,
    { key: probe.id, title: `Storing the health of ${probe.name}` },
    async () => {
      await takeHealth(context.database.system, probe.id, batch.health)
      if (mail !== undefined) await takeMailState(context, session, mail)
    },
  )
  session.socket.sendFrame({ v: wireVersion, type: 'ack', batch_id: frame.id, refused })
}
