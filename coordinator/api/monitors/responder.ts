import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { isOfKind } from '../../../common/wire/assignment.ts'
import { ById, field, oneOf, orNull, query, Text } from '../../contract/schemas.ts'
import { domainsToPin } from '../../core/readiness/return-domains.ts'
import { returnDomains } from '../../store/fleet/probes.ts'
import { targetAddresses } from '../../store/monitors/monitors.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { knownMonitor } from './monitors.ts'
import { readDownload, shProgramPath } from './responder-files.ts'
import { responderGuide, responderSystems } from './responder-guide.ts'

const System = field(
  oneOf(...responderSystems),
  'The mail system. `exchange`: 2007 and later, on premises. `mailbox`: any other one with IMAP. ' +
    '`sink`: any other one that can deliver to a port by SMTP or LMTP',
  'postfix',
)
const texts = (description: string, ...example: string[]) =>
  Type.Array(Text, { description, examples: [example] })

const config = {
  root_keys: texts(
    "The installation's public root key: mail signed by others gets no answer",
    '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
  ),
  return_domains: texts('Where answers may go', 'eu.probe.example', 'us.probe.example'),
  addresses: texts('The test addresses that are answered', 'scout@acme.example'),
}
const File = Type.Object({
  path: field(Text, 'Where it belongs', '/home/scout/.forward'),
  mode: field(Text, 'Its permissions, in octal', '0644'),
  content: field(Text, 'What is in it', '"|/usr/local/bin/mailscout-responder || exit 75"\n'),
})
const Guide = Type.Object({
  system: System,
  config: Type.Object(config, { description: 'What the responder must know. It is also one of `files`' }),
  install: field(
    orNull(Text),
    'Shell commands that install it, for root on the mail server; null where only `steps` lead there',
    'curl -fsSLO https://mailscout.example/responder/install.sh\n' +
      'sh install.sh --from https://mailscout.example/responder --address scout@acme.example …\n',
  ),
  files: Type.Array(File, { description: 'The files that are there in the end' }),
  steps: texts(
    'What to do, in order. Further lines of a step are commands',
    'Install Node.js 18 or later on the mail server; nothing else is needed.',
    'Press "Test now": the first returned mail ends the state "pending".',
  ),
})
const GuideQuery = query({ system: Type.Optional(field(System, 'The mail server. Left out: `postfix`')) })

export function registerResponder(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id/responder',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        summary: 'Show what to install on the mail system',
        params: ById,
        querystring: GuideQuery,
        response: { 200: Guide },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      const monitor = await read(context, whose, (sql) => knownMonitor(sql, whose, request.params.id))
      if (!isOfKind(monitor, 'roundtrip'))
        throw new MailscoutError('CONFLICT', `A monitor of kind ${monitor.kind} needs no responder`)
      const { address } = monitor.target
      const return_domains = domainsToPin(
        context.setup.returnDomains,
        await returnDomains(context.database.system),
      )
      if (return_domains.length === 0)
        throw new MailscoutError(
          'CONFLICT',
          'No probe has enrolled yet, so it is not known where answers go: enrol one, ' +
            'or name the domains beforehand in MAILSCOUT_RETURN_DOMAINS',
        )
      // Without this list, a test mail captured on its way to somebody else would be answered here too.
      const domain = address.split('@')[1]?.toLowerCase() ?? ''
      const addresses = await read(context, whose, (sql) => targetAddresses(sql, monitor.customer_id, domain))
      const config = { root_keys: [context.keys.rootX], return_domains, addresses }
      const program = await readDownload(context.responderPath)
      return responderGuide(request.query.system ?? 'postfix', {
        address,
        config,
        from: `${context.setup.publicUrl}/responder`,
        sha256: program?.sha256.toString('hex'),
        shSha256: (await readDownload(shProgramPath))?.sha256.toString('hex'),
      })
    },
  )
}
