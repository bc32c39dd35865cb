/** `Intl` still lists these zones under the names that the time zone database has since replaced. */
const renamedPlaces: Record<string, string> = {
  Asmera: 'Asmara',
  Calcutta: 'Kolkata',
  Enderbury: 'Kanton',
  Faeroe: 'Faroe',
  Godthab: 'Nuuk',
  Katmandu: 'Kathmandu',
  Kiev: 'Kyiv',
  Ponape: 'Pohnpei',
  Rangoon: 'Yangon',
  Saigon: 'Ho_Chi_Minh',
  Truk: 'Chuuk',
}

/** `Asia/Saigon` is `Asia/Ho Chi Minh`. */
export const zoneText = (timeZone: string): string =>
  timeZone.replace(/\w+$/, (place) => renamedPlaces[place] ?? place).replaceAll('_', ' ')
