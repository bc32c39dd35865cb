/** What the connections in the table of secrets have in common. */
import type { SpyProtocol } from '../servers/secret-spy.ts'

/** It has the form of a PagerDuty key, which every other kind of secret accepts too. */
export const secret = 'S3cretS3cretS3cretS3cretS3cret12'
export const address = 'ann@acme.example'
export const login = { user: 'ann', password: secret }

/** A server, and what the user has expressly chosen for it. `caFile` contains `ca`. */
export type Server = {
  host: string
  port: number
  tls?: 'none'
  verify_tls?: false
  ca?: string
  caFile?: string
}

/** `connect` takes the user's input through the product. It resolves or rejects with what the user is told. */
export type Connection = { protocol: SpyProtocol; connect(server: Server): Promise<unknown> }

export const serverOf = ({ host, port, tls, verify_tls }: Server) => ({
  host,
  port,
  tls: tls ?? ('starttls' as const),
  ...(verify_tls === false && { verify_tls }),
})

export function queryOf(options: Record<string, unknown>): string {
  const given = Object.entries(options).filter(([, value]) => value !== undefined)
  return given
    .map(([name, value], at) => `${at ? '&' : '?'}${name}=${encodeURIComponent(`${value}`)}`)
    .join('')
}
