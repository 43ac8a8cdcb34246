import vue from 'eslint-plugin-vue'
import ts from 'typescript-eslint'

// Browser tests from before ESLint covered them. They are left as they are; no file is added here.
const exempt = [
  'e2e/{assets,benefits,browser,casework,data,demo,host,inspect,person,run,stage,traffic}.mjs',
  'e2e/steps/{alerts,assets,attacks,business,data,files,frame,hosts,incident,inspection,intel,notices,office}.mjs',
  'e2e/steps/{people,policies,reports,risk,rollout,search,situation,threats,tree,volume,watch-hands,websites}.mjs',
]
const inPage = 'window document location history navigator localStorage sessionStorage getComputedStyle innerWidth innerHeight MutationObserver'.split(' ')

export default ts.config(
  { ignores: ['src/api/schema.d.ts', ...exempt] },
  ...ts.configs.recommended,
  ...vue.configs['flat/essential'],
  { files: ['**/*.vue'], languageOptions: { parserOptions: { parser: ts.parser } } },
  {
    files: ['e2e/**'],
    // No compiler reads these files, so ESLint looks for undefined names. They run in Node, and their callbacks in the page.
    languageOptions: { globals: Object.fromEntries([...Object.getOwnPropertyNames(globalThis), ...inPage].map((name) => [name, 'readonly'])) },
    rules: { 'no-undef': 'error', 'no-unreachable': 'error', 'no-dupe-keys': 'error', 'no-const-assign': 'error', 'no-empty': 'error', eqeqeq: 'error' },
  },
  { rules: { 'vue/multi-word-component-names': 'off' } },
)
