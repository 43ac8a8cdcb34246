import type { Words } from '..'

// Texts for the My account page: password, second factors, sessions, tokens, passes for child sites and the alerts of
// the user's unit.
export default {
  me: {
    lock: ['锁屏', 'Lock screen'],
    password: ['修改口令', 'Change password'],
    factor: ['新增绑定', 'Add a second factor'],
    success: {
      password: [
        '已修改口令，别处的会话和令牌都已结束',
        'Password changed. Other sessions and tokens have been revoked',
      ],
      factor: ['已绑定', 'Second factor added'],
    },
    factors: ['双因素认证', 'Second factors'],
    factors_help: ['至少保留一种，建议绑定两种以防丢失', 'keep at least one; two are recommended in case you lose one'],
    added_at: ['{at} 绑定', 'added {at}'],
    remove: ['解绑', 'Remove'],
    confirm_remove: [
      '解绑后无法再用它登录，确认解绑？',
      'Remove this factor? You will no longer be able to log in with it.',
    ],
    codes_left: ['还有 {n} 个', '{n} left'],
    regenerate: ['重新生成', 'Regenerate'],
    confirm_regenerate: [
      '现有恢复码将全部作废，确认重新生成？',
      'Regenerate recovery codes? Your current codes will stop working.',
    ],
    sessions: ['登录会话', 'Active sessions'],
    sessions_help: [
      '空闲 {idle} 分钟锁屏，{hours} 小时后要重新登录',
      'locks after {idle} minutes of inactivity, expires after {hours} hours',
    ],
    current_session: ['当前会话', 'current session'],
    end_session: ['结束', 'End'],
    tokens: ['令牌', 'Tokens'],
    tokens_help: ['供脚本和远程命令行以本人身份操作', 'let scripts and the remote command line act as you'],
    no_tokens: ['暂无令牌。', 'No tokens yet.'],
    create_token: ['创建令牌', 'Create token'],
    create_wall_link: ['生成大屏链接', 'Link for a wall display'],
    token_purpose: ['用途', 'Purpose'],
    token_permissions: ['权限', 'Permissions'],
    token_days: ['有效天数', 'Valid for (days)'],
    certificate_request: [
      '要国密证书而不是令牌，就贴上 fengsui certificate request 的输出',
      'To get an SM2 certificate instead of a token, paste the output of fengsui certificate request',
    ],
    token_created: ['令牌只显示这一次。', 'The token is shown only once.'],
    rights: ['我的权限', 'My permissions'],
    visit: ['访问下级站点', 'Visit a child site'],
    visit_help: [
      '下级先放行，你再凭通行证登录它的控制台。两站之间断线也能用。',
      'Once the child site has granted you access, log in to its console with a pass. This works even while the link is down.',
    ],
    site: ['站点代码', 'Site code'],
    get_pass: ['领取通行证', 'Get a pass'],
    pass_created: [
      '5 分钟内贴到下级的登录页，只能用一次。',
      "Paste it into the child site's login page within 5 minutes. It can be used only once.",
    ],
    alerts: ['本单位最近的告警', 'Recent alerts for my unit'],
    no_alerts: ['近 30 天没有告警涉及这些网段。', 'No alerts for these networks in the last 30 days.'],
    find_alerts: ['告警名称、地址或网段', 'Name, address or network'],
    no_match: ['没有符合条件的告警。', 'No matching alerts.'],
    alerts_page: ['第 {page} 页，共 {n} 条', 'Page {page}, {n} alerts in total'],
    alerts_partial: [
      '列表可能不全：节点仍在读取告警，或有文件损坏。',
      'The list may be incomplete: the node is still reading alerts, or a file is damaged.',
    ],
    alerts_truncated: [
      '告警过多，{at} 之前的未全部列出。如需查询，请联系值班员。',
      'Too many alerts: some before {at} are not listed. Contact the duty officer to see them.',
    ],
    no_networks: [
      '尚未登记本单位的网段，联系系统管理员把你加进单位的用户组。',
      "No networks are registered for your unit. Ask a system administrator to add you to your unit's group.",
    ],
  },
} satisfies Words
