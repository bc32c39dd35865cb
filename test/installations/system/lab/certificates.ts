/** The lab's certificate authority, and the certificates that it gives to servers. */
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes']

export class CertificateAuthority {
  /** As PEM, for NODE_EXTRA_CA_CERTS and the like. */
  readonly certificateFile: string
  readonly #directory: string

  constructor(directory: string) {
    this.#directory = directory
    this.certificateFile = join(directory, 'ca.pem')
    openssl(
      'req',
      '-x509',
      ...newKey,
      '-keyout',
      this.#path('ca.key'),
      '-out',
      this.certificateFile,
      '-days',
      '30',
      '-subj',
      '/CN=Lab CA',
    )
  }

  /** Returns a PEM file with key and certificate for this host name. With -1 day it has expired. */
  issue(name: string, { days = 30, isRsa = false } = {}): string {
    const file = `${name}${isRsa ? '.rsa' : ''}${days < 0 ? '.expired' : ''}`
    const key = this.#path(`${file}.key`)
    const request = this.#path(`${file}.csr`)
    const certificate = this.#path(`${file}.crt`)
    const both = this.#path(`${file}.pem`)
    const names = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=DNS:${name}`]
    openssl(
      'req',
      ...(isRsa ? ['-newkey', 'rsa:2048', '-nodes'] : newKey),
      '-keyout',
      key,
      '-out',
      request,
      ...names,
      '-addext',
      'basicConstraints=CA:FALSE',
    )
    const issuer = ['-CA', this.certificateFile, '-CAkey', this.#path('ca.key'), '-days', String(days)]
    openssl('x509', '-req', '-in', request, '-out', certificate, ...issuer, '-copy_extensions', 'copyall')
    writeFileSync(both, readFileSync(key, 'utf8') + readFileSync(certificate, 'utf8'), { mode: 0o600 })
    return both
  }

  #path(file: string): string {
    return join(this.#directory, file)
  }
}

function openssl(...args: readonly string[]): void {
  execFileSync('openssl', args, { stdio: ['ignore', 'ignore', 'pipe'] })
}
