import type { Words } from '..'

// Texts of the Health page, which lists the state that each site reports.
export default {
  site_health: {
    title: ['健康', 'Health'],
    topology: ['拓扑', 'Topology'],
    site: ['站点', 'Site'],
    state: {
      all: ['全部', 'All'],
      stuck: ['阻塞', 'Stalled'],
      blind: ['有盲区', 'Blind spots'],
      degraded: ['降级', 'Degraded'],
      no_blocking: ['不能封禁', 'Cannot block'],
      unknown: ['未知', 'Unknown'],
      warning: ['需关注', 'Warnings'],
      ok: ['正常', 'OK'],
    },
    waiting: ['等待入库', 'Ingest backlog'],
    captures: ['流量来源', 'Capture sources'],
    inputs: ['日志接入', 'Log inputs'],
    rules: ['检测规则', 'Detection rules'],
    blocking: ['封禁', 'Blocking'],
    enforcement: {
      on: ['已开启，{n} 条', 'on, {n} entries'],
      off: ['未开启', 'off'],
      failing: ['故障', 'failing'],
      unknown: ['未知', 'unknown'],
    },
    actions: {
      title: ['需要处理', 'Needs action'],
      sites: ['{n} 个站点', '{n} site | {n} sites'],
      age: ['已持续 {age}', 'for {age}'],
      cause_at: ['{cause}：{sites}', '{cause}: {sites}'],
    },
    problems: ['问题', 'Issues'],
    stale: ['站点不在线，以下是最后一次上报', 'Site offline. Showing its last report'],
    silent: ['未上报：失联、版本较旧或是第三方平台', 'No report: offline, an older release or a third-party platform'],
    from_local_copy: ['{status}，取自本级副本', '{status}, from the local copy'],
  },
} satisfies Words
