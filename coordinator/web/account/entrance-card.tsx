import type { ComponentChildren } from 'preact'
import { Logo } from '../parts/header.tsx'

/** The frame of the pages that come before the dashboard. */
export function EntranceCard({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <main class="sign-in">
      <div class="panel sign-in-card entrance">
        <p class="sign-in-brand">
          <Logo />
          Mailscout
        </p>
        <h1>{title}</h1>
        {children}
      </div>
    </main>
  )
}
