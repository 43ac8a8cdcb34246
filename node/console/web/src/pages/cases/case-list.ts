import { computed, proxyRefs, reactive, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam, useScope } from '../../url-state'
import { client, unwrap } from '../../api/client'
import type { CaseKind } from '../../cases'
import { useLoad } from '../../load'
import { lastToast } from '../../toast'
import './cases.css'

export type CaseList = ReturnType<typeof useCaseList>

/** Loads a page of the cases of one kind, with the filters in the URL. */
export function useCaseList(kind: () => CaseKind) {
  const { t } = useI18n()
  const { scope } = useScope()
  const views = ['all', 'open', 'closed', 'drill'] as const
  const show = useEnumParam('show', views)
  const text = useParam('q')
  const after = useParam('after') // the paging cursor; '' is the first page
  const criteria = reactive({
    class: useParam('class'),
    level: useParam('level'),
    source: useParam('source'),
    target: useParam('target'),
    asset: useParam('asset'),
  })
  const filter = computed(() => ({
    kind: kind(),
    state: show.value === 'open' || show.value === 'closed' ? show.value : undefined,
    drill: show.value === 'drill',
    scope: scope.value || undefined,
    q: text.value,
    class: criteria.class || undefined,
    level: Number(criteria.level) || undefined,
    source: criteria.source || undefined,
    target: criteria.target || undefined,
    asset: criteria.asset || undefined,
  }))
  watch(filter, () => {
    if (after.value) after.value = ''
  })
  const query = () => ({ ...filter.value, after: after.value, limit: 100 })
  const { data, error, refresh } = useLoad(
    (o) => unwrap(client.GET('/api/v1/cases', { ...o, params: { query: query() } })),
    { every: 5000, watch: query },
  )
  watch(lastToast, refresh) // the user has just completed an action

  return proxyRefs({
    page: data,
    /** The cases of the page, open ones first. */
    rows: computed(() =>
      (data.value?.rows ?? []).filter((c) => c.kind === kind()).sort((a, b) => Number(!!a.closed) - Number(!!b.closed)),
    ),
    error,
    refresh,
    show,
    text,
    after,
    criteria,
    options: computed(() => views.map((value) => ({ value, label: t(`cases.filter.${value}`) }))),
    narrowed: computed(
      () => show.value !== 'all' || !!text.value || !!after.value || Object.values(criteria).some(Boolean),
    ),
    goToPage: (to = '') => (after.value = to),
    clear() {
      show.value = 'all'
      text.value = after.value = ''
      Object.assign(criteria, { class: '', level: '', source: '', target: '', asset: '' })
    },
  })
}
