import type { Option } from '../parts/select.tsx'

const names = new Intl.DisplayNames('en', { type: 'region' })

export const countryName = (code: string): string => names.of(code) ?? code

/** ISO codes as choices, sorted by name. */
export const countryOptions = (codes: readonly unknown[] = []): Option[] =>
  codes
    .map((code) => ({ id: String(code), name: countryName(String(code)) }))
    .sort((a, b) => a.name.localeCompare(b.name))
