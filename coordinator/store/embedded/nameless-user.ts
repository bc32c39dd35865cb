/** initdb insists on a name for its user, which a container's user id often lacks. The server needs none. */
import { globSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MailscoutError } from '../../../common/errors.ts'
import { userName } from '../../../common/host/user.ts'
import type { Place } from './place.ts'

/** The variables with which nss_wrapper supplies a name, if it is missing. Throws CONFIG_INVALID. */
export function variablesForName({ folder, runAs }: Place): Record<string, string> {
  const uid = process.getuid?.()
  if (runAs !== undefined || userName() !== String(uid)) return {}
  const [library] = globSync('/usr/lib{,64,/*-linux-gnu}/libnss_wrapper.so')
  if (library === undefined)
    throw new MailscoutError(
      'CONFIG_INVALID',
      `The user id ${uid} has no name, which PostgreSQL needs to create its database. Install the package ` +
        'libnss-wrapper, or add that id to /etc/passwd.',
    )
  const passwd = join(folder, 'passwd')
  writeFileSync(passwd, `mailscout:x:${uid}:${process.getgid?.()}::/nonexistent:/bin/false\n`)
  return { LD_PRELOAD: library, NSS_WRAPPER_PASSWD: passwd, NSS_WRAPPER_GROUP: '/etc/group' }
}
