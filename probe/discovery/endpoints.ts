import type { Service } from '../checks/service.ts'

/** `mx` receives mail from other servers, `submission` from users. */
export type Role = 'mx' | 'submission' | 'imap' | 'pop3'
export type ClientRole = Exclude<Role, 'mx'>

export type Endpoint = {
  role: Role
  host: string
  port: number
  tls: 'implicit' | 'starttls' | 'none'
}

/** With their SRV labels (RFC 6186, RFC 8314 §5.1). Implicit TLS comes first, as RFC 8314 recommends. */
export const clientServices = [
  { role: 'submission', port: 465, tls: 'implicit', srv: '_submissions._tcp' },
  { role: 'submission', port: 587, tls: 'starttls', srv: '_submission._tcp' },
  { role: 'imap', port: 993, tls: 'implicit', srv: '_imaps._tcp' },
  { role: 'imap', port: 143, tls: 'starttls', srv: '_imap._tcp' },
  { role: 'pop3', port: 995, tls: 'implicit', srv: '_pop3s._tcp' },
  { role: 'pop3', port: 110, tls: 'starttls', srv: '_pop3._tcp' },
] as const
export type ClientService = (typeof clientServices)[number]

export const isPort = (port: number): boolean => Number.isInteger(port) && port >= 1 && port <= 65_535

export function serviceAt({ role, host, port, tls }: Endpoint): Service {
  // Mail servers deliver without STARTTLS and to any certificate, so an MX is not required to do better.
  if (role === 'mx') return { kind: 'smtp', target: { host, port, tls: 'opportunistic' } }
  return { kind: role === 'submission' ? 'smtp' : role, target: { host, port, tls } }
}
