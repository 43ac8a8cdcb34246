# 人力资源社会保障网络安全事件应急预案（按 LD/T 04-2022）
# The plan of a human resources and social security department after LD/T 04-2022 (L).
id: l
plan: 人力资源社会保障网络安全事件应急预案 | Emergency plan of human resources and social security
version: 2
based_on: default
take: [events, words, classes, procedures, notify, texts, registers]     # 其余各章用自己的；D、L、M 的日常工作照做
drop: [plan-evaluation, kpi, drill, drill-report, drill-check, prevention, holders, library]     # 县预案自己的

roles:
  here:
    - 网络安全事件工作小组 | working group
    - 网络安全事件领导小组 | leading group
    - 领导小组组长 | head of the leading group
    - 应急响应组织 | response team
    - 事发单位 | incident unit
  units: [有关单位 | units concerned]     # 通讯录中的全部单位
  outside: [上级主管部门 | superior department, 公安机关 | police, 网信部门 | cyberspace office, 监管部门 | regulator]

events:
  清除 | removal:
    [制定清除方案 | removal plan written, 验证清除方案 | removal plan verified, 清除有害程序 | program removed]

facts:
  系统重要程度 | importance: [特别重要 | especially_important, 重要 | important, 一般 | general]                                     # L-8.1.2
  系统损失 | loss: [特别严重 | especially_severe, 严重 | severe, 较大 | fairly_large, 较小 | small]                               # L-8.1.4
  社会影响 | social_impact: [特别重大 | especially_major, 重大 | major, 较大 | fairly_major, 一般 | general, 无 | none]          # L-8.1.3
  影响范围 | reach: [本单位 | own unit, 多个单位 | several units, 跨地区 | several regions]                                       # L-11.1.5
  完全解决 | resolved: 是否
  系统恢复正常 | systems_normal: 是否
  影响可接受 | impact_acceptable: 是否
  主要功能恢复 | main_functions_back: 是否

levels:                          # L-8.2 引用的预案没有提供；按 GB/Z 20986-2007 的 5.2
  names: {I: 特别重大, II: 重大, III: 较大, IV: 一般}
  decided_by: [核实, 定级, 重新定级, 启动响应]
  tables:
    - rows:
        - {level: I,   if: {系统重要程度: 特别重要, 系统损失: 特别严重}, clause: L-8.1}
        - {level: II,  if: {系统重要程度: 特别重要, 系统损失: 严重}, clause: L-8.1}
        - {level: II,  if: {系统重要程度: 重要, 系统损失: 特别严重}, clause: L-8.1}
        - {level: III, if: {系统重要程度: 特别重要, 系统损失: 较大}, clause: L-8.1}
        - {level: III, if: {系统重要程度: 重要, 系统损失: 严重}, clause: L-8.1}
        - {level: III, if: {系统重要程度: 一般, 系统损失: 特别严重}, clause: L-8.1}
        - {level: IV,  if: {系统损失: [特别严重, 严重, 较大, 较小]}, clause: L-8.1}
    - rows:
        - {level: I,   if: {社会影响: 特别重大}, clause: L-8.1.3}
        - {level: II,  if: {社会影响: 重大}, clause: L-8.1.3}
        - {level: III, if: {社会影响: 较大}, clause: L-8.1.3}
        - {level: IV,  if: {社会影响: 一般}, clause: L-8.1.3}

warning: {colours: {}, chains: []}     # 由行业预案规定，没有提供

clocks:
  - {id: report.confirmed, what: 报告 | report, after: 核实, from: 网络安全事件工作小组, to: 网络安全事件领导小组, within: 及时, clause: L-11.1.3}
  - {id: progress.group, what: 进展 | progress, after: 启动响应, until: 结束响应, from: 网络安全事件工作小组, to: 网络安全事件领导小组, within: 定时, again: 4小时, clause: L-11.3}
  - {id: progress.outside, what: 进展, after: 启动响应, from: 网络安全事件领导小组, to: [监管部门, 公安机关], within: 未规定, again: 1天, clause: L-9.2 c)}
  - {id: crime, what: 报告, after: 涉嫌犯罪, from: 事发单位, to: [公安机关, 网信部门], within: 立即, clause: L-11.3}
  - {id: review, what: 调查评估 | review, after: 结束响应, done: 完成调查评估, within: 15天, clause: L-11.5}
  - {id: summary.outside, what: 总结报告 | summary report, after: 完成调查评估, from: 网络安全事件领导小组, to: [监管部门, 公安机关], within: 未规定, clause: L-9.2 c)}
  - after: [核实, 定级, 重新定级]  # 级别和影响范围决定是否上报、是否通报预警；表里没有的，两样都不用
    from: 网络安全事件工作小组
    within: 及时
    clause: L-11.1.5
    reading: 标准只说按影响范围决定，没有印这张表
    rows:
      - {id: upward.1,  levels: [I, II],                                          what: 上报 | upward report, to: 上级主管部门}
      - {id: upward.3,  levels: III,          if: {影响范围: [多个单位, 跨地区]}, what: 上报, to: 上级主管部门}
      - {id: upward.4,  levels: IV,           if: {影响范围: 跨地区},             what: 上报, to: 上级主管部门}
      - {id: warning.3, levels: [I, II, III], if: {影响范围: [多个单位, 跨地区]}, what: 通报预警 | warning to units, to: 有关单位, done: 发布信息}
      - {id: warning.4, levels: IV,           if: {影响范围: 跨地区},             what: 通报预警, to: 有关单位, done: 发布信息}

tasks:                           # 级别决定步骤和处理人；以角色开头的任务归该角色
  - after: [核实, 定级, 重新定级]
    clause: L-11.1.4
    reading: 标准只说按级别确定，没有印各级的步骤
    rows:
      - {levels: [I, II], do: [领导小组组长指挥处置 | head of the leading group directs the response, 网络安全事件领导小组调集人员和资源 | leading group assigns people and resources,
           应急响应组织24小时现场处置 | response team works on site around the clock]}
      - {levels: III, do: [网络安全事件工作小组指定处理人员并组织处置 | working group names handlers and directs the response, 应急响应组织到场处置 | response team works on site]}
      - {levels: IV, do: [事发单位自行处置并报告结果 | incident unit handles it and reports the result]}

notify: {standing: 网络安全事件工作小组, emergency: [网络安全事件领导小组, 应急响应组织]}     # L-9.1

gates:
  - {for: 结案, after: [发出通告, 启动响应], needs: {复测: {result: 通过}}, say: 复测没有通过 | not retested, clause: D-7.3.2-b}
  - {for: 清除有害程序, needs: 验证清除方案, since: 制定清除方案, say: 方案没有验证 | plan not verified, clause: L-11.3 a)}
  - {for: [清除有害程序, 清理系统, 恢复系统], after: 涉嫌犯罪, needs: 留存证据, say: 证据没有留存 | evidence not taken, clause: L-11.3, reading: 保护案发现场就是先留证}
  - {for: 清除有害程序, needs: 留存证据, say: 证据没有留存, clause: L-11.3 a), reading: 同上}
  - {for: 结束响应, needs_any: [[完全解决, 系统恢复正常], [影响可接受, 主要功能恢复]], clause: L-11.4}     # 两种情形，有一种就行
  - {for: {重新定级: {change: 降}}, reason: true, product: 降级要写理由}

chains:
  - {subject: 启动响应, steps: [启动响应: 网络安全事件领导小组], clause: L-11.2}
  - {subject: 结束响应, steps: [结束响应: 领导小组组长], clause: L-11.4}          # 谁启动、谁结束

forms:
  调查报告 | investigation report:
    for: 完成调查评估
    clause: L-11.5
    fields: {性质: , 原因: , 经过: , 危害和影响: , 调查处理建议: , 安全防范措施: , 对具体责任人的处罚决定: }

registers:
  - {id: status, what: 网络安全事件状况 | status report, from: 网络安全事件工作小组, to: 网络安全事件领导小组, every: 1个月, clause: L-9.2, product: 没有印间隔}
  - {id: library, what: 特征库更新 | library update, done: 更新特征库, every: 1个月, clause: L-10}
  - {id: drill, what: 演练 | drill, done: 演练, every: 1年, clause: L-9.2}
