# 晋城市电子政务网络安全应急预案（晋市政办〔2008〕2号）
# The Jincheng e-government plan (J2): few report clocks, seven numbered procedures, the police come to the site.
id: j2
plan: 晋城市电子政务网络安全应急预案 | Jincheng emergency plan for the e-government network
version: 2
based_on: default
take: [events, words, classes, notify, texts, registers]     # 其余各章用自己的；D、L、M 的日常工作照做
drop: [plan-evaluation, kpi, drill, drill-report, drill-check, prevention, holders]     # 县预案自己的

roles:
  here:
    - 市信息办 | city information office
    - 市公安局网监处 | police network supervision
  units:
    - 值班人员 | duty officer
    - 单位领导 | head of the unit
    - 技术负责人 | technical lead
    - 本单位信息安全负责人 | unit security lead
    - 事发单位 | incident unit
    - 责任单位 | responsible unit

events:
  现场 | on the spot:
    [到场 | arrived, 防病毒软件无法清除 | antivirus cannot remove it, 应急制度变更 | emergency rules changed, 运行检查 | operation checked]

facts:
  扩散性 | spread: [很强 | very_strong, 强 | strong, 基本无 | basically_none, 无 | none]
  范围 | scope: [全市重要信息系统大面积瘫痪 | important systems of the whole city paralysed, 涉及国计民生的重要信息系统 | system of the people's livelihood, 个别单位 | single unit]
  对象 | target: [网站 | website, 业务系统 | business system, 办公系统 | office system]
  故障 | fault: [短路 | short circuit, 断路 | open circuit, 防雷防静电设备 | surge protection, UPS | UPS, 火灾 | fire, 水渗 | water, 城域网线路 | metropolitan line,
    互联网出口线路 | internet egress line, 数据丢失 | lost data]
  影响社会稳定 | social_stability_affected: 是否
  衍生其他重大安全事件 | derived_major_incidents: 是否
  线路 | owner: [自建 | own unit, 租用 | operator]

levels:
  names: {I: 特别重大, II: 重大, III: 较大, IV: 一般}
  decided_by: [定级, 重新定级, 核实]
  tables:
    - rows:                      # J2-2.2
        - {level: I,   if: {扩散性: 很强, 范围: 全市重要信息系统大面积瘫痪, 影响社会稳定: true, 衍生其他重大安全事件: true}, clause: J2-2.2 (1)}
        - {level: II,  if: {扩散性: [很强, 强]}, clause: J2-2.2 (2)}
        - {level: II,  if: {范围: 涉及国计民生的重要信息系统}, clause: J2-2.2 (2)}
        - {level: III, if: {扩散性: 基本无}, clause: J2-2.2 (3)}
        - {level: IV,  if: {扩散性: 无}, clause: J2-2.2 (4)}

warning: {colours: {}, chains: []}     # 本预案没有预警

clocks:
  - {id: report.lead, what: 报告 | report, after: {发现: {by: 值班人员}}, from: 值班人员, to: [单位领导, 技术负责人], within: 及时, clause: J2-5}
  - {id: filing.rules, what: 备案 | filing, after: 应急制度变更, from: 责任单位, to: [市信息办, 市公安局网监处], done: 备案, within: 及时, clause: J2-4.2}
  - {id: filing.holder, what: 备案, after: 变更责任人, from: 责任单位, to: [市信息办, 市公安局网监处], done: 备案, within: 及时, clause: J2-4.1}
  - from: 责任单位
    to: 市信息办
    via: 书面
    within: 未规定
    clause: J2-4.1
    rows:
      - {id: report.major, what: 重大事件报告 | major incident report, after: [定级, 重新定级, 核实], levels: [I, II]}
      - {id: report.result, what: 处理结果报告 | result report, after: 处置完成, levels: [I, II], reading: 结果报告也只对重大事件}

notify: {standing: 市信息办, emergency: [市信息办, 市公安局网监处]}     # J2-3

# ---------------------------------------------------------------- 处置步骤
procedures:
  - id: virus
    name: 病毒爆发处理流程 | virus outbreak
    clause: J2-5.1
    if: {class: [计算机病毒事件, 网络蠕虫事件, 特洛伊木马事件, 僵尸网络事件, 勒索软件事件, 挖矿病毒事件, 混合攻击程序事件, 其他恶意程序事件]}
    order: numbered
    steps:
      - {do: 立即切断感染计算机与网络的联接 | cut the infected computer off at once, act: {do: 隔离, for: 7天, until: 6}}
      - 备份该计算机的重要数据 | back up its important data
      - 杀毒，并扫描和清除其他计算机 | clean it, scan and clean the others
      - {do: 符合条件时向信息安全负责人通报，向市信息办报告 | report if a condition holds, may: true}
      - 恢复系统和数据，检查完整性 | restore system and data and check integrity
      - {do: 处理完毕，重新接入网络 | reconnect the computer, needs: {步骤完成: {step: 3}}}
      - 总结，提出防范方案 | sum up and propose prevention
      - {do: 必要的安全加固 | harden as needed, may: true}
    clocks:                      # tell: 到时没做完就自动报告这些人
      - what: 升级报告 | escalation
        tell: [本单位信息安全负责人, 市信息办]
        done: {步骤完成: {step: 6}}
        rows:
          - {id: virus.helpless, after: 防病毒软件无法清除, within: 立即, clause: J2-5.1 (4) 1)}
          - {id: virus.website, after: 发现, if: {对象: 网站}, within: 2小时, clause: J2-5.1 (4) 2)}
          - {id: virus.system, after: 发现, if: {对象: [业务系统, 办公系统]}, within: 4小时, clause: J2-5.1 (4) 3)}

  - id: defacement
    name: 网页非法篡改处理流程 | web page defacement
    clause: J2-5.2
    if: {class: [网页篡改事件, 暗链植入事件, 恶意代码内嵌网页事件]}
    order: numbered
    steps:
      - 立即通报信息安全负责人，报告网监处和市信息办 | report at once
      - {do: 信息安全负责人赶到现场，保存记录和日志 | security lead on site keeps records and logs, by: 本单位信息安全负责人}
      - {do: 网监处赶到现场，追查来源 | police on site trace the source, by: 市公安局网监处}
      - {do: 清理非法信息，重新投入使用 | clean the content and put the site back, for: [恢复系统, 清理系统], needs: {留存证据: {by: 市公安局网监处}}, say: 证据没有留存 | evidence not taken}
      - 总结并备案，提出防范方案 | sum up and file
      - {do: 必要的安全加固 | harden as needed, may: true}
    clocks:
      - {id: deface.report, what: 报告, after: 发现, from: 值班人员, to: [本单位信息安全负责人, 市公安局网监处, 市信息办], within: 立即, clause: J2-5.2 (1)}
      - {id: deface.lead, what: 到场 | on site, after: {报告: {to: 本单位信息安全负责人}}, from: 本单位信息安全负责人, done: [到场, {步骤完成: {step: 2}}], within: 立即, clause: J2-5.2 (2)}
      - {id: deface.police, what: 到场, after: {报告: {to: 市公安局网监处}}, from: 市公安局网监处, done: [到场, {步骤完成: {step: 3}}], within: 2小时, clause: J2-5.2 (3)}
      - {id: deface.filing, what: 备案, after: {步骤完成: {step: 4}}, from: 事发单位, to: [市信息办, 市公安局网监处], done: 备案, within: 未规定, clause: J2-5.2 (5)}

  - id: intrusion
    name: 非法入侵处理流程 | illegal intrusion
    clause: J2-5.3
    if: {class: [漏洞利用事件, 后门利用事件, 后门植入事件, 凭据攻击事件, 失陷主机事件, 供应链攻击事件, APT事件, 数据窃取事件, 数据泄露事件, 数据篡改事件]}
    order: numbered
    steps:
      - 立即通报信息安全负责人，报告网监处和市信息办 | report at once
      - {do: 隔离被攻击的服务器，保护现场 | isolate the attacked server and protect the scene, act: {do: 隔离, for: 7天, until: 6}}
      - {do: 信息安全负责人赶到现场，保存记录和日志 | security lead on site keeps records and logs, by: 本单位信息安全负责人}
      - {do: 网监处赶到现场，追查攻击源，阻断入侵 | police on site trace and block the attacker, by: 市公安局网监处, act: {do: 封禁, for: 7天}}
      - 分析数据库操作日志，校验数据 | analyse the database logs and verify the data
      - {do: 恢复与重建，重新接入网络 | rebuild and reconnect, for: [恢复系统, 清理系统], needs: {留存证据: {by: 市公安局网监处}}, say: 证据没有留存}
      - 总结并备案，提出防范方案 | sum up and file
      - {do: 必要的安全加固 | harden as needed, may: true}
    clocks:
      - {id: intrusion.report, what: 报告, after: 发现, from: 事发单位, to: [本单位信息安全负责人, 市公安局网监处, 市信息办], within: 立即, clause: J2-5.3 (1)}
      - {id: intrusion.lead, what: 到场, after: {报告: {to: 本单位信息安全负责人}}, from: 本单位信息安全负责人, done: [到场, {步骤完成: {step: 3}}], within: 立即, clause: J2-5.3 (3)}
      - {id: intrusion.police-web, what: 到场, after: {报告: {to: 市公安局网监处}}, if: {对象: 网站}, from: 市公安局网监处, done: [到场, {步骤完成: {step: 4}}], within: 2小时, clause: J2-5.3 (4)}
      - {id: intrusion.police-sys, what: 到场, after: {报告: {to: 市公安局网监处}}, if: {对象: [业务系统, 办公系统]}, from: 市公安局网监处, done: [到场, {步骤完成: {step: 4}}], within: 4小时, clause: J2-5.3 (4)}
      - {id: intrusion.filing, what: 备案, after: {步骤完成: {step: 6}}, from: 事发单位, to: [市信息办, 市公安局网监处], done: 备案, within: 未规定, clause: J2-5.3 (7)}

  - id: dos
    name: 拒绝服务攻击处理流程 | denial of service
    clause: J2-5.4
    if: {class: [拒绝服务事件, 流量异常事件]}
    order: numbered
    steps:
      - 立即通报信息安全负责人，报告网监处和市信息办 | report at once
      - {do: 信息安全负责人赶到现场，保存记录和日志 | security lead on site keeps records and logs, by: 本单位信息安全负责人}
      - {do: 网监处赶到现场，追查攻击源，修改路由器、防火墙配置 | police on site change router and firewall, by: 市公安局网监处, act: {do: 封禁, for: 24小时, until: 5, most: 200}}
      - {do: 恢复对外服务 | restore the service, for: [恢复系统, 清理系统], needs: {留存证据: {by: 市公安局网监处}}, say: 证据没有留存}
      - 总结并备案，提出防范方案 | sum up and file
      - {do: 必要的安全加固 | harden as needed, may: true}
    clocks:
      - {id: dos.report, what: 报告, after: 发现, from: 事发单位, to: [本单位信息安全负责人, 市公安局网监处, 市信息办], within: 立即, clause: J2-5.4 (1)}
      - {id: dos.lead, what: 到场, after: {报告: {to: 本单位信息安全负责人}}, from: 本单位信息安全负责人, done: [到场, {步骤完成: {step: 2}}], within: 立即, clause: J2-5.4 (2)}
      - {id: dos.police-web, what: 到场, after: {报告: {to: 市公安局网监处}}, if: {对象: 网站}, from: 市公安局网监处, done: [到场, {步骤完成: {step: 3}}], within: 2小时, clause: J2-5.4 (3)}
      - {id: dos.police-sys, what: 到场, after: {报告: {to: 市公安局网监处}}, if: {对象: [业务系统, 办公系统]}, from: 市公安局网监处, done: [到场, {步骤完成: {step: 3}}], within: 4小时, clause: J2-5.4 (3)}
      - {id: dos.filing, what: 备案, after: {步骤完成: {step: 4}}, from: 事发单位, to: [市信息办, 市公安局网监处], done: 备案, within: 未规定, clause: J2-5.4 (5)}

  # J2-5.5 机房物理环境；J2-5.6 线路；J2-5.7 数据
  - {id: short, name: 短路 | short circuit, if: {故障: 短路}, clause: J2-5.5, steps: [切断电源 | cut the power, 更换短路器件 | replace the shorted part, 恢复供电 | restore the power]}
  - {id: open, name: 断路 | open circuit, if: {故障: 断路}, clause: J2-5.5, steps: [切断电源, 连接断开线路 | reconnect the broken line, 恢复供电]}
  - {id: surge, name: 防雷防静电设备故障 | surge protection fault, if: {故障: 防雷防静电设备}, clause: J2-5.5, steps: [切断电源, 跳过防雷防静电设备直接供电 | bypass the surge protection, 维修或更换 | repair or replace it]}
  - {id: ups, name: UPS故障 | UPS fault, if: {故障: UPS}, clause: J2-5.5, steps: [跳过逆变输出 | bypass the inverter, 维修或更换UPS | repair or replace the UPS]}
  - {id: fire, name: 火灾 | fire, if: {故障: 火灾}, clause: J2-5.5, steps: [切断电源, 使用灭火器 | use extinguishers, 报告119；先救人后救物 | call 119 and rescue people first]}
  - {id: water, name: 水渗 | water, if: {故障: 水渗}, clause: J2-5.5, steps: [切断电源, 更换浸水设备 | replace wet equipment, 防水渗 | keep the water out]}
  - {id: man-own, name: 城域网自建线路 | own metropolitan line, if: {故障: 城域网线路, 线路: 自建}, clause: J2-5.6, steps: [维护人员赶赴现场抢修 | own staff repair on site]}
  - {id: man-leased, name: 城域网租用线路 | leased metropolitan line, if: {故障: 城域网线路, 线路: 租用}, clause: J2-5.6, steps: [通知运营商抢修 | the operator is told to repair]}
  - {id: egress, name: 互联网出口线路 | internet egress line, if: {故障: 互联网出口线路}, clause: J2-5.6, steps: [启用备份线路 | switch to the backup line, 通知线路维护人员 | call line maintenance]}
  - {id: data, name: 数据丢失或损坏 | lost data, if: {故障: 数据丢失}, clause: J2-5.7, steps: [从备份服务器恢复 | restore from the backup server, 分析原因 | find the cause, 采取相应安全策略 | apply a matching policy]}

gates:
  - {for: 结案, after: [发出通告, 启动响应], needs: {复测: {result: 通过}}, say: 复测没有通过 | not retested, clause: D-7.3.2-b}
  - {for: {重新定级: {change: 降}}, reason: true, product: 降级要写理由}

registers:
  - {id: daily-check, what: 每日运行检查 | operation check, done: 运行检查, each: 日, clause: J2-4.4,
     fields: [网站和核心数据库, 系统和安全日志, 电源接插件, 防潮防盗]}     # 后两项 J2-4.5
  - {id: fire-extinguisher, what: 灭火器保质期 | extinguishers, fields: [位置, 保质期], expires: 保质期, every: 1年, clause: J2-4.5}
  - {id: precautions, what: 灾前预防 | precautions, from: 责任单位, each: 年, clause: J2-4.5, product: 没有印周期,
     fields: [备用线路, 防火墙, 入侵检测, 防病毒, 补丁, 关闭的端口, 日志, VPN和VLAN, UPS, 备件]}
  - {id: rules, what: 制度 | rules, fields: [机房管理, 设备管理, 病毒防治, 数据备份与恢复, 网站管理, 值班, 安全审计, 应急响应], clause: J2-4.2}
