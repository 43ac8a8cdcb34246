import type { Words } from '..'

export default {
  me: {
    lock: ['锁屏', 'Lock the screen'],
    password: ['修改口令', 'Change password'],
    factor: ['新增绑定', 'Bind another'],
    did: {
      password: ['已修改口令，别处的会话和令牌都已结束', 'Password changed; other sessions and tokens have ended'],
      factor: ['已绑定', 'Bound'],
    },
    factors: ['双因素认证', 'Second factors'],
    factors_help: ['至少保留一种，建议绑定两种以防丢失', 'one always stays; with two you can lose one'],
    bound: ['{at} 绑定', 'bound {at}'],
    drop: ['解绑', 'Remove'],
    drop_ask: ['解绑后无法再用它登录，确认解绑？', 'Remove it? It logs you in no more.'],
    codes: ['还有 {n} 个', '{n} left'],
    renew: ['重新生成', 'Replace'],
    renew_ask: ['现有恢复码将全部作废，确认重新生成？', 'Replace the recovery codes? The present ones end.'],
    sessions: ['登录会话', 'Where I am logged in'],
    sessions_help: [
      '空闲 {idle} 分钟锁屏，{hours} 小时后要重新登录',
      'locks after {idle} idle minutes, ends after {hours} hours',
    ],
    this: ['当前会话', 'here'],
    end: ['结束', 'End'],
    tokens: ['令牌', 'Tokens'],
    tokens_help: ['供脚本和远程命令行以本人身份操作', 'for scripts and the remote command line, in your name'],
    no_tokens: ['暂无令牌。', 'No token yet.'],
    make_token: ['创建令牌', 'Create token'],
    token_for: ['用途', 'What it is for'],
    token_may: ['权限', 'What it may do'],
    token_days: ['有效天数', 'For how many days'],
    token_request: [
      '要国密证书而不是令牌，就贴上 fengsui certificate request 的输出',
      'For an SM2 certificate instead, paste what fengsui certificate request has printed',
    ],
    token_made: ['令牌只显示这一次。', 'The token is shown only now.'],
    rights: ['我的权限', 'What I may do'],
    visit: ['访问下级站点', 'Visit a site below'],
    visit_help: [
      '下级先放行，你再凭通行证登录它的控制台。两站之间断线也能用。',
      'Once that site has admitted you, a pass logs you in at its console, also while the link is cut.',
    ],
    site: ['站点代码', 'Code of the site'],
    pass: ['领取通行证', 'Fetch a pass'],
    pass_made: [
      '5 分钟内贴到下级的登录页，只能用一次。',
      'Paste it into that login page within 5 minutes. It is good once.',
    ],
    alerts: ['本单位最近的告警', 'Recent alerts about my unit'],
    no_alerts: ['近 30 天没有告警涉及这些网段。', 'No alert of the last 30 days is about these networks.'],
    find_alerts: ['告警名称、地址或网段', 'Name, address or network'],
    no_match: ['没有符合条件的告警。', 'No alert matches.'],
    alerts_page: ['第 {page} 页，共 {n} 条', 'Page {page}, {n} alerts in all'],
    alerts_partial: [
      '列表可能不全：节点仍在读取告警，或有文件损坏。',
      'The list may be incomplete: the node is still reading alerts, or a file is damaged.',
    ],
    alerts_truncated: [
      '告警过多，{at} 之前的未全部列出。如需查询，请联系值班员。',
      'There are too many alerts to list all before {at}. Ask the duty staff for those.',
    ],
    no_networks: [
      '尚未登记本单位的网段，联系系统管理员把你加进单位的用户组。',
      'No network is yours yet: ask a system administrator to put you into the group of your unit.',
    ],
  },
} satisfies Words
