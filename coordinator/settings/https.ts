/** The variables of Mailscout's own HTTPS. */
import type { SettingsReader } from '../../common/config.ts'
import { parseHostName } from './host-name.ts'

export type HttpsSettings = {
  name: string
  /** The origin of the public URL. */
  url: string
  acmeUrl: string
  /** Where this host listens. The world still comes to ports 80 and 443. */
  ports: { http: number; https: number }
}

export const acmeUrlDefault = 'https://acme-v02.api.letsencrypt.org/directory'

/** `publicUrl`: the variable's. It may add a port to the name, if a router forwards another one. */
export function readHttpsSettings(
  settings: SettingsReader,
  { port, publicUrl }: { port: number; publicUrl: string | null },
): HttpsSettings | null {
  const name = settings.parsed<string | null>('MAILSCOUT_HOST_NAME', null, parseHostName)
  const acmeUrl = settings.parsed('MAILSCOUT_ACME_URL', acmeUrlDefault, parseAcmeUrl)
  const ports = settings.parsed('MAILSCOUT_HTTPS_PORTS', { http: 80, https: 443 }, parsePorts)
  if (name === null) return null
  const url = publicUrl ?? `https://${name}`
  if (url.replace(/:\d+$/, '') !== `https://${name}`)
    settings.addError(
      'PUBLIC_URL',
      `is ${url}, but MAILSCOUT_HOST_NAME makes it https://${name}: remove PUBLIC_URL or, behind a reverse ` +
        'proxy, MAILSCOUT_HOST_NAME',
    )
  if (port === ports.http || port === ports.https)
    settings.addError('PORT', `is ${port}, which MAILSCOUT_HOST_NAME needs for HTTPS: choose another`)
  return { name, url, acmeUrl, ports }
}

function parseAcmeUrl(text: string): string {
  const url = URL.parse(text)
  if (url?.protocol === 'https:') return url.href
  throw new Error(`must be the https:// address of an ACME directory, like ${acmeUrlDefault}`)
}

function parsePorts(text: string): HttpsSettings['ports'] {
  const [http = 0, https = 0] = /^(\d+)[\s,;]+(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  if (http !== https && [http, https].every((port) => port >= 1 && port <= 65_535)) return { http, https }
  throw new Error(`must be two ports, for HTTP and for HTTPS, like 8081,8443, not ${JSON.stringify(text)}`)
}
