/** The downloads for probe hosts. They need no key: an upgrade has none, and nothing in them is secret. */
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { minuteMs } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { architectures, archiveName, installerName, nodeName } from '../../core/fleet/probe-files.ts'
import { type Download, readDownload } from '../../flow/operations/downloads.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'
import { compressed, findNode } from './node-files.ts'

type Context = Pick<ApiContext, 'probeFolder' | 'runtime'>

const fileRate = { burst: 60, perSecond: 1 }
/** Node has 56 MB. An installer that is refused gets it from nodejs.org. */
const nodeRateOfClient = { burst: 10, perSecond: 1 / 600 }
const nodeRateOfAll = { burst: 30, perSecond: 1 / 120 }
/** With the rates, this limits how many downloads can be open. */
const downloadMsMax = 30 * minuteMs

const options = { schema: { hide: true }, exposeHeadRoute: false }
const gzipHeaders = { 'content-type': 'application/gzip', 'cache-control': 'no-store' }
const textHeaders = { ...gzipHeaders, 'content-type': 'text/plain; charset=utf-8' }

export function registerProbeDownloads(app: ApiServer, context: Context): void {
  const limit = (rate: typeof fileRate) => {
    const buckets = new TokenBuckets(rate)
    return (name: string) => {
      const allowed = buckets.take(name, context.runtime.monotonicMs())
      if (!allowed.taken) throw new RateLimited('There were too many downloads', allowed.retryAfterS)
    }
  }
  const admitFile = limit(fileRate)
  const admitNodeOfClient = limit(nodeRateOfClient)
  const admitNode = limit(nodeRateOfAll)

  for (const [name, headers] of Object.entries({ [installerName]: textHeaders, [archiveName]: gzipHeaders }))
    app.get(`/probe/${name}`, options, async (request, reply) => {
      admitFile(request.client.network)
      const { content } = await readProbeFile(context, name)
      return reply.headers(headers).send(content)
    })

  for (const architecture of architectures)
    app.get(`/probe/${nodeName(architecture)}`, options, async (request, reply) => {
      const path = await findNode(architecture)
      if (path === undefined)
        throw new MailscoutError('NOT_FOUND', `This coordinator has no Node.js for Linux on ${architecture}`)
      admitNodeOfClient(request.client.network)
      admitNode('all')
      const cancel = context.runtime.setTimer(downloadMsMax, () => reply.raw.destroy())
      reply.raw.once('close', cancel)
      return reply.headers(gzipHeaders).send(Readable.from(compressed(path), { objectMode: false }))
    })
}

export async function readProbeFile({ probeFolder }: Context, name: string): Promise<Download> {
  const download = await readDownload(join(probeFolder, name))
  if (download !== undefined) return download
  const cause = new Error('run "npm run build" where the coordinator is installed')
  throw new MailscoutError('NOT_READY', "The probe's installer is not built: see the log", { cause })
}
