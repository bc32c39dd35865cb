/** The user of this process, who may have no entry in /etc/passwd: systemd's dynamic users often lack one. */
import { homedir, userInfo } from 'node:os'

/** The name, or else the numeric id. */
export function userName(): string {
  try {
    return userInfo().username
  } catch {
    return String(process.getuid?.())
  }
}

export function homeFolder(): string | undefined {
  try {
    return homedir() || undefined
  } catch {
    return undefined
  }
}
