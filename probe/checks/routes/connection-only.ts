import type { Service } from '../service.ts'
import { verifiesSmtp } from '../smtp/check.ts'

/** Only how to connect to `host`: no login, recipient or mailbox. */
export function connectionOnly(service: Service, host: string): Service {
  const { port, tls, ca, legacy_tls } = service.target
  const verify_tls = service.kind === 'smtp' ? verifiesSmtp(service.target) : service.target.verify_tls
  const target = { host, port, tls, ca, legacy_tls, ...(verify_tls !== undefined && { verify_tls }) }
  return { kind: service.kind, target } as Service
}
