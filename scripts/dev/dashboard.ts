/** Serves the dashboard from its sources, and passes every other request to the coordinator. */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { join } from 'node:path'
import prefresh from '@prefresh/vite'
import { createLogger, createServer, type Logger, type ProxyOptions, type ViteDevServer } from 'vite'
import { withBar } from '../../demo/bar/front.ts'
import { webSources } from '../build-web.ts'

type Addresses = { port: number; host: string; coordinatorPort: number }

/** Vite's own paths start with `/@` or `/node_modules/`. */
function isDashboard(url: string): boolean {
  const { pathname } = new URL(url, 'http://localhost')
  return (
    /^\/(@|node_modules\/|$)/.test(pathname) ||
    (pathname.includes('.') && existsSync(join(webSources, pathname)))
  )
}

const proxyTo = (port: number): ProxyOptions => ({
  target: `http://127.0.0.1:${port}`,
  bypass: ({ url = '/' }) => (isDashboard(url) ? url : undefined),
  configure(proxy) {
    // Otherwise the dashboard's event stream would stay open, and silent, after a restart.
    proxy.on('proxyRes', (upstream, _, response) => {
      upstream.on('close', () => {
        if (!upstream.complete) response.destroy()
      })
    })
  },
})

/** Requests fail during every restart of the coordinator, and Vite would print a stack trace for each. */
function quietLogger(): Logger {
  const logger = createLogger('warn', { allowClearScreen: false })
  const { error } = logger
  logger.error = (message, options) => {
    if (!message.includes('http proxy error')) error(message, options)
  }
  return logger
}

export async function startDashboard({ port, host, coordinatorPort }: Addresses): Promise<ViteDevServer> {
  // With its own server, Vite would end this process on SIGTERM, before the database has been stopped.
  const server = createHttpServer()
  const vite = await createServer({
    root: webSources,
    configFile: false,
    customLogger: quietLogger(),
    // Replaces a saved component without reloading the page, so that forms keep their input.
    plugins: [
      await prefresh(),
      { name: 'demo bar', transformIndexHtml: { order: 'post', handler: withBar } },
    ],
    // The plugin does not read this from tsconfig.json.
    oxc: { jsx: { runtime: 'automatic' } },
    server: {
      middlewareMode: true,
      ws: { server },
      proxy: { '/': proxyTo(coordinatorPort) },
    },
  })
  await once(server.on('request', vite.middlewares).listen(port, host), 'listening')
  return vite
}
