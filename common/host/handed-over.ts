/** A trial whose data the service has taken over must not run again, or both would test and alert. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { MailscoutError } from '../errors.ts'

export const handOverNote = (dataDir: string): string => join(dataDir, 'moved-to-service')

export const wasHandedOver = (dataDir: string): boolean => existsSync(handOverNote(dataDir))

export function refuseIfHandedOver(dataDir: string): void {
  if (!wasHandedOver(dataDir)) return
  throw new MailscoutError(
    'CONFIG_INVALID',
    'This installation now runs as the service "mailscout", and a second copy would alert too. To sign in, ' +
      `run "sudo mailscout sign-in". If the service lacks this data, run "sudo mailscout setup --from ` +
      `${dataDir}". For a new trial, set another DATA_DIR.`,
  )
}
