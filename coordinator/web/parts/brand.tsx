/** Whose service this is: the operator's name and logo, or else Mailscout's. */
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { ShownBranding } from '../../contract/settings/branding.ts'

export const BrandingContext = createContext<ShownBranding>({ name: null, logo_path: null })

/** For the title of the browser tab. */
export const useBrandName = (): string => useContext(BrandingContext).name ?? 'Mailscout'

export function Brand() {
  const { name, logo_path } = useContext(BrandingContext)
  if (name === null && logo_path === null)
    return (
      <>
        <Logo />
        Mailscout
      </>
    )
  return (
    <span class="branded">
      {logo_path !== null && <img src={logo_path} alt={name === null ? 'Logo' : ''} />}
      {name !== null && (
        <span dir="auto" title={name}>
          {name}
        </span>
      )}
    </span>
  )
}

function Logo() {
  return (
    <svg class="logo" viewBox="0 0 24 24" aria-hidden="true">
      <path d="M3.2 7.2 12 13l8.8-5.8" class="line" />
      <path d="M20.5 12.4V7a2 2 0 0 0-2-2h-13a2 2 0 0 0-2 2v10a2 2 0 0 0 2 2h7" class="line" />
      <path d="M15 18.5h6.2m0 0-2.5-2.4m2.5 2.4-2.5 2.4" class="line accent" />
    </svg>
  )
}
