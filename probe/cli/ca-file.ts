/** Reads the file that the option `ca` of `mailscout check` names. */

import { readFileSync } from 'node:fs'
import { errorMessage } from '../../common/errors.ts'
import { readCertificates } from '../../common/pem.ts'
import type { Service } from '../checks/service.ts'
import { UsageError } from './usage.ts'

/** Replaces the file name in `ca` with the certificates from that file. */
export function withCa<S extends Service>(service: S): S {
  const { ca } = service.target
  return ca === undefined ? service : { ...service, target: { ...service.target, ca: certificatesIn(ca) } }
}

function certificatesIn(file: string): string {
  let content: Buffer
  try {
    content = readFileSync(file)
  } catch (error) {
    throw new UsageError(`ca must name a file that can be read: ${errorMessage(error)}.`)
  }
  try {
    return readCertificates(content)
  } catch {
    throw new UsageError(`ca must name a file with certificates in PEM format, and ${file} is none.`)
  }
}
