/** A probe of the previous release would reject a whole manifest that contains such a choice. */
import { isVerified, type MailServer } from '../../../common/dialogue/tls-policy.ts'
import type { MailPlan } from './mail-change.ts'

export const hasTlsChoices = ({ account }: MailPlan): boolean =>
  [account?.imap, account?.smtp].some((server) => server !== undefined && !isVerified(server))

/** The probe then insists on verified TLS, and reports that it cannot use the server. */
export function withVerifiedTls<S extends MailServer>({ verify_tls: _, ...server }: S) {
  return { ...server, tls: server.tls === 'none' ? 'starttls' : server.tls } as S
}

export function planWithVerifiedTls<P extends MailPlan>(plan: P): P {
  if (plan.account === undefined) return plan
  const { imap, smtp } = plan.account
  const servers = {
    ...(imap && { imap: withVerifiedTls(imap) }),
    ...(smtp && { smtp: withVerifiedTls(smtp) }),
  }
  return { ...plan, account: { ...plan.account, ...servers } }
}
