/** The commands that bring the responder to a host. */
import { checkedDownload, saveAs } from '../text/checked-download.ts'

export const programName = 'mailscout-responder.cjs'
export const scriptName = 'install.sh'

/** SHA-256 in hex; undefined before a build. */
export type ResponderChecksums = Record<'script' | 'program', string | undefined>

/**
 * Runs install.sh with the options that follow. It leaves a copy in the current folder if it can, for later
 * runs without the dashboard.
 */
export const runInstaller = (publicUrl: string, { script }: ResponderChecksums): string =>
  checkedDownload(
    { publicUrl, path: `responder/${scriptName}`, sha256: script },
    [`{ ${saveAs('$0')}; } 2>/dev/null`, 'shift', 'eval "$installer"'],
    scriptName,
  )

export const fetchProgram = (publicUrl: string, { program }: ResponderChecksums, path: string): string =>
  checkedDownload({ publicUrl, path: `responder/${programName}`, sha256: program }, [
    `${saveAs(path)} && chmod 755 ${path}`,
  ])

export const replaceKeyOptions = (rootKey: string): string => `--root-keys ${rootKey} --replace-root-keys`
