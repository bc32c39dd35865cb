/** Whether a URL would carry secrets across the internet in the clear, and the two ways to avoid that. */

const privateIpv4 =
  /^(10\.\d+|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.\d+\.\d+$/
const privateIpv6 = /^\[f[cd][0-9a-f]{2}:/
/** These exist only in private networks. Tailscale's names are public only with HTTPS. */
const privateName = /^[a-z0-9-]+$|\.(internal|local|localdomain|lan|home|corp|home\.arpa|ts\.net)$/

/** Whether the URL works only on this machine. */
export function isLocal(publicUrl: string): boolean {
  const { hostname } = new URL(publicUrl)
  return (
    hostname === 'localhost' ||
    hostname.endsWith('.localhost') ||
    /^(127\.|0\.0\.0\.0$|\[::1?\]$)/.test(hostname)
  )
}

/** `possible`: the name looks public, but may lead to a private address. */
export function exposureOf(url: string): 'none' | 'possible' | 'certain' {
  const { protocol, hostname } = new URL(url)
  const isPrivate = [privateIpv4, privateIpv6, privateName].some((pattern) => pattern.test(hostname))
  if (protocol === 'https:' || isPrivate || isLocal(url)) return 'none'
  return /^\[|^[\d.]+$/.test(hostname) ? 'certain' : 'possible'
}

/** `url` is the near end. */
export type Tunnel = { command: string; url: string }

/** To a coordinator that listens on this address and port. */
export function tunnelTo(host: string, port: number): Tunnel {
  const isOnLoopback = ['0.0.0.0', '::', '127.0.0.1', '::1'].includes(host)
  const target = `${isOnLoopback ? 'localhost' : host.includes(':') ? `[${host}]` : host}:${port}`
  // Only root can listen below 1024.
  const near = port < 1024 ? 8080 : port
  const forward = target.startsWith('[') ? `'${near}:${target}'` : `${near}:${target}`
  return { command: `ssh -L ${forward} USER@HOST`, url: `http://localhost:${near}` }
}

export const setupCommand = 'sudo mailscout setup mailscout.example'
