import { readFile } from 'node:fs/promises'
import { commandLine } from '../coordinator/store/embedded/processes.ts'

/**
 * The process id in `pidFile` if it is that of a running trial. A killed trial leaves the file behind, and
 * its id may belong to another program by now.
 */
export async function runningDemo(pidFile: string): Promise<number | undefined> {
  const pid = Number(await readFile(pidFile, 'utf8').catch(() => ''))
  return pid > 0 && (await commandLine(pid)).includes('bin/demo.ts') ? pid : undefined
}

/** What a person types: in a checkout, or where the package is installed. */
export const commands = import.meta.filename.endsWith('.js')
  ? {
      start: 'mailscout start',
      break: 'mailscout break',
      mend: 'mailscout mend',
      serve: 'mailscout serve',
    }
  : {
      start: 'npm start',
      break: 'npm run trial:break',
      mend: 'npm run trial:mend',
      serve: 'npm run serve',
    }
