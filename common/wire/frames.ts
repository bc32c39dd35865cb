/**
 * Every frame on the probe link, as JSON text of at most `frameBytesMax`.
 *
 *   probe                                coordinator
 *   enrol (first start only)      ──►
 *                                 ◄──    enrolled
 *   hello                         ──►
 *                                 ◄──    challenge      (the coordinator proves itself)
 *   prove                         ──►
 *                                 ◄──    welcome, then manifest
 *   want_pages                    ──►
 *                                 ◄──    page, one by one
 *   applied                       ──►
 *   batch                         ──►
 *                                 ◄──    ack
 *                                 ◄──    job
 *   job_taken, job_progress       ──►
 *   want_secrets                  ──►
 *                                 ◄──    secrets
 *   want_token                    ──►
 *                                 ◄──    token
 *                                 ◄──    discover
 *   discovered                    ──►
 *                                 ◄──    check_domain
 *   domain_checked, sample        ──►
 *                                 ◄──    request
 *   response                      ──►
 *   either side: error
 */

import { type Static, type TSchema, Type } from 'typebox'
import { MailscoutError } from '../errors.ts'
import { frameBytesMax } from '../limits.ts'
import { storable } from '../storable.ts'
import { Progress } from './results.ts'
import {
  CompactJws,
  checker,
  MailAddress,
  Nonce,
  PublicKeyX,
  strict,
  Thumbprint,
  TimeMs,
  Uuid,
} from './schema.ts'

export const wireVersion = 1

const frame = <T extends string, P extends Record<string, TSchema>>(type: T, properties: P) =>
  strict({ v: Type.Literal(wireVersion), type: Type.Literal(type), ...properties })

const Version = Type.String({ maxLength: 40 })
const Code = Type.String({ maxLength: 60 })
const Detail = Type.String({ maxLength: 1000 })
const errorFrame = frame('error', { code: Code, detail: Detail })

/** Opaque text here. Probe certificates also travel in messages: see common/mail/token.ts. */
const ProbeCertificate = CompactJws

export const probeFrames = {
  enrol: frame('enrol', { enrolment: CompactJws, x: PublicKeyX, version: Version }),
  hello: frame('hello', {
    probe_id: Uuid,
    nonce: Nonce,
    version: Version,
    boot_id: Type.String({ maxLength: 64 }),
  }),
  prove: frame('prove', { proof: CompactJws }),
  want_pages: frame('want_pages', { hashes: Type.Array(Thumbprint, { maxItems: 10_000 }) }),
  applied: frame('applied', { manifest_version: Type.Integer({ minimum: 1 }) }),
  batch: frame('batch', { id: Uuid, batch: CompactJws }),
  job_taken: frame('job_taken', { job_id: Uuid }),
  job_progress: frame('job_progress', { job_id: Uuid, progress: Progress }),
  want_secrets: frame('want_secrets', { request: CompactJws }),
  want_token: frame('want_token', { request: CompactJws }),
  discovered: frame('discovered', { report: CompactJws }),
  domain_checked: frame('domain_checked', { report: CompactJws }),
  sample: frame('sample', { sample: CompactJws }),
  /** Answers `request`. */
  response: frame('response', { response: CompactJws }),
  error: errorFrame,
} as const

export const coordinatorFrames = {
  enrolled: frame('enrolled', {
    probe_id: Uuid,
    root_x: PublicKeyX,
    return_address: MailAddress,
    certificate: ProbeCertificate,
  }),
  challenge: frame('challenge', {
    nonce: Nonce,
    coordinator_certificate: CompactJws,
    proof: CompactJws,
  }),
  welcome: frame('welcome', {
    server_time: TimeMs,
    certificate: ProbeCertificate,
    version: Version,
  }),
  manifest: frame('manifest', { manifest: CompactJws }),
  page: frame('page', { hash: Thumbprint, page: CompactJws }),
  /** The whole batch is stored durably, except for the `refused` records, which must not be resent. */
  ack: frame('ack', {
    batch_id: Uuid,
    refused: Type.Array(strict({ id: Uuid, code: Code, detail: Detail }), { maxItems: 1000 }),
  }),
  job: frame('job', { job: CompactJws }),
  /** Answers `want_secrets`. */
  secrets: frame('secrets', { secrets: CompactJws }),
  discover: frame('discover', { request: CompactJws }),
  check_domain: frame('check_domain', { request: CompactJws }),
  request: frame('request', { request: CompactJws }),
  /** Answers `want_token`. */
  token: frame('token', { token: CompactJws }),
  certificate: frame('certificate', { certificate: ProbeCertificate }),
  error: errorFrame,
} as const

type FrameTable = Record<string, TSchema>
type FrameOf<T extends FrameTable> = { [K in keyof T]: Static<T[K]> }[keyof T]

export type ProbeFrame = FrameOf<typeof probeFrames>
export type CoordinatorFrame = FrameOf<typeof coordinatorFrames>

export const readProbeFrame = reader<typeof probeFrames>(probeFrames)
export const readCoordinatorFrame = reader<typeof coordinatorFrames>(coordinatorFrames)

export const writeFrame = (value: ProbeFrame | CoordinatorFrame): string => JSON.stringify(storable(value))

/** Parses one frame. An unknown type gets a coded error, and the session continues. */
function reader<T extends FrameTable>(table: T): (text: string) => FrameOf<T> {
  const checks = new Map(
    Object.entries(table).map(([type, schema]) => [type, checker(schema, 'FRAME_MALFORMED')]),
  )
  return (text) => {
    if (Buffer.byteLength(text) > frameBytesMax)
      throw new MailscoutError('FRAME_TOO_LARGE', `A frame may have at most ${frameBytesMax} bytes`)
    const value = parseJson(text)
    if (value.v !== wireVersion)
      throw new MailscoutError(
        'VERSION_UNSUPPORTED',
        `Only protocol version ${wireVersion} is supported; upgrade the older side`,
      )
    const check = checks.get(String(value.type))
    if (check === undefined)
      throw new MailscoutError(
        'FRAME_UNEXPECTED',
        `Unknown frame type ${JSON.stringify(value.type)?.slice(0, 60)}`,
      )
    return storable(check(value)) as FrameOf<T>
  }
}

const checkUuid = checker(Uuid, 'FRAME_MALFORMED')

/** What a frame that may be invalid, or of another protocol version, claims to be. Not to be trusted. */
export function glanceAtFrame(text: string): { type?: unknown; probeId?: string } {
  try {
    const { type, probe_id } = parseJson(text)
    return type === 'hello' ? { type, probeId: checkUuid(probe_id) } : { type }
  } catch {
    return {}
  }
}

function parseJson(text: string): { v?: unknown; type?: unknown; probe_id?: unknown } {
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value === 'object' && value !== null) return value
  } catch {}
  throw new MailscoutError('FRAME_MALFORMED', 'A frame must be one JSON object')
}
