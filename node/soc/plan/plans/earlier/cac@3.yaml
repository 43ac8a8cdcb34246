# 网络安全事件报告（按《国家网络安全事件报告管理办法》，2025 年 11 月 1 日起施行）
# Reporting under the national measures of the Cyberspace Administration (CAC), in force since 1 November 2025.
# CAC-4 是第四条；CAC-G1、G2、G3 是附件《网络安全事件分级指南》的特别重大、重大、较大三级。
# 正式文本没有读全。标有“待核对”的取自对正式文本的介绍或片段，注明“征求意见稿”的只见于 2023 年的草案，标有“待填”的没有读到；请对照原文核对、补充后再下发。
# Not all of the final text could be read. 待核对 marks what rests on summaries or fragments of it, 征求意见稿 what is known only from the draft
# of 2023, and 待填 what the site must fill in.
# 受理渠道（待核对）：热线 12387，网站 12387.cert.org.cn。
id: cac
plan: 国家网络安全事件报告预案 | National reporting of network security incidents
version: 3
based_on: default@3
take: [events, words, at_once, classes, gates, procedures, notify, texts, registers]     # 办法只管报告；处置和日常工作照默认预案
drop: [plan-evaluation, kpi, drill-report, drill-check, prevention, holders]     # 县预案自己的

roles:
  here: [网络安全工作机构 | security office]
  units: [事发单位 | incident unit]     # 办法所称的网络运营者
  outside:
    - 保护工作部门 | protection department
    - 本部门网信工作机构 | ministry cyberspace office
    - 省级网信部门 | provincial cyberspace office
    - 国家网信部门 | national cyberspace office
    - 公安机关 | police
    - 国务院公安部门 | ministry of public security
    - 有关部门 | departments concerned

events:
  续报 | further reports: [出现重要进展 | important news]

facts:
  # 前两项决定向谁报、多久内报；都没有回答的，按其他网络运营者计时。
  关键信息基础设施 | infrastructure: [涉及 | cii, 不涉及 | false]
  属于中央和国家机关或其直属单位 | central_body: 是否
  重要系统的损失 | important_system_loss: [特别严重 | especially_severe, 严重 | severe, 较大 | fairly_large, 较小或没有 | small]
  重要数据或个人信息受害的威胁 | data_threat: [特别严重 | especially_serious, 严重 | serious, 较严重 | fairly_serious, 一定 | some, 无 | none]
  其他威胁 | other_threat: [特别严重 | especially_serious, 严重 | serious, 较严重 | fairly_serious, 一定 | some, 无 | none]
  个人信息泄露人数 | people_leaked: 数
  直接经济损失（万元） | loss_in_10000_yuan: 数
  关键信息基础设施整体中断（分钟） | cii_down_minutes: 数
  关键信息基础设施主要功能中断（分钟） | cii_main_function_down_minutes: 数
  省级以上门户网站或中央重点新闻网站不能访问（小时） | provincial_portal_down_hours: 数
  网站的层级 | website_tier: [省级以上 | provincial, 地市级 | city, 县级及以下 | county]     # 中央重点新闻网站、超大型平台算省级以上
  门户网站不能访问（分钟） | portal_down_minutes: 数
  有害信息在主页停留（分钟） | harmful_home_page_minutes: 数
  有害信息在其他页面停留（分钟） | harmful_other_page_minutes: 数
  有害信息转发次数 | harmful_reposts: 数
  有害信息浏览或点击次数 | harmful_views: 数
  工作生活受影响人数 | people_affected: 数
  受影响人口占一省的百分比 | percent_of_province: 数
  受影响人口占一个地市的百分比 | percent_of_prefecture: 数
  # 省级以上门户网站、中央重点新闻网站或超大型平台被篡改后，有下列任何一种情形：有害信息在主页停留满 6 小时或在其他页面满 24 小时，
  # 转发满 10 万次，浏览或点击满 100 万次，省级以上网信部门或公安机关认定。
  有害信息特大范围传播 | harmful_content_spread_very_widely: 是否
  对照指南原文其余指标达到的级别（待填） | level_by_unread_criteria: [重大 | major, 较大 | fairly_major, 均未达到 | none]

levels:
  names: {I: 特别重大 | especially major, II: 重大 | major, III: 较大 | fairly major, IV: 一般 | general}
  decided_by: [核实, 定级, 重新定级]
  tables:                        # 满足一条即可；“以上”含本数
    - rows:
        - {level: I,   if: {重要系统的损失: 特别严重}, clause: CAC-G1}
        - {level: I,   if: {重要数据或个人信息受害的威胁: 特别严重}, clause: CAC-G1}
        - {level: I,   if: {其他威胁: 特别严重}, clause: CAC-G1}
        - {level: I,   if: {省级以上门户网站或中央重点新闻网站不能访问（小时）: ">=24"}, clause: CAC-G1 (1)}
        - {level: I,   if: {关键信息基础设施整体中断（分钟）: ">=360"}, clause: CAC-G1 (2)}
        - {level: I,   if: {关键信息基础设施主要功能中断（分钟）: ">=1440"}, clause: CAC-G1 (2)}
        - {level: I,   if: {受影响人口占一省的百分比: ">=50"}, clause: CAC-G1 (3)}
        - {level: I,   if: {工作生活受影响人数: ">=10000000"}, clause: CAC-G1 (3)}
        - {level: I,   if: {个人信息泄露人数: ">=100000000"}, clause: CAC-G1 (5)}
        - {level: I,   if: {有害信息特大范围传播: true}, clause: CAC-G1 (6)}
        - {level: I,   if: {直接经济损失（万元）: ">=10000"}, clause: CAC-G1 (7)}
        - {level: I,   if: {网站的层级: 省级以上, 门户网站不能访问（分钟）: ">=1440"}, clause: CAC-G1 (1)}
        - {level: I,   if: {网站的层级: 省级以上, 有害信息在主页停留（分钟）: ">=360"}, clause: CAC-G1 (6)}
        - {level: I,   if: {网站的层级: 省级以上, 有害信息在其他页面停留（分钟）: ">=1440"}, clause: CAC-G1 (6)}
        - {level: I,   if: {网站的层级: 省级以上, 有害信息转发次数: ">=100000"}, clause: CAC-G1 (6)}
        - {level: I,   if: {网站的层级: 省级以上, 有害信息浏览或点击次数: ">=1000000"}, clause: CAC-G1 (6)}
        - {level: II,  if: {重要系统的损失: 严重}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {重要数据或个人信息受害的威胁: 严重}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {其他威胁: 严重}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {个人信息泄露人数: ">=10000000"}, clause: CAC-G2 (5)}
        - {level: II,  if: {直接经济损失（万元）: ">=2000"}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {省级以上门户网站或中央重点新闻网站不能访问（小时）: ">=6"}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {网站的层级: [省级以上, 地市级], 门户网站不能访问（分钟）: ">=360"}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {关键信息基础设施整体中断（分钟）: ">=60"}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {关键信息基础设施主要功能中断（分钟）: ">=180"}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {受影响人口占一个地市的百分比: ">=50"}, clause: CAC-G2, reading: 待核对}
        - {level: II,  if: {工作生活受影响人数: ">=1000000"}, clause: CAC-G2, reading: 待核对；征求意见稿}
        - {level: II,  if: {网站的层级: [省级以上, 地市级], 有害信息在主页停留（分钟）: ">=120"}, clause: CAC-G2, reading: 待核对；征求意见稿}
        - {level: II,  if: {网站的层级: [省级以上, 地市级], 有害信息在其他页面停留（分钟）: ">=720"}, clause: CAC-G2, reading: 待核对；征求意见稿}
        - {level: II,  if: {网站的层级: [省级以上, 地市级], 有害信息转发次数: ">=10000"}, clause: CAC-G2, reading: 待核对；征求意见稿}
        - {level: II,  if: {网站的层级: [省级以上, 地市级], 有害信息浏览或点击次数: ">=100000"}, clause: CAC-G2, reading: 待核对；征求意见稿}
        - {level: II,  if: {对照指南原文其余指标达到的级别（待填）: 重大}, clause: CAC-G2, reading: 待填；核对之前由定级的人对照原文回答}
        - {level: III, if: {重要系统的损失: 较大}, clause: CAC-G3, reading: 待核对}
        - {level: III, if: {重要数据或个人信息受害的威胁: 较严重}, clause: CAC-G3}
        - {level: III, if: {其他威胁: 较严重}, clause: CAC-G3, reading: 待核对}
        - {level: III, if: {关键信息基础设施整体中断（分钟）: ">=10"}, clause: CAC-G3, reading: 待核对}
        - {level: III, if: {关键信息基础设施主要功能中断（分钟）: ">=30"}, clause: CAC-G3, reading: 待核对}
        - {level: III, if: {受影响人口占一个地市的百分比: ">=30"}, clause: CAC-G3, reading: 待核对}
        - {level: III, if: {个人信息泄露人数: ">=1000000"}, clause: CAC-G3 (5)}
        - {level: III, if: {直接经济损失（万元）: ">=500"}, clause: CAC-G3, reading: 待核对}
        - {level: III, if: {省级以上门户网站或中央重点新闻网站不能访问（小时）: ">=2"}, clause: CAC-G3, reading: 待核对；征求意见稿}
        - {level: III, if: {网站的层级: [省级以上, 地市级], 门户网站不能访问（分钟）: ">=120"}, clause: CAC-G3, reading: 待核对；征求意见稿}
        - {level: III, if: {工作生活受影响人数: ">=100000"}, clause: CAC-G3, reading: 待核对；征求意见稿}
        - {level: III, if: {有害信息在主页停留（分钟）: ">=30"}, clause: CAC-G3, reading: 待核对；征求意见稿}
        - {level: III, if: {有害信息在其他页面停留（分钟）: ">=120"}, clause: CAC-G3, reading: 待核对；征求意见稿}
        - {level: III, if: {有害信息转发次数: ">=1000"}, clause: CAC-G3, reading: 待核对；征求意见稿}
        - {level: III, if: {有害信息浏览或点击次数: ">=10000"}, clause: CAC-G3, reading: 待核对；征求意见稿}
        - {level: III, if: {对照指南原文其余指标达到的级别（待填）: 较大}, clause: CAC-G3, reading: 待填；核对之前由定级的人对照原文回答}
        # 指标没有核对完，所以不写 else：没有对照过原文的事件，不建议为不必报告的一般事件。
        - {level: IV,  if: {对照指南原文其余指标达到的级别（待填）: 均未达到}, clause: CAC-G4, reading: 待填}

warning:                         # 四种颜色按 GB/T 32924-2016
  colours: {红: I, 橙: II, 黄: III, 蓝: IV}
  chains: [{colours: [红, 橙, 黄, 蓝], steps: [发布预警: 网络安全工作机构], clause: D-6.5.3-b, product: 由谁发布请自行确定}]
  confirm: {who: each, remind: 30分钟}

tasks:
  - {during: 重保期, clause: D-7.5-b, do: [24小时值班]}
  - {during: 重保期, clause: D-7.5-a, do: [安排值班值守, 下发重保工作通知, 开展安全检查并通告问题, 督促整改, 复测整改结果]}

registers:
  - {id: kpi, what: 考核 | performance assessment, done: 考核, every: 1年, clause: D-7.6-b, fields: [安全管理指标, 安全建设指标, 运行能力指标, 安全态势指标]}

clocks:
  - {id: grading, what: 研判定级 | grading, after: 发现, done: [核实, 定级], within: 及时, clause: CAC-4, product: 办法要求研判，没有另定时限}
  - after: 发现
    from: 事发单位
    levels: [I, II, III]
    clause: CAC-4
    reading: 从发现或获知算起，研判的时间也算在内；中央和国家机关的关键信息基础设施两条线都报
    rows:
      - {id: report.cii, what: 报告（关键信息基础设施） | report on critical infrastructure, if: {关键信息基础设施: 涉及}, to: [保护工作部门, 公安机关], within: 1小时}
      - {id: report.central, what: 报告（中央和国家机关） | report of a central body, if: {属于中央和国家机关或其直属单位: true}, to: 本部门网信工作机构, within: 2小时}
      - {id: report.other, what: 报告（其他运营者） | report of another operator, if: {关键信息基础设施: 不涉及, 属于中央和国家机关或其直属单位: false}, to: 省级网信部门, within: 4小时}
  - what: 转报 | onward report
    levels: [I, II]
    clause: CAC-4
    rows:
      - {id: onward.cii,      after: {报告: {to: 保护工作部门}}, from: 保护工作部门, to: [国家网信部门, 国务院公安部门], within: 30分钟}
      - {id: onward.central,  after: {报告: {to: 本部门网信工作机构}}, from: 本部门网信工作机构, to: 国家网信部门, within: 1小时}
      - {id: onward.province, after: {报告: {to: 省级网信部门}}, from: 省级网信部门, to: [国家网信部门, 有关部门], within: 1小时, reading: 同时通报同级有关部门，也按 1 小时}
  - {id: circular, what: 通报 | circular, after: {报告: {by: 本部门网信工作机构}}, levels: [I, II], from: 国家网信部门, to: 有关部门, within: 及时, clause: CAC-4}
  - {id: crime, what: 报案 | crime report, after: 涉嫌犯罪, from: 事发单位, to: 公安机关, within: 及时, clause: CAC-4}
  # 待填：本行业另有报告要求的，在 roles 中加上行业主管监管部门，在这里加一条时限。
  - {id: supplement, what: 补报 | supplement, after: {报告: {form: 先行报告}}, from: 事发单位, done: {报告: {form: 网络安全事件报告}}, within: 及时, clause: CAC-7}
  - after: 出现重要进展
    what: 续报 | further report
    from: 事发单位
    levels: [I, II, III]
    within: 及时
    clause: CAC-7
    reading: 待核对
    rows:
      - {id: further.cii,     if: {关键信息基础设施: 涉及}, to: [保护工作部门, 公安机关]}
      - {id: further.central, if: {属于中央和国家机关或其直属单位: true}, to: 本部门网信工作机构}
      - {id: further.other,   if: {关键信息基础设施: 不涉及, 属于中央和国家机关或其直属单位: false}, to: 省级网信部门}
  - what: 总结报告 | summary report
    after: 处置完成
    from: 事发单位
    done: {报告: {form: 事件处置总结报告}}
    levels: [I, II, III]
    within: 30天
    remind: 15天
    clause: CAC-8
    reading: 按原渠道上报，所以只有报告过的较大以上事件要总结
    rows:
      - {id: summary.cii,     if: {关键信息基础设施: 涉及}, to: [保护工作部门, 公安机关]}
      - {id: summary.central, if: {属于中央和国家机关或其直属单位: true}, to: 本部门网信工作机构}
      - {id: summary.other,   if: {关键信息基础设施: 不涉及, 属于中央和国家机关或其直属单位: false}, to: 省级网信部门}

notify: {standing: 网络安全工作机构, emergency: 网络安全工作机构}

# 待填：受理部门另有表格的，照它改。不适用的栏目填“无”。
forms:
  网络安全事件报告 | national incident report:
    for: 报告
    clause: CAC-7
    reading: 待核对；第七条的各项只读到介绍和片段
    fields: {涉事单位: 资产.单位, 涉事系统或设施: 资产.业务系统, 发现或发生时间: 经过.发现, 地点: 资产.部署位置, 类型: 事件.类别, 级别: 事件.等级, 已有的影响和危害: ,
      已采取的措施和效果: 任务.已完成, 勒索的金额、方式和日期: , 发展趋势和可能的危害: , 初步原因: , 溯源线索: 经过.攻击路径, 下一步措施和所需支援: , 现场保护: , 其他情况: }
  先行报告 | first report:           # 时限内查不清原因、影响或趋势的，先报这些，其余补报
    for: {报告: {form: 先行报告}}
    clause: CAC-7
    reading: 待核对
    fields: {涉事单位: 资产.单位, 涉事系统或设施: 资产.业务系统, 发现或发生时间: 经过.发现, 地点: 资产.部署位置, 类型: 事件.类别, 级别: 事件.等级, 已有的影响和危害: ,
      已采取的措施和效果: 任务.已完成, 勒索的金额、方式和日期: }
  事件处置总结报告 | summary of the incident:
    for: {报告: {form: 事件处置总结报告}}
    clause: CAC-8
    fields: {原因: , 处置措施: 任务.已完成, 危害: , 责任追究: , 整改情况: , 教训: }
  预警信息 | warning:
    for: [发布预警, 升级预警]
    clause: D-6.5.3-b
    fields: {事件的类别: 事件.类别, 预警级别: 预警.级别, 起始时间: 预警.起始, 可能影响范围: 资产.受影响, 警示事项: , 应采取的措施: , 时限要求: , 发布机关: 预警.发布机关, 威胁方式: , 涉及对象: , 影响程度: }
