/** Decides what the installer changes in probe.env. Pure. */
import type { Environment } from '../../common/config.ts'
import { MailscoutError } from '../../common/errors.ts'

export type Request = {
  /** The probe link of the coordinator that made the command. */
  link: string
  /** Undefined for an upgrade. */
  probeId: string | undefined
  /** The settings in the command, one NAME=VALUE a line. */
  given: string
}

/** An undefined value removes a setting. */
export function changedSettings(present: Environment, { link, probeId, given }: Request): Environment {
  const links = present.MAILSCOUT_COORDINATORS ?? ''
  // The host may list all coordinators of a cluster, or reach them at a private address.
  const keepsLinks = probeId === undefined ? links !== '' : links.includes(link)
  return {
    ...(!keepsLinks && { MAILSCOUT_COORDINATORS: link }),
    ...(probeId !== undefined && { MAILSCOUT_ENROLMENT_TOKEN: undefined }),
    ...Object.fromEntries(given.split('\n').filter(Boolean).map(readSetting)),
  }
}

function readSetting(line: string): [string, string | undefined] {
  const [, name, value] = /^([A-Za-z]\w*)=(.*)$/s.exec(line) ?? []
  if (name === undefined)
    throw new MailscoutError('CONFIG_INVALID', `${line.split('=')[0]} is not the name of a setting.`)
  return [name, value || undefined]
}
