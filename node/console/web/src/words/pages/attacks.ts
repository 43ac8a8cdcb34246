import type { Words } from '..'

// Texts of the Attacks page, which links related alert groups into attack chains.
export default {
  attacks: {
    title: ['攻击链', 'Attacks'],
    breaches: ['{n} 条疑似攻击成功', '{n} with signs of a breach'],
    breached: ['疑似攻击成功', 'Signs of a breach'],
    covered: ['{all} 组告警中有 {n} 组属于攻击链', '{n} of {all} groups belong to an attack'],
    reduction_ratio: ['共命中 {alerts} 次，压缩比 {ratio} : 1', '{alerts} matches, reduced {ratio} : 1'],
    alert_counts: ['{n} 组告警，{open} 组待处置', '{n} groups, {open} open'],
    victims: ['受害目标', 'Victims'],
    severity_raised: [
      '经过 {n} 个阶段且已进入内部，等级高于其中任何一条',
      'Rated higher than its alerts: it spans {n} stages and reached the internal network',
    ],
    all: ['全部攻击链', 'All attacks'],
    partial_steps: [
      '此处及按钮仅涉及 {all} 组中的 {n} 组，完整内容见下方列表',
      'This view and its actions cover {n} of {all} groups. See the full list below',
    ],
    most_severe_only: ['只列出最严重的 {n} 条', 'Only the {n} most severe are listed'],
    similar: {
      title: ['其他来源的相似攻击', 'Similar attacks from other sources'],
      payload: ['载荷相似度 {n}%', 'payload {n}% similar'],
      tool: ['相同工具：{tool}', 'same tool: {tool}'],
      rules: ['命中规则重合 {n}%', '{n}% rule overlap'],
      more: ['共 {all} 个来源，仅列出最相似的 {n} 个', 'Showing the {n} most similar of {all} sources'],
    },
    // Keyed by the API's values of an attack stage.
    stage: {
      reconnaissance: ['侦察', 'Recon'],
      access: ['尝试入侵', 'Initial access'],
      execution: ['执行', 'Execution'],
      foothold: ['驻留', 'Persistence'],
      escalation: ['提升权限', 'Escalation'],
      evasion: ['规避防御', 'Evasion'],
      credentials: ['窃取凭据', 'Credential theft'],
      discovery: ['内网探测', 'Discovery'],
      control: ['远程控制', 'Remote control'],
      movement: ['横向移动', 'Lateral movement'],
      outbound: ['对外攻击', 'Outbound attack'],
      exfiltration: ['窃取数据', 'Exfiltration'],
      impact: ['破坏', 'Impact'],
    },
  },
} satisfies Words
