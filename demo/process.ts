import { readFile } from 'node:fs/promises'
import { commandLine } from '../coordinator/store/embedded/processes.ts'

/**
 * Returns the process id in `pidFile` if it belongs to a running demo. A killed demo leaves the file behind,
 * and another program may have reused its id.
 */
export async function runningDemo(pidFile: string): Promise<number | undefined> {
  const pid = Number(await readFile(pidFile, 'utf8').catch(() => ''))
  return pid > 0 && /\b(demo|dev)\/main\.[jt]s/.test(await commandLine(pid)) ? pid : undefined
}

/** The commands to show to the user, for an installed package or a source checkout. */
export const commands = import.meta.filename.endsWith('.js')
  ? {
      start: 'mailscout demo',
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
