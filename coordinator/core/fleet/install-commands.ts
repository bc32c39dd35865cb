/**
 * The commands that install, upgrade and remove a probe. Each is one line without ": " or " #", so that it
 * needs no quotes in YAML, and takes more options at its end.
 */
import { checkedDownload } from '../text/checked-download.ts'
import { installerName } from './probe-files.ts'

/** `sha256` is that of the script, which has the checksums of all that it downloads. */
export type Installer = { publicUrl: string; sha256: string }

/** The token is a variable, because every user of a host can read the arguments of a process. */
export const installCommand = (installer: Installer, probeId: string, token: string): string =>
  `MAILSCOUT_ENROLMENT_TOKEN=${token} ${runInstaller(installer)} install ${probeId}`

export const upgradeCommand = (installer: Installer): string => `${runInstaller(installer)} upgrade`

export const inContainer = (command: string): string => `${command} --container`

export const uninstallCommand = '/opt/mailscout-probe/current/bin/uninstall'

const runInstaller = (installer: Installer): string =>
  checkedDownload({ ...installer, path: `probe/${installerName}` }, ['eval "$installer"'])
