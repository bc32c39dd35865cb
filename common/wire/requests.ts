/**
 * What the operator can ask one probe to do now. A request is repeated in a new
 * session until it is answered, so running it twice must be harmless.
 */

import { type Static, Type } from 'typebox'
import { DoctorReport, DoctorRequest, Reach, ReachRequest } from './doctor.ts'
import { MailSetting, MailTrial } from './probe-mail.ts'
import { checker, strict, Uuid } from './schema.ts'

/** `msMax`: how long the coordinator waits for the result. */
export const requestKinds = {
  reach: { params: ReachRequest, result: Reach, msMax: 30_000 },
  doctor: { params: DoctorRequest, result: DoctorReport, msMax: 50_000 },
  mail_trial: { params: MailSetting, result: MailTrial, msMax: 50_000 },
} as const

export type RequestKind = keyof typeof requestKinds
export type ParamsOf<K extends RequestKind> = Static<(typeof requestKinds)[K]['params']>
export type ResultOf<K extends RequestKind> = Static<(typeof requestKinds)[K]['result']>

/** Any `kind` is valid here, so that a probe can answer that it does not know a newer one. */
export const ProbeRequest = strict({ id: Uuid, kind: Type.String({ maxLength: 40 }), params: Type.Unknown() })
export type ProbeRequest = Static<typeof ProbeRequest>

export const errorLengthMax = 300
export const ProbeResponse = Type.Union([
  strict({ id: Uuid, result: Type.Unknown() }),
  strict({ id: Uuid, error: Type.String({ maxLength: errorLengthMax }) }),
])
export type ProbeResponse = Static<typeof ProbeResponse>

export const isRequestKind = (kind: string): kind is RequestKind => Object.hasOwn(requestKinds, kind)

export const readParams = <K extends RequestKind>(kind: K, value: unknown) =>
  checker(requestKinds[kind].params, 'FRAME_MALFORMED')(value) as ParamsOf<K>

export const readResult = <K extends RequestKind>(kind: K, value: unknown) =>
  checker(requestKinds[kind].result, 'FRAME_MALFORMED')(value) as ResultOf<K>
