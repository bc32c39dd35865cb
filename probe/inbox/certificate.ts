/** Loads the SMTP inbox's certificate from files, and reloads it daily to pick up renewals. */
import { readFileSync } from 'node:fs'
import { createSecureContext } from 'node:tls'
import type { SMTPServer } from 'smtp-server'
import { dayMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'

/** Both as PEM; `cert` may hold a chain. */
export type Certificate = { key: string; cert: string }
/** A function is called again every day. */
export type CertificateSource = Certificate | (() => Certificate)

export const certificateIn =
  (files: { certificate: string; key: string }): (() => Certificate) =>
  () => ({ cert: readFileSync(files.certificate, 'utf8'), key: readFileSync(files.key, 'utf8') })

/** Throws if the key does not match the certificate. */
export function readCertificate(source: CertificateSource): Certificate {
  const certificate = typeof source === 'function' ? source() : source
  createSecureContext(certificate)
  return certificate
}

/** Returns a function that stops the daily reload. */
export function renewCertificate(
  server: Pick<SMTPServer, 'updateSecureContext'>,
  source: CertificateSource | undefined,
  { runtime, logger }: { runtime: Pick<Runtime, 'setTimer'>; logger: Logger },
): () => void {
  if (typeof source !== 'function') return () => {}
  const nextDay = () =>
    runtime.setTimer(dayMs, () => {
      cancel = nextDay()
      try {
        server.updateSecureContext(readCertificate(source))
      } catch (error) {
        logger.warn(
          { error: errorMessage(error) },
          'the inbox certificate cannot be read; the previous one stays in use',
        )
      }
    })
  let cancel = nextDay()
  return () => cancel()
}
