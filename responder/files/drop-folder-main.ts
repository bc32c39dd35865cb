/** Sets up the drop folder and polls it until SIGTERM. */
import { errorMessage } from '../../common/errors.ts'
import { sleep } from '../../common/runtime.ts'
import { unquoted } from '../../common/typed.ts'
import { growingPauseMs } from '../growing-pause.ts'
import { openService, type ServiceOptions } from '../service.ts'
import { readUtcOffset } from './arrival.ts'
import { DropFolder } from './drop-folder.ts'

export type DropFolderOptions = { folder: string; utcOffset: string | undefined }

const pollMs = 1000
const pauseMsMax = 60_000
const submitMsMax = 20_000

/** Parses the command-line arguments after `drop-folder`. */
export function readDropFolderOptions(args: readonly string[]): DropFolderOptions | { error: string } {
  const at = args.indexOf('--utc-offset')
  const written = at < 0 ? undefined : (args[at + 1] ?? '')
  const utcOffset = written === undefined ? undefined : readUtcOffset(written)
  if (written !== undefined && utcOffset === undefined)
    return { error: `--utc-offset must be like +01:00, not ${JSON.stringify(written)}` }
  const [folder, ...rest] = args.filter((_, index) => at < 0 || index < at || index > at + 1)
  // In "C:\My mails\", Windows treats the closing quote as part of the name.
  const name = unquoted(folder ?? '').replace(/"$/, '')
  if (name === '' || name.startsWith('-') || rest.length > 0)
    return { error: 'drop-folder needs one FOLDER; put it in quotes if its name has spaces' }
  return { folder: name, utcOffset }
}

/** Throws CONFIG_INVALID. Resolves after SIGTERM, once the replies in progress have been sent. */
export async function runDropFolder(
  { folder, utcOffset }: DropFolderOptions,
  surroundings: ServiceOptions,
): Promise<void> {
  const { parts, stopping } = openService(surroundings)
  const { journal, runtime } = parts
  const dropFolder = new DropFolder({ folder, utcOffset, submitMsMax, ...parts })
  journal({ msg: 'looking', folder, utc_offset: utcOffset })
  let failures = 0
  while (!stopping.aborted) {
    try {
      await dropFolder.poll()
      if (failures > 0) journal({ msg: 'the folder can be read again', folder })
      failures = 0
    } catch (error) {
      // A network share may be unavailable for days, so log this only once.
      if (failures++ === 0) journal({ msg: 'the folder cannot be read', folder, error: errorMessage(error) })
    }
    const pauseMs = failures === 0 ? pollMs : growingPauseMs(failures, pauseMsMax)
    await sleep(runtime, pauseMs, stopping).catch(() => {})
  }
}
