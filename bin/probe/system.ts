/** The installer's places on a host, and the programs that it runs there. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import type { Environment } from '../../common/config.ts'
import { MailscoutError } from '../../common/errors.ts'

export const prefix = '/opt/mailscout-probe'
export const releases = join(prefix, 'releases')
/** A link to one of the releases. */
export const current = join(prefix, 'current')
export const launcherOf = (release: string): string => join(release, 'bin/mailscout')
export const probeUnit = 'mailscout-probe.service'
export const unitPath = (unit: string): string => join('/etc/systemd/system', unit)
export const settingsPath = '/etc/mailscout/probe.env'

export type User = { uid: number; gid: number }

/** Returns what the program printed. Throws if it fails. */
export function run(program: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8' })
  if (status === 0) return stdout.trim()
  throw new MailscoutError('CONFLICT', `${program} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`)
}

/** Like `run`, but returns undefined if the program fails or is missing. */
export function tryRun(program: string, ...args: string[]): string | undefined {
  const { status, stdout } = spawnSync(program, args, { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : undefined
}

export function findUser(name: string): User | undefined {
  const [, , uid, gid] = tryRun('getent', 'passwd', name)?.split(':') ?? []
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) }
}

export const propertyOfProbe = (name: string): string =>
  run('systemctl', 'show', '--value', `--property=${name}`, probeUnit)

/** Runs a command of cli.ts with only these settings, and returns whether it succeeded. */
export function runStep(release: string, args: string[], settings: Environment, user?: User): boolean {
  const { status, error } = spawnSync(launcherOf(release), args, {
    ...(user && { ...user, cwd: '/' }),
    env: { PATH: process.env.PATH, NODE_USE_SYSTEM_CA: '1', ...settings },
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  if (error !== undefined) throw error
  return status === 0
}
