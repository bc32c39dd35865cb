/** `mailscout rotate-secrets`: encrypts the stored passwords with the first of the keys. */
import { type CoordinatorOptions, openCoordinatorDatabase } from '../app.ts'
import { rotateSecrets } from '../flow/monitors/secrets.ts'
import type { Stop } from '../helpers/background.ts'
import { secretKeysFrom } from '../settings/keys/secret-keys.ts'

export async function runRotation(options: CoordinatorOptions): Promise<void> {
  const { config, runtime, write } = options
  const keys = secretKeysFrom(config, runtime)()
  const stops: Stop[] = []
  try {
    const count = await rotateSecrets(await openCoordinatorDatabase(options, stops), keys)
    write(`Passwords re-encrypted: ${count}. All now use the first key, ${keys.current}.\n`)
  } finally {
    for (const stop of stops.reverse()) await stop()
  }
}
