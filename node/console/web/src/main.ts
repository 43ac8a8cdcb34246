import { createApp, watch } from 'vue'
import App from './App.vue'
import './pages/evidence/reason' // at logout, clears the reasons that the user gave for viewing evidence
import { router } from './router'
import { session, watchActivity } from './session'
import { i18n } from './words'
import './styles/tokens.css'
import './styles/base.css'
import './styles/phone.css'
import { followTheme } from './theme'

followTheme()
watchActivity()
createApp(App).use(i18n).use(router).mount('#app')

// Whenever the session ends, go to the login page, and keep the current URL to return to after the next login.
// `session.me` is the logged-in user, and `session.known` is true once the first session check has finished. A page
// with `meta.open` needs no login.
watch(
  () => session.me,
  (me) => {
    const here = router.currentRoute.value
    if (!me && session.known && !here.meta.open) void router.replace({ name: 'login', query: { back: here.fullPath } })
  },
)
