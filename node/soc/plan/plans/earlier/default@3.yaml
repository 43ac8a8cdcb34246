# 县级网络安全事件应急预案（默认预案）
# The default emergency plan. Rules are those of the Jidong county plan (C), with the duties of T/DSAG 003-2025 (D), LD/T 04-2022 (L)
# and the MDR manual (M) that stand beside it. `clause` names the text of every rule; a rule with `reading` rests on our reading of
# an unclear text, one with `product` on no text at all: both are the first things a county changes.
# 写法：定义一个词时写“中文 | English”，用到时只写中文。
id: default
language: 1                      # 这种写法的版本
plan: 网络安全事件应急预案 | Emergency plan for network security incidents
version: 3
timezone: "+08:00"              # 固定时差，不用系统的时区表：每个节点必须算得一样
calendar: cn-workdays            # 国务院公布的放假和调休日期，是一份单独的、可以换的数据
review: {every: 1年, by: 县委网信办, clause: "C-7.3, D-7.7-a"}

# 本预案由上级下发时，下级的预案里 fixed 的部分必须一样，tighten 的时限只能更短，其余自己定。
fixed: [classes, levels, warning, forms.事件信息报告]
tighten: [report, closure]       # 时限编号的开头

# ---------------------------------------------------------------- 谁 who
# here: 本级；up1: 上一级；up2: 再上一级。担任的人在通讯录里，换人不用改预案。
roles:
  here:
    - 县委 | county party committee
    - 县政府 | county government
    - 县委办公室 | county party committee office
    - 县委网信办 | county cyberspace office
    - 县应急指挥部 | county command
    - 县应急指挥部办公室 | county command office
    - 县公安局 | county police
    - 通报签发人 | notice approver   # 有人担任时，通报须经其签发
  units:                         # 一类单位，每一家各负其责
    - 事发单位 | incident unit
    - 成员单位 | member unit
    - 资产管理单位 | owner unit
    - 网络用户 | network users
    - 产品和服务提供者 | supplier
  up1:
    - 市应急指挥部 | city command
    - 市应急指挥部办公室 | city command office
    - 市应急指挥部总指挥 | commander of the city command
    - 市指挥部副总指挥 | deputy commander of the city command
    - 市政府分管副市长 | vice mayor in charge
    - 市委网络安全和信息化委员会 | city cyberspace commission
    - 市应急局应急指挥中心 | city emergency bureau command centre
    - 市委办公室(信息科) | city party committee office
    - 市政府办公室(市政府总值班室) | city government office
  up2:
    - 省网络安全应急指挥部 | provincial command
    - 省网络安全应急指挥部办公室 | provincial command office
    - 省委网络安全和信息化委员会 | provincial cyberspace commission
    - 省政府总值班室 | provincial government duty room
  up3:
    - 中央网信办 | central cyberspace office
    - 中央网络安全和信息化委员会 | central cyberspace commission
  outside:
    - 公安机关 | police
    - 网信部门 | cyberspace office
    - 监管部门 | regulator

# ---------------------------------------------------------------- 事情 what can happen
# 事件经过里能记的事。系统自己会记其中一些（告警、送达、复测），其余由人记。
events:
  接报和定级 | intake:
    [发生 | occurred, 发现 | discovered, 报告 | reported, 核实 | verified, 定级 | graded, 重新定级 | regraded, 研判 | assessed,
     收到监管通报 | notified by a regulator, 提交研判 | verification asked for]
  处置 | disposal:
    [启动预案 | plan started, 提出 | proposed, 审定 | reviewed, 批准 | approved, 告知 | told, 启动响应 | response started, 留存证据 | evidence taken,
     清理系统 | system cleaned, 恢复系统 | system restored, 处置完成 | disposal finished, 结束响应 | response ended, 步骤完成 | step done, 情况 | state, 涉嫌犯罪 | crime suspected,
     延长时限 | extended, 设定时限 | time set, 完成调查评估 | review finished, 备案 | filed, 发布信息 | information released]
  预警 | warning:
    [提出预警 | warning proposed, 发布预警 | warning issued, 升级预警 | warning raised, 降级预警 | warning lowered, 解除预警 | warning cleared, 确认收到 | confirmed]
  工单 | ticket:
    [发出通告 | notice sent, 整改 | fixed, 申请复测 | retest asked for, 复测 | retested, 结案 | closed]
  日常 | routine:
    [更新预案 | plan updated, 评估预案 | plan evaluated, 演练 | drill held, 报送演练情况 | drill reported, 考核 | performance assessed, 更新情报 | intelligence updated,
     更新特征库 | library updated, 发布月报 | monthly report published, 报送日重保情况 | daily report sent, 变更责任人 | duty holder changed, 召开专题会议 | topic meeting held,
     完成会议纪要 | minutes finished, 复评风险 | risks assessed]
words:                           # 这些事里用到的词
  via: [电话 | phone, 口头 | oral, 书面 | written]
  subject: [启动响应 | start response, 结束响应 | end response, 可能发生事件 | possible incident]
  result: [通过 | passed, 没有通过 | failed]
  colour: [红 | red, 橙 | orange, 黄 | yellow, 蓝 | blue]
  alias: [确认收到 | receipt confirmed]            # 另一个英文名称
  due: [立即 | at once, 及时 | promptly, 定时 | at set times, 按省要求 | as the province directs, 未规定 | no time printed]
at_once: {alarm_after: 10分钟, product: true}     # 本级自定：“立即”过 10 分钟算迟；“及时”按该条的 remind 或 again，都没有写的按 1 小时

# ---------------------------------------------------------------- 分类 classes
classes:   # C-8.1 (GB/T 20986-2023): 10 类 76 子类；右边是 LD/T 04-2022 第 7 章的代码，没有对应的取“其他”
  恶意程序事件 | malicious program:
    计算机病毒事件 | computer virus: MI CV
    网络蠕虫事件 | network worm: MI NW
    特洛伊木马事件 | trojan horse: MI TH
    僵尸网络事件 | botnet: MI BOT
    恶意代码内嵌网页事件 | web page with embedded malicious code: MI MCEWP
    恶意代码宿主站点事件 | malicious code hosting site: MI MCHS
    勒索软件事件 | ransomware: MI RAN
    挖矿病毒事件 | cryptomining malware: MI OM
    混合攻击程序事件 | blended attack program: MI MA
    其他恶意程序事件 | other malicious program: MI OM
  网络攻击事件 | network attack:
    网络扫描探测事件 | network scanning and probing: NAI NSE
    网络钓鱼事件 | phishing: DAI DLE
    漏洞利用事件 | vulnerability exploitation: NAI EoV
    后门利用事件 | backdoor use: NAI EoB
    后门植入事件 | backdoor implantation: NAI ONA
    凭据攻击事件 | credential attack: NAI LA
    信号干扰事件 | signal interference: NAI INF
    拒绝服务事件 | denial of service: NAI DoS
    网页篡改事件 | web page defacement: NAI ONA
    暗链植入事件 | hidden link implantation: NAI ONA
    域名劫持事件 | domain name hijacking: NAI ONA
    域名转嫁事件 | domain name diversion: NAI ONA
    DNS污染事件 | DNS poisoning: NAI ONA
    WLAN劫持事件 | WLAN hijacking: NAI ONA
    流量劫持事件 | traffic hijacking: NAI ONA
    BGP劫持攻击事件 | BGP hijacking: NAI ONA
    广播欺诈事件 | broadcast spoofing: NAI ONA
    失陷主机事件 | compromised host: NAI ONA
    供应链攻击事件 | supply chain attack: NAI ONA
    APT事件 | advanced persistent threat: NAI APT
    其他网络攻击事件 | other network attack: NAI ONA
  数据安全事件 | data security:
    数据篡改事件 | data tampering: DAI TWD
    数据假冒事件 | data forgery: DAI DC
    数据泄露事件 | data leakage: DAI DLE
    社会工程事件 | social engineering: DAI DLE
    数据窃取事件 | data theft: DAI ToD
    数据拦截事件 | data interception: DAI DIN
    位置检测事件 | location detection: DAI ToD
    数据投毒事件 | data poisoning: DAI ODA
    数据滥用事件 | data abuse: DAI ODA
    隐私侵犯事件 | privacy violation: DAI ODA
    数据损失事件 | data loss: DAI DLO
    其他数据安全事件 | other data security incident: DAI ODA
  信息内容安全事件 | information content:
    反动宣传事件 | subversive propaganda: OI
    暴恐宣扬事件 | promotion of violence and terror: OI
    色情传播事件 | spread of pornography: OI
    虚假信息传播事件 | spread of false information: OI
    权益侵害事件 | infringement of rights and interests: OI
    信息滥发事件 | information spamming: OI
    网络欺诈事件 | online fraud: OI
    其他信息内容安全事件 | other information content incident: OI
  设备设施故障事件 | equipment and facility fault:
    技术故障事件 | technical fault: FFI TF
    配套设施故障事件 | supporting facility fault: FFI IF
    物理损害事件 | physical damage: FFI PHD
    辐射干扰事件 | radiation interference: FFI RI
    其他设备设施故障事件 | other equipment or facility fault: FFI OFF
  违规操作事件 | violation of operating rules:
    权限滥用事件 | abuse of rights: IOI AoA
    权限伪造事件 | forging of rights: IOI FoR
    行为抵赖事件 | denial of actions: IOI DoA
    故意违规操作事件 | deliberate violating operation: IOI MO
    误操作事件 | operating mistake: IOI MISO
    人员可用性破坏事件 | breach of personnel availability: IOI BoPA
    资源未授权使用事件 | unauthorised use of resources: IOI UUoR
    版权违反事件 | copyright violation: IOI BoC
    其他违规操作事件 | other violating operation: IOI OIO
  安全隐患事件 | hidden danger:
    网络漏洞事件 | network vulnerability: OI
    网络配置合规缺陷事件 | network configuration compliance defect: OI
    其他安全隐患事件 | other hidden danger: OI
  异常行为事件 | abnormal behaviour:
    访问异常事件 | abnormal access: OI
    流量异常事件 | abnormal traffic: OI
    其他异常行为事件 | other abnormal behaviour: OI
  不可抗力事件 | force majeure:
    自然灾害事件 | natural disaster: FMI ND
    事故灾难事件 | accident disaster: FMI AD
    公共卫生事件 | public health incident: FMI PHI
    社会安全事件 | social security incident: FMI SSI
    其他不可抗力事件 | other force majeure: FMI OFM
  其他事件 | other incident: OI

# ---------------------------------------------------------------- 分级 levels
facts:                           # 定级时要回答的问题；资产库里有的自动带出
  影响对象 | object: [关键信息基础设施 | cii, 其他重要网络和信息系统 | important, 其他 | other]                     # C-8.1 (2)(3)
  系统重要程度 | importance: [特别重要 | especially_important, 重要 | important, 一般 | general]                 # GB/T 20986-2023
  系统损失 | loss: [特别严重 | especially_severe, 严重 | severe, 较大 | fairly_large, 较小 | small, 无 | none]      # C-8.2
  受害数据 | data.kind: [国家秘密信息 | state secret, 重要敏感信息 | important sensitive information, 关键数据 | key data, 其他数据 | other data]
  受害方式 | data.act: [泄露 | leaked, 丢失 | lost, 窃取 | stolen, 篡改 | tampered, 假冒 | forged]
  数据威胁 | data.threat: [特别严重 | especially_serious, 严重 | serious, 较严重 | fairly_serious, 一定 | some, 无 | none]
  其他威胁 | other_threat: [特别严重, 严重, 较严重, 一定, 无]

levels:
  names: {I: 特别重大 | especially major, II: 重大 | major, III: 较大 | fairly major, IV: 一般 | general}
  decided_by: [核实, 定级, 重新定级, 启动响应]       # 哪件事说了算；表只给建议和理由
  tables:                        # 每张表从上往下，取第一条符合的；几张表取最高的一级
    - rows:                      # C-1.4
        - {level: I,   if: {影响对象: [关键信息基础设施, 其他重要网络和信息系统], 系统损失: 特别严重}, clause: C-1.4 (1)①}
        - {level: I,   if: {受害数据: [国家秘密信息, 重要敏感信息, 关键数据], 数据威胁: 特别严重}, clause: C-1.4 (1)②}
        - {level: I,   if: {其他威胁: 特别严重}, clause: C-1.4 (1)③}
        - {level: II,  if: {影响对象: [关键信息基础设施, 其他重要网络和信息系统], 系统损失: 严重}, clause: C-1.4 (2)①}
        - {level: II,  if: {受害数据: [国家秘密信息, 重要敏感信息, 关键数据], 数据威胁: 严重}, clause: C-1.4 (2)②, reading: 泄露只印在Ⅰ级，Ⅱ、Ⅲ级也算}
        - {level: II,  if: {其他威胁: 严重}, clause: C-1.4 (2)③}
        - {level: III, if: {影响对象: [关键信息基础设施, 其他重要网络和信息系统], 系统损失: 较大}, clause: C-1.4 (3)①}
        - {level: III, if: {受害数据: [国家秘密信息, 重要敏感信息, 关键数据], 数据威胁: 较严重}, clause: C-1.4 (3)②, reading: 同上}
        - {level: III, if: {其他威胁: 较严重}, clause: C-1.4 (3)③}
        - {level: IV,  else: true, clause: C-1.4 (4)}
    - rows:                      # GB/T 20986-2023 按业务损失定级的表，读的是非官方转写本；社会危害由上表的“其他威胁”回答
        - {level: I,   if: {系统重要程度: 特别重要, 系统损失: 特别严重}, clause: GB/T 20986-2023}
        - {level: II,  if: {系统重要程度: 特别重要, 系统损失: 严重}, clause: GB/T 20986-2023}
        - {level: II,  if: {系统重要程度: 重要, 系统损失: 特别严重}, clause: GB/T 20986-2023}
        - {level: III, if: {系统损失: [特别严重, 严重, 较大]}, clause: GB/T 20986-2023}
        - {level: III, if: {系统重要程度: 特别重要, 系统损失: 较小}, clause: GB/T 20986-2023}
        - {level: III, if: {影响对象: 关键信息基础设施, 系统损失: 较小}, clause: GB/T 20986-2023, reading: 关键信息基础设施算特别重要}

# ---------------------------------------------------------------- 时限 clocks
# after 从哪件事算起（再发生一次就重新算）；from 谁（几家就各欠一份）；to 每一个都要收到，to_any 有一个收到就行；within 多久；
# done 做了什么算完成（不写就是报告）；until 到哪件事为止；may 可以、不是必须；extend 能不能延长；pause 从哪到哪不算；again 之后隔多久再报。
# rows 前面写的对每一行都有效。
clocks:
  - {id: report.first, what: 报告 | report, after: 发生, from: 事发单位, to_any: [县委网信办, 县政府], within: 1小时, clause: C-4.1}
  - what: 报告
    after: [核实, 重新定级]       # reading: 从核实算起；重新定级就重新报告
    clause: C-4.1
    rows:
      - {id: report.verified,    from: 县委网信办, to: [县委, 县政府, 市应急指挥部办公室], within: 立即}
      - {id: report.call-party,  from: 县委办公室, to: 市委办公室(信息科), via: 电话, within: 20分钟}
      - {id: report.call-gov,    from: 县政府, to: 市政府办公室(市政府总值班室), via: 电话, within: 20分钟}
      - {id: report.paper-party, from: 县委办公室, to: 市委办公室(信息科), via: 书面, within: 1小时, reading: 书面报告两个办公室都要；Ⅰ、Ⅱ级没有印，也按 1 小时}
      - {id: report.paper-gov,   from: 县政府, to: 市政府办公室(市政府总值班室), via: 书面, within: 1小时}
      - {id: report.province,    from: 县政府, to: 省政府总值班室, via: 电话, within: 未规定, may: true, levels: [I, II]}    # 必要时可直接报告
  - {id: report.started, what: 报告, after: 启动预案, from: 县应急指挥部, within: 立即, clause: C-4.2,
     to: [市应急指挥部办公室, 市委办公室(信息科), 市政府办公室(市政府总值班室)]}
  - {id: report.suspicion, what: 报告, after: {发现: {by: 成员单位}}, from: 成员单位, to: 县委网信办, within: 及时, clause: C-3.1.3}
  - what: 报告                   # 一级一级往上：收到下一级的报告，就欠上一级一份
    within: 及时
    clause: C-3.3.1 (1)
    rows:
      - {id: possible.unit,   after: {发现: {by: 成员单位}}, from: 成员单位, to: 县应急指挥部办公室}
      - {id: possible.county, after: {报告: {by: 成员单位, to: 县应急指挥部办公室}}, from: 县应急指挥部办公室, to: 市应急指挥部办公室}
      - {id: possible.city,   after: {报告: {subject: 可能发生事件, to: 市应急指挥部办公室, level: [I, II, III]}}, from: 市应急指挥部办公室, to: 省网络安全应急指挥部办公室}
  - what: 进展 | progress
    after: 启动响应
    until: 结束响应
    within: 及时
    again: 4小时                 # product：没有印间隔
    rows:
      - {id: progress.unit,    from: 成员单位, to: 县应急指挥部办公室, clause: C-4.3.2 (2)①}
      - {id: progress.office,  from: 县应急指挥部办公室, to: 县应急指挥部, clause: C-4.3.2 (2)③}
      - {id: progress.command, from: 县应急指挥部, to: [市应急指挥部, 成员单位], clause: C-4.3.2 (2)③}
  - what: 进展
    after: [发布预警, 升级预警, 降级预警]
    until: 解除预警
    levels: [III, IV]
    within: 及时
    again: 4小时
    clause: C-3.4.2 (6)
    rows:
      - {id: warning.unit,   from: 成员单位, to: 县应急指挥部办公室}
      - {id: warning.office, from: 县应急指挥部办公室, to: 市应急指挥部办公室}
  - what: 处置完成 | closure
    after: [核实, 重新定级]       # reading: 从定级算起
    done: 处置完成
    rows:
      - {id: closure.1, levels: I,   within: 按省要求, set_by: {设定时限: {by: 省网络安全应急指挥部办公室}}, clause: C-4.4.1}
      - {id: closure.2, levels: II,  within: 7个工作日, extend: {reason: true}, clause: C-4.4.1}
      - {id: closure.3, levels: III, within: 72小时, clause: C-4.4.2}
      - {id: closure.4, levels: IV,  within: 48小时, clause: C-4.4.2}
  - {id: review, what: 调查评估 | review, after: 结束响应, done: 完成调查评估, within: 30天, remind: 15天, clause: C-5.2}
  - {id: filing.holder, what: 备案 | filing, after: 变更责任人, from: 成员单位, to: 县应急指挥部办公室, done: 备案, within: 及时, remind: 3个工作日, clause: C-2.3 (4)}
  - {id: crime, what: 报案 | crime report, after: 涉嫌犯罪, from: 事发单位, to: [公安机关, 网信部门], within: 立即, clause: L-11.3}
  - {id: ticket, what: 整改 | fix, after: 发出通告, from: 资产管理单位, done: {复测: {result: 通过}}, within: 3个工作日, pause: {from: 申请复测, until: 复测},
     extend: {reason: true, by: 县委网信办}, clause: D-7.3.2-b, product: 没有印时限；等复测的时间不算}
  - {id: minutes, what: 会议纪要 | minutes, after: 召开专题会议, done: 完成会议纪要, within: 3个工作日, clause: M-6.2.1.2}
  - {id: first-response, what: 启动预案 | start of the plan, after: 核实, levels: [I, II, III], from: 县应急指挥部, done: 启动预案, within: 立即, clause: "C-4.2, D-7.7-b"}
  - {id: suspicion.paper, what: 疑似事件报送 | written report of a suspicion, after: {报告: {by: 成员单位, to: 县委网信办, via: [电话, 口头]}}, from: 成员单位, to: 县委网信办,
     done: {报告: {form: 疑似事件报送, via: 书面}}, within: 及时, clause: C-3.1.3}
  - {id: crime.scene, what: 保护现场 | securing of the scene, after: 涉嫌犯罪, from: 事发单位, done: 留存证据, within: 未规定, clause: L-11.3}
  - {id: regulator.start, what: 启动预案, after: 收到监管通报, from: 县应急指挥部, done: 启动预案, within: 立即, clause: D-7.7-b}
  - {id: regulator.update, what: 更新预案 | update of the plan, after: 收到监管通报, from: 县委网信办, done: 更新预案, within: 未规定, clause: D-7.7-b}

# ---------------------------------------------------------------- 关口 gates
# for 这件事，needs 要先有什么（最近一次为准），by 谁才能做，reason 要写理由；say 是不放行时说的话。
gates:
  - {for: [恢复系统, 清理系统], needs: 留存证据, say: 证据没有留存 | evidence not taken, clause: C-4.3.2 (4)③, reading: 先留证再恢复}
  - {for: {重新定级: {change: 降}}, reason: true, product: 降级要写理由}
  - {for: 结案, after: [发出通告, 启动响应], needs: {复测: {result: 通过}}, say: 复测没有通过 | not retested, clause: D-7.3.2-b}
  - {for: 结案, levels: [I, II], needs: 更新预案, say: 预案没有更新 | plan not updated, clause: D-7.7-b}
  - {for: [发出通告, 发布预警], after: 提交研判, needs: {研判: {result: 通过}}, say: 未经人工分析验证 | not verified, clause: "D-5.4, D-7.3.2-a"}

# ---------------------------------------------------------------- 进度 flow
flow:                            # 从上往下，最后一条发生过的就是现在
  - {after: [发生, 发现, 核实, 发出通告, 启动响应], state: 处理中 | open}
  - {after: 结案, state: 已结案 | closed}

# ---------------------------------------------------------------- 审批 chains
# 从上往下，一步一签；每一步写“做什么: 谁”。then 是签完才能做的事。
chains:
  - {subject: 启动响应, levels: I, clause: C-4.3.1, reading: 中央、省分别启动Ⅰ、Ⅱ级, steps: [启动响应: 中央网络安全和信息化委员会, 提出: 市应急指挥部办公室,
       审定: 市应急指挥部总指挥, 批准: 市委网络安全和信息化委员会, 告知: 县应急指挥部]}
  - {subject: 启动响应, levels: II, clause: C-4.3.1, steps: [启动响应: 省委网络安全和信息化委员会, 提出: 市应急指挥部办公室,
       审定: 市应急指挥部总指挥, 批准: 市委网络安全和信息化委员会, 告知: 县应急指挥部]}
  - {subject: 启动响应, levels: [III, IV], clause: C-4.3.2, steps: [提出: 市应急指挥部办公室, 审定: 市指挥部副总指挥, 批准: 市政府分管副市长,
       告知: 县应急指挥部], then: {启动响应: 市应急指挥部办公室}}
  - {subject: 结束响应, levels: [I, II], clause: C-4.4.1, steps: [结束响应: 省网络安全应急指挥部办公室, 告知: 县应急指挥部办公室]}
  - {subject: 结束响应, levels: [III, IV], clause: C-4.4.2, steps: [提出: 市应急指挥部办公室, 审定: 市指挥部副总指挥, 批准: 市政府分管副市长,
       告知: 县应急指挥部办公室, 告知: 成员单位], then: {结束响应: 市应急指挥部办公室}}

# ---------------------------------------------------------------- 预警 warning
warning:
  colours: {红: I, 橙: II, 黄: III, 蓝: IV}                                                            # C-3.2
  chains:                        # 发布、升级、降级、解除都按这张表；升降级按两个颜色里高的那个
    - {colours: [蓝, 黄], clause: C-3.3.2, steps: [提出预警: 市应急指挥部办公室, 发布预警: 市应急局应急指挥中心, 备案: 省网络安全应急指挥部办公室]}
    - {colours: 橙, clause: C-3.3.2, steps: [发布预警: 省网络安全应急指挥部办公室]}
    - {colours: 红, clause: C-3.3.2, steps: [提出预警: 省网络安全应急指挥部, 发布预警: 中央网信办]}
  confirm: {who: each, remind: 30分钟, then: 电话, product: true}

# ---------------------------------------------------------------- 任务 tasks
# 一件事发生后在每个下级自动打开、看得到做没做的任务。
tasks:
  - {after: 启动响应, until: 结束响应, clause: C-4.3.2 (1)①, do: [县应急指挥部办公室24小时值班 | county command office on duty 24 hours,
       指挥部成员24小时联络畅通 | command members reachable 24 hours]}
  - {after: 启动响应, until: 结束响应, clause: C-4.3.2 (2)②, do: [检查本部门主管范围是否受影响 | check whether own networks are affected]}
  - {after: [发布预警, 升级预警, 降级预警], until: 解除预警, levels: [III, IV], clause: C-3.4.2, do: [县应急指挥部启动本预案 | county command starts its plan, 24小时值班 | 24-hour duty,
       技术支撑队伍待命 | support team on standby, 检查应急车辆、设备、软件工具 | vehicles and equipment and software tools checked]}
  - {after: [发布预警, 升级预警, 降级预警], until: 解除预警, levels: [III, IV], clause: C-3.4.2 (2),
     do: [组织专家跟踪研判，制定预防措施和应急工作方案 | experts follow the situation and draft precautions and a work plan]}
  - {after: [发布预警, 升级预警, 降级预警], until: 解除预警, levels: [I, II], clause: C-3.4.1, do: [配合国家和省、市统一行动 | follow nation and province and city]}
  - {after: 解除预警, clause: C-3.3.1 (2), do: [终止各项预警行动和措施 | stop all warning actions and measures]}
  - {during: 重保期 | key_period, clause: D-7.5-b, do: [24小时值班]}
  - {during: 演习 | exercise, clause: D-7.4.2, do: [制定演习防守方案 | write the defence plan, 演习前自查并整改 | check and fix before the exercise,
       演习期间监测值守 | monitor during the exercise, 督促被攻击资产的管理单位整改 | urge the owners of attacked assets to fix them]}
  - {during: 专项检查 | special_check, clause: D-7.4.1-a, do: [按通报要求排查 | check what the notice names, 整改发现的问题 | fix what was found, 反馈检查结果 | report the results]}
  - {after: 核实, levels: IV, clause: C-4.2, do: [启动预案，先期处置 | start the plan and take the first measures]}
  - {after: [发布预警, 升级预警, 降级预警], until: 解除预警, levels: [III, IV], clause: C-3.4.2, do: [相关人员保持通信联络畅通 | staff stay reachable,
       技术支撑队伍针对预警研究应对方案 | support team works out a response to the warning]}
  - {after: 启动响应, until: 结束响应, clause: C-4.3.2 (4), do: [备份数据 | back up the data, 协调有关部门处置 | coordinate with the departments concerned,
       提醒可能受影响的单位防范 | warn the units that may be affected]}
  - {after: 处置完成, levels: [I, II, III], clause: C-5.1, do: [统计损失，安排补偿和重建，记入善后台账 | count the losses and plan compensation and rebuilding]}
  - {after: 结束响应, clause: C-7.3, do: [评估预案，需要时修订 | review the plan and revise it if needed]}
  - {during: 重保期, clause: D-7.5-a, do: [安排值班值守 | make the roster, 下发重保工作通知 | send the notice of the key period,
       开展安全检查并通告问题 | check the systems and announce the findings, 督促整改 | urge the fixes, 复测整改结果 | retest the fixes]}

# ---------------------------------------------------------------- 处置步骤 procedures
# order: numbered 表示按编号做；may: true 的一步视情况做。这里是 L-11.3 按类别的处置措施。
procedures:
  - {id: MI, name: 有害程序事件 | malicious program, if: {code: MI}, clause: L-11.3 a), steps: [分析有害程序，保护现场 | analyse the program and protect the scene,
       制定清除方案 | write a removal plan, 验证清除方案对业务无影响 | verify that the plan does not hurt business, 清除有害程序 | remove the program, 恢复网络和系统 | restore network and systems]}
  - {id: NAI, name: 网络攻击事件 | network attack, if: {code: NAI}, clause: L-11.3 b), steps: [确定攻击方法 | find the attack method,
       保护现场，阻止进一步危害 | protect the scene and stop further harm, 勘查取证，查明来源 | take evidence and find the source]}
  - {id: DAI, name: 数据攻击事件 | data attack, if: {code: DAI}, clause: L-11.3 c), steps: [鉴定信息，确定密级和性质 | identify the information and its secrecy grade,
       勘查取证，查明渠道 | take evidence and find the channel, 阻断泄密渠道 | block the channel]}
  - {id: FFI, name: 设备设施故障事件 | equipment fault, if: {code: FFI}, clause: L-11.3 d), steps: [修复，不能修复的更换 | repair or replace,
       保障网络和重要系统运行 | keep network and important systems running, 查明原因，完善方案 | find the cause]}
  - {id: IOI, name: 违规操作事件 | violation of operating rules, if: {code: IOI}, clause: L-11.3 e), steps: [判断影响 | judge the effect,
       对受损情况调查取证 | take evidence of the damage, 处理违规人员，严重的移交公安 | deal with the person]}
  - {id: FMI, name: 不可抗力事件 | force majeure, if: {code: FMI}, clause: L-11.3 f), steps: [内部和外部紧急通报 | notify inside and outside,
       协调外部组织调查受损情况 | survey the damage, 评估部门、业务和社会影响 | assess the effect, 尽快恢复 | restore]}
  - {id: OI, name: 其他事件 | other incident, if: {code: OI}, clause: L-11.3 g), steps: [按本系统的专门措施处置 | use the measure prepared for this system]}

# ---------------------------------------------------------------- 表单 forms
# for 哪件事要用；每个字段右边写自动带出的来源，空着的由人填。没填全就送不出去。
forms:
  事件信息报告 | incident report:
    for: 报告
    clause: C-4.1
    fields: {事件所涉机构名称: 资产.单位, 地点: 资产.部署位置, 时间: 经过.发生, 事发原因: 经过.攻击路径, 性质: 事件.类别, 等级: 事件.等级, 危害程度: , 影响范围: 资产.业务系统,
      社会稳定情况: , 事态发展趋势: , 可能造成的损失: , 采取的应对措施: 任务.已完成, 其他与事件相关内容: }
    approve: [拟稿: 值班人员, 审核 | checked: 县委网信办, 签发 | released: 县政府]
  疑似事件报送 | suspected incident:
    for: {报告: {form: 疑似事件报送}}
    clause: C-3.1.3
    fields: {发生时间: 经过.发现, 区域范围: , 可能造成的危害: , 风险或已发生的原因: , 趋势: , 影响: , 社会反映: , 相关措施建议: }
  预警信息 | warning:
    for: [发布预警, 升级预警]
    clause: C-3.3.2
    fields: {事件的类别: 事件.类别, 预警级别: 预警.级别, 起始时间: 预警.起始, 可能影响范围: 资产.受影响, 警示事项: , 应采取的措施: , 时限要求: , 发布机关: 预警.发布机关, 威胁方式: , 涉及对象: , 影响程度: }   # 后三项 D-6.5.3-b
  事件通报 | incident notice:
    for: 发出通告
    clause: D-6.5.3-c
    fields: {事件类型: 事件.类别, 攻击源IP: 告警.来源, 目标IP: 告警.目标, 事件级别: 事件.等级, 事件分析: 事件.说明, 影响程度: , 处置建议: 任务.全部}
    approve: [拟稿: 值班人员, 签发: 通报签发人]
  调查报告 | investigation report:
    for: 完成调查评估
    clause: C-5.2
    fields: {起因: , 性质: , 影响: , 责任: , 处理意见: , 改进措施: }
  演习总结 | summary of an exercise:     # 总结里须有这四个标题，各写一段
    for: []
    clause: D-7.4.2-d
    fields: {组织能力: , 监测预警: , 联动防护: , 人员技术能力: }

# ---------------------------------------------------------------- 通知 notify
# 站点在控制台保存了通知规则的，渠道、等待时间和免打扰时段以站点的为准。
notify:
  channels: [平台, 短信, 邮件, 即时通讯, 接口, 文件]    # D-6.5.3-d：至少两种
  rules:                         # to 另外通知谁；via 只用哪些渠道；ticket 多久无人认领就自动起草工单
    - {id: alert, for: 告警, severity: [高危, 危急], to: 值班人员, clause: L-5.5-c3}
    - {id: alert.ticket, for: 告警, severity: 危急, ticket: 30分钟, clause: M-3, product: 没有印时间}
    - {id: clock.over, for: 时限, left: 0分钟, to: [经办人, 带班领导], product: true}
  unanswered: {ring: 2分钟, then: [备班, 带班领导, 上一级值班], product: true}
  quiet: {from: "22:00", until: "07:00", except: [高危, 危急]}
  standing: 县委网信办             # 日常由谁负责（C-2.2）
  emergency: [县应急指挥部, 县应急指挥部办公室]       # 启动响应到结束响应由谁负责（C-2.1）

# ---------------------------------------------------------------- 公文 texts
texts:                           # 只有 {字段} 和 [表格]，没有程序
  事件信息报告: |
    # 网络安全事件信息报告
    报：{收件}    {日期}
    [表格]
    填报：{填报人}    签发：{签发人}    电话：{电话}
    {发文机关}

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
