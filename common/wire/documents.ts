/**
 * Every signed document of the probe link, each with a `typ` of its own, so that none can pass for another.
 */

import { type Static, Type } from 'typebox'
import { assignmentsPerChunkMax, resultsPerBatchMax, secretsPerFrameMax } from '../limits.ts'
import { TokenAnswer, TokenRequest } from './access-token.ts'
import { Assignment, Job, Reference } from './assignment.ts'
import { DomainCheckReport, DomainCheckRequest, MessageSample } from './deliverability.ts'
import { DiscoveryReport, DiscoveryRequest } from './discovery.ts'
import { BootId, Health, LateReturn, Overdue, RouteTest, SelfCheck, TestResult } from './results.ts'
import { Base64Url, MailAddress, Nonce, PublicKeyX, strict, Thumbprint, TimeMs, Uuid } from './schema.ts'

/** One page of a probe's assignments. The same content gives the same bytes, so its hash is its name. */
export const Chunk = strict({ assignments: Type.Array(Assignment, { maxItems: assignmentsPerChunkMax }) })
export type Chunk = Static<typeof Chunk>

/** The whole of a probe's standing orders: the pages by hash, and until when they hold. */
export const Manifest = strict({
  version: Type.Integer({ minimum: 1 }),
  valid_until: TimeMs,
  page_hashes: Type.Array(Thumbprint, { maxItems: 10_000 }),
  references: Type.Array(Reference, { maxItems: 20 }),
})
export type Manifest = Static<typeof Manifest>

/** The root key's word that a key speaks for a coordinator of this installation. */
export const CoordinatorCertificate = strict({ x: PublicKeyX })

/** Proof, by the coordinator's key, that it saw the probe's nonce. */
export const CoordinatorProof = strict({ nonce: Nonce })

/** Proof, by the probe's key, that it saw the coordinator's nonce. */
export const ProbeProof = strict({ nonce: Nonce })

/** A new probe's request, signed with the key that it has made, to prove that it holds it. */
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
  /** Left out if there are none: a coordinator that orders no surveys does not know this member. */
  routes: Type.Optional(Type.Array(RouteTest, { maxItems: resultsPerBatchMax })),
})
export type ResultBatch = Static<typeof ResultBatch>

/** Asks for passwords that orders or jobs name. `x`: whom to encrypt them to, a key of this process alone. */
export const SecretsRequest = strict({
  x: PublicKeyX,
  secrets: Type.Array(Uuid, { minItems: 1, maxItems: secretsPerFrameMax }),
})

/** Passwords, each in a box (secret-box.ts) for the key that asked; `x` is the other half of its key. */
export const Secrets = strict({
  x: PublicKeyX,
  boxes: Type.Array(strict({ secret: Uuid, box: Base64Url }), { maxItems: secretsPerFrameMax }),
  /** Those that this probe does not get, and why, for people. */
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
  discovery_report: { typ: 'mailscout-discovery-report+jwt', schema: DiscoveryReport },
  domain_check_request: { typ: 'mailscout-domain-check-request+jwt', schema: DomainCheckRequest },
  domain_check_report: { typ: 'mailscout-domain-check-report+jwt', schema: DomainCheckReport },
  message_sample: { typ: 'mailscout-message-sample+jwt', schema: MessageSample },
  token_request: { typ: 'mailscout-token-request+jwt', schema: TokenRequest },
  token: { typ: 'mailscout-access-token+jwt', schema: TokenAnswer },
  result_batch: { typ: 'mailscout-results+jwt', schema: ResultBatch },
} as const

export type DocumentKind = keyof typeof documents
export type DocumentBody<K extends DocumentKind> = Static<(typeof documents)[K]['schema']>
