import type { ComponentChildren } from 'preact'

/** A panel that stays closed until somebody wants its details. */
export const Fold = ({ title, children }: { title: string; children: ComponentChildren }) => (
  <details class="panel fold">
    <summary>{title}</summary>
    <div class="stack">{children}</div>
  </details>
)
