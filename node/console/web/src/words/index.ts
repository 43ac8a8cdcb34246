import { createI18n } from 'vue-i18n'

/**
 * A tree of the console's texts. Each text is a pair, Chinese then English, so that no translation can be missing. Each
 * page has a file of such texts in ./pages.
 */
export interface Words {
  [key: string]: [zh: string, en: string] | Words
}
interface Messages {
  [key: string]: string | Messages
}

const all: Words = Object.assign(
  {},
  ...Object.values(import.meta.glob<Words>('./pages/*.ts', { eager: true, import: 'default' })),
)
const messagesOf = (words: Words, i: 0 | 1): Messages =>
  Object.fromEntries(Object.entries(words).map(([key, w]) => [key, Array.isArray(w) ? w[i] : messagesOf(w, i)]))

const storageKey = 'fengsui.language'
export type Language = 'zh' | 'en'

const initialLanguage = (localStorage.getItem(storageKey) as Language | null) ?? 'zh'
export const i18n = createI18n({
  legacy: false,
  locale: initialLanguage,
  fallbackLocale: 'zh',
  messages: { zh: messagesOf(all, 0), en: messagesOf(all, 1) },
})
document.documentElement.lang = initialLanguage === 'zh' ? 'zh-CN' : 'en'

export function setLanguage(to: Language) {
  localStorage.setItem(storageKey, to)
  i18n.global.locale.value = to
  document.documentElement.lang = to === 'zh' ? 'zh-CN' : 'en'
}

// All tabs use the language that was chosen last.
window.addEventListener('storage', (e) => {
  if (e.key === storageKey && (e.newValue === 'zh' || e.newValue === 'en')) setLanguage(e.newValue)
})
