<script setup lang="ts">
import { pages, pictures } from 'virtual:manual'
import { computed, h, ref, watch, type VNodeChild } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRoute, useRouter } from 'vue-router'
import { useParam } from '../../url-state'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import type { Language } from '../../words'
import { indexPages, isChinese, pageInLanguage, type ManualPart } from './parts'

/** The manual. `?page=` names a file of the repository; without it, the index in the console's language is shown. */
const { t, locale } = useI18n()
const route = useRoute()
const router = useRouter()
const article = ref<HTMLElement>()
const language = computed(() => locale.value as Language)
const pageParam = useParam('page')
const name = computed(() => pageParam.value || indexPages[language.value])
const { data: shown, error } = useLoad(
  async () => ({ name: name.value, parts: (await pages.get(name.value)?.())?.default }),
  { watch: () => name.value },
)

const linkTo = (page?: string, anchor = '') => ({
  path: '/help',
  query: { ...route.query, page },
  hash: anchor && `#${anchor}`,
})
const idOf = (anchor: string) => `manual-${anchor}` // headings must not take the ids of the console

/**
 * Renders one part of a page, which was converted from Markdown at build time. A part is text, an image, a link to a
 * page of the manual, a link to a URL, or an HTML element.
 */
function render(part: ManualPart): VNodeChild {
  if (typeof part === 'string') return part
  if ('picture' in part) return h('img', { src: pictures.get(part.picture), alt: part.alt })
  const inner = () => part.parts.map(render)
  // All pages of the manual share one path, so the router would otherwise mark each such link as the current page.
  if ('page' in part) return h(RouterLink, { to: linkTo(part.page, part.anchor), 'aria-current': false }, inner)
  if ('href' in part) return h('a', { href: part.href, target: '_blank', rel: 'noreferrer' }, inner())
  // A wide block scrolls sideways, and its tabindex lets the keyboard scroll it.
  if (part.tag === 'table') return h('div', { class: 'wide', tabindex: 0 }, h('table', inner()))
  if (part.tag === 'pre') return h('pre', { class: 'wide mono', tabindex: 0 }, inner())
  return h(part.tag, { id: part.anchor && idOf(part.anchor), start: part.start }, inner())
}
const Content = (props: { parts: ManualPart[] }) => props.parts.map(render)

/** Scrolls to the heading named in the URL, or to the top. Images above a heading shift it until they have loaded. */
async function scrollToHeading() {
  if (shown.value?.name !== name.value) return
  const heading = document.getElementById(idOf(route.hash.slice(1)))
  if (!heading) return article.value?.closest('main')?.scrollTo(0, 0)
  await Promise.allSettled([...(article.value?.querySelectorAll('img') ?? [])].map((picture) => picture.decode()))
  heading.scrollIntoView()
}
watch([shown, () => route.hash], scrollToHeading, { flush: 'post' })

watch(language, (to) => {
  const translatedPage = pageInLanguage(pageParam.value, to)
  if (translatedPage !== pageParam.value && pages.has(translatedPage)) void router.replace(linkTo(translatedPage))
})

const errorText = computed(() => {
  if (error.value) return t('help.manual.load_failed')
  const isUnknownPage = shown.value && !shown.value.parts
  return isUnknownPage ? t('help.manual.not_found') : ''
})
</script>

<template>
  <div class="manual">
    <RouterLink v-if="pageParam" class="index" :to="linkTo()" :aria-current="false">
      {{ t('help.manual.index') }}
    </RouterLink>
    <ErrorMessage :text="errorText" />
    <article
      v-if="shown?.parts && !error"
      ref="article"
      :key="shown.name"
      :lang="isChinese(shown.name) ? 'zh-CN' : 'en'"
    >
      <Content :parts="shown.parts" />
    </article>
  </div>
</template>

<style scoped>
.manual {
  max-width: 1040px;
  margin: 20px;
  font-size: 14px;
  line-height: 24px;
  overflow-wrap: break-word;
}
article :deep(:is(p, ul, ol, blockquote, .wide)) {
  margin: 12px 0;
}
article :deep(:is(h2, h3, h4, h5, h6)) {
  margin: 28px 0 8px;
  font-size: inherit;
  font-weight: 600;
  scroll-margin-top: 12px;
}
article :deep(h2) {
  margin-top: 12px;
  font-size: 22px;
  line-height: 32px;
}
article :deep(h3) {
  font-size: 17px;
}
article :deep(:is(ul, ol)) {
  padding-left: 24px;
  list-style: revert;
}
article :deep(a) {
  text-decoration: underline;
  text-underline-offset: 3px;
}
article :deep(img) {
  max-width: 100%;
  border: 1px solid var(--line);
}
article :deep(.wide) {
  overflow-x: auto;
}
article :deep(pre) {
  padding: 10px 12px;
  border: 1px solid var(--line);
  border-radius: 6px;
  background: var(--surface);
  line-height: 20px;
}
article :deep(:is(th, td)) {
  position: static;
  min-width: 6em;
  padding: 6px 16px 6px 0;
  vertical-align: top;
  white-space: normal;
}
</style>
