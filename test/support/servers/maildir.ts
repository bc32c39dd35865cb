/** Delivers messages straight into a Maildir of the tests' Dovecot, with any time of arrival. */
import { chownSync, mkdirSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Dovecot } from './dovecot.ts'

export function maildirOf({ mailDirectory }: Dovecot, user: string) {
  const { uid, gid } = statSync(mailDirectory)
  const path = join(mailDirectory, user)
  for (const folder of ['', 'cur', 'new', 'tmp']) {
    mkdirSync(join(path, folder), { recursive: true })
    chownSync(join(path, folder), uid, gid)
  }
  let count = 0
  return {
    path,
    /** Dovecot numbers the messages in the order of these calls. */
    deliver(message: Buffer | string, arrivalMs = Date.now()): void {
      const size = Buffer.byteLength(message)
      const file = join(path, 'new', `${1e9 + ++count}.test,S=${size},W=${size}`)
      writeFileSync(file, message)
      utimesSync(file, arrivalMs / 1000, arrivalMs / 1000)
    },
  }
}
