export function Locked({ variable }: { variable: string }) {
  return (
    <p class="small quiet">
      <strong>Locked:</strong> set by <code>{variable}</code> in the coordinator’s environment.
    </p>
  )
}
