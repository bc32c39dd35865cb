import type { Kind } from '../../../../common/monitor-types/kinds.ts'
import type { DiscoveredService } from '../../../../common/wire/discovery.ts'

export const proposalRoles = [
  'domain',
  'mx',
  'submission',
  'imap',
  'pop3',
  'forward',
  'roundtrip',
  'mailbox',
  'two_way',
] as const
export const proposalStatuses = ['ok', 'untrusted', 'failed', 'private', 'untested', 'unavailable'] as const
export const proposalNeeds = ['mail_account', 'forward_mailbox', 'address', 'oauth', 'server'] as const
export const adviceCodes = [
  'no_mx',
  'port_25_blocked',
  'private_address',
  'no_return_mail',
  'oauth_required',
  'app_password',
  'source_unusable',
] as const

export type Proposal = {
  role: (typeof proposalRoles)[number]
  monitor: { name: string; kind: Kind; target: object }
  /** For the check of one server: the two parts of the monitor's name. */
  name_parts?: { title: string; server: string }
  recommended: boolean
  status: (typeof proposalStatuses)[number]
  /** What would make an `unavailable` proposal available. */
  needs: (typeof proposalNeeds)[number][]
  detail: string
  sources: DiscoveredService['sources']
  logins: { field: string; host: string; port: number; verified: boolean }[]
  untrusted: {
    field: string
    host: string
    port: number
    reason: string
    certificate: {
      subject: string
      issuer: string
      valid_until: string
      sha256: string
      pem: string | null
    } | null
  }[]
}

export type Advice = { code: (typeof adviceCodes)[number]; text: string }
