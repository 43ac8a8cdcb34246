import type { Words } from '..'

// Texts on who else has a fact of an intrusion.
export default {
  who_else: {
    rare: ['罕见', 'Rare'],
    common: ['常见', 'Common'],
    outbreak: ['集中爆发', 'Outbreak'],
    shared: ['共用地址，访问其他域名的主机不计在内', 'a shared address; visitors under other names do not count'],
    counts: ['见于 {hosts} 台主机、{sites} 个站点', 'hosts {hosts}, sites {sites}'],
    first_seen: ['最早出现于 {time}', 'earliest event {time}'],
    nobody: ['已回查 {n} 个站点，没有主机命中', 'On no host; sites searched: {n}'],
    hosts: ['命中的主机', 'Matching hosts'],
    show_all: ['显示全部 {n} 台', 'Show all {n}'],
    pending: ['尚未应答，恢复后自动补查：{sites}', 'Searched as soon as they answer: {sites}'],
    not_searched: ['无法从本站回查：{sites}', 'Cannot be searched from here: {sites}'],
    partial: [
      '缺少事件或摘要，仅回查了部分记录：{sites}',
      'Searched in part, because they lack events or digests: {sites}',
    ],
    others_missing: ['另有 {n} 个站点未回查', 'Other sites that were not searched: {n}'],
    exclusion: {
      shared_service: ['未回查：公共服务或受保护的地址', 'Not searched: a shared or protected service'],
      ordinary_name: ['未回查：常见的文件或名称', 'Not searched: an ordinary file or name'],
      over_budget: ['未回查：该主机或站点的回查额度已用完', 'Not searched: its host or site has used up its share'],
    },
  },
} satisfies Words
