/** A provider that has turned passwords off is explained wherever Mailscout logs in. */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { SMTPServer } from 'smtp-server'
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { submitMail } from '../../../common/smtp/submit.ts'
import { sendMail } from '../../../coordinator/channels/email/channel.ts'
import type { VoteView } from '../../../coordinator/core/evaluation/evidence.ts'
import { describeCause } from '../../../coordinator/core/incidents/cause.ts'
import { submitToRelay } from '../../../probe/relay/submit.ts'
import { failureOf } from '../../../probe/runner/failed-attempt.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'

const certificate = makeCertificate()
const auth = { user: 'scout', password: 'hunter2' }
const envelope = { from: 'scout@acme.example', to: 'ann@example.org' }
const unsuccessful = '535 5.7.139 Authentication unsuccessful,'
const unsupported = '550 5.7.30 Basic authentication is not supported for Client Submission.'

test.skipIf(certificate === undefined).each([
  ['onAuth', `${unsuccessful} basic authentication is disabled.`, /use OAuth/],
  ['onAuth', unsupported, /use OAuth/],
  ['onMailFrom', unsupported, /use OAuth/],
  ['onAuth', `${unsuccessful} SmtpClientAuthentication is disabled for the Tenant.`, /Authenticated SMTP/],
  ['onAuth', `${unsuccessful} the request did not meet the criteria to be authenticated.`, /policy/],
  ['onAuth', `${unsuccessful} the user credentials were incorrect.`, /^(?!.*OAuth)/],
  ['onMailFrom', '550 5.7.30 REQUIRETLS support required', /^(?!.*OAuth)/],
])('%s: %s', async (hook, reply, advice) => {
  const error = Object.assign(new Error(reply.slice(4)), { responseCode: Number(reply.slice(0, 3)) })
  const server = new SMTPServer({
    ...certificate,
    allowInsecureAuth: true,
    disableReverseLookup: true,
    onAuth: (_login, _session, done) => done(hook === 'onAuth' ? error : null, { user: auth.user }),
    onMailFrom: (_address, _session, done) => done(error),
  })
  server.on('error', () => {})
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close())
  const at = { host: '127.0.0.1', port: (server.server.address() as AddressInfo).port }
  const how = {
    runtime,
    credentials: async () => auth,
    budgetMs: 15_000,
    signal: new AbortController().signal,
  }
  const check = { ...at, auth, envelope, runtime, message: Buffer.from('\r\n'), deadlineMs: 15_000 }
  const [alert, relayed, thrown] = await Promise.all([
    sendMail({ ...at, ...auth, tls: 'none', from: envelope.from }, envelope, runtime),
    submitToRelay(
      { ...at, tls: 'starttls', ca: certificate?.cert ?? '' },
      { ...envelope, text: '\r\n' },
      how,
    ),
    submitMail({ ...check, tls: 'never', verify: false, heloName: undefined }).catch(
      (failure: unknown) => failure,
    ),
  ])
  const { outcome, detail } = failureOf(thrown)
  const vote = { test_id: '1', vote: 'fail', outcome } as VoteView
  const cause = describeCause([vote], new Map([['1', { outcome, detail, late: null }]]), 60)
  for (const text of [alert.said, relayed.response, detail.reason, cause.text]) {
    expect(text).toMatch(advice)
    expect(text).toContain(reply)
  }
})
