import { settingsHref } from '../../links.ts'

/** The link to a section's form. `add` is its label while the section is not set. */
export function EditLink(props: { path: string; title: string; add: string; isUnset: boolean }) {
  const { path, title, add, isUnset } = props
  return (
    <a class="button" href={settingsHref(path)}>
      {isUnset ? (
        add
      ) : (
        <>
          Edit<span class="hidden"> {title}</span>
        </>
      )}
    </a>
  )
}
