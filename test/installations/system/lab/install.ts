/**
 * Installs the Debian packages that the lab runs. It configures nothing on the machine and starts no daemon.
 */
import { spawnSync } from 'node:child_process'
import { chmodSync, existsSync, globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'

/** Each package, with a file (a glob) that exists once it is installed. */
export type Wanted = readonly [name: string, proof: string]

const ofTheLab: readonly Wanted[] = [
  ['chromium-headless-shell', '/usr/bin/chromium-headless-shell'],
  ['fonts-dejavu-core', '/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf'],
  ['iproute2', '/{usr/,}{s,}bin/ip'],
  ['nftables', '/usr/sbin/nft'],
  ['openssl', '/usr/bin/openssl'],
  ['jq', '/usr/bin/jq'],
  ['libnss-wrapper', '/usr/lib/*/libnss_wrapper.so'],
  ['python3-minimal', '/usr/bin/python3'],
  ['dnsmasq-base', '/usr/sbin/dnsmasq'],
  ['postfix', '/usr/sbin/postfix'],
  ['dovecot-imapd', '/usr/lib/dovecot/imap'],
  ['dovecot-pop3d', '/usr/lib/dovecot/pop3'],
  ['pgbouncer', '/usr/sbin/pgbouncer'],
  ['nginx', '/usr/sbin/nginx'],
  ['pebble', '/usr/bin/pebble'],
  ['fail2ban', '/usr/bin/fail2ban-regex'],
  ['postgresql', '/usr/lib/postgresql/*/bin/initdb'],
]

/** The caches are Debian's default. Container images turn them off, which costs seconds in every call. */
const aptOptions = [
  'DPkg::Lock::Timeout=300',
  'Dir::Cache::pkgcache=pkgcache.bin',
  'Dir::Cache::srcpkgcache=srcpkgcache.bin',
]

export const aptArguments = ['-q', ...aptOptions.flatMap((option) => ['-o', option])]

const policy = '/usr/sbin/policy-rc.d'

/**
 * Installs what the lab runs, and `more`. Throws with the end of apt's output if a package cannot be
 * installed.
 */
export function install(more: readonly Wanted[] = []): void {
  if (process.getuid?.() !== 0) throw new Error('the system tests make network namespaces: run them as root')
  ensureTunDevice()
  const missing = [...new Map([...ofTheLab, ...more])]
    .filter(([, proof]) => globSync(proof).length === 0)
    .map(([name]) => name)
  if (missing.length === 0) return
  console.error(`lab: installing ${missing.join(', ')}`)
  withoutStartingDaemons(() => {
    // Debian's Postfix would write a configuration for this machine, but the lab brings its own.
    spawnSync('debconf-set-selections', {
      input: 'postfix postfix/main_mailer_type select No configuration\n',
    })
    if (aptInstall(missing).status === 0) return
    apt(['update'])
    const second = aptInstall(missing)
    if (second.status !== 0)
      throw new Error(`apt-get install ${missing.join(' ')} failed:\n${second.output.slice(-3000)}`)
  })
}

function aptInstall(names: readonly string[]) {
  return apt(['install', '-y', '--no-install-recommends', ...names])
}

export function apt(args: readonly string[], cwd = '/'): { status: number | null; output: string } {
  const done = spawnSync('apt-get', [...aptArguments, ...args], {
    cwd,
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
    encoding: 'utf8',
    timeout: 600_000,
    maxBuffer: 64 * 1024 * 1024,
  })
  return { status: done.status, output: `${done.stdout}${done.stderr}` }
}

/**
 * Debian asks /usr/sbin/policy-rc.d before it starts a package's daemon. An existing one, as in container
 * images, is kept.
 */
function withoutStartingDaemons(act: () => void): void {
  const ours = !existsSync(policy)
  if (ours) {
    writeFileSync(policy, '#!/bin/sh\nexit 101\n')
    chmodSync(policy, 0o755)
  }
  try {
    act()
  } finally {
    if (ours) rmSync(policy)
  }
}

function ensureTunDevice(): void {
  if (existsSync('/dev/net/tun')) return
  mkdirSync('/dev/net', { recursive: true })
  spawnSync('mknod', ['/dev/net/tun', 'c', '10', '200'])
}
