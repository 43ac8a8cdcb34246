import type { Words } from '..'

// Texts of intelligence sharing between sites: candidates (indicators that child sites report for adoption) and lessons
// learned from incidents.
export default {
  sharing: {
    candidates: ['候选与上报', 'Candidates and sharing'],
    lessons: ['知识案例', 'Lessons learned'],
    origin: ['上报站点', 'Reporting site'],
    independent: ['独立站点数', 'Independent sites'],
    status: ['状态', 'Status'],
    added: ['时间', 'Added'],
    // Keyed by the API's values of a candidate's or lesson's state.
    state: {
      all: ['全部', 'All'],
      new: ['待审核', 'Pending review'],
      adopted: ['已采纳', 'Adopted'],
      rejected: ['已驳回', 'Rejected'],
      held: ['已抑制', 'Suppressed'],
      own: ['本站', 'This site'],
      received: ['上级下发', 'From parent'],
    },
    // Keyed by the API's values of how an indicator was obtained.
    basis: {
      hand: ['手工录入', 'manual entry'],
      import: ['导入', 'import'],
      alert: ['已确认的告警', 'confirmed alert'],
      honeypot: ['蜜罐', 'honeypot'],
      file: ['文件分析', 'file analysis'],
    },
    adopted_by_rule: {
      sites: ['（多个独立站点上报）', 'by rule: independent sites'],
      trusted: ['（可信站点上报）', 'by rule: trusted site'],
    },
    none: ['无符合条件的候选情报', 'No matching candidates'],
    none_help: [
      '下级站点上报的指标会列在这里。采纳后下发到所有下级。',
      'Indicators reported by child sites appear here. Adopted indicators are distributed to all child sites.',
    ],
    refused: [
      '已拒收经{child}上报的情报：伪造或篡改 {forged} 条，无效 {invalid} 条，超出上限 {full} 条。',
      'Rejected from {child}: {forged} forged or altered, {invalid} invalid, {full} over the limit.',
    ],
    adopt: ['采纳', 'Adopt'],
    reject: ['驳回', 'Reject'],
    adopt_help: [
      '采纳的指标在本站和所有下级生效，其告警可以触发自动处置。',
      'An adopted indicator applies to this site and all child sites, and its alerts can trigger automatic responses.',
    ],
    alert_only: [
      '只有一个站点上报：命中时告警，但不触发自动处置。人工采纳或另有独立站点上报后解除限制。',
      'Reported by only one site. A match raises an alert but no automatic response, until an analyst adopts it or another independent site reports it.',
    ],
    view_in_library: ['在情报库中查看', 'View in library'],
    reports: ['上报记录', 'Reports'],
    signatures_verified: ['已验证上报站点的签名', 'reporting sites’ signatures verified'],
    no_hits: ['各站点的情报库尚无命中记录。', 'No site has recorded a hit yet.'],
    rules: ['采纳与上报规则', 'Adoption and sharing rules'],
    rules_help: [
      '一个直属下级连同其所有下级只算一个独立站点。仅由可信站点上报的指标只告警，不触发自动处置。',
      'A direct child site and all sites under it count as one independent site. Indicators reported only by a trusted site raise alerts but no automatic response.',
    ],
    site_threshold: ['{n} 个独立站点上报即采纳。', 'Adopt when reported by {n} independent sites.'],
    trusted_sites: ['可信站点（只告警）：{sites}。', 'Trusted sites (alerts only): {sites}.'],
    no_rule: [
      '未设置自动采纳规则，候选情报须人工采纳。',
      'No automatic adoption rule is set. Candidates must be adopted manually.',
    ],
    shared_automatically: ['自动上报：{list}。', 'Shared automatically: {list}.'],
    form: {
      sites: ['独立站点数（至少 2；0 为关闭）', 'Independent sites (minimum 2; 0 to disable)'],
      trusted: ['可信站点的代码', 'Trusted site codes'],
      alert: ['自动上报人工封禁的攻击者', 'Automatically share manually blocked attackers'],
      honeypot: ['自动上报蜜罐捕获的攻击者', 'Automatically share attackers caught by honeypots'],
      file: ['自动上报恶意文件的哈希', 'Automatically share hashes of malicious files'],
    },
    shared_by_this_site: ['本站上报', 'Shared by this site'],
    total: ['共 {n} 条', '{n} in total'],
    total_no_parent: ['共 {n} 条；本站没有上级', '{n} in total; this site has no parent'],
    search_shared: ['查找本站上报的指标', 'Search shared indicators'],
    not_shared: [
      '至少 {n} 条已标记但未上报：超出上限，或网址含个人信息。',
      'At least {n} marked but not shared: over the limit, or the URL contains personal data.',
    ],
    withdraw: ['撤回', 'Withdraw'],
    share: ['上报', 'Share'],
    shared: ['已上报', 'Shared'],
    unshare: ['停止上报', 'Stop sharing'],
    share_source: ['将此来源的指标上报给上级', 'Share this source’s indicators with parent sites'],
    source: {
      adopted: ['{site}采纳', 'Adopted by {site}'],
      unconfirmed: ['{site}采纳（只告警）', 'Adopted by {site}, alerts only'],
    },
    write_lesson: ['编写案例', 'Write lesson'],
    write_lesson_help: [
      '为本站已办结的事件编写案例。个人信息脱敏后，案例下发给下级，并上报给上级审核。',
      'Write up a closed incident at this site. After personal data is masked, the lesson is distributed to child sites and submitted to parent sites for review.',
    ],
    no_lesson: ['无符合条件的知识案例', 'No matching lessons'],
    search_lessons: ['按关键词查找', 'Search by keyword'],
    more: ['显示 {n} 条，共 {of} 条，请缩小范围。', 'Showing {n} of {of}. Refine your search.'],
    revised: [
      '上报站点在采纳后修改了内容。再次采纳才会下发新内容。',
      'The reporting site revised this after it was adopted. Adopt it again to distribute the new version.',
    ],
    lesson: {
      case: ['事件编号', 'Incident number'],
      title: ['标题', 'Title'],
      summary: ['事件经过', 'What happened'],
      cause: ['原因', 'Cause'],
      handling: ['处置措施', 'Actions taken'],
      advice: ['防范建议', 'Recommendations'],
    },
  },
} satisfies Words
