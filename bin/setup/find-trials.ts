/** Finds what `npm run serve` has left on this host. */
import { existsSync, globSync } from 'node:fs'
import { join } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import { wasHandedOver } from '../../common/host/handed-over.ts'
import { shellWord } from '../../common/host/shell.ts'
import { tryRun } from '../probe/system.ts'
import { realPathOf } from '../services/find.ts'

const inHome = '.local/share/mailscout/coordinator'

export const isInstallation = (dataDir: string): boolean => existsSync(join(dataDir, 'keys/coordinator.pem'))

/** `trial` is the named folder, or that of the user who has called sudo. Others' are only mentioned. */
export function findTrials(
  named: string | undefined,
  ofService: string,
): { trial: string | undefined; notes: string[] } {
  if (named !== undefined && !isInstallation(named))
    throw new MailscoutError(
      'NOT_FOUND',
      `There is no installation in ${named}. Name the folder that "npm run serve" prints after "Data".`,
    )
  // A named trial is taken even a second time, because the service may have lost its copy.
  const isTrial = (folder: string) =>
    isInstallation(folder) &&
    (folder === named || !wasHandedOver(folder)) &&
    realPathOf(folder) !== realPathOf(ofService)
  const { SUDO_USER: user } = process.env
  const home = user && tryRun('getent', 'passwd', user)?.split(':')[5]
  const wanted = named ?? (home && join(home, inHome))
  if (wanted && isTrial(wanted)) return { trial: wanted, notes: [] }
  const noteOn = (folder: string) =>
    `There is a trial in ${folder}. To take it over, run: sudo mailscout setup --from ${shellWord(folder)}`
  return { trial: undefined, notes: globSync(join('/home/*', inHome)).filter(isTrial).map(noteOn) }
}
