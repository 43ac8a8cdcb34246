import { readFileSync, statSync } from 'node:fs'
import { posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import Slugger from 'github-slugger'
import { marked, type MarkedToken, type Token, type Tokens } from 'marked'
import type { Plugin } from 'vite'
import { indexPages, type ManualPart } from './src/pages/help/parts.ts'

/**
 * The documentation that is built into the console's help. Each page is a list of parts: text, elements, links and
 * images. Files are named by their path in the repository. `dead` lists the links that lead to no file or heading.
 */
export type Manual = { pages: Map<string, ManualPart[]>; pictures: Set<string>; dead: string[] }

/** Returns a file's content, null for a folder, and undefined if there is neither. */
export type Read = (name: string) => Buffer | null | undefined

const root = fileURLToPath(new URL('../../../', import.meta.url))
const fileBytesMax = 512 << 10
/** Files that the server itself serves, with their URLs. Links to them use the URL, and the files are not bundled. */
const servedByNode: Record<string, string> = { 'docs/openapi.json': '/api/v1/openapi.json' }

function fromDisk(name: string) {
  const found = statSync(root + name, { throwIfNoEntry: false })
  return found && (found.isFile() ? readFileSync(root + name) : null)
}

/**
 * The Vite plugin that generates the module `virtual:manual`, which lists the pages and images. It also generates a
 * module `virtual:manual/PATH` for each page, which the browser loads when the page is opened.
 */
export function manual(): Plugin {
  const prefix = 'virtual:manual'
  const quote = JSON.stringify
  let all: Manual | undefined
  return {
    name: 'manual',
    // The \0 marks a virtual module. The suffix .js keeps Vite from handling a page by the extension of its file.
    resolveId: (id) => (id.startsWith(prefix) ? `\0${id}.js` : null),
    load(id) {
      if (!id.startsWith(`\0${prefix}`)) return null
      all ??= collect()
      const name = id.slice(`\0${prefix}/`.length, -'.js'.length)
      if (name) return `export default ${quote(all.pages.get(name))}`
      all.dead.forEach((link) => this.warn(`dead link: ${link}`))
      const pictures = [...all.pictures]
      return `${pictures.map((p, i) => `import picture${i} from ${quote(`${root}${p}?url`)}`).join('\n')}
        export const pictures = new Map([${pictures.map((p, i) => `[${quote(p)}, picture${i}]`)}])
        export const pages = new Map([${[...all.pages.keys()].map((p) => `[${quote(p)}, () => import(${quote(`${prefix}/${p}`)})]`)}])`
    },
    // Write the list of source files to .manual. The Makefile builds the console again when one of them changes.
    generateBundle() {
      if (all)
        this.emitFile({ type: 'asset', fileName: '.manual', source: [...all.pages.keys(), ...all.pictures].join('\n') })
    },
  }
}

/**
 * Reads the Chinese and English index pages, and every file that can be reached from them by links. A PNG file is shown
 * as an image, and any other file that is not Markdown as text.
 */
export function collect(read: Read = fromDisk): Manual {
  const all: Manual = { pages: new Map(), pictures: new Set(), dead: [] }
  const wanted = new Set(Object.values(indexPages)) // grows while it is walked
  const anchors = new Set<string>()
  const anchorLinks: [from: string, to: string][] = [] // checked against `anchors` once all pages have been read

  /** Finds the file that a link names. Nothing outside the repository is read. */
  function find(from: string, href: string) {
    const [path, anchor = ''] = href.split('#').map(decodeURIComponent)
    const name = path ? posix.join(posix.dirname(from), path) : from
    const content = name.startsWith('..') ? undefined : read(name)
    if (content === undefined) all.dead.push(`${from}: ${href}`)
    if (content && content.length > fileBytesMax && !servedByNode[name])
      throw new Error(`${from} links to ${name}, which is above ${fileBytesMax} bytes`)
    return content ? { name, anchor } : undefined
  }

  function link(from: string, href: string, parts: ManualPart[]): ManualPart {
    if (/^https?:\/\//.test(href)) return { href, parts }
    const to = find(from, href)
    if (!to) return { tag: 'span', parts }
    if (servedByNode[to.name]) return { href: servedByNode[to.name]!, parts }
    wanted.add(to.name)
    if (to.anchor && to.name.endsWith('.md')) anchorLinks.push([from, `${to.name}#${to.anchor}`])
    return { page: to.name, anchor: to.anchor, parts }
  }

  function picture(from: string, href: string, alt: string): ManualPart {
    const to = find(from, href)
    if (to) all.pictures.add(to.name)
    return to ? { picture: to.name, alt } : alt
  }

  for (const name of wanted) {
    const text = String(read(name))
    const slugger = new Slugger()
    const anchor = (heading: string) => {
      const slug = slugger.slug(heading)
      anchors.add(`${name}#${slug}`)
      return slug
    }
    if (name.endsWith('.png')) all.pictures.add(name)
    const whole = name.endsWith('.png') ? { picture: name, alt: name } : element('pre', text)
    const parts = name.endsWith('.md')
      ? convert(marked.lexer(text), { anchor, link: link.bind(null, name), picture: picture.bind(null, name) })
      : undefined
    all.pages.set(name, parts ?? [element('h2', name), whole])
  }
  all.dead.push(...anchorLinks.filter(([, to]) => !anchors.has(to)).map(([from, to]) => `${from}: ${to}`))
  return all
}

/** The callbacks that register and resolve the headings, links and images of one page. */
type Targets = {
  anchor: (heading: string) => string
  link: (href: string, parts: ManualPart[]) => ManualPart
  picture: (href: string, alt: string) => ManualPart
}

const element = (tag: string, ...parts: ManualPart[]) => ({ tag, parts })

export const textOf = (parts: ManualPart[]): string =>
  parts.map((p) => (typeof p === 'string' ? p : 'parts' in p ? textOf(p.parts) : '')).join('')

// A browser shows a line break as a space, which does not belong between Chinese characters.
const breakInChinese =
  /(?<=[\p{Script=Han}\u3000-\u303f\uff00-\uffef])\n(?=[\p{Script=Han}\u3000-\u303f\uff00-\uffef])/gu

/** Converts Markdown tokens to parts. Tag names never come from the Markdown, so any HTML in it stays plain text. */
function convert(tokens: Token[], targets: Targets): ManualPart[] {
  const inner = (t: { tokens: Token[] }) => convert(t.tokens, targets)
  const row = (cells: Tokens.TableCell[]) =>
    element('tr', ...cells.map((c) => element(c.header && c.text ? 'th' : 'td', ...inner(c))))
  return (tokens as MarkedToken[]).flatMap((t): ManualPart | ManualPart[] => {
    switch (t.type) {
      case 'space':
      case 'def':
        return []
      case 'heading': {
        const parts = inner(t)
        // Headings move down one level, because the help screen has its own h1.
        return { tag: `h${Math.min(t.depth + 1, 6)}`, anchor: targets.anchor(textOf(parts)), parts }
      }
      case 'paragraph':
        return element('p', ...inner(t))
      case 'blockquote':
      case 'strong':
      case 'em':
        return element(t.type, ...inner(t))
      case 'code':
        return element('pre', t.text)
      case 'codespan':
        return element('code', t.text)
      case 'br':
      case 'hr':
        return element(t.type)
      case 'list':
        return {
          ...element(t.ordered ? 'ol' : 'ul', ...t.items.map((item) => element('li', ...inner(item)))),
          start: t.start || undefined,
        }
      case 'table':
        return element('table', element('thead', row(t.header)), element('tbody', ...t.rows.map(row)))
      case 'link':
        // A URL without link brackets is only an example, and stays text.
        return t.raw.startsWith('[') ? targets.link(t.href, inner(t)) : t.raw
      case 'image':
        return targets.picture(t.href, t.text)
      case 'text':
        return t.tokens ? convert(t.tokens, targets) : t.text.replace(breakInChinese, '')
      case 'escape':
        return t.text
      case 'html':
        return t.raw.startsWith('<!--') ? [] : t.raw
      default:
        return t.raw
    }
  })
}
