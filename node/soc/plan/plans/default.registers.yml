# ---------------------------------------------------------------- 台账 registers
# every 从上一次算起；each 每个自然日、月、年一次，before 是截止日（月报是次月几日）。不写周期的，一变就要更新。
# 台账就是带时限的表，不用写程序；添一条新记录就算完成（或者 done 说的那件事）。
# 每条记录自己的时限：expires 哪一栏是到期日，lasts 上次改动以后管多久，settled 哪一栏填了就不再催。
registers:
  # 每天、每月
  - {id: intel, what: 情报更新 | intelligence update, done: 更新情报, every: 24小时, clause: D-6.6.2-b}
  - {id: clock-sync, what: 对时 | clock synchronisation, every: 24小时, clause: "D-6.7.6-b, L-6.2-f"}
  - {id: library, what: 特征库更新 | library update, done: 更新特征库, every: 1个月, clause: L-10}
  - {id: month, what: 月报 | monthly report, done: 发布月报, each: 月, before: 20, clause: D-7.3.4, product: 没有印日期；次月20日以前, fields: [监测告警, 漏洞风险, 工单处置, 安全事件, 风险情况, 安全防护短板, 受控程度, 各单位整改情况]}
  - {id: meeting, what: 运营例会 | operations meeting, every: 14天, fields: [日期, 参加人, 议题, 决定, 责任人], clause: "D-7.1-c, M-6.2.1.2"}
  - {id: week, what: 周报 | weekly report, every: 7天, fields: [项目状态, 存在的问题, 建议解决方案, 前一周的问题解决状态], clause: M-6.2.1.2}
  - {id: risk, what: 风险复评 | risk assessment, done: 复评风险, every: 7天, clause: M-6.2.2.4, fields: [风险描述, 风险影响类型和可能影响的日期, 风险告警标记, 风险可能性, 潜在的和可能的风险成本, 风险优先级,
       类别, 责任人, 预先处理策略, 意外处理策略, 关闭日期], lasts: 7天, settled: 关闭日期}
  - {id: issue, what: 问题跟踪 | issue table, clause: M-6.2.1.3, fields: [问题描述, 问题优先级, 原因分析, 计划解决方案, 责任人, 计划解决时间, 实际解决时间],
     expires: 计划解决时间, settled: 实际解决时间}
  - {id: follow-up, what: 例会待办 | tasks from meetings, fields: [事项, 会议, 责任人, 完成期限, 完成情况], expires: 完成期限, settled: 完成情况, clause: D-7.1-c}
  - {id: audit-review, what: 审计日志审查 | review of the audit, every: 1个月, fields: [审查期间, 审查人, 发现的问题], clause: "D-6.7.3-b, L-6.2-d", product: 没有印周期}
  # 每年
  - {id: plan-evaluation, what: 预案评估 | plan evaluation, done: 评估预案, from: 县委网信办, every: 1年, clause: C-7.3}
  - {id: kpi, what: 考核 | performance assessment, done: 考核, from: 县委网信办, every: 1年, clause: D-7.6-b, fields: [安全管理指标, 安全建设指标, 运行能力指标, 安全态势指标]}
  - {id: drill, what: 应急演练 | emergency drill, done: 演练, every: 1年, clause: D-7.7-c, fields: [日期, 组织能力, 监测预警, 联动防护, 人员技术能力, 预案修订情况]}
  - {id: drill-report, what: 演练情况报送 | drill report, done: 报送演练情况, from: 成员单位, to: 县委网信办, each: 年, before: 11-30, clause: C-7.1, reading: 12月之前就是11月30日以前}
  - {id: drill-check, what: 演练抽查 | spot checks of drills, fields: [单位, 日期, 发现的问题, 预案修订期限, 修订情况], expires: 预案修订期限, settled: 修订情况, clause: C-7.1}
  - {id: prevention, what: 日常预防 | prevention, from: 成员单位, each: 年, fields: [安全检查, 隐患排查, 风险评估, 容灾备份], clause: C-3.1.1, product: 没有印周期}
  - {id: compliance, what: 合规测评 | compliance assessment, every: 1年, clause: D-7.4.2-c2, fields: [系统, 测评种类, 等级, 日期, 结论, 报告, 下次测评], expires: 下次测评}
  - {id: training, what: 培训 | training, every: 1年, fields: [计划, 日期, 内容, 参加人, 成绩], clause: "D-7.6-a, C-7.2"}
  # 重保期
  - {id: key-day, what: 日重保情况 | daily report, done: 报送日重保情况, each: 日, during: 重保期, clause: D-7.5-b}
  # 没有周期，一变就要更新
  - {id: holders, what: 责任人 | duty holders, from: 成员单位, fields: [第一责任人, 直接责任人, 职能部门, 技术机构, 产品和服务提供者, 合作单位, 岗位职责, 联系方式, 变更日期, 备案日期],
     clause: C-2.3 (4)}
  - {id: staff, what: 运营人员 | staff, fields: [姓名, 岗位, 专职, 证书, 证书有效期, 保密协议], expires: 证书有效期, clause: D-7.2}
  - {id: teams, what: 队伍和专家 | teams and experts, fields: [名称, 专长, 联系人, 电话], clause: "C-6.2, C-6.3, C-6.4, C-6.7"}
  - {id: equipment, what: 应急物资 | equipment, every: 6个月, fields: [名称, 数量, 存放地点, 负责人, 有效期], expires: 有效期, clause: C-6.8, product: 没有印周期}
  - {id: budget, what: 应急经费 | budget, every: 1年, fields: [项目, 预算, 已用], clause: C-6.9, product: 没有印周期}
  - {id: aftermath, what: 善后 | aftermath, fields: [事件编号, 损失, 补偿和理赔, 整改和重建, 责任人, 完成期限, 完成情况], expires: 完成期限, settled: 完成情况, clause: "C-5.1, J1-6.1, J1-6.3"}
  - {id: requisition, what: 征用和补偿 | requisition and compensation, fields: [物品, 所有人, 征用日期, 归还日期, 补偿], clause: C-4.3.2 (4)②}
  # 下面这些从第一条记录起才计时。栏目的种类、审批、汇总和升级随程序内置，见手册“台账”。
  - {id: admission, what: 设备接入 | device admission, fields: [设备, IP地址, 单位, 使用人, 类别, 评估内容, 评估结论, 评估人, 保密协议, 有效期], expires: 有效期, clause: "D-7.3.1-b, D-7.2-b"}
  - {id: security-check, what: 定期检测 | regular checks, fields: [检查种类, 对象, 日期, 执行人, 结果, 检出率, 报告], clause: D-7.3.3-a, product: 没有印周期}
  - {id: training-score, what: 培训成绩 | training scores, fields: [姓名, 单位, 培训, 出勤, 成绩], clause: "D-7.6-a, C-7.2, J1-8.2, J2-4.3"}
  - {id: policies, what: 单位制度备案 | policies by unit, fields: [单位, 机房管理, 设备管理, 病毒防治, 数据备份与恢复, 网站管理, 值班, 安全审计, 应急响应], clause: J2-4.2}
  - {id: product, what: 安全产品 | security products, fields: [产品, 厂商, 部署位置, 库, 库版本, 库更新日期], clause: L-10}
  - {id: backup, what: 数据备份 | backup targets, fields: [数据, 单位, 方式, 备份地点, 距离公里, 上次成功, 上次恢复测试, 测试结果], clause: "J2-4.4, J2-4.5", product: 没有印恢复测试的周期}
  - {id: zone, what: 监测范围 | monitored zones, every: 1年, fields: [区域, 网段, 监测方式, 负责人], clause: "D-5.2, D-7.3.1-a", product: 没有印周期；网络拓扑图作为附件}
  - {id: zone-log, what: 区域配置记录 | configured zones, fields: [区域, 节点, 种类, 成员], clause: D-5.2}
  - {id: boundary, what: 责任边界 | boundaries of duty, fields: [落地路由器, 对方, 分界接口, 本级负责, 对方负责, 依据], clause: D-5.2}
  - {id: plan-filing, what: 预案备案 | plan filing, fields: [修订说明, 批准人, 发布日期], every: 1年, clause: "D-7.7-a, C-7.3, J1-8.5"}
  - {id: supplier-flaw, what: 产品缺陷报告 | flaws reported by suppliers, fields: [产品或服务, 单位, 缺陷或漏洞, 发现时间, 补救措施, 告知用户时间, 报告主管部门时间], clause: C-2.5 (4), product: 没有印时限}
  - {id: publicity, what: 宣传教育 | publicity, fields: [主题, 形式, 日期, 单位, 覆盖人数, 材料], clause: J1-8.1}
  - {id: assessment-request, what: 安全评估需求单 | requests for an assessment, fields: [评估范围, 单位, 评估目的, 期望完成日期, 联系人, 受理意见, 评估报告],
     expires: 期望完成日期, settled: 评估报告, clause: M-5.3.4}
  - {id: topic-meeting, what: 专题会议 | topic meetings, fields: [议题, 日期, 解决方案, 解决日期, 责任人], clause: M-6.2.1.2}
  - {id: training-plan, what: 培训计划 | planned training, fields: [内容, 对象, 计划日期, 完成情况], expires: 计划日期, settled: 完成情况, clause: "D-7.6-a, C-7.2, J1-8.2, J2-4.3"}
  # 服务商的台账。没有客户的站点不欠任何一项。
  - {id: customer, what: 服务启动 | service start, fields: [单位, 签约时间, 首次联系时间, 客户信息, 专属服务群, 启动会纪要, 保密协议, 风险告知函, 联动设备], clause: M-5.3.1}
  - {id: delivery, what: 交付计划 | delivery plan, fields: [交付项, 单位, 责任人, 计划完成日期, 完成情况], expires: 计划完成日期, settled: 完成情况, clause: M-5.3.1}
  - {id: acceptance, what: 验收标准 | acceptance criteria, fields: [验收项, 单位, 验收标准, 结果, 依据], clause: M-5.3.1}
  - {id: onboarding, what: 上线检查 | onboarding checklist, fields: [单位, 资产确认, 资产指纹, 组件登录, 组件上报, 安全策略, 网络拓扑, DNS, 代理], clause: M-5.3.1}
  - {id: authorisation, what: 处置授权 | authorisations to act, fields: [单位, 操作, 授权人, 授权书, 有效期], expires: 有效期, clause: M-5.3.1}
  - {id: threat-plan, what: 威胁处置方案 | plans for threats, fields: [威胁, 单位, 处置方案, 策略调优, 完成期限, 闭环情况], expires: 完成期限, settled: 闭环情况, clause: M-5.3.1}
  - {id: escort, what: 护航项目 | escort projects, expires: 结束日期, settled: 重保总结报告, clause: "M-5.3.2, M-5.2.2",
     fields: [项目, 单位, 结束日期, 资产台账, 漏洞扫描报告, 基线核查报告, 渗透测试报告, 攻防演练总结, 脆弱点及加固建议, 值守记录, 重保总结报告]}
