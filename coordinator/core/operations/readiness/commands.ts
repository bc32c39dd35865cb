/** Commands and settings to paste, filled in with what is known of this installation. */
import { exposureOf } from '../../access/plain-http.ts'
import { type ReadinessStep, step } from './item.ts'

const keyHint = 'MAILSCOUT_OPERATOR_KEY is the API key you sign in with'

/** A curl command for an API call, by default a POST. */
export function call(publicUrl: string, path: string, body: object, method?: 'PATCH' | 'PUT'): string {
  const json = JSON.stringify(body).replaceAll("'", "'\\''")
  const isExposed = exposureOf(publicUrl) !== 'none'
  const base = isExposed ? `http://localhost:${new URL(publicUrl).port || 8080}` : publicUrl
  return [
    ...(isExposed ? ['# Without HTTPS, run this on the host of Mailscout, or through an SSH tunnel.'] : []),
    `curl -sS ${method === undefined ? '' : `-X ${method} `}${base}/v1/${path} \\`,
    `  -H "Authorization: Bearer $MAILSCOUT_OPERATOR_KEY" -H 'Content-Type: application/json' \\`,
    `  -d '${json}'`,
  ].join('\n')
}

/** A step that also explains the API key variable, for the first call in a list. */
export const withKey = (text: string, code: string): ReadinessStep =>
  step(`${text} (${keyHint}):`, 'Command', code)

export const setting = (text: string, ...lines: string[]): ReadinessStep =>
  step(`${text}. Add this to Mailscout's environment and restart it:`, 'Setting', lines.join('\n'))
