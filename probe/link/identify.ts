/** Gets the probe's identity at its start: from disk, or by enrolling with the token. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeDurably } from '../../common/data-files.ts'
import { isMailscoutError, MailscoutError } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { noReturnDomain } from '../../common/wire/abilities.ts'
import { readEnrolmentToken } from '../../common/wire/enrolment-token.ts'
import type { KeyPair } from '../../common/wire/keys.ts'
import type { ProbeConfig } from '../config.ts'
import { version } from '../version.ts'
import { enrol } from './enrol.ts'
import { type Identity, loadIdentity, loadProbeKey, newTokenAdvice } from './identity.ts'

type Options = { config: ProbeConfig; runtime: Runtime; logger: Logger; signal: AbortSignal }

/** Once an identity exists, the token is ignored unless it names a new root key. */
export async function identify(options: Options): Promise<Identity> {
  const { config } = options
  const { dataDir, enrolmentToken: token } = config
  const keyPair = loadProbeKey(dataDir)
  const returnAddress =
    config.returnAddress ?? config.builtIn?.firstMail.return_address ?? placeholderAddress(keyPair.kid)
  const identity = loadIdentity(dataDir, keyPair)
  if (identity === undefined) {
    if (token !== undefined) return await enrolWith(options, token, { keyPair, returnAddress })
    throw new MailscoutError(
      'CONFIG_INVALID',
      `MAILSCOUT_ENROLMENT_TOKEN is missing: this probe is not enrolled yet (there is no identity.json in ` +
        `${dataDir}). Create the probe (in the dashboard, or by POST /v1/probes) and set its token. ` +
        `If it has lost that file, ${newTokenAdvice}`,
    )
  }
  return token === undefined ? identity : await followRootKey(options, token, identity)
}

/**
 * Enrolls again if the token names a root key that this probe has never had. An old token that is left in the
 * settings must not take it back to a key that has leaked.
 */
async function followRootKey(options: Options, token: string, identity: Identity): Promise<Identity> {
  const path = join(options.config.dataDir, 'former-root-keys')
  const former = existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : []
  const known = new Set([...former, identity.root.kid])
  if (known.has(readEnrolmentToken(token).rootKid)) return identity
  writeDurably(path, `${[...known].join('\n')}\n`)
  try {
    return await enrolWith(options, token, identity)
  } catch (error) {
    if (!isMailscoutError(error)) throw error
    // A token that was pasted by mistake must not stop a working probe.
    options.logger.error(
      { code: error.code },
      `MAILSCOUT_ENROLMENT_TOKEN names another root key, but the probe keeps its own. ${error.message}`,
    )
    return identity
  }
}

async function enrolWith(
  { config, runtime, logger, signal }: Options,
  token: string,
  { keyPair, returnAddress }: { keyPair: KeyPair; returnAddress: string },
): Promise<Identity> {
  const { dataDir, coordinators, proxies } = config
  logger.info({ key: keyPair.kid, coordinators }, 'enrolling')
  const enrolled = await enrol({
    runtime,
    coordinators,
    proxies,
    token,
    keyPair,
    returnAddress,
    dataDir,
    version,
    logger,
    signal,
  })
  logger.info({ probe: enrolled.probeId }, 'enrolled')
  return enrolled
}

/** Uses a unique domain, because probes that share a return domain count as one location. */
export const placeholderAddress = (keyId: string): string =>
  `probe@${createHash('sha256').update(keyId).digest('hex').slice(0, 16)}.${noReturnDomain}`
