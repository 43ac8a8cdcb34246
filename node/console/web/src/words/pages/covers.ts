import type { Words } from '..'

// Texts of the warning shown when a block, an isolation or a block list covers internal addresses or registered assets.
export default {
  block_impact: {
    assets_summary: [
      '{entries} 个条目涉及内部地址，覆盖 {assets} 项已登记资产',
      'Entries covering internal addresses: {entries}. Registered assets among them: {assets}',
    ],
    networks_summary: ['{entries} 个条目涉及内部地址', 'Entries covering internal addresses: {entries}'],
    single_address: ['{address} 是内部地址或已登记资产', '{address} is an internal address or a registered asset'],
    line: ['第 {n} 行', 'line {n}'],
    network: {
      home: ['本站内部网络 {network}', 'home network {network}'],
      unit: ['{site} {unit}的网段 {network}', 'network {network} of {unit}, {site}'],
      private: ['私有网段 {network}', 'private network {network}'],
    },
    asset: ['{name}（{address}，{site}）', '{name} ({address}, {site})'],
    more_assets: ['等 {n} 项资产', '{n} assets in total'],
    more_entries: ['另有 {n} 个条目', 'and {n} more entries'],
    lists_spare: [
      '各站点不会因名单封禁自己的网络和资产，但仍会封禁其他站点的地址。要切断内部主机，请使用“隔离”。',
      'Each site spares its own networks and assets, and blocks those of other sites. ' +
        'To cut off a host of your own, isolate it.',
    ],
    skipped: {
      title: ['本站点未封禁的条目', 'Entries that this site does not block'],
      summary: ['{site}：豁免 {spared} 条，拒绝 {refused} 条', '{site}: {spared} spared, {refused} refused'],
      spared: ['豁免：{why}', 'spared: {why}'],
      refused: ['拒绝：{why}', 'refused: {why}'],
    },
    confirm: {
      list: ['已核实以上条目，确认下发', 'I have checked these entries. Issue the list'],
      block: [
        '已核实，确认封禁以上地址；相关业务将中断',
        'Block these addresses. I understand that their services will be interrupted',
      ],
      isolate: [
        '已核实，确认隔离该主机；相关业务将中断',
        'Isolate this host. I understand that its services will be interrupted',
      ],
    },
    unconfirmed: ['请先核实并勾选确认', 'Verify the address and select the confirmation checkbox first'],
    // A changed entry that another block list also covers.
    overlap: {
      removed: ['移除，但仍由 {lists} 覆盖', 'removed, but still covered by {lists}'],
      added: ['新增，已由 {lists} 覆盖', 'added, already covered by {lists}'],
      only_at_sites: ['（仅限{sites}）', ' (only at {sites})'],
    },
    lists_combine: [
      '不同名称的名单叠加生效，其他名单不受影响。',
      'Lists with different names apply together. Other lists are not affected.',
    ],
  },
} satisfies Words
