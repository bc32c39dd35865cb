/** `mailscout replace-root-key`: makes a new root key, after a leak or the loss of the old one. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isMailscoutError, MailscoutError } from '../../common/errors.ts'
import { createKeyPair } from '../../common/wire/keys.ts'
import { type CoordinatorOptions, openCommandContext } from '../app.ts'
import { replaceKeyOptions, runInstaller } from '../core/monitors/responder-commands.ts'
import { builtResponderPath, readResponderChecksums } from '../flow/operations/downloads.ts'
import type { Stop } from '../helpers/background.ts'
import { systemActor } from '../manage/actor.ts'
import { type Replacement, replaceRootKey, stillRunning } from '../manage/operations/root-key.ts'
import { isRootKeyOffline, readRootKid, writeRootKey } from '../settings/keys/root-key-files.ts'
import { secretKeysFrom } from '../settings/keys/secret-keys.ts'

export async function runRootKeyReplacement(options: CoordinatorOptions): Promise<void> {
  const { config, runtime, write } = options
  const { dataDir } = config
  if (!['keys', 'postgres'].some((name) => existsSync(join(dataDir, name))))
    throw new MailscoutError(
      'NOT_FOUND',
      `There is no installation in ${dataDir}: use the coordinator's DATA_DIR. If that folder is lost, ` +
        `create ${join(dataDir, 'keys')} first.`,
    )
  const wasOffline = isRootKeyOffline(dataDir)
  const aside = join(dataDir, `keys.replaced-${runtime.wallMs()}`)
  const root = createKeyPair()
  const checksums = await readResponderChecksums(builtResponderPath)
  const stops: Stop[] = []
  try {
    const context = await openCommandContext(options, stops).catch((error: unknown) => {
      throw isMailscoutError(error, 'CONFLICT') ? stillRunning() : error
    })
    const replacement = await context.database.system.begin(async (sql) => {
      const keys = { rootX: root.x, rootKid: root.kid }
      const tx = { ...context, sql, keys, secretKeys: secretKeysFrom(config, runtime) }
      const replacement = await replaceRootKey(tx, systemActor, readRootKid(dataDir))
      // Before the commit, so that the database never names a key that nobody has.
      writeRootKey(dataDir, root, aside)
      return replacement
    })
    write(`The new root key is ${root.x}\nThe old files are in ${aside}, and can be deleted.\n`)
    if (wasOffline) write('The old key was offline. The new one is online, in root.pem.\n')
    const publicUrl = context.settings.publicUrl ?? config.publicUrl
    const update = `${runInstaller(publicUrl, checksums)} ${replaceKeyOptions(root.x)}`
    write(nextSteps(replacement, join(dataDir, 'keys'), update))
  } finally {
    for (const stop of stops.reverse()) await stop()
  }
}

function nextSteps({ tokens, roundTrips }: Replacement, folder: string, update: string): string {
  const tokenLines = tokens.map(({ name, token }) => `\n\n   ${name}\n   MAILSCOUT_ENROLMENT_TOKEN=${token}`)
  const steps = [
    `Start Mailscout. If it has other coordinators, first replace their keys folder with a copy of\n` +
      `   ${folder}.`,
    ...(tokens.length > 0 ? [`Restart each probe with its new token:${tokenLines.join('')}`] : []),
    `Run this on every server with a responder. Round trips that are pending until then: ${roundTrips}.\n\n` +
      `   ${update}\n\n` +
      '   For reference servers, mailbox agents and Windows, put the key into "root_keys" and restart.',
    'If you use SMS replies, give your provider the new URL from Settings.',
    'Make a new backup. Restoring an older one would bring the old key back.',
  ]
  return steps.map((step, index) => `\n${index + 1}. ${step}\n`).join('')
}
