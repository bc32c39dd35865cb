/** Checks a row's contact against its customer's country and service level. Pure. */
import { errorMessage } from '../../../../common/errors.ts'
import { channels } from '../../../channels/kinds.ts'
import type { Country } from '../../../core/notifications/sms/phone-numbers.ts'
import { readPhoneCell } from '../core/phone-cell.ts'
import type { RowContact, RowRequest } from '../core/rows.ts'

const kindNames = { email: 'e-mail', sms: 'SMS' }

export const describeMethods = (methods: RowContact['methods']): string =>
  methods.map(({ kind, address }) => `${kindNames[kind]} ${address}`).join(', ')

/** Normalizes the addresses. An unusable one that is not optional stays, so that saving it fails the row. */
export function usableContact(
  { contact, optional_methods = [] }: RowRequest,
  { country, hasSms }: { country: Country | null; hasSms: boolean },
): { contact?: RowContact; warnings: string[] } {
  const warnings: string[] = []
  const methods = (contact?.methods ?? []).flatMap(
    ({ kind, address }): RowContact['methods'][number] | [] => {
      try {
        if (kind === 'email') return { kind, address: channels.email.fields.address.read(address, country) }
        if (!hasSms) throw new Error('needs a service level with SMS')
        const phone = readPhoneCell(address, country)
        if (phone.warning !== null) warnings.push(phone.warning)
        return { kind, address: phone.address }
      } catch (error) {
        if (!optional_methods.includes(kind)) return { kind, address }
        warnings.push(
          `"${address}" gets no alerts, because it ${errorMessage(error)}`.replace(/[^?]$/, '$&.'),
        )
        return []
      }
    },
  )
  const [first] = methods
  if (contact === undefined || first === undefined) return { warnings }
  // A contact without a name is named after its first address, which may just have been left out.
  const isMisnamed = contact.name === contact.methods[0]?.address && first.kind !== contact.methods[0].kind
  return { contact: { name: isMisnamed ? first.address : contact.name, methods }, warnings }
}
