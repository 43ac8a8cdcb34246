import { createApp, watch } from 'vue'
import App from './App.vue'
import './pages/evidence/reason' // forgets stated reasons at logout, on whatever page that happens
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

// A session that ended anywhere ends everywhere: the address is kept for when somebody is back.
watch(
  () => session.me,
  (me) => {
    const here = router.currentRoute.value
    if (!me && session.known && !here.meta.open) void router.replace({ name: 'login', query: { back: here.fullPath } })
  },
)
