/**
 * The installer's step that talks to the coordinator, without privileges: checks the settings, the link and
 * the clock, and enrolls if needed. DATA_DIR changes only if all of that succeeds.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { reachCoordinator } from '../../common/doctor/examine.ts'
import { formatDuration } from '../../common/durations.ts'
import { causeMessage, MailscoutError } from '../../common/errors.ts'
import { WrongAnswer } from '../../common/http/wrong-answer.ts'
import { clockToleranceMs } from '../../common/limits.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { unreadSettings, unreadText } from '../../common/setting-names.ts'
import { terminalLogger } from '../../common/terminal-log.ts'
import { readEnrolmentToken } from '../../common/wire/enrolment-token.ts'
import { sha256 } from '../../common/wire/keys.ts'
import { type ProbeConfig, readProbeConfig } from '../../probe/config.ts'
import { usableLinks } from '../../probe/link/addresses/policy.ts'
import { identify } from '../../probe/link/identify.ts'
import { type Identity, identityPath, loadIdentity, loadProbeKey } from '../../probe/link/identity.ts'
import { identityFiles, tokenHashFile } from './identity-files.ts'
import { copyFiles } from './saved-data.ts'
import { current } from './system.ts'

const enrollMsMax = 60_000

/** `probeId`: the probe that the token is for. An upgrade has neither. */
export async function prepare(probeId: string | undefined): Promise<void> {
  const config = readProbeConfig(process.env)
  for (const setting of unreadSettings(process.env)) console.error(`mailscout: ${unreadText(setting)}`)
  const held = usableIdentity(config.dataDir)
  if (probeId === undefined && held === undefined)
    throw new MailscoutError(
      'NOT_FOUND',
      'This host has no enrolled probe to upgrade. For a container, add --container to the command. ' +
        'Otherwise use the command from Add probe or Re-enroll.',
    )
  if (probeId !== undefined && held !== undefined && held.probeId !== probeId)
    throw new MailscoutError(
      'CONFLICT',
      `This host already has another probe, ${held.probeId}. Run the command on another host, or first ` +
        `remove that probe with its data:\n  service:    ${current}/bin/uninstall\n` +
        '  container:  docker rm --force mailscout-probe && docker volume rm mailscout-probe\n' +
        '  package:    sudo systemctl stop mailscout-probe && sudo rm -r /var/lib/mailscout/probe',
    )
  // A token goes only to an address that the host has set.
  const coordinators = probeId === undefined ? await usableLinks(config) : config.coordinators
  await requireLink({ ...config, coordinators })
  if (probeId !== undefined) await enrollOnce(config, held)
}

function usableIdentity(dataDir: string): Identity | undefined {
  try {
    return existsSync(identityPath(dataDir)) ? loadIdentity(dataDir, loadProbeKey(dataDir)) : undefined
  } catch {
    // Enrolling again is the repair for a damaged one.
    return undefined
  }
}

async function requireLink({ coordinators, proxies }: ProbeConfig): Promise<void> {
  const attempts = coordinators.map((link) => reachCoordinator(link, proxies))
  const theirMs = await Promise.any(attempts).catch(({ errors }: AggregateError) => {
    const causes = errors.map((error, index) => `${coordinators[index]}: ${causeMessage(error)}`)
    const advice =
      errors.find((error) => error instanceof WrongAnswer)?.advice ??
      'Check the firewall, and that each proxy forwards WebSockets.'
    throw new MailscoutError(
      'LINK_LOST',
      `Cannot connect to ${causes.join('; ')}. ${advice} ` +
        'If the address has changed, add MAILSCOUT_COORDINATORS=wss://HOST/probe to the command.',
    )
  })
  const aheadMs = runtime.wallMs() - theirMs
  if (Math.abs(aheadMs) > clockToleranceMs)
    throw new MailscoutError(
      'CONFIG_INVALID',
      `This host's clock is ${formatDuration(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} ` +
        `the coordinator's. Run "timedatectl set-ntp true" where it is wrong, and repeat the command.`,
    )
}

async function enrollOnce(config: ProbeConfig, held: Identity | undefined): Promise<void> {
  const { dataDir, enrolmentToken: token = '' } = config
  const usedPath = join(dataDir, tokenHashFile)
  if (held !== undefined && existsSync(usedPath) && readFileSync(usedPath, 'utf8') === sha256(token))
    return console.log('This probe is already enrolled.')
  const { rootKid } = readEnrolmentToken(token)
  const draft = mkdtempSync(join(dataDir, 'enrolling-'))
  const signal = AbortSignal.timeout(enrollMsMax)
  try {
    // A probe keeps its key when the root key is replaced. Otherwise it was revoked, and may have leaked.
    if (held !== undefined && held.root.kid !== rootKid) copyFiles(dataDir, draft, identityFiles)
    const logger = terminalLogger('', 'warn')
    const identity = await identify({ config: { ...config, dataDir: draft }, runtime, logger, signal })
    if (identity.root.kid !== rootKid)
      throw new MailscoutError('ENROLMENT_REFUSED', 'The token was not accepted. Copy a new command.')
    writeFileSync(join(draft, tokenHashFile), sha256(token), { mode: 0o600 })
    copyFiles(draft, dataDir, identityFiles)
    console.log('The probe has enrolled.')
  } catch (error) {
    throw signal.aborted ? new MailscoutError('LINK_LOST', 'The coordinator did not answer in time.') : error
  } finally {
    rmSync(draft, { recursive: true })
  }
}
