import type { Words } from '..'

// Texts of the drawing of who talks to whom among important assets.
export default {
  relations: {
    title: ['访问关系', 'Relations'],
    legend: [
      '{site}的重要资产。箭头指向被访问方，会话越多线越粗；点击资产只看它的关系。',
      'Important assets of {site}. Arrows point to the server, and thicken with the flows. Click an asset for its own relations.',
    ],
    grouping: ['分组方式', 'Group by'],
    by: { zone: ['按区域', 'By zone'], unit: ['按单位', 'By unit'] },
    without: { zone: ['未划分区域', 'No zone'], unit: ['未指定单位', 'No unit'] },
    time_range: ['时间范围', 'Time range'],
    period: { hour: ['1 小时', '1 hour'], day: ['24 小时', '24 hours'], week: ['7 天', '7 days'] },
    count: ['共 {n} 个', '{n} in all'],
    column: {
      client: ['访问方', 'Client'],
      server: ['被访问方', 'Server'],
      ports: ['端口', 'Ports'],
      flows: ['会话数', 'Flows'],
      bytes: ['流量', 'Bytes'],
    },
    open_assets: ['打开资产列表', 'Open the list of assets'],
    empty: ['本站点没有重要资产', 'This site has no important assets'],
    empty_help: [
      '在资产列表中将资产设为重要、特别重要或关键信息基础设施后，会显示在这里。',
      'Assets appear here once they are registered as important, especially important or critical infrastructure.',
    ],
    no_flows: ['这段时间内未采集到相关会话。', 'No such flows were captured in this period.'],
    partial: ['会话检索不完整，访问关系可能有遗漏。', 'Relations may be missing: the search for flows was incomplete.'],
    omitted: [
      '超出 150 个地址的上限，另有 {n} 个重要资产未显示。',
      'Important assets left out, because of the limit of 150 addresses: {n}',
    ],
  },
} satisfies Words
