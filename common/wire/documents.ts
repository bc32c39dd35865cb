/** The signed documents of the probe link. Each has its own `typ`, so none can be mistaken for another. */

import { type Static, Type } from 'typebox'
import { assignmentsPerChunkMax, referencesMax, resultsPerBatchMax, secretsPerFrameMax } from '../limits.ts'
import { TokenAnswer, TokenRequest } from './access-token.ts'
import { AnnouncedAddress } from './address-change.ts'
import { Assignment, ForwardMailbox, Job, Reference } from './assignment.ts'
import { DomainCheckRequest, DomainCheckResults, MessageSample } from './deliverability.ts'
import { DiscoveryRequest, DiscoveryResult } from './discovery.ts'
import { Peer, peersMax } from './peers.ts'
import { MailSetting } from './probe-mail.ts'
import { ProbeRequest, ProbeResponse } from './requests.ts'
import {
  AttemptNote,
  BootId,
  Health,
  LateReturn,
  Overdue,
  RouteTest,
  SelfCheck,
  TestResult,
} from './results.ts'
import { Base64Url, MailAddress, Nonce, PublicKeyX, strict, Thumbprint, TimeMs, Uuid } from './schema.ts'

/** One chunk of a probe's assignments. The same content gives the same bytes, so its hash identifies it. */
export const Chunk = strict({ assignments: Type.Array(Assignment, { maxItems: assignmentsPerChunkMax }) })
export type Chunk = Static<typeof Chunk>

/** All of a probe's assignments: the hashes of their chunks, and until when they apply. */
export const Manifest = strict({
  version: Type.Integer({ minimum: 1 }),
  valid_until: TimeMs,
  page_hashes: Type.Array(Thumbprint, { maxItems: 10_000 }),
  references: Type.Array(Reference, { maxItems: referencesMax }),
  forward_mailbox: Type.Optional(ForwardMailbox),
  peers: Type.Optional(Type.Array(Peer, { maxItems: peersMax })),
  mail: Type.Optional(MailSetting),
  address: Type.Optional(AnnouncedAddress),
})
export type Manifest = Static<typeof Manifest>

/** The root key certifies that `x` belongs to a coordinator of this installation. */
export const CoordinatorCertificate = strict({ x: PublicKeyX })

/** Proof, by the coordinator's key, that it saw the probe's nonce. */
export const CoordinatorProof = strict({ nonce: Nonce })

/** Proof, by the probe's key, that it saw the coordinator's nonce. */
export const ProbeProof = strict({ nonce: Nonce })

/** A new probe's request, signed with its newly generated key to prove possession. */
export const Enrolment = strict({
  token: Type.String({ maxLength: 200 }),
  x: PublicKeyX,
  return_address: MailAddress,
})
export type Enrolment = Static<typeof Enrolment>

export const ResultBatch = strict({
  boot_id: BootId,
  health: Health,
  results: Type.Array(TestResult, { maxItems: resultsPerBatchMax }),
  overdues: Type.Array(Overdue, { maxItems: resultsPerBatchMax }),
  lates: Type.Array(LateReturn, { maxItems: resultsPerBatchMax }),
  controls: Type.Array(SelfCheck, { maxItems: resultsPerBatchMax }),
  routes: Type.Optional(Type.Array(RouteTest, { maxItems: resultsPerBatchMax })),
  /** Oldest first. */
  attempts: Type.Optional(Type.Array(AttemptNote, { maxItems: resultsPerBatchMax })),
})
export type ResultBatch = Static<typeof ResultBatch>

/** Requests passwords that assignments or jobs refer to. They are encrypted to `x`, a per-process key. */
export const SecretsRequest = strict({
  x: PublicKeyX,
  secrets: Type.Array(Uuid, { minItems: 1, maxItems: secretsPerFrameMax }),
})

/** Passwords, each encrypted (secret-box.ts) for the requesting key. `x` is the sender's public key. */
export const Secrets = strict({
  x: PublicKeyX,
  boxes: Type.Array(strict({ secret: Uuid, box: Base64Url }), { maxItems: secretsPerFrameMax }),
  /** The secrets that this probe is denied, each with a human-readable reason. */
  refused: Type.Array(strict({ secret: Uuid, detail: Type.String({ maxLength: 200 }) }), {
    maxItems: secretsPerFrameMax,
  }),
})
export type Secrets = Static<typeof Secrets>

export const documents = {
  coordinator_certificate: { typ: 'mailscout-coordinator+jwt', schema: CoordinatorCertificate },
  coordinator_proof: { typ: 'mailscout-coordinator-proof+jwt', schema: CoordinatorProof },
  probe_proof: { typ: 'mailscout-probe-proof+jwt', schema: ProbeProof },
  enrolment: { typ: 'mailscout-enrolment+jwt', schema: Enrolment },
  manifest: { typ: 'mailscout-manifest+jwt', schema: Manifest },
  page: { typ: 'mailscout-page+jwt', schema: Chunk },
  job: { typ: 'mailscout-job+jwt', schema: Job },
  secrets_request: { typ: 'mailscout-secrets-request+jwt', schema: SecretsRequest },
  secrets: { typ: 'mailscout-secrets+jwt', schema: Secrets },
  discovery_request: { typ: 'mailscout-discovery-request+jwt', schema: DiscoveryRequest },
  discovery_report: { typ: 'mailscout-discovery-report+jwt', schema: DiscoveryResult },
  domain_check_request: { typ: 'mailscout-domain-check-request+jwt', schema: DomainCheckRequest },
  domain_check_report: { typ: 'mailscout-domain-check-report+jwt', schema: DomainCheckResults },
  message_sample: { typ: 'mailscout-message-sample+jwt', schema: MessageSample },
  token_request: { typ: 'mailscout-token-request+jwt', schema: TokenRequest },
  token: { typ: 'mailscout-access-token+jwt', schema: TokenAnswer },
  request: { typ: 'mailscout-request+jwt', schema: ProbeRequest },
  response: { typ: 'mailscout-response+jwt', schema: ProbeResponse },
  result_batch: { typ: 'mailscout-results+jwt', schema: ResultBatch },
} as const

export type DocumentKind = keyof typeof documents
export type DocumentBody<K extends DocumentKind> = Static<(typeof documents)[K]['schema']>
