import { usableUrl } from '../core/settings/rdap-url.ts'

export function readBootstrapUrl(text: string): string {
  const url = usableUrl(text)
  if (url === null) throw new Error('must be an http:// or https:// address without a login')
  return url
}

export function parseSwitch(text: string): boolean {
  if (!/^(on|off)$/i.test(text)) throw new Error(`must be on or off, not ${JSON.stringify(text)}`)
  return text.toLowerCase() === 'on'
}
