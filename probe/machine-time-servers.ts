/**
 * Finds the time servers that this machine is configured to use. The operator or the distribution chose them,
 * so the probe may query them too, whereas the NTP pool does not allow products to use it as a default. Only
 * reads configuration files: those of chrony, ntpsec, ntpd and systemd-timesyncd.
 */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Logger } from '../common/log.ts'
import type { NtpServer } from './ask-time-servers.ts'

type Daemon = {
  files: readonly string[]
  serversIn: (text: string) => NtpServer[]
  /** A path that exists only while the daemon runs. Needed if its files ship with every system. */
  runs?: string
}

/** The first daemon with a configured server is used. */
const daemons: readonly Daemon[] = [
  {
    files: [
      'etc/chrony.conf',
      'etc/chrony.d/*.{conf,sources}',
      'etc/chrony/chrony.conf',
      'etc/chrony/{conf.d/*.conf,sources.d/*.sources}',
      'run/chrony-dhcp/*.sources',
    ],
    serversIn: directivesIn,
  },
  { files: ['etc/ntpsec/ntp.conf', 'etc/ntpsec/ntp.d/*.conf'], serversIn: directivesIn },
  { files: ['etc/ntp.conf'], serversIn: directivesIn },
  {
    files: [
      'usr/lib/systemd/timesyncd.conf',
      'usr/lib/systemd/timesyncd.conf.d/*.conf',
      'etc/systemd/timesyncd.conf',
      'run/systemd/timesyncd.conf.d/*.conf',
      'etc/systemd/timesyncd.conf.d/*.conf',
    ],
    serversIn: assignmentsIn,
    runs: 'run/systemd/timesync',
  },
]

/** The returned function rereads the servers, and logs them if they have changed. */
export function machineTimeServers(logger: Logger, root = '/'): () => NtpServer[] {
  let loggedNames: string | undefined
  return () => {
    const servers = readTimeServers(root)
    const names = servers.map(({ host }) => host).join(', ')
    if (names !== loggedNames)
      logger.info(
        names === ''
          ? 'this machine has no time server configured, so the coordinator estimates its clock offset: ' +
              'set MAILSCOUT_NTP for exact delivery and return times'
          : `checking the clock against this machine's time servers: ${names}`,
      )
    loggedNames = names
    return servers
  }
}

function readTimeServers(root: string): NtpServer[] {
  for (const { files, serversIn, runs = '.' } of daemons) {
    if (!existsSync(join(root, runs))) continue
    const paths = files.flatMap((pattern) => globSync(pattern, { cwd: root }).sort())
    const servers = serversIn(paths.map((path) => textOf(join(root, path))).join('\n'))
    if (servers.length > 0) return servers
  }
  return []
}

/** An unreadable file counts as empty. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

/** Lines such as `pool 2.debian.pool.ntp.org iburst` or `server 10.0.0.1 port 1123`. */
function directivesIn(text: string): NtpServer[] {
  const lines = text.matchAll(/^[ \t]*(?:server|pool)[ \t]+(?:-[46][ \t]+)?([^\s#]+)([^#\n]*)/gim)
  return (
    [...lines]
      .map(([, host = '', options = '']) => ({
        host,
        port: Number(/\bport[ \t]+(\d+)/i.exec(options)?.[1] ?? 123),
      }))
      // For ntpd, 127.127.x.y denotes a local reference clock.
      .filter(({ host, port }) => !host.startsWith('127.127.') && port >= 1 && port <= 65_535)
  )
}

/**
 * Reads `NTP=`, or else `FallbackNTP=`. If neither is set, systemd's compiled-in default applies, which its
 * stock file shows in a comment.
 */
function assignmentsIn(text: string): NtpServer[] {
  const own = hostsAfter('NTP', text) ?? []
  const hosts =
    own.length > 0 ? own : (hostsAfter('FallbackNTP', text) ?? hostsAfter('#FallbackNTP', text) ?? [])
  return [...new Set(hosts)].map((host) => ({ host, port: 123 }))
}

/** Lines accumulate, and an empty one resets the list. Returns undefined if the key is absent. */
function hostsAfter(key: string, text: string): string[] | undefined {
  const lines = [...text.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*=(.*)$`, 'gm'))]
  if (lines.length === 0) return undefined
  const values = lines.map(([, value = '']) => value.split(/\s+/).filter((host) => host !== ''))
  return values.slice(values.findLastIndex((hosts) => hosts.length === 0) + 1).flat()
}
