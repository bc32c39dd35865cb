/** What a refused peer is told: a page without external resources for a browser, and a text for a program. */
import { join } from 'node:path'
import { setupCommand, type Tunnel } from '../../../core/access/plain-http.ts'
import { html, inlineStyle } from '../../../helpers/html.ts'

type Refusal = { peer: string; tunnel: Tunnel }

const { style, policy } = inlineStyle(
  [join(import.meta.dirname, '../../alerting/phone/phone.css'), join(import.meta.dirname, 'refusal.css')],
  'img-src data:',
)

export const refusalHeaders = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': policy,
  'cache-control': 'no-store',
}

export const refusalText = ({ peer, tunnel }: Refusal): string =>
  `Mailscout refuses plain HTTP from the public address ${peer}, because keys and passwords would cross ` +
  `the internet unencrypted. Add HTTPS with MAILSCOUT_HOST_NAME, or run "${tunnel.command}" and use ` +
  `${tunnel.url}. If that address is your HTTPS proxy, add it to MAILSCOUT_TRUSTED_PROXIES. To accept the ` +
  `risk, set MAILSCOUT_ALLOW_HTTP_FROM=${peer}. Replace any key that you have sent unencrypted`

/** Relative, because a proxy may add a path prefix. */
const rootFrom = (path: string): string => '../'.repeat(Math.max(0, path.split('/').length - 2))

export const refusalPage = ({ peer, tunnel }: Refusal, path: string): string =>
  html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex, nofollow">
<title>Mailscout needs a secure connection</title>
<link rel="icon" href="data:,">
${style}
<main>
<h1>Mailscout needs a secure connection</h1>
<p>This request came over plain HTTP from the public address ${peer}, so others could read your passwords on
the way. Monitoring and the links in alerts are not affected.</p>
<p class="note">If somebody else runs this Mailscout, ask them for its HTTPS address.</p>
<h2>For now: an SSH tunnel</h2>
<p>Run this on your computer, with your login on Mailscout's host:</p>
<pre>${tunnel.command}</pre>
<p>Then open <code>${tunnel.url}</code>. If you came by a sign-in link or an invitation, put that address in
front of its <code>/#</code>. This visit has not used it up.</p>
<h2>For good: HTTPS</h2>
<p>Point a DNS name at the host, and open ports 80 and 443. With the name, the service gets a certificate:</p>
<pre>${setupCommand}</pre>
<p>Without the service, restart Mailscout with the name in <code>MAILSCOUT_HOST_NAME</code>.</p>
<p><a href="${rootFrom(path)}manual/docs/operation/network.html#add-https">The manual has each step</a>,
also for a reverse proxy.</p>
<h2>If ${peer} is your HTTPS proxy</h2>
<p>Add it to this list in Mailscout's environment, and restart Mailscout:</p>
<pre>MAILSCOUT_TRUSTED_PROXIES=<wbr>${peer}</pre>
<h2>If you trust the whole path</h2>
<p>This setting allows plain HTTP from the listed addresses and networks, or from <code>anywhere</code>:</p>
<pre>MAILSCOUT_ALLOW_HTTP_FROM=<wbr>${peer}</pre>
<p class="note">The service reads its settings from <code>/etc/mailscout/serve.env</code>, or from
<code>coordinator.env</code> there.</p>
</main>
</html>
`.text
