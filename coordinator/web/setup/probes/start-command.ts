/** Builds a new probe's start command from the user's input. Pure: nothing is sent to the coordinator. */
import { ownInbox, probeCommand } from '../../../core/readiness/commands.ts'

export type ReturnMethod = 'inbox' | 'relay' | 'none'
export type Typed = Record<'domain' | 'address' | 'user' | 'password' | 'smtp' | 'imap' | 'networks', string>
export type FieldErrors = Partial<Record<keyof Typed, string>>

/** `command` is absent while a field is empty or invalid. Only invalid fields have an error. */
export type Start = { command?: string; errors: FieldErrors }

/** Accepts only host names, because the value goes into a shell command. */
function readServer(typed: string): { host: string; port: string } | undefined {
  // A scheme that browsers know converts international names. FTP's default port is not a mail port.
  const address = `ftp://${typed.trim().replace(/^\w+:\/\//, '')}`
  if (!URL.canParse(address)) return undefined
  const { hostname, port, username } = new URL(address)
  const host = /^([a-z0-9-]+(?:\.[a-z0-9-]+)+)\.?$/.exec(hostname)?.[1]
  return host === undefined || username !== '' ? undefined : { host, port }
}

export const readDomain = (typed: string): string | undefined => readServer(typed)?.host

function readAddress(typed: string): string | undefined {
  const [, local, domain = ''] = /^([\w.+-]+)@(.+)$/.exec(typed.trim()) ?? []
  const host = readDomain(domain)
  return host && `${local}@${host}`
}

function readNetworks(typed: string): string | undefined {
  const networks = typed.match(/[^\s,]+/g) ?? []
  return networks.every((network) => /^[\da-f]*[.:][\da-f.:]+(\/\d{1,3})?$/i.test(network))
    ? networks.join()
    : undefined
}

/** Percent-encodes every character that is special in a shell, a URL or an environment file. */
const encoded = (text: string): string =>
  encodeURIComponent(text.toWellFormed()).replace(
    /[!'()*~]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  )

export function startCommand(publicUrl: string, token: string, method: ReturnMethod, typed: Typed): Start {
  const errors: FieldErrors = {}
  const read = <T>(name: keyof Typed, reader: (text: string) => T | undefined, error: string) => {
    const value = reader(typed[name])
    if (value === undefined && typed[name].trim() !== '') errors[name] = error
    return value
  }
  const networks = read('networks', readNetworks, 'Enter networks like 10.0.0.0/8, separated by commas.')
  const mail = mailSettings(method, typed, read)
  if (mail === undefined || networks === undefined) return { errors }
  const settings = { ...mail, ...(networks && { MAILSCOUT_ALLOW_TARGETS: networks }) }
  return { command: probeCommand(publicUrl, token, settings, 'mailscout probe'), errors }
}

type Read = <T>(name: keyof Typed, reader: (text: string) => T | undefined, error: string) => T | undefined

function mailSettings(method: ReturnMethod, typed: Typed, read: Read): Record<string, string> | undefined {
  if (method === 'none') return {}
  if (method === 'inbox') {
    const domain = read('domain', readDomain, 'Enter a domain, like eu.probe.example.')
    return domain === undefined ? undefined : ownInbox(domain)
  }
  const address = read('address', readAddress, 'Enter a mail address, like scout@provider.example.')
  const smtp = read('smtp', readServer, 'Enter a host name, with :587 for STARTTLS.')
  const imap = read('imap', readServer, 'Enter a host name, like imap.provider.example.')
  if (!address || !smtp || !imap) return undefined
  const login = `${encoded(typed.user.trim() || address)}:${encoded(typed.password || 'PASSWORD')}`
  const url = (scheme: string, { host, port }: typeof smtp) =>
    `${scheme}://${login}@${host}${port && `:${port}`}`
  return {
    MAILSCOUT_RETURN_ADDRESS: address,
    MAILSCOUT_RELAY: url(['', '465'].includes(smtp.port) ? 'smtps' : 'smtp', smtp),
    MAILSCOUT_INBOX: `${url(imap.port === '143' ? 'imap' : 'imaps', imap)}/INBOX`,
  }
}
