/** Generates test certificates with the openssl command, so that the repository contains no private key. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

import { systemRuntime } from '../../../common/runtime.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'

export type TestCertificate = { key: string; cert: string }

/** Self-signed for `localhost`, `mx.example` and 127.0.0.1; undefined where there is no openssl. */
export function makeCertificate(name = 'mx.example'): TestCertificate | undefined {
  const directory = mkdtempSync(join(tmpdir(), 'mailscout-certificate-'))
  const key = join(directory, 'key.pem')
  const cert = join(directory, 'cert.pem')
  const names = `subjectAltName=DNS:${name},DNS:localhost,IP:127.0.0.1`
  const curve = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1']
  const subject = ['-subj', `/CN=${name}`, '-addext', names]
  try {
    execFileSync(
      'openssl',
      ['req', '-x509', ...curve, '-nodes', '-keyout', key, '-out', cert, '-days', '2', ...subject],
      {
        stdio: 'ignore',
      },
    )
    return { key: readFileSync(key, 'utf8'), cert: readFileSync(cert, 'utf8') }
  } catch {
    return undefined
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** A certificate that expired years ago. */
export const expired = (name: string): TestCertificate =>
  selfSigned(name, { ...systemRuntime, wallMs: () => Date.UTC(2000, 0) })
