import type { Words } from '..'

// Texts of the page on which a centre invites the sites of a table, and sees who is still missing.
export default {
  site_table: {
    title: ['批量接入', 'Joining'],
    import: ['导入站点表', 'Import a table'],
    empty: ['还没有邀请任何站点', 'No site has been invited yet'],
    empty_help: [
      '下载模板，填入各地市和区县，再导入。每个站点运行一条命令即可加入。',
      'Download the template, list your cities and counties, and import it. Each site then joins with one command.',
    ],
    missing: ['{n} 个受邀站点尚未接入', 'Invited, but not joined: {n}'],
    some_missing: ['{all} 个站点中还有 {missing} 个未加入', '{missing} of {all} sites have not joined yet'],
    none_missing: ['{all} 个站点已全部加入', 'All sites have joined: {all}'],
    help: [
      '再次导入站点表，可重新取得各站点的命令，并为过期或已撤回的站点生成新邀请。',
      'Import the table again to get the commands back, and to replace expired and withdrawn invitations.',
    ],
    filter: { missing: ['待处理', 'Open'], all: ['全部', 'All'] },
    column: {
      code: ['行政区划代码', 'Code'],
      site: ['站点', 'Site'],
      parent: ['上级', 'Parent'],
      state: ['状态', 'State'],
      expires: ['邀请有效期至', 'Invitation ends'],
      settings: ['网段与设置', 'Ranges and settings'],
      note: ['说明', 'Note'],
      command: ['在该站点运行的命令', 'Command to run there'],
    },
    state: {
      listed: ['未邀请', 'Not invited'],
      sent: ['邀请传递中', 'Invitation on its way'],
      invited: ['等待加入', 'Invitation open'],
      enrolled: ['已注册，从未连接', 'Enrolled, never connected'],
      joined: ['已加入', 'Joined'],
      used: ['邀请已使用，但不在级联中', 'Invitation used, not in the tree'],
      expired: ['邀请已过期', 'Invitation expired'],
      withdrawn: ['邀请已撤回', 'Invitation withdrawn'],
      refused: ['被其上级拒绝', 'Refused by its parent'],
    },
    settings: { issued: ['已下发', 'Issued'], applied: ['已生效', 'In force'], refused: ['被拒绝', 'Refused'] },
    withdraw: ['撤回邀请', 'Withdraw'],
    withdraw_title: ['撤回对{name}的邀请', 'Withdraw the invitation of {name}'],
    withdraw_then: [
      '已发出的命令将失效。如果其上级此时离线，要等它恢复连接后才失效。',
      'The command that you have sent stops working. If its parent is offline, that happens when the parent is back.',
    ],
    confirm: ['导入并邀请', 'Import and invite'],
    counts: [
      '新邀请 {invited} 个，沿用原邀请 {kept} 个，已加入 {joined} 个；{changed} 个站点的网段或设置有变化。',
      'New invitations: {invited}. Unchanged: {kept}. Joined: {joined}. Sites with new ranges or settings: {changed}.',
    ],
    faults: [
      '以下 {n} 行有误，不导入，其余各行不受影响：',
      'Faulty rows, which are left out while the others go on: {n}',
    ],
    absent: ['以前列出、本表中没有的站点：{codes}', 'Listed before, but not in this table: {codes}'],
    prune: [
      '撤回这些站点的邀请和设置（已加入的站点不会被吊销）',
      'Withdraw their invitations and settings (no site is revoked)',
    ],
    hand_out: [
      '请把每条命令只发给对应的站点，并像密钥一样保管。',
      'Send each site only its own command, and protect it like a key.',
    ],
    until: ['{time} 前有效', 'valid until {time}'],
    copy: ['复制命令', 'Copy command'],
    copied: ['已复制{name}的命令', 'Copied the command for {name}'],
    download: ['下载全部命令', 'Download all commands'],
  },
} satisfies Words
