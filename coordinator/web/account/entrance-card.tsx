import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import { Brand, useBrandName } from '../parts/brand.tsx'

/** The frame of the pages that come before the dashboard. */
export function EntranceCard({ title, children }: { title: string; children: ComponentChildren }) {
  const name = useBrandName()
  useEffect(() => {
    document.title = name
  }, [name])
  return (
    <main class="sign-in">
      <div class="panel sign-in-card entrance">
        <p class="sign-in-brand">
          <Brand />
        </p>
        <h1>{title}</h1>
        {children}
      </div>
    </main>
  )
}
