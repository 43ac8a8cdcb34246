/**
 * A page of the manual is a list of parts, which manual.ts makes from Markdown when the console is built. The variants
 * are plain text, an HTML element, a link to a page of the manual, a link to a URL, and an image.
 */
export type ManualPart =
  | string
  | { tag: string; parts: ManualPart[]; anchor?: string; start?: number }
  | { page: string; anchor: string; parts: ManualPart[] }
  | { href: string; parts: ManualPart[] }
  | { picture: string; alt: string }

export const indexPages = { zh: 'docs/zh/README.md', en: 'docs/en/README.md' }

/**
 * Returns the path that a page would have in a language. Not every page exists in both. The language is either the
 * directory (docs/zh or docs/en) or, for other pages, the suffix .zh-CN.md for Chinese.
 */
export function pageInLanguage(page: string, language: keyof typeof indexPages) {
  if (/^docs\/(zh|en)\//.test(page)) return page.replace(/\/(zh|en)\//, `/${language}/`)
  return page.replace(/(\.zh-CN)?\.md$/, language === 'zh' ? '.zh-CN.md' : '.md')
}

export const isChinese = (page: string) => /^docs\/zh\/|\.zh-CN\.md$/.test(page)
