/** `mailscout sign-in`: prints a link that signs a browser in as the operator. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import type { CoordinatorOptions } from '../app.ts'
import { createSignInLink, signInLinkTerms, signInUrl } from '../manage/access/sign-in-links.ts'
import { openInstalled } from '../process/database-source.ts'
import { secretKeysFrom } from '../settings/keys/secret-keys.ts'
import { openSettings } from '../settings/stored.ts'
import { readSettingRows } from '../store/settings/settings.ts'
import { awaitHttps } from './await-https.ts'
import { atInstalledDatabase } from './backup.ts'
import { signInAddress } from './sign-in-address.ts'

const waitMs = 5000

export async function printSignInLink(options: CoordinatorOptions): Promise<void> {
  const { config, runtime, write } = options
  // Log only errors, so that the output is just the link.
  const logger = options.logger.child({}, { level: 'error' })
  if (!existsSync(join(config.dataDir, 'keys/coordinator.pem')))
    throw new MailscoutError(
      'NOT_FOUND',
      `There is no installation in ${config.dataDir}: start Mailscout first, or set its DATA_DIR.`,
    )
  await atInstalledDatabase({ ...options, logger }, async (address) => {
    const database = await openInstalled({ ...options, logger }, { address, waitMs })
    try {
      const stored = openSettings(secretKeysFrom(config, runtime)(), await readSettingRows(database.system))
      const publicUrl = (config.hasPublicUrl ? null : stored.public_url) ?? config.publicUrl
      const status = config.https && (await awaitHttps(options, config.https, database.system))
      const https = config.https ? { status, nowMs: runtime.wallMs() } : undefined
      const { base, notes, trouble } = signInAddress(publicUrl, config, https)
      if (trouble.length > 0) write(`${trouble.join('\n')}\n\n`)
      const token = await database.system.begin((sql) => createSignInLink(sql, runtime))
      write(`Sign in with this link. It ${signInLinkTerms}:\n\n  ${signInUrl(base, token)}\n\n`)
      if (notes.length > 0) write(`${notes.join('\n')}\n\n`)
      const moving = stored.address_change?.to
      if (moving !== undefined && moving !== publicUrl)
        write(`At the announced address, it is:\n\n  ${signInUrl(moving, token)}\n\n`)
      write('To set or reset your password and second factor, then open Your account.\n')
    } finally {
      await database.close()
    }
  })
}
