import {
  anchorOfKeyword,
  type Keyword,
  keywords,
  spelledOut,
} from '../../../../coordinator/core/notifications/keywords.ts'
import { anchor, blocks, code, table } from '../../markdown.ts'
import { unindented } from '../multiline.ts'
import { aboutMail } from './about-mail.ts'
import { aboutMailscout } from './about-mailscout.ts'
import type { KeywordHelp, Topic } from './topic.ts'

export const keywordHelp: Record<Keyword, KeywordHelp> = { ...aboutMail, ...aboutMailscout }

const spellings: Partial<Record<Keyword, string>> = spelledOut

const linkTo = (keyword: Keyword, words: string = keyword): string =>
  `[${words}](#${anchorOfKeyword(keyword)})`

function sectionOf(keyword: Keyword): Keyword {
  const help = keywordHelp[keyword]
  return 'with' in help ? help.with : keyword
}

const longestFirst = keywords.toSorted((a, b) => b.length - a.length)
/** A line may break between a keyword's words. */
const anyKeyword = new RegExp(`\\b(${longestFirst.join('|').replaceAll(' ', '\\s')})\\b`, 'g')

const withLinks = (text: string, here: Keyword): string =>
  text.replace(anyKeyword, (found) => {
    const keyword = found.replace('\n', ' ') as Keyword
    return sectionOf(keyword) === here ? code(keyword) : linkTo(keyword)
  })

function section(keyword: Keyword, { getUp, sample, text }: Topic): string {
  const sharing = keywords.filter((other) => other !== keyword && sectionOf(other) === keyword)
  const spelled = [keyword, ...sharing].flatMap((one) => spellings[one] ?? [])
  return blocks(
    `### ${sharing.map((other) => anchor(anchorOfKeyword(other))).join('')}${keyword}`,
    sharing.length + spelled.length > 0 && `<!-- Search: ${[...sharing, ...spelled].join(', ')} -->`,
    // Unlike a code block, a quotation wraps on a phone.
    sample !== null && `> ${code(sample)}`,
    `Get up? ${getUp}.`,
    withLinks(unindented(text), keyword),
    spelled.length > 0 && `Other channels write ${spelled.map(code).join(' and ')}.`,
  )
}

const sections = (group: object): string[] =>
  keywords.flatMap((keyword) => {
    const help = keywordHelp[keyword]
    return keyword in group && !('with' in help) ? section(keyword, help) : []
  })

/** Alphabetical, because the reader knows only the word. */
function index(): string {
  const rows = keywords.flatMap((keyword) => {
    const { getUp } = keywordHelp[keyword]
    return [keyword, spellings[keyword] ?? []].flat().map((words) => ({ words, keyword, getUp }))
  })
  return table(
    ['it begins with', 'get up?'],
    rows
      .toSorted((a, b) => (a.words < b.words ? -1 : 1))
      .map(({ words, keyword, getUp }) => [linkTo(keyword, words), getUp]),
  )
}

export const render = (): string =>
  blocks(
    index(),
    '## Messages about your mail',
    ...sections(aboutMail),
    '## Messages to the operator',
    unindented(`These go to whoever runs Mailscout. If your navigation has no **Probes**, open that page from
      **Settings → More features**.`),
    ...sections(aboutMailscout),
  )
