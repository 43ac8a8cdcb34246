import { expect, test, vi } from 'vitest'
import { planWord, readablePlanText } from './plan-labels'

const locale = vi.hoisted(() => ({ value: 'zh' }))
vi.mock('./words', () => ({ i18n: { global: { locale } } }))

test('English readers get labels, not stored names', () => {
  locale.value = 'en'
  expect(readablePlanText({ zh: '影响对象：…', en: 'object: cii or important; loss: fairly_large' })).toBe(
    'affected system: critical information infrastructure or important; system loss: fairly large',
  )
  expect(readablePlanText({ zh: '其他威胁', en: 'other_threat' })).toBe('other threat')
  expect(readablePlanText({ zh: '较大', en: 'fairly major' }, 'level')).toBe('significant')
  expect(planWord({ zh: '省委网信办', en: 'county cyberspace office' })).toBe('provincial cyberspace office')
  expect(planWord({ zh: '删除 tmp_file', en: '删除 tmp_file' })).toBe('删除 tmp_file')
  locale.value = 'zh'
  expect(readablePlanText({ zh: '较大', en: 'fairly_large' })).toBe('较大')
})
