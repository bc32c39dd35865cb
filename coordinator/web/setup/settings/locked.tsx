export function Locked({ variable }: { variable: string }) {
  return (
    <p class="small quiet">
      <strong>Locked:</strong> set by <code>{variable}</code> in Mailscout’s environment.
    </p>
  )
}
