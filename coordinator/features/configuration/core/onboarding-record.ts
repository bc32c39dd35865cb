/** What onboarding remembers about an object, to tell the customer's changes from those of a request. */
import { createHash } from 'node:crypto'
import type { PolicyStep } from '../../../core/alerting/escalation.ts'
import type { List } from './entries.ts'

export type OnboardingRecord = {
  /** By field that a request has set, the digest of the stored value afterwards. */
  fields?: Record<string, string>
  /** For a contact: a digest of each method that the last request with methods gave. */
  methods?: string[]
  /** For the policy: the steps that the requests have asked for. */
  steps?: PolicyStep[]
  /** For a monitor: digests of the destination that was last asked for, and of what that was stored as. */
  target?: { asked: string; stored: string }
}

export type RecordedObject = { list: List; external_id: string; record: OnboardingRecord }

/** Never give it a secret, which could be guessed from its digest. */
export const digestOf = (value: unknown): string =>
  createHash('sha256')
    .update(JSON.stringify(value ?? null))
    .digest('base64url')
    .slice(0, 16)
