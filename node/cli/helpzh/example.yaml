# 烽燧节点配置文件，每个节点一份。除标明“必填”的以外，各配置项均以默认值或示例值列出。
# 未知的配置项会被拒绝。环境变量 FENGSUI_<配置项> 优先于本文件（如 log.level 对应 FENGSUI_LOG_LEVEL），命令行参数的优先级最高。
# 相对路径以本文件所在目录为基准。本文件不保存口令和密钥，只填写保存它们的文件名。

# 必填。本节点所属站点的行政区划代码（GB/T 2260）：440000 为省，440100 为市，440106 为县；县以下每级再加两位数字。
site: 440106

# 站点的显示名称。默认为站点代码。
name: 天河区

# 必填。节点名称，在站点内唯一，一般用 n1 至 n7。
node: n1

# 必填。数据目录，存放密钥、记录库和本地套接字。权限须为 0700，位于本地磁盘，且只供一个节点使用。
data: /var/lib/fengsui

# 节点间通信的地址，使用 UDP；设置 listen_tcp 后也使用 TCP。控制台和日志接入另有各自的端口。
listen: 0.0.0.0:7400

# 其他节点访问本节点所用的 UDP 地址。listen 为 0.0.0.0 或 [::] 时必填，否则默认与 listen 相同。
advertise: 10.20.6.11:7400

# 同时在 listen 的地址上接受 TCP 链路，供 UDP 不通的对端使用。
# 默认值：新建或恢复的节点为 true；从 0.3.0 及更早版本升级的节点为 false，因此升级不会开启新端口。
listen_tcp: true

# UDP 和直连 TCP 都不通时，本节点连接其他节点所用的 HTTP 代理（CONNECT）。默认不使用。
link_proxy: http://10.20.0.8:3128

# 代理的认证文件，第一行为 用户名:口令（权限 0600）。代理不要求认证时省略。
link_proxy_credentials_file: /etc/fengsui/proxy

# 上级站点，省级站点没有上级。上级的地址在注册时获得，此后由上级更新。
parent:
  # 代替上级所公布地址的地址，如中继地址或 NAT 地址，按顺序尝试。
  via: []
  # 同上，用于迁入的新上级或备用上级，每项写作 440300=10.30.0.11:7400。
  others: []

# 文件摆渡链路，用于网闸之后或没有网络的站点。文件由主节点读写，因此站点的每个节点都需要相同的目录。
folders:
  # 发往上级的文件写入此目录。设置后，本站点不再与上级建立网络链路。
  # to_parent: /srv/ferry/up/out
  # 上级的文件到达此目录。不设置则为单向链路。
  # from_parent: /srv/ferry/up/in
  # 下级的文件到达此目录或其子目录。
  # from_children: /srv/ferry/down/in
  # 发往下级的文件写入此目录，每个下级一个子目录。
  # to_children: /srv/ferry/down/out
  # 读写这些目录的间隔。
  every: 10s
  # 超过这段时间没有文件到达，链路即视为离线。
  silence: 10m
  # 已写出的文件在这段时间后删除。0s 表示由网闸删除。
  keep: 0s
  # 目录中的文件达到这个大小后暂停写出，记录留在记录库中等待。
  max_bytes: 1GiB

# 探针只为上级站点监测：单节点，没有控制台，也没有下级。
probe: false

# 是否允许省级把其他市的区县迁到本站点之下，或把本站点指定为它们的备用上级。
adopt: true

# 省级站点：是否默认允许各区县在市级站点中断期间越级直报紧急数据。
direct_routes: true

# 不起作用：其他站点未签名的数据一律拒收。含有此键的配置文件仍可启动节点。
accept_unsigned: []

# 保存本节点私钥口令的文件（取第一行，权限 0600）。私钥不加密时省略。
# 须在创建节点之前设置，已有的私钥不会因此加密。
passphrase_file: /etc/fengsui/passphrase

# 流量采集。没有采集源的节点照常为站点服务，但自身不做检测。修改 sources 和 home_net 后执行 `fengsui node reload` 生效。
# 这两项也可以在控制台或用 `fengsui capture` 设置；写在本文件中的值不能在那里修改。
capture:
  # 每个采集源是一块网卡（需要 CAP_NET_RAW），或一个供回放的抓包文件。
  sources:
    - interface: eth1
      # 采集源在日志和监控指标中的名称。默认为网卡名或文件名。
      name: mirror
      # tcpdump 过滤表达式，只检测匹配的报文，对文件同样有效。默认检测全部报文。
      filter: not port 22
      # 分担该网卡流量的环形缓冲区和工作协程的数量，同一条流不会被拆开。0 表示与 limits.workers 相同。
      workers: 0
      # 每帧保留的字节数。0 表示全部保留；内核合并后的报文可达 64 KiB 以上。
      snaplen: 0
      # 每个工作协程与内核共享的内存，容纳不下的报文会被丢弃并计数。
      # 0 表示各工作协程平分内存的 1/64，每个取 32 至 256 MiB。
      ring: 0
      # 混杂模式：同时采集不是发给本机的报文。
      promiscuous: true
    # 文件可以是 pcap 或 pcapng，可用 gzip、zstd 或 lz4 压缩。填写目录时，按时间顺序回放其中的抓包文件。
    - pcap: /srv/captures/rehearsal.pcap.gz
      # 1 为原速，2 为两倍速，0 为最快速度。
      speed: 1
      # 回放次数。
      repeat: 1
  # 规则所用的内网和外网网段。
  home_net: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, "fc00::/7", "fe80::/10"]
  # 取 any 时，也能检测内网地址之间的攻击。
  external_net: any
  # 规则使用的其他变量。
  vars:
    HTTP_PORTS: [80, 8080]
  # true：不使用校验和错误的 TCP 分段。false：不检查校验和。auto：同 true，但由网卡计算校验和（校验和卸载）的发送方除外。
  checksum_validation: auto
  # true：VLAN 标签不同的报文属于不同的流。false：忽略标签。auto：同 true，但两个方向的标签可以不同。
  vlan_tracking: auto
  # TCP 分段的 IP 头长度为 0 时（分段卸载），以帧长为准。
  zero_length: true
  # 跟踪 SYN/ACK 先于 SYN 被采集到的 TCP 会话。
  synack_first: true
  # 跟踪只采集到一个方向的 TCP 会话。
  async_oneside: true
  # 跟踪未采集到握手的 TCP 会话。
  midstream: true
  # 在此时间内，相同地址之间重复出现的同一告警合并为一条，并记录次数。
  fold_window: 1m

# 定义更多区域（见下文）的文件，每行一个：名称、类型、成员。省略则不使用。
zones_file: /etc/fengsui/zones.txt

# 日志中公网地址的地理位置库，可由 ip2region 的数据转换得到。CSV 格式（可为 .gz），每行为起始地址、结束地址、国家、省、市、运营商。
# 省略则位置未知。
places_file: /etc/fengsui/places.csv.gz

# 本站点地址的归属，每行一条，如 10.20.6.11 unit=信息中心 name=oa-web-1 owner=李工。也可填写网段，按最长前缀匹配。省略则归属未知。
assets_file: /etc/fengsui/assets.txt

# 应答上级查询、对外共享和导出时的个人信息脱敏规则（见 docs/zh/privacy.md）。
# 省略时，电话号码、身份证号、银行卡号、邮箱和姓名会被脱敏，口令和传输内容片段会被隐藏。
masking_file: /etc/fengsui/masking.txt

# 尚未下发应急预案时使用的预案：default、cac、j1、j2、l，或文件的绝对路径。
plan: default

# 存放自定义映射包（*.yaml）的目录，映射包用于把日志解析为字段。省略则不使用。
packs: /etc/fengsui/packs

# Sigma 规则中占位符（expand）的取值，每行一个，如 Administrators = root, admin*。省略时，含占位符的规则会被拒绝。
sigma_values_file: /etc/fengsui/sigma-values.txt

# 日志接入。修改后执行 `fengsui node reload` 生效；也可以在控制台或用 `fengsui input` 添加。每路接入都可以设置：
#   name       唯一的名称。默认为其类型。
#   unit       发送方所属的单位。
#   pack       解析日志所用的映射包。默认逐行自动识别。
#   time_zone  不带时区的时间戳所用的时区。默认为 +08:00。
#   encoding   日志的编码：utf-8、gb18030（gbk）、big5、latin1、utf-16。默认按发送方自动识别 UTF-8 或 GB 18030。
inputs:
  # 各种格式的 Syslog。UDP 和 TCP 须各配置一路。
  - type: syslog
    name: devices
    unit: 信息中心
    pack: huawei-vrp
    time_zone: +08:00
    encoding: gb18030
    listen: 0.0.0.0:6514
    # 允许发送日志的地址和网段。凡有 `listen` 的接入都可以设置。省略则任何能访问该端口的人都可以发送。
    allow: [10.101.0.0/16, 10.20.0.5]
    # udp、tcp（自动识别按换行或按长度分帧）或 relp（本节点停止时不丢日志）。
    protocol: tcp
    # 要求发送方使用 TLS。服务端证书由本站点提供。
    tls: true
    # PEM 文件：发送方须持有其中某个 CA 签发的证书。省略则不限发送方。
    clients: /etc/fengsui/senders.pem

  # 通过 HTTP 发送的日志：Filebeat、Fluent Bit、Vector、rsyslog 的 omelasticsearch，Loki、OpenTelemetry 和 Splunk 的发送端，以及 JSON 行。
  - type: http
    listen: 0.0.0.0:9200
    tls: true
    clients: /etc/fengsui/senders.pem
    # 允许发送的令牌，每行一个令牌，后跟名称。省略时，能访问该地址的都可以发送。
    tokens_file: /etc/fengsui/tokens

  # 持续增长的日志文件。文件可以轮转（改名，或复制后清空）或用 gzip 压缩，每行只读取一次。
  - type: file
    paths: [/var/log/*.log, /var/log/nginx/*.log*]
    exclude: ["*.tmp"]
    # 添加接入时已存在的文件从何处读起：beginning（开头）或 end（末尾）。
    start: beginning
    # 多行日志中匹配首行的正则表达式。省略则每行为一条日志。
    first_line: '^\d{4}-'
    # 检查新内容的间隔。
    every: 1s

  # 通过 journalctl 读取 systemd 日志。
  - type: journald
    # 省略则读取本机日志。
    directory: /var/log/journal
    # 要读取的服务。省略则读取全部。
    units: [sshd.service]
    # beginning 或 end，含义同上。
    start: beginning

  # 其他设备的告警和流量：Suricata 的 EVE 文件，或 Zeek 的日志（制表符分隔或 JSON）。配置项与 file 相同。
  - type: suricata
    paths: [/var/log/suricata/eve.json]
    exclude: []
    start: end
    first_line: ^
    every: 1s
  - type: zeek
    paths: [/opt/zeek/logs/current/*.log]
    exclude: [stats.log]
    start: end
    first_line: ^
    every: 1s

  # 交换机、路由器和防火墙的流记录：NetFlow 5 和 9、IPFIX、sFlow。
  - type: netflow
    listen: 0.0.0.0:2055

  # SNMP Trap 和设备轮询（版本 1、2c、3）。
  - type: snmptrap
    listen: 0.0.0.0:162
    # 每行为 `community TEXT` 或 `user NAME SHA256 PASSPHRASE AES PASSPHRASE`。省略则接受任意团体名，且不支持版本 3。
    secrets_file: /etc/fengsui/snmp
  - type: snmp
    targets: [10.20.0.1:161]
    # 要读取的子树。默认为设备标识、接口、存储和处理器。
    objects: [1.3.6.1.2.1.1, 1.3.6.1.2.1.2.2]
    every: 5m
    secrets_file: /etc/fengsui/snmp

  # Kafka 主题。同一站点的节点使用相同的消费组时，会分担消费。
  - type: kafka
    brokers: [10.20.0.30:9092]
    topics: [audit]
    group: fengsui
    start: beginning
    tls: true
    user: fengsui
    password_file: /etc/fengsui/kafka
    # plain、scram-sha-256 或 scram-sha-512。
    login: scram-sha-512

  # 数据库表中的新增行：PostgreSQL、MySQL、MariaDB、SQL Server（sqlserver）或 SQLite（address 填写文件名）。
  # driver 为 odbc（需要编译标签 odbc）时，address 填写 odbc.ini 中的数据源名称，数据库和 TLS 在该文件中设置。
  # 表名和列名区分大小写，time_zone 须与数据源返回时间所用的时区一致。
  - type: sql
    driver: postgresql
    address: 10.20.0.31:5432
    database: audit
    user: reader
    password_file: /etc/fengsui/audit
    tls: true
    table: public.trail
    # 逐行递增的数字列或时间列。
    column: id
    every: 10s
    # 一行取得 column 的值之后，最迟可在多久以内提交。
    late: 1m
    # 新行之后最多可以排有多少行。0 表示 100,000 行；时间列和不递增的文本列为 1,000,000 行。
    late_rows: 0

  # 通过 SSH 读取其他机器上的文件。其余配置项与 file 相同。
  - type: sftp
    address: 10.20.0.32:22
    user: logs
    # 口令和私钥二选一。
    # password_file: /etc/fengsui/sftp
    key_file: /etc/fengsui/id_ed25519
    # 服务器的公钥，格式同 ssh-keyscan 的输出。
    known_hosts: /etc/fengsui/known_hosts
    # 用于老旧服务器：同时提供较弱的密钥交换算法和 CBC 加密算法。
    legacy_algorithms: false
    paths: [/var/log/*.log]
    exclude: []
    start: beginning
    first_line: ^
    every: 1m
    failover: false

  # Windows 共享目录中的文件。
  - type: smb
    address: 10.20.0.33:139
    # 使用 445 端口时省略。
    netbios_name: WEB01
    share: logs
    user: OFFICE\logs
    password_file: /etc/fengsui/smb
    paths: [W3SVC1/*.log]
    exclude: []
    start: beginning
    first_line: ^
    every: 1m

  # Windows 主机自带的事件转发，主机上无需安装软件。
  - type: wef
    listen: 0.0.0.0:5986
    # 为主机签发证书的 CA。
    clients: /etc/fengsui/windows-ca.pem
    channels:
      - Security
      - System
      - Application
      - Microsoft-Windows-Sysmon/Operational
      - Microsoft-Windows-PowerShell/Operational
      - Windows PowerShell
      - Microsoft-Windows-Windows Defender/Operational
      - OpenSSH/Operational
      - PowerShellCore/Operational
      - Microsoft-Windows-WMI-Activity/Operational
      - Microsoft-Windows-TaskScheduler/Operational
      - Microsoft-Windows-Bits-Client/Operational
      - Microsoft-Windows-Windows Firewall With Advanced Security/Firewall
      - Microsoft-Windows-TerminalServices-LocalSessionManager/Operational
      - Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational
      - Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational
      - Microsoft-Windows-Application-Experience/Program-Compatibility-Assistant
      - Microsoft-Windows-PrintService/Admin
      - Microsoft-Windows-PrintService/Operational
      - Microsoft-Windows-Application-Experience/Program-Telemetry
      - Microsoft-Windows-Security-Mitigations/UserMode
      - Directory Service
      - DNS Server
      - Microsoft-Windows-DNSServer/Audit
      - Microsoft-IIS-Configuration/Operational
      - MSExchange Management

  # 域内主机可改用 Kerberos。keytab 是收集器的密钥文件。
  - type: wef
    name: domain
    listen: 0.0.0.0:5985
    keytab: /etc/fengsui/wef.keytab

  # 以代理方式运行本程序的主机（见 fengsui help agent）。它们连接 listen 指定的端口。
  - type: agent
    # 每行一个令牌，后跟主机名。已注册的主机（见 fengsui help host invite）不需要令牌。
    tokens_file: /etc/fengsui/agents

# 流量中传输的文件。
files:
  # 对每个文件计算的摘要：md5、sha1、sha256、sm3。其他摘要类型的威胁指标不会命中。[] 表示不计算。
  digests: [md5, sha1, sha256, sm3]
  # 规则检测文件开头的多少字节。0 表示 100 KiB。
  keep: 0
  # 规则要求留存（filestore）的完整文件的存放目录。省略则不留存。
  store: /var/lib/fengsui/files
  # 该目录的容量，超出时先删除最早的文件。0 表示 2 GiB、100000 个文件。
  store_bytes: 0
  store_files: 0
  # 文件自最后一次出现起的保存天数。0 表示空间够用就一直保存。本文件中的保存期限优先于 `fengsui store retention`。
  store_days: 0
  # 同时留存并分析流量和邮件中的程序、文档和压缩包。分析时最多占用一个核和 500 MB 内存。
  judge: false

assets:
  # 发现的资产自最后一次出现起的保存天数，至少 7 天。已登记的资产不会删除。
  days: 90

vulnerabilities:
  # 漏洞修复后的保存天数，至少 7 天。未修复的漏洞不会删除。
  days: 90

websites:
  # 允许监测和分析本机上的网站。仅供试用：开启后，有研判权限的用户可以读取回环地址上的服务。
  loopback: false

# 每条告警对应的原始报文，文件名为 <告警编号>.pcapng。回放产生的告警也包括在内。
evidence:
  # 存放目录。省略则存放在数据目录中，可在控制台或用 `fengsui capture evidence off` 停止留存。
  dir: /var/lib/fengsui/evidence
  # 该目录的容量。0 表示所在卷的 5%（1 至 4 GiB），文件数不限。
  bytes: 0
  files: 0
  # 报文的保存天数；安全事件和未关闭的告警组所需的报文除外。0 表示空间够用就一直保存。
  days: 0
  # 每个工作协程为此在内存中缓存的近期报文。0 表示 32 MiB。
  ring: 0
  # 留存告警前后多长时间的报文。0 表示之前 60 秒、之后 30 秒。
  before: 0s
  after: 0s
  # 单条告警的报文总量。0 表示 1 MiB。
  cut: 0

# 与其他业务共用主机时的资源上限。0 表示不限制。LD/T 的要求是 upward: 10，且内存不超过 5%（见 limits.memory）。
# 超过 cpu 或 memory 的上限时，按固定顺序缩减检测并计数（见 docs/zh/capture.md）。
governor:
  # 占全部处理器的百分比，以及节点全部进程占本机内存（或 cgroup 限额）的百分比。
  cpu: 0
  memory: 0
  # 上行链路的带宽（Mbit/s），以及上报可以占用的百分比。
  link: 0
  upward: 0

# 本节点如何执行下发的封禁名单。
enforce:
  # 不填：以初始设置或 `fengsui enforce method` 的选择为准。填写后，本节点以此处为准。
  # off：不改动本机防火墙。nftables：把封禁名单转换为丢弃规则（需要 CAP_NET_ADMIN）。
  mode: nftables
  # host：节点启动时所在的网络命名空间。private：新建的空命名空间，用于演练。
  namespace: host

# Web 控制台，使用 TLS 1.3 或 TLCP。省略则本节点不提供控制台。创建第一个账号：fengsui user add NAME --role system
console:
  listen: 127.0.0.1:8443
  # 允许连接的地址和网段。留空则不限制。
  clients: [127.0.0.0/8, 10.101.0.0/16]
  # 除本机的主机名和地址外，还要写入证书的主机名和地址。浏览器导入本站点的根证书后即信任该证书。
  # 导出根证书：fengsui site root；TLCP 使用 fengsui site root --sm2
  names: [soc.example.gov.cn]
  # 改用本单位自己的证书：PEM 文件，或一个 .p12、.pfx 文件。文件变化后自动重新读取。
  # certificate: /etc/fengsui/soc.pem
  # key: /etc/fengsui/soc.key
  # 本单位用于 TLCP 的 SM2 签名证书和加密证书，PEM 格式。
  # tlcp_signing_certificate: /etc/fengsui/sign.pem
  # tlcp_signing_key: /etc/fengsui/sign.key
  # tlcp_encryption_certificate: /etc/fengsui/enc.pem
  # tlcp_encryption_key: /etc/fengsui/enc.key
  # TLCP 会向客户端请求证书，且不限定 CA。GmSSL 等客户端要求指明 CA，或要求不请求证书。
  # tlcp_client_authorities: /etc/fengsui/authorities.pem
  # tlcp_skip_client_certificates: true
  # PKCS#12 文件和 SM2 私钥的口令（如有）。
  # passphrase_file: /etc/fengsui/soc.pass
  # 每个账号每秒的请求数；未登录的地址为其十分之一。0 表示 500。
  rate: 0
  # 控制台用户可以写入备份和导出文件、读取回放文件的目录。省略则不允许。
  directories: [/var/backups/fengsui]
  # 在控制台中创建的日志接入可以读取的目录。数据目录始终不允许读取。
  log_directories: [/var/log]
  # 使用明文 HTTP，仅限回环地址。适用于本机反向代理或初次试用。
  plain: false

# 通过 HTTP 提供 Prometheus 监控指标（/metrics）和健康检查（/healthz）。留空或省略则不提供。
metrics:
  listen: 127.0.0.1:9440
  # 改用 HTTPS，证书与控制台相同。Prometheus 的 ca_file 所需的根证书由 `fengsui site root` 输出。
  tls: false

# 记录在站点历史中的保存天数（预警、事件和工单保存三年）及可用的磁盘空间。
# 空间用满时先删除紧急程度最低的记录，删除操作会留痕。0 表示磁盘卷的 70 %。
history:
  days: 365
  quota: 0

# 定时备份：按此间隔执行，站点密钥更换后也会执行，每次都进行试恢复。未设置目录时，站点把备份交给上级保存，上级无法解密；没有上级时保存在本机。
backup:
  every: 24h
  # dir: /var/backups/fengsui
  parent: true
  # 本节点为每个下级的备份提供的磁盘空间。不设此项时均分卷容量的一半，至少 10GiB。
  quota: 10GiB
  # 每次定时备份之后复制哪些事件：all（日志、流量事件、留存的报文和文件）、logs 或 none。
  events: all
  # 备份目录与数据或操作系统位于同一个卷时，是否仍然复制事件。
  shared_disk: false

# 受信任的升级包签名密钥，填写 `fengsui bundle key` 输出的指纹。未设置时只能通过软件包升级。
upgrade:
  keys: []

# 事件的存储位置和保存天数，分为三类：流、事务和文件，日志，告警。法律要求至少保存 184 天。
# 未设置 url 时各节点自行存储，设置后由 VictoriaLogs 集群存储。
store:
  # 没有日志接入的低配机器可以不存储事件，其记录库中仍有全部告警。
  off: false
  # url: http://10.20.0.30:9428
  nodes: []
  # 另一组存储节点，保存全部事件的第二份副本。
  mirror_nodes: []
  # key_file: store.key
  events: 184
  logs: 184
  alerts: 366
  # 本节点用于事件的磁盘空间。用量达到 80 % 时告警；未满上述天数的数据不会被删除。0 表示整个磁盘卷。
  quota: 0
  # 多节点站点中，日志写入第二个节点的磁盘后才会确认。超过此时间仍未写入时，节点以单副本继续运行，健康状态降级，之后再补齐副本。
  copy_wait: 5s
  # true 可节省副本占用的磁盘，但本节点的磁盘损坏时，其日志会丢失。
  copy_off: false
  # 已永久移除、由本节点从副本接管其日志的节点。只在一个节点上设置。
  adopt: []
  # 存储前需要加密的内容，原始日志中的相应部分也会加密。加密后可按完整值检索，有权限的用户填写理由后可以查看。
  # 还可以加上 account（登录名）。[] 表示不加密。
  seal: [credential, person, excerpt, phone, identity, card, email]

# 节点自身的运行日志，输出到标准错误。其中不含告警、攻击者地址、密钥和令牌。
log:
  level: info
  format: text

# 各项上限，0 表示默认值。超出上限的部分计入监控指标。
limits:
  # 检测报文的工作协程数。0 表示按处理器核数确定。
  workers: 0
  # 节点按此内存分配各表的默认上限，至少 360MiB。0：取机器或 cgroup 的内存。
  # 此值低于本机内存时，探针的全部进程合计不超过此值。
  memory: 0
  # 流量检测所用的内存，至少 16MiB。0 表示按本机内存确定。
  traffic_memory: 0
  # 等待提交的告警数。
  alert_queue: 0
  # 多数节点不可用时，用于暂存告警的磁盘空间。
  spool: 0
  # 磁盘剩余空间低于此值时，记录库不再接受新内容。另预留此值一半的空间。
  free_disk: 0
  # Raft 日志所用的磁盘空间，不含两份快照，至少 24MiB。数值越小，写快照越频繁。
  raft_log: 0
  # 等待写入事件存储的流、事务、文件和日志所用的磁盘空间，至少 256MiB。
  events: 0
  # 本站点观测数据所用的磁盘空间。此项及以下各项为 0 时取默认值；默认值和超限的后果见 docs/reference/limits.zh-CN.md。
  observations: 0
  # 全部下级站点的观测数据所用的磁盘空间。
  observations_below: 0
  # 发现的主机数。
  machines: 0
  # 记有首次和最近通信时间的外部地址数。
  external_addresses: 0
  # 记有首次出现时间的内部地址数。
  first_seen: 0
  # 场景计数的地址、账号和名称数。
  scenario_keys: 0
  # 每条 Sigma 关联规则的分组数。
  sigma_groups: 0
  # 特征规则的阈值、速率过滤和主机标志位数（分别计）。
  rule_counters: 0
  # 业务系统的账号和客户端数。
  business_actors: 0
  # 内存中最近七天的告警分组数。
  alert_groups: 0
  # 全部工作协程中未结束的流数。
  flows: 0
  # 来自其他节点的大文件缓存所用的磁盘空间，至少 1GiB。
  blob_cache: 0
  # 威胁情报所用的内存，最多 800MiB。
  intel_memory: 0
  # 本站点的 API 接口数。有弱点或含敏感数据的接口最多可列到此值的两倍。
  api_endpoints: 0
  # 每个流量来源中正在合并重复的告警数。
  folded_alerts: 0
  # 一个日志输入分别统计的发送方数。
  input_senders: 0
  # 一小时内从流量中发现的漏洞数。
  traffic_vulnerabilities: 0
  # 等待保存的主机发现记录数，外部地址另有同样数量。
  pending_sightings: 0
  # 仅凭 UDP 发现的主机数。
  udp_only_machines: 0
  # 每个工作协程中等待响应的 Web 攻击数。
  pending_web_attacks: 0
  # 等待后续行的多行日志数。
  multiline_logs: 0
  # 告警激增后一次分组的告警数。
  triage_backlog: 0
  # 统计一份报告所用的内存。
  report_memory: 0
  # 主机的进程数；登录会话数为其三分之一。
  processes: 0
  # 信标检测记住的服务器和 TLS 客户端数。
  beacon_servers: 0
  # 用于试运行规则的近期报文所用的内存。
  traffic_sample: 0
  # 各单位告警列表所用的内存。
  unit_alerts: 0

# 除上级之外，还向哪些系统转发告警和事件。目标暂时无法接收的内容会排队，只有告警的排队不设上限。
# 一个目标只在站点的一个节点上设置，即可收到本站点及全部下级的告警。省略则不转发。
share:
  # 基于 TCP 的 RFC 5424，每条消息前带长度。
  - type: syslog
    name: soc
    to: 10.20.0.9:6514
    tls: true
    # 可为目标签发证书的 CA，PEM 文件。省略则使用系统信任的 CA。
    authorities: /etc/fengsui/soc.pem
    # alerts（告警）、third-party（其他厂商设备的告警）、logs（日志）、events（流、事务、文件）。后三类仅限本节点收到的数据。
    what: [alerts, third-party]
    # 只转发匹配此查询的内容。
    filter: event.severity:>=高危
    # json（ECS 字段名）或 cef。
    format: cef
    # 不得离开本站点的字段，以及脱敏后只保留首字符的字段。对原始日志同样生效。
    hide: [http.request.body.content]
    mask: [user.name]
  # 以 POST 发送 JSON 行，响应不是 2xx 或其内容表示拒收时重试。
  - type: webhook
    to: https://soc.example.gov.cn/events
    token_file: /etc/fengsui/soc.token
    # 只在成功的应答中出现的文本。省略则按常见的拒收格式判断。
    expect: '"code":0'
  - type: kafka
    brokers: [10.20.0.21:9092, 10.20.0.22:9092]
    topic: security-events
    what: [logs]

# 本站点网络的区域。每条流会标注两端的区域，以及是穿越边界（南北向）还是在内部（东西向）。省略则不划分区域。
# 类型有 boundary、management、in-vpc、inter-vpc。按最长前缀匹配；同时含网段和标签的区域，只对带有其中某个标签的报文生效。
zones:
  - name: office
    kind: in-vpc
    members: [10.20.0.0/16]
  - name: tenant-7
    kind: in-vpc
    members: ["vni:7007", 172.16.0.0/12]
  - name: admin
    kind: management
    members: ["vlan:99", 192.168.99.0/24]
