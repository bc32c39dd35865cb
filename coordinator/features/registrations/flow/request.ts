import { errorMessage } from '../../../../common/errors.ts'
import { storableText } from '../../../../common/storable.ts'
import { exchange } from '../../../channels/http/exchange.ts'
import type { DatabaseContext } from '../../../flow/context.ts'
import type { Reply } from '../core/look-up.ts'
import { rdapMediaType } from '../core/rdap.ts'

export type RdapContext = DatabaseContext & { signal?: AbortSignal }

const bodyBytesMax = 1024 * 1024
const errorLengthMax = 300

/** Other servers choose these URLs, so each is held to the address policy, like a customer's. */
export async function request({ runtime, settings, signal }: RdapContext, url: string): Promise<Reply> {
  const headers = { accept: `${rdapMediaType}, application/json` }
  const options = { runtime, network: settings.network, signal, isCustomers: true, bodyBytesMax }
  try {
    return await exchange('RDAP', { url: new URL(url), method: 'GET', headers }, options)
  } catch (error) {
    return { error: storableText(errorMessage(error).slice(0, errorLengthMax)) }
  }
}
