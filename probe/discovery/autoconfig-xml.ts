/** Reads the servers from an autoconfig file (Thunderbird's config-v1.1.xml). Anyone may have written it. */
import { parseXml, XmlElement } from '@rgrove/parse-xml'
import { isHostName } from '../../common/smtp/mx.ts'
import { readServer } from '../../common/typed.ts'
import { type ClientRole, type Endpoint, isPort } from './endpoints.ts'

const roles = new Map<string, ClientRole>([
  ['incomingServer imap', 'imap'],
  ['incomingServer pop3', 'pop3'],
  ['outgoingServer smtp', 'submission'],
])
const tlsModes = new Map<string, Endpoint['tls']>([
  ['ssl', 'implicit'],
  ['tls', 'implicit'],
  ['starttls', 'starttls'],
  ['plain', 'none'],
])

/** Skips entries that cannot be used. Undefined if the text is no autoconfig file. */
export function parseAutoconfig(xml: string, domain: string): Endpoint[] | undefined {
  const root = rootOf(xml)
  if (root?.name !== 'clientConfig') return undefined
  return elementsIn(root)
    .filter(({ name }) => name === 'emailProvider')
    .flatMap(elementsIn)
    .flatMap((server) => endpointOf(server, domain) ?? [])
}

function rootOf(xml: string): XmlElement | null {
  try {
    return parseXml(xml.trimStart(), { ignoreUndefinedEntities: true }).root
  } catch {
    return null
  }
}

function endpointOf(server: XmlElement, domain: string): Endpoint | undefined {
  const text = (name: string) =>
    elementsIn(server)
      .find((child) => child.name === name)
      ?.text.trim() ?? ''
  const role = roles.get(`${server.name} ${server.attributes.type?.toLowerCase()}`)
  const tls = tlsModes.get(text('socketType').toLowerCase())
  const { host } = readServer(text('hostname').replaceAll('%EMAILDOMAIN%', domain))
  const port = Number(text('port'))
  return role && tls && isHostName(host) && isPort(port) ? { role, host, port, tls } : undefined
}

const elementsIn = (parent: XmlElement): XmlElement[] =>
  parent.children.filter((child) => child instanceof XmlElement)
