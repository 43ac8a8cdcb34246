import { i18n } from '.'

/*
 * Chinese labels for the fields of docs/fields.md. In English, the field name itself is shown.
 *
 * A group starts with a map from field name prefixes to label prefixes. Each following line is a comma-separated list
 * of items. An item is the rest of a field name, a space, and the rest of its label. For example,
 * [{ 'agent.': '代理' }, 'name 名称, id 编号'] labels agent.name as 代理名称 and agent.id as 代理编号.
 */
const groups: [prefixes: Record<string, string>, ...lines: string[]][] = [
  [
    { '': '' },
    '@timestamp 时间, message 消息, tags 标签, client.ip 客户端地址, server.ip 服务端地址, span.id 调用跨度编号, trace.id 调用链编号, dll.path 加载的模块',
    'organization.name 所属单位, powershell.file.script_block_text PowerShell 脚本内容, store 数据类别',
  ],
  [{ 'agent.': '代理' }, 'name 名称, id 编号'],
  [{ 'cloud.': '云' }, 'provider 服务商, region 地域'],
  [{ 'container.': '容器' }, 'id 编号, name 名称'],
  [
    { 'source.': '源', 'destination.': '目的' },
    'ip 地址, port 端口, bytes 字节数, packets 报文数, mac MAC 地址, domain 域名, nat.ip NAT 地址, nat.port NAT 端口, geo.country_name 国家或地区',
    'geo.region_name 省份, geo.city_name 城市, as.organization.name 运营商',
  ],
  [
    { 'fengsui.source.': '源', 'fengsui.destination.': '目的' },
    'asset 资产, unit 单位, owner 责任人, first_seen 地址首次出现时间',
  ],
  [
    { 'dns.': 'DNS' },
    'type 报文类型, id 事务编号, op_code 操作码, header_flags 头部标志, question.name 查询域名, question.type 查询类型, question.class 查询类别',
    'answers.name 应答域名, answers.type 应答类型, answers.data 应答内容, answers.ttl 应答 TTL, resolved_ip 解析地址, response_code 响应码',
  ],
  [
    { 'email.': '邮件' },
    'from.address 发件人, to.address 收件人, cc.address 抄送人, reply_to.address 回复地址, subject 主题, message_id 编号, x_mailer 客户端',
    'origination_timestamp 发出时间, attachments.file.name 附件名',
  ],
  [{ 'fengsui.email.': '邮件' }, 'date 日期, url 内链接, body_md5 正文 MD5, status 解析状态, bytes 字节数'],
  [{ 'error.': '错误' }, 'message 信息, code 代码, type 类型, stack_trace 堆栈'],
  [
    { 'event.': '' },
    'id 记录编号, kind 记录性质, category 事件分类, start 开始时间, end 结束时间, duration 持续时间, outcome 结果, reason 原因, code 事件代码, action 动作',
    'type 事件类型, provider 事件提供方, module 解析包, original 原始日志, count 次数, truncated 是否截断, rest 其余字段, url 事件链接',
    'severity_name 原始级别, created 读取时间, dataset 数据类型, sequence 序号, severity 级别, ingested 入库时间',
  ],
  [
    { 'file.': '文件' },
    'path 路径, name 名, size 大小, mime_type MIME 类型, hash.md5 MD5, hash.sha1 SHA-1, hash.sha256 SHA-256, extension 扩展名, directory 目录, owner 属主',
    'mode 权限',
  ],
  [
    { 'fengsui.file.': '文件' },
    'magic 格式, direction 传输方向, state 状态, gaps 是否缺失内容, stored 是否已留存, hash.sm3 SM3, start 分段起点, whole 完整大小',
  ],
  [{ 'group.': '用户组' }, 'name 名称, id 编号'],
  [{ 'host.': '主机' }, 'name 名称, hostname 名, ip 地址, mac MAC 地址, os.name 操作系统, os.version 操作系统版本'],
  [
    { 'http.': 'HTTP' },
    'version 版本, request.method 请求方法, request.referrer 来源页, request.body.bytes 请求体字节数, request.mime_type 请求类型',
    'response.status_code 状态码, response.body.bytes 响应体字节数, response.mime_type 响应类型, request.id 请求编号, request.bytes 请求字节数',
    'response.bytes 响应字节数, request.body.content 请求体',
  ],
  [
    { 'fengsui.http.': 'HTTP' },
    'request.opaque 编码或加密的请求部分, response.server 服务器软件, response.location 跳转地址',
  ],
  [{ 'log.': '日志' }, 'level 级别, charset 字符集, file.path 文件路径, offset 文件偏移, logger 记录器'],
  [
    { 'log.syslog.': 'Syslog' },
    'priority 优先级, facility.code 设施代码, severity.code 级别代码, appname 程序名, procid 进程号, msgid 消息类型, structured_data 结构化数据',
  ],
  [
    { 'network.': '' },
    'type 网络层协议, transport 传输层协议, iana_number 协议号, protocol 应用层协议, bytes 总字节数, packets 总报文数, community_id 会话标识',
    'vlan.id VLAN 编号, inner.vlan.id 内层 VLAN 编号, direction 流量方向, application 应用名称, name 网络名称, forwarded_ip 代理转发地址',
  ],
  [
    { 'observer.': '设备' },
    'ingress.interface.name 入接口, ingress.zone 源安全域, egress.zone 目的安全域, vendor 厂商, product 产品, type 类型, version 版本, hostname 主机名',
    'name 名称, ip 地址, serial_number 序列号, egress.interface.name 出接口',
  ],
  [{ 'package.': '软件包' }, 'name 名称, version 版本'],
  [
    { 'process.': '进程' },
    'command_line 命令行, pid 号, name 名, executable 可执行文件, args 参数, working_directory 工作目录, entity_id 唯一标识, exit_code 退出码, title 标题',
    'hash.md5 MD5, hash.sha1 SHA-1, hash.sha256 SHA-256, pe.original_file_name 原始文件名, pe.description 文件描述, pe.product 产品名称, pe.company 厂商',
  ],
  [{ 'process.parent.': '父进程' }, 'pid 号, name 名, executable 可执行文件, command_line 命令行'],
  [{ 'registry.': '注册表' }, 'key 项, path 路径, value 值名称, data.strings 值数据'],
  [{ 'rule.': '规则' }, 'id 编号, name 名称, category 分类, ruleset 来源, version 版本, reference 参考资料'],
  [{ 'service.': '服务' }, 'name 名称, type 类型, state 状态'],
  [
    { 'threat.': '' },
    'tactic.name 攻击战术, technique.id 攻击技术编号, indicator.type 威胁指标类型, indicator.name 威胁指标',
  ],
  [
    { 'tls.': 'TLS' },
    'version 版本, version_protocol 协议名称, cipher 密码套件, established 是否建立, resumed 是否会话恢复, next_protocol 协商的应用协议',
    'client.server_name 服务器名称, client.ja3 JA3 指纹, server.ja3s JA3S 指纹, server.subject 服务端证书主体, server.issuer 服务端证书颁发者',
    'server.x509.serial_number 服务端证书序列号, server.hash.sha1 服务端证书 SHA-1, server.not_before 证书生效时间, server.not_after 证书到期时间',
    'server.x509.alternative_names 证书备用名称, client.subject 客户端证书主体, client.issuer 客户端证书颁发者',
  ],
  [
    { 'fengsui.tls.': 'TLS' },
    'alert 警报, client.alpn 客户端应用协议, client.ja3_string JA3 原文, client.ja4 JA4 指纹, server.ja3s_string JA3S 原文',
  ],
  [
    { 'url.': 'URL' },
    'original 原文, path 路径, query 查询串, domain 域名, full 完整地址, scheme 协议, port 端口, fragment 片段, username 用户名, extension 扩展名',
  ],
  [
    { 'user.': '' },
    'id 用户编号, name 用户名, domain 用户所在域, email 用户邮箱, full_name 用户姓名, group.name 用户所在组, roles 用户角色, target.name 目标用户名',
    'target.domain 目标用户所在域, target.id 目标用户编号, effective.name 有效用户名',
  ],
  [{ 'user_agent.': '客户端' }, 'original 标识, name 名称'],
  [{ 'vulnerability.': '漏洞' }, 'id 编号, severity 等级'],
  [
    { 'winlog.': 'Windows' },
    'event_id 事件编号, channel 日志通道, provider_name 事件来源, provider_guid 事件来源 GUID, computer_name 计算机名, record_id 记录号, task 任务类别',
    'opcode 操作码, keywords 关键字, logon.type 登录类型, activity_id 活动编号, level 事件级别, version 事件版本, process.pid 进程号',
    'process.thread.id 线程号, user.identifier 用户 SID',
  ],
  [
    { 'winlog.event_data.': '' },
    'LogonType 登录方式, TargetUserName 目标账号, TargetDomainName 目标账号所在域, TargetUserSid 目标账号 SID, TargetLogonId 目标登录会话',
    'SubjectUserName 操作账号, SubjectDomainName 操作账号所在域, SubjectUserSid 操作账号 SID, SubjectLogonId 操作登录会话, LogonId 登录会话',
    'User 运行账号, IpAddress 客户端地址, IpPort 客户端端口, WorkstationName 客户端主机名, Workstation 工作站, TargetServerName 目标服务器',
    'Status 状态码, SubStatus 子状态码, FailureReason 失败原因, LogonProcessName 登录进程, AuthenticationPackageName 认证方式',
    'ProcessName 进程路径, NewProcessName 新进程路径, ParentProcessName 父进程路径, IntegrityLevel 完整性级别, Hashes 文件哈希',
    'SourceImage 源进程, TargetImage 目标进程, GrantedAccess 获得的权限, ServiceName 系统服务名, ImagePath 服务程序, TaskName 计划任务名',
    'ShareName 共享名, RelativeTargetName 共享内路径, ObjectName 对象名称, PipeName 管道名, MemberName 成员名, PrivilegeList 特权',
    'TicketEncryptionType 票据加密类型',
  ],
  [{ 'rule.metadata.': '' }, 'title_zh 告警名称, fengsui_host 相关主机, fengsui_account 相关账号, evidence 留存的报文'],
  [
    { 'fengsui.': '' },
    'collector 采集来源, sender 发送方, site 站点, node 节点, raw 原始字节, network.vni 虚拟网络标识, time.claimed 原始时间, tx.id 事务编号',
    'tx.anomalies 协议异常, zone.class 区域类别, zone.direction 区域流向, alert.entity 告警对象, alert.events 关联记录, alert.attacker 攻击源',
    'alert.victim 受害主机, alert.outcome 攻击结果',
  ],
  [{ 'fengsui.logsource.': '日志来源' }, 'product 产品, category 类别, service 服务'],
  [
    { 'fengsui.bittorrent_dht.': 'DHT' },
    'transaction_id 事务编号, type 报文类型, request_type 请求类型, id 节点标识, target 目标, info_hash 种子哈希, port 端口, peers 对等端, nodes 节点',
    'client_version 客户端版本, error_code 错误码, error 错误信息',
  ],
  [
    { 'fengsui.db.': '数据库' },
    'user 用户, name 名称, statement 语句, statement_cut 语句是否截断, operation 操作, object 对象, outcome 执行结果, error_code 错误码, error 错误信息',
    'rows 行数, server_version 版本, client 客户端程序, client_host 客户端主机, auth_method 认证方式, encrypted 是否加密, service 服务名',
    'compressed 是否压缩',
  ],
  [
    { 'fengsui.dcerpc.': 'DCERPC', 'fengsui.smb.dcerpc.': 'SMB RPC' },
    'rpc_version 版本, req.opnum 请求操作号, request 请求类型, response 响应类型, call_id 调用编号, opnum 操作号, req.frag_cnt 请求分片数',
    'req.stub_data_size 请求字节数, res.frag_cnt 响应分片数, res.stub_data_size 响应字节数, object 对象, interfaces.uuid 接口 UUID',
    'interfaces.version 接口版本, interfaces.ack_result 绑定结果, endpoint 端点, status 状态, auth_type 认证类型, auth_level 认证级别',
    'activityuuid 活动 UUID',
  ],
  [{ 'fengsui.rpc.': 'RPC' }, 'operation 函数'],
  [
    { 'fengsui.dhcp.': 'DHCP' },
    'type 报文方向, id 事务编号, client_mac 客户端 MAC, assigned_ip 分配地址, client_ip 客户端地址, relay_ip 中继地址, next_server_ip 引导服务器',
    'dhcp_type 报文类型, client_id 客户端标识, hostname 主机名, domain 域名, requested_ip 请求地址, server_id 服务器标识, lease_time 租期',
    'renewal_time 续租时间, rebinding_time 重绑定时间, subnet_mask 子网掩码, routers 网关, dns_servers DNS 服务器, vendor_class_identifier 厂商标识',
    'params 请求的选项, message 消息, boot_file 引导文件',
  ],
  [
    { 'fengsui.dnp3.': 'DNP3' },
    'src 源站, dst 目的站, request.function_code 请求功能码, request.function 请求功能, request.objects 请求对象, response.function_code 响应功能码',
    'response.function 响应功能, iin.indicators 内部指示, response.objects 响应对象',
  ],
  [
    { 'fengsui.enip.': 'ENIP' },
    'command 命令, session 会话, status 状态, protocol_version 协议版本, cip.service CIP 服务, cip.class CIP 类, cip.instance CIP 实例',
    'cip.attribute CIP 属性, cip.symbol CIP 符号, cip.status CIP 状态, identity.product_name 产品名称, identity.vendor_id 厂商编号',
    'identity.device_type 设备类型, identity.product_code 产品代码, identity.revision 修订版本, identity.serial 序列号, identity.state 设备状态',
    'service_name 服务名',
  ],
  [
    { 'fengsui.flow.': '会话' },
    'id 编号, state 状态, end_reason 结束原因, tcp_flags_client 客户端 TCP 标志, tcp_flags_server 服务端 TCP 标志, tcp_state TCP 状态, gap_bytes 缺失字节数',
    'midstream 是否缺少握手, sampling_rate 采样比',
  ],
  [{ 'fengsui.tunnel.': '隧道' }, 'sign 迹象, carrier 外层协议, inner 内层协议'],
  [{ 'fengsui.dns.': 'DNS' }, 'query_repeated 查询是否重发'],
  [
    { 'fengsui.process.': '进程' },
    'origin 起源, ancestors 祖先, ancestor_pids 祖先的进程号, elevated_by 提权途径, written_by 写入者, run_by 运行方式',
  ],
  [{ 'fengsui.session.': '登录会话' }, 'account 账号, kind 方式, source 来源'],
  [
    { 'fengsui.': '' },
    'chain 攻击链标识, host.role 主机角色, powershell.preceding_text 脚本的前文, file.previous_path 改名前的路径',
  ],
  [{ 'fengsui.login.': '登录' }, 'result 结果, auto_retry 是否自动重试, delegated 是否常由服务器代办'],
  [
    { 'fengsui.ftp.': 'FTP' },
    'command 命令, command_data 命令参数, command_truncated 命令是否截断, completion_code 响应码, reply 响应, reply_received 是否收到响应',
    'reply_truncated 响应是否截断, mode 模式, dynamic_port 数据端口, bounce 是否跳转攻击',
  ],
  [{ 'fengsui.ftp_data.': 'FTP 传输' }, 'command 命令, filename 文件名, bytes 字节数, listing 目录列表'],
  [{ 'fengsui.http2.': 'HTTP/2' }, 'stream_id 流编号, error_code 错误码, settings 设置'],
  [{ 'fengsui.icmp.': 'ICMP' }, 'type 类型, code 代码'],
  [
    { 'fengsui.ike.': 'IKE' },
    'version 版本, init_spi 发起方 SPI, resp_spi 响应方 SPI, exchange_type 交换类型, exchange_type_number 交换类型号, message_id 消息编号, role 角色',
    'encrypted 是否加密, payload 载荷, vendor_ids 厂商标识, alg_enc 加密算法, alg_hash 杂凑算法, alg_auth 认证算法, alg_prf 伪随机函数, alg_dh DH 组',
    'sa_key_length 密钥长度, sa_life_duration 生存期, notify 通知, identity 身份, proposals 提议',
  ],
  [
    { 'fengsui.imap.': 'IMAP' },
    'tag 标记, command 命令, requests 请求, responses 响应, status 状态, mailbox 邮箱, email.count 邮件数, email.direction 邮件方向',
  ],
  [
    { 'fengsui.irc.': 'IRC' },
    'direction 方向, command 命令, nick 昵称, channel 频道, params 参数, dcc.type DCC 类型, dcc.file DCC 文件, dcc.address DCC 地址, dcc.size DCC 文件大小',
  ],
  [
    { 'fengsui.krb5.': 'Kerberos' },
    'msg_type 报文类型, failed_request 失败的请求, error_code 错误码, error_text 错误信息, cname 客户端名称, realm 域, sname 服务名称',
    'offered_encryption 提议的加密算法, encryption 加密算法, weak_encryption 是否弱加密, ticket_encryption 票据加密算法',
    'ticket_weak_encryption 票据是否弱加密',
  ],
  [
    { 'fengsui.ldap.request.': 'LDAP' },
    'message_id 消息编号, operation 操作, bind_request.version 绑定版本, bind_request.name 绑定名称, bind_request.sasl.mechanism SASL 机制',
    'bind_request.password_sent 是否发送口令, search_request.base_object 查询基点, search_request.scope 查询范围, search_request.deref_alias 别名解析方式',
    'search_request.size_limit 查询条数上限, search_request.time_limit 查询时限, search_request.types_only 是否仅查属性名, search_request.filter 查询条件',
    'search_request.attributes 查询属性, modify_request.object 修改对象, modify_request.attributes 修改属性, add_request.entry 新增条目',
    'add_request.attributes 新增属性, del_request.dn 删除条目, mod_dn_request.entry 改名条目, mod_dn_request.new_rdn 新名称',
    'mod_dn_request.delete_old_rdn 是否删除旧名称, mod_dn_request.new_superior 新上级条目, compare_request.entry 比较条目',
    'compare_request.attribute 比较属性, extended_request.name 扩展操作, abandon_request.message_id 放弃的消息编号',
  ],
  [
    { 'fengsui.ldap.': 'LDAP' },
    'response_count 响应数, responses.operation 响应操作, responses.dn 响应条目, responses.result_code 结果码, responses.message 响应消息',
    'responses.name 扩展响应名称, start_tls 是否启用 TLS',
  ],
  [
    { 'fengsui.modbus.': 'Modbus' },
    'transaction_id 事务编号, unit_id 单元编号, function_code 功能码, function 功能, category 功能类别, access_type 访问类型, subfunction 子功能',
    'read.address 读地址, read.quantity 读数量, write.address 写地址, write.quantity 写数量, write.values 写入值, exception_code 异常码',
  ],
  [
    { 'fengsui.mqtt.': 'MQTT' },
    'version 版本, messages 报文类型, message_id 消息编号, qos 服务质量, dup 是否重发, retain 是否保留, client_id 客户端标识, protocol_string 协议名称',
    'connect_flags 连接标志, keep_alive 保活时间, password_set 是否带口令, will.topic 遗嘱主题, will.message 遗嘱消息, session_present 是否已有会话',
    'reason_codes 原因码, topics 主题, payload 载荷, payload_bytes 载荷字节数, user_properties 用户属性, reason_string 原因, server_reference 备用服务器',
    'auth_method 认证方式',
  ],
  [
    { 'fengsui.nfs.': 'NFS' },
    'version 版本, procedure 过程, xid 事务编号, filename 文件名, rename.to 新文件名, status 状态, creds.uid 用户编号, creds.gid 用户组编号',
    'creds.machine_name 主机名',
  ],
  [
    { 'fengsui.ntp.': 'NTP' },
    'version 版本, mode 模式, leap 闰秒指示, stratum 层级, poll 轮询间隔, precision 精度, reference_id 参考源, transmit_time 发送时间, key_id 密钥编号',
    'op_code 操作码, request_code 请求码, response 是否响应, data 数据',
  ],
  [
    { 'fengsui.pop3.': 'POP3' },
    'request.command 命令, request.args 参数, response.status 响应状态, response.header 响应首行, response.data 响应内容',
  ],
  [{ 'fengsui.quic.': 'QUIC' }, 'version 版本, sni 服务器名称, ua 客户端标识, cyu.string CYU 原文, cyu.hash CYU 指纹'],
  [
    { 'fengsui.rdp.': 'RDP' },
    'cookie 用户标识, routing_token 路由令牌, requested_protocols 请求的安全协议, protocol 安全协议, error_code 错误码, server_supports 服务端特性',
    'client.version 客户端版本, client.client_name 客户端名称, client.build 客户端构建号, client.product_id 客户端产品编号, client.desktop_width 桌面宽度',
    'client.desktop_height 桌面高度, client.color_depth 色深, client.keyboard_layout 键盘布局, client.keyboard_type 键盘类型, channels 通道',
    'server.version 服务端版本, server.encryption_method 加密方式, server.encryption_level 加密级别',
  ],
  [
    { 'fengsui.rfb.': 'VNC' },
    'client_protocol_version.major 客户端主版本, client_protocol_version.minor 客户端次版本, server_protocol_version.major 服务端主版本',
    'server_protocol_version.minor 服务端次版本, authentication.security_type 认证类型, authentication.security_result 认证结果, screen_shared 是否共享屏幕',
    'framebuffer.width 屏幕宽度, framebuffer.height 屏幕高度, framebuffer.pixel_format.bits_per_pixel 像素位数, framebuffer.pixel_format.depth 色深',
    'framebuffer.name 桌面名称',
  ],
  [
    { 'fengsui.sip.': 'SIP' },
    'method 方法, uri 请求地址, version 版本, request_line 请求行, code 状态码, reason 原因, response_line 响应行, from 主叫, to 被叫, call_id 呼叫编号',
    'contact 联系地址, sdp.origin 会话发起方, sdp.session_name 会话名称, sdp.connection_data 连接信息, sdp.media 媒体',
  ],
  [
    { 'fengsui.smb.': 'SMB' },
    'id 消息编号, dialect 协议版本, command 命令, status 状态, status_code 状态码, session_id 会话编号, tree_id 共享连接编号, encrypted 是否加密',
    'client_dialects 客户端支持的版本, client_guid 客户端 GUID, server_guid 服务端 GUID, max_read_size 单次读上限, max_write_size 单次写上限',
    'ntlmssp.user NTLM 用户, ntlmssp.domain NTLM 域, ntlmssp.host NTLM 主机, ntlmssp.version NTLM 版本, kerberos.realm Kerberos 域',
    'ntlmssp.server NTLM 服务端名称, ntlmssp.challenge NTLM 质询',
    'kerberos.snames Kerberos 服务, request.native_os 客户端操作系统, request.native_lm 客户端软件, response.native_os 服务端操作系统',
    'response.native_lm 服务端软件, share 共享, named_pipe 命名管道, share_type 共享类型, service.request 请求的服务, service.response 响应的服务',
    'filename 文件名, directory 目录, disposition 打开方式, access 访问方式, created 创建时间, accessed 访问时间, modified 修改时间, changed 属性变更时间',
    'size 文件大小, delete 是否删除, rename.from 原文件名, rename.to 新文件名, fuid 文件标识, function 功能',
  ],
  [
    { 'fengsui.smtp.': 'SMTP' },
    'helo 客户端名称, mail_from 发件人, rcpt_to 收件人, reply_code 响应码, tls 是否启用 TLS',
  ],
  [
    { 'fengsui.snmp.': 'SNMP' },
    'version 版本, community 团体名, usm 用户名, engine_id 引擎标识, context_name 上下文, encrypted 是否加密, pdu_type 报文类型, request_id 请求编号',
    'error 错误信息, error_index 错误位置, vars 对象标识, values 值, trap_type Trap 类型, trap_oid Trap 对象标识, trap_address Trap 地址',
  ],
  [
    { 'fengsui.ssh.client.': 'SSH 客户端', 'fengsui.ssh.server.': 'SSH 服务端' },
    'proto_version 协议版本, software_version 软件版本, comments 备注, hassh.hash HASSH 指纹, hassh.string HASSH 原文, host_key_algorithms 主机密钥算法',
  ],
  [{ 'fengsui.ssh.': 'SSH' }, 'established 是否建立'],
  [{ 'fengsui.telnet.': 'Telnet' }, 'prompt 提示符, line 输入, output 输出, terminal 终端类型, environ 环境变量'],
  [
    { 'fengsui.tftp.': 'TFTP' },
    'packet 请求类型, file 文件名, mode 模式, options 选项, error_code 错误码, error_message 错误信息, blocks 块数',
  ],
  [{ 'fengsui.tlcp.': 'TLCP' }, 'client.supported_ciphers 客户端密码套件, cipher 密码套件'],
  [
    { 'fengsui.tlcp.client.': 'TLCP 客户端', 'fengsui.tlcp.server.': 'TLCP 服务端' },
    'sign.subject 签名证书主体, sign.serial 签名证书序列号, encrypt.subject 加密证书主体, encrypt.serial 加密证书序列号, sm2 是否使用 SM2',
  ],
  [{ 'fengsui.tns.': 'Oracle' }, 'os_user 操作系统用户, redirect 重定向'],
  [{ 'fengsui.websocket.': 'WebSocket' }, 'opcode 操作码, fin 是否末帧, mask 掩码, length 载荷长度'],
]

/** Joins two parts, with a space if either has a Latin letter at the joint. */
const join = (head: string, rest: string) =>
  head && (/\w$/.test(head) || /^\w/.test(rest)) ? `${head} ${rest}` : head + rest

const labels = new Map<string, string>()
for (const [prefixes, ...lines] of groups)
  for (const [prefix, head] of Object.entries(prefixes))
    for (const item of lines.flatMap((line) => line.split(', '))) {
      const gap = item.indexOf(' ')
      labels.set(prefix + item.slice(0, gap), join(head, item.slice(gap + 1)))
    }

/** Returns the names of the fields that have a label, except the time and `store`, which is not stored. */
export const standardFieldNames = () => [...labels.keys()].filter((name) => name !== '@timestamp' && name !== 'store')

export const isStandardField = (name: string) => labels.has(name)

/** Returns the label of a field. A field without one, such as a log sender's custom field, keeps its name. */
export const fieldLabel = (name: string) => (i18n.global.locale.value === 'zh' && labels.get(name)) || name

/** Shorter labels, in Chinese and English, for the fields that often head a narrow column. */
const columnLabels = new Map([
  ['fengsui.site', ['站点', 'Site']],
  ['event.dataset', ['数据类型', 'Type']],
  ['event.type', ['动作', 'Action']],
  ['event.outcome', ['结果', 'Outcome']],
  ['destination.port', ['目的端口', 'Port']],
  ['network.protocol', ['协议', 'Protocol']],
  ['network.transport', ['协议', 'Protocol']],
  ['source.bytes', ['发送', 'Sent']],
  ['destination.bytes', ['接收', 'Received']],
  ['http.request.method', ['方法', 'Method']],
  ['http.response.status_code', ['状态码', 'Status']],
  ['dns.question.type', ['查询类型', 'Type']],
  ['dns.response_code', ['响应码', 'Response']],
  ['file.mime_type', ['文件类型', 'Type']],
  ['winlog.event_id', ['事件 ID', 'Event ID']],
  ['process.executable', ['进程', 'Process']],
  ['log.syslog.appname', ['程序', 'Program']],
  ['fengsui.alert.outcome', ['攻击结果', 'Outcome']],
])

export const columnLabel = (name: string) =>
  columnLabels.get(name)?.[i18n.global.locale.value === 'zh' ? 0 : 1] ?? fieldLabel(name)

/**
 * Replaces a field name with its label in the Chinese text that explains why a detection scenario raised an alert. The
 * pattern matches only where the node's sentences put a field name: at the start of "NAME is ..." or "NAME is unusual",
 * and at the end of "... N different NAME". Values and quoted requests thus stay unchanged.
 */
export const labelFieldsInReason = (reason: string) =>
  reason.replace(/^[\w.]+(?= (?:为|不合习惯))|(?<=^\w+ 内出现 \d+ 个不同的 )[\w.]+$/, fieldLabel)
