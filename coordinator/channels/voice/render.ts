import type { Parcel } from '../channel.ts'
import { detailsOf } from '../plain-text.ts'

export const twimlOf = (parcel: Parcel): string =>
  `<Response><Say>${`${parcel.message.title}. ${detailsOf(parcel)}`.replace(/[<>&]/g, ' ')}</Say></Response>`
