/** For kinds that send a message by one HTTP request: each builds the request and reads the answer. */
import type { TProperties } from 'typebox'
import { type Answer, exchange } from '../../http/exchange.ts'
import { directNetwork } from '../../http/network.ts'
import type { HttpRequest } from '../../http/request.ts'
import { withoutSecrets } from '../../http/secrets.ts'
import { conclude, type Verdict } from '../../http/verdict.ts'
import type { Sms } from './gateway.ts'
import type { KindOf, SettingsOf } from './kind.ts'

type Parts<P extends TProperties> = Pick<KindOf<P>, 'fields' | 'faultsOf'> & {
  request: (settings: SettingsOf<P>, sms: Sms) => HttpRequest
  read: (answer: Answer, settings: SettingsOf<P>) => Verdict
}

export const httpKind = <P extends TProperties>({ request, read, ...parts }: Parts<P>): KindOf<P> => ({
  faultsOf: urlFaults,
  ...parts,
  create(settings, { runtime, network = directNetwork }) {
    const { name, kind } = settings
    const hide = withoutSecrets(settings)
    return {
      name,
      kind,
      async send({ signal, ...sms }) {
        const answer = await exchange(name, request(settings, sms), { runtime, network, signal })
        return conclude(name, answer, read(answer, settings), hide)
      },
    }
  },
})

function urlFaults(settings: object): string[] {
  const url = 'url' in settings ? String(settings.url) : 'http://default'
  if (URL.canParse(url) && /^https?:\/\/[^/?#]+[^?#]*$/.test(url)) return []
  return ['.url must be an http:// or https:// address without a query']
}
