import type { Words } from '..'

// Texts for the initial Setup page and for the collection settings (capture interfaces, log inputs, evidence) that it
// shares with the Sensors page.
export default {
  setup: {
    title: ['初始设置', 'Setup'],
    badge: ['初始设置 {done}/{all}', 'Setup {done}/{all}'],
    progress: [
      '已完成 {done} 项，共 {all} 项。各项保存后立即生效，无需重启。',
      '{done} of {all} done. Changes take effect immediately, without a restart.',
    ],
    complete: ['已全部完成。以后可在“系统”中修改。', 'All done. You can change these settings later under System.'],
    alerts: ['查看告警', 'View alerts'],
    skip: ['暂不需要，跳过', 'Skip for now'],
    unskip: ['取消跳过', 'Undo skip'],
    state: {
      open: ['待完成', 'to do'],
      done: ['已完成', 'done'],
      skipped: ['已跳过', 'skipped'],
    },
    account: {
      title: ['账号', 'Accounts'],
      help: [
        '需要有人管理系统、下发策略、处置告警。只有一名安全员时，一个账号即可。',
        'Someone needs to manage the system, issue policies and handle alerts. If you have only one security officer, one account is enough.',
      ],
      combined_roles: [
        '一个账号兼任系统管理员和安全管理员，不符合等保的三员分立要求。人员到位后请分设账号。',
        'One account is both system and security administrator, which does not meet the MLPS separation of duties. Create separate accounts once you have the staff.',
      ],
      compliance: ['查看合规影响', 'View compliance impact'],
      no_security: [
        '暂无安全管理员，无人能下发策略。请在节点上执行：',
        'There is no security administrator, so no one can issue policies. On the node, run:',
      ],
      no_triage: [
        '暂无值班员或分析员，无人能处置告警。',
        'No one can handle alerts yet. Add a duty officer or an analyst.',
      ],
      add: ['新增用户', 'Add a user'],
      password: ['{name} 的初始口令，只显示这一次', 'Initial password for {name}, shown only once'],
    },
    community_rules: {
      title: ['社区规则', 'Community rules'],
      help: [
        'SigmaHQ 的高危和严重级别日志规则可发现内置检测未覆盖的少见手法，并自动下发到各下级站点。仅凭这些规则不会判定主机失陷。',
        "SigmaHQ's high and critical log rules find rare techniques that built-in detection misses, and go to all sites below. They never mark a host as compromised by themselves.",
      ],
      none: ['尚未从该更新源获取规则。', 'No rules have been taken from this source.'],
      online: ['在线订阅', 'Subscribe online'],
      package: ['使用离线包', 'Use an offline package'],
      settings: ['镜像与代理设置', 'Mirror and proxy settings'],
      pack: [
        '在可访问互联网的电脑上执行以下命令，然后在下方添加输出的密钥指纹，并上传生成的文件：',
        'Run these on a machine with Internet access. Then add the printed fingerprint below, and upload the file:',
      ],
      no_right: [
        '需要签发策略的权限。请安全管理员在“规则更新”中启用“SigmaHQ 核心规则”。',
        'This needs the right to issue policies. Ask a security administrator to enable “SigmaHQ core rules” under Rule updates.',
      ],
    },
    home_networks: {
      title: ['内网网段', 'Home networks'],
      help: [
        '本单位要保护的地址，检测规则据此区分内外。政务外网中其他单位也使用私有地址，请尽量只填本单位的网段。',
        'The addresses you want to protect. Rules use them to tell internal from external traffic. Other units on the government network also use private addresses, so list only your own.',
      ],
    },
    interface: {
      title: ['采集网卡', 'Capture interface'],
      help: [
        '选择接入交换机镜像口的网卡。只想监测本机时，选择本机的业务网卡。',
        "Choose the interface connected to the switch's mirror port. To monitor only this machine, choose the interface that carries its traffic.",
      ],
    },
    inputs: {
      title: ['日志接入', 'Log inputs'],
      help: [
        '接收防火墙、服务器和应用的日志。多数设备使用 Syslog。',
        'Receive logs from firewalls, servers and applications. Most devices use syslog.',
      ],
    },
    evidence: {
      title: ['证据留存', 'Evidence'],
      help: [
        '加密保存每条告警前后的原始报文，供研判和取证。默认最多占用 4 GB，满后先删除低级别的。',
        'Store the packets around each alert, encrypted, for triage and forensics. The default limit is 4 GB; when it is reached, low-severity evidence is deleted first.',
      ],
    },
    blocking: {
      title: ['封禁方式', 'Blocking'],
      help: [
        '点击“封禁”后由谁拦截流量。接在镜像口上的节点只能看到流量的副本，拦不住其他主机之间的通信，须由防火墙或交换机封禁。',
        "What stops the traffic when you block an address. A node on a mirror port sees only a copy, and cannot stop other hosts' traffic: that takes a firewall or switch.",
      ],
    },
    notification: {
      title: ['告警通知', 'Notifications'],
      help: [
        '高危告警通过短信、邮件或群机器人通知值班人员。',
        'Notify on-duty staff of high and critical alerts by SMS, email or chat bot.',
      ],
      no_channel: ['暂无通知通道。', 'No notification channels yet.'],
      channels: ['通知通道：{names}', 'Channels: {names}'],
      add: ['新增通道', 'Add a channel'],
      test: ['发送测试', 'Send a test'],
      no_roster: ['暂无值班人员。', 'Nobody is on duty yet.'],
      no_roster_ask_others: [
        '暂无值班人员，请值班员或分析员登录后排班。',
        'Nobody is on duty yet. Ask a duty officer or an analyst to set up the roster.',
      ],
      roster_ready: ['已排班。', 'The roster is set up.'],
      roster_link: ['值班表', 'Roster'],
      notify_me: ['由我接收告警', 'Notify me'],
      notify_me_help: [
        '把你加入通讯录，并排为全天值班。以后可在值班表中调整。',
        'Adds you to the directory and puts you on duty around the clock. You can change the roster later.',
      ],
      all_day: ['全天', 'All day'],
      field: {
        name: ['姓名', 'Name'],
        phone: ['手机号', 'Mobile number'],
        mail: ['邮箱', 'Email'],
      },
    },
  },
  collection: {
    node_note: ['节点 {node}，保存后立即生效', 'node {node}; changes take effect immediately'],
    from_file: ['来自配置文件', 'from the configuration file'],
    from_policy: ['来自上级策略', 'from a site above'],
    from_file_help: [
      '由运维人员在节点的配置文件中修改。',
      "An operator can change this in the node's configuration file.",
    ],
    // `sources` (capture interfaces) and `inputs` have the same keys; `remove_then` is the effect of removing one.
    sources: {
      title: ['采集网卡', 'Capture interfaces'],
      add: ['新增网卡', 'Add an interface'],
      count: ['{n} 个包', '{n} packets'],
      newest: ['最新报文', 'Latest packets'],
      nothing: [
        '尚未收到报文。请检查网线和交换机的镜像配置。',
        "No packets received yet. Check the cable and the switch's port mirroring.",
      ],
      remove_then: ['立即停止检测这块网卡上的流量', 'Traffic on this interface will no longer be inspected'],
    },
    inputs: {
      title: ['日志接入', 'Log inputs'],
      add: ['新增日志接入', 'Add a log input'],
      count: ['{n} 条', '{n} lines'],
      newest: ['最新日志', 'Latest logs'],
      nothing: [
        '尚未收到日志。请检查发送方的配置和中间的防火墙。',
        "No logs received yet. Check the sender's configuration and any firewalls in between.",
      ],
      remove_then: ['立即停止接收这一路日志', 'Logs from this input will no longer be received'],
    },
    home: {
      title: ['内网网段', 'Home networks'],
      note: ['要保护的地址、网段或地址范围', 'the addresses, networks or ranges to protect'],
    },
    evidence: {
      title: ['证据留存', 'Evidence'],
      note: ['加密保存每条告警前后的原始报文', 'the packets around each alert, encrypted'],
      on: ['留存报文', 'Store packets'],
      off: ['不留存', 'Do not store'],
      usage: ['已用 {used}，上限 {most}，最早 {oldest}', '{used} of {most} used, oldest {oldest}'],
      not_kept: ['{n} 条告警的报文未能留存', 'Alerts whose packets could not be stored: {n}'],
      evicted: [
        '存储已满，已删除未办结告警组或事件的 {n} 个文件',
        'Storage is full. Files deleted from open alert groups or incidents: {n}',
      ],
    },
    state: {
      starting: ['启动中', 'starting'],
      running: ['采集中', 'running'],
      waiting: ['等待中', 'waiting'],
      standby: ['备用', 'standby'],
      retrying: ['打开失败，重试中', 'failed, retrying'],
      failed: ['打开失败', 'failed'],
      stopped: ['已停止', 'stopped'],
      done: ['已完成', 'done'],
      unused: ['未启用', 'not enabled'],
    },
    interface_help: [
      '镜像口通常没有地址，且每秒收包数较大。',
      'A mirror port usually has no address and a high packet rate.',
    ],
    column: {
      interface: ['网卡', 'Interface'],
      addresses: ['地址', 'Addresses'],
      state: ['状态', 'State'],
      rate: ['每秒收包', 'Packets/s'],
    },
    no_address: ['无地址', 'none'],
    // The status of a network interface.
    link: {
      up: ['已连接', 'connected'],
      no_link: ['未插网线', 'no link'],
      down: ['未启用', 'down'],
      loopback: ['本机回环', 'loopback'],
      taken: ['已在采集', 'already capturing'],
    },
    start_capturing: ['开始采集', 'Start capturing'],
    start_receiving: ['开始接收', 'Start receiving'],
    capturing: ['正在采集 {name}', 'Capturing on {name}'],
    receiving: ['{name} 已开始接收', '{name} is receiving'],
    remove: ['删除 {name}', 'Remove {name}'],
    remove_keeps_data: ['已有的告警和记录保留', 'Existing alerts and records are kept'],
    permission_required: [
      '查看内容需要告警查看权限（安全管理员、值班员或分析员）。',
      'Viewing the content requires permission to read alerts.',
    ],
    field: {
      name: ['名称（选填）', 'Name (optional)'],
      filter: ['过滤条件（tcpdump 语法，选填）', 'Filter (tcpdump syntax, optional)'],
      promiscuous: ['混杂模式（镜像口必须开启）', 'Promiscuous mode (required for a mirror port)'],
      type: ['接入方式', 'Type'],
      listen: ['监听地址和端口', 'Listen address and port'],
      protocol: ['协议', 'Protocol'],
      start: ['已有内容', 'Existing content'],
      unit: ['所属单位（选填）', 'Owning unit (optional)'],
      paths: [
        '文件路径，每行一个，可用 * 通配。须位于 {directories} 之下',
        'File paths, one per line; * is a wildcard. Must be under {directories}',
      ],
      units: ['服务名，每行一个；不填为全部', 'Service names, one per line; leave empty for all'],
      tls: ['要求 TLS 加密', 'Require TLS'],
      clients: ['签发各主机证书的 CA 证书（PEM）', 'CA certificate that issues the host certificates (PEM)'],
      secrets_file: [
        '团体名，每行写 community 团体名；留空则接受任意团体名',
        'Communities, one “community NAME” per line; leave empty to accept any',
      ],
    },
    start_at: {
      end: ['跳过，只读新增的', 'Skip; read only new lines'],
      beginning: ['从头读取', 'Read from the beginning'],
    },
    type: {
      syslog: [
        '在设备上把日志服务器设为本节点的地址和这里的端口。',
        "On the device, set the log server to this node's address and this port.",
      ],
      file: ['持续读取本节点机器上的日志文件。', "Tails log files on this node's machine."],
      http: [
        '接收 Filebeat、Fluent Bit、Vector、OpenTelemetry 等推送的日志。',
        'Receives logs pushed by Filebeat, Fluent Bit, Vector, OpenTelemetry and others.',
      ],
      netflow: [
        '接收交换机、路由器发来的 NetFlow、IPFIX 和 sFlow。',
        'Receives NetFlow, IPFIX and sFlow from switches and routers.',
      ],
      snmptrap: ['接收设备发来的 SNMP Trap。', 'Receives SNMP traps from devices.'],
      journald: ['读取本节点机器的 systemd 日志。', "Reads the systemd journal on this node's machine."],
      agent: [
        '接收已登记主机上的代理发来的日志和进程、连接记录。',
        'Receives logs, processes and connections from agents on enrolled hosts.',
      ],
      wef: [
        '接收 Windows 事件转发，主机上无需安装软件。域内主机可用 Kerberos 代替证书，这种接入请在节点上用 fengsui input add 添加。',
        'Receives Windows Event Forwarding; no software is needed on the hosts. In a domain, Kerberos can replace certificates: add such an input on the node with fengsui input add.',
      ],
      suricata: ['读取 Suricata 的 EVE 文件。', 'Reads Suricata EVE files.'],
      zeek: ['读取 Zeek 的日志文件。', 'Reads Zeek log files.'],
    },
    bundle: {
      title: ['Windows 接入包', 'Windows bundle'],
      download: ['下载', 'Download'],
      wef: [
        '包含开启审核并配置事件转发的脚本，可通过组策略下发。',
        'Contains a script that switches on auditing and event forwarding. A group policy can run it.',
      ],
      winlogbeat: [
        '包含开启审核的脚本，以及 Winlogbeat 的完整配置。',
        'Contains a script that switches on auditing, and the complete configuration of Winlogbeat.',
      ],
      nxlog: [
        '包含开启审核的脚本，以及 NXLog 的完整配置。',
        'Contains a script that switches on auditing, and the complete configuration of NXLog.',
      ],
      address: ['主机访问本节点所用的域名或 IP 地址', 'Name or IP address at which the hosts reach this node'],
      kerberos_name: ['本节点的域名，须与 keytab 一致', "This node's DNS name, as in the keytab"],
      token: ['该接入的令牌，将写入配置', "The input's token, which is written into the configuration"],
      try_first: [
        '接入包未在真实的 Windows 主机上验证过，请先在一台主机上试用。',
        'The bundle was not tried on a real Windows host. Begin with one machine.',
      ],
    },
    token: ['发送方使用的令牌，保存后不再显示', 'Token for senders; not shown again after saving'],
    new_token: ['更换令牌', 'Replace token'],
    unchanged: ['已设置，留空则保持不变', 'Already set; leave empty to keep'],
    other_types: [
      'Kafka、数据库、SFTP 和 SNMP 轮询需要连接凭据，请在节点上用 fengsui input add 添加。',
      'Kafka, databases, SFTP and SNMP polling need credentials. Add them on the node with fengsui input add.',
    ],
    // Why the node rejected a setting, keyed by the names that settings.ts gives to its errors.
    error: {
      no_right: [
        '无法采集 {0}：进程缺少 CAP_NET_RAW 权限。请以 root 或安装包的服务运行，或执行 setcap cap_net_raw,cap_net_admin+ep 程序路径 后重启节点。',
        'Cannot capture on {0}: the process lacks CAP_NET_RAW. Run it as root or as the packaged service, or run setcap cap_net_raw,cap_net_admin+ep PROGRAM and restart the node.',
      ],
      no_interface: ['本机没有网卡 {0}。请重新选择。', 'This machine has no interface {0}. Choose another.'],
      down: [
        '网卡 {0} 未启用。请在节点上执行 ip link set {0} up。',
        'Interface {0} is down. On the node, run: ip link set {0} up',
      ],
      captured: ['网卡 {0} 已在采集。', 'Already capturing on interface {0}.'],
      in_use: [
        '{0} 已被占用。请换一个端口，或停止占用它的程序。',
        '{0} is in use. Choose another port, or stop the program that is using it.',
      ],
      low_port: [
        '无法监听 {0}：1024 以下的端口需要 CAP_NET_BIND_SERVICE 权限。请改用更大的端口，如 5514。',
        'Cannot listen on {0}: ports below 1024 require CAP_NET_BIND_SERVICE. Use a higher port, such as 5514.',
      ],
      foreign: [
        '{0} 不是本机的地址。0.0.0.0 表示本机所有地址。',
        '{0} is not an address of this machine. Use 0.0.0.0 for all addresses.',
      ],
      address: [
        '监听地址“{0}”格式错误，应写成 0.0.0.0:514 的形式。',
        '“{0}” is not a valid listen address. Use the format 0.0.0.0:514.',
      ],
      outside: [
        '{0} 不在允许读取的目录（{1}）中。其他位置的文件请在节点上用 fengsui input add 添加。',
        '{0} is outside the allowed directories ({1}). Add other files on the node with fengsui input add.',
      ],
      relative: ['“{0}”不是绝对路径，应以 / 开头。', '“{0}” is not an absolute path. It must start with /.'],
      no_directory: ['节点所在机器上没有目录 {0}。', "Directory {0} does not exist on the node's machine."],
      directory: [
        '{0} 是目录，请写明其中的文件，如 {0}/*.log。',
        '{0} is a directory. Specify files in it, such as {0}/*.log.',
      ],
      unreadable: [
        '节点无权读取 {0}。请授予读权限，如 setfacl -m u:fengsui:rX {0}。',
        'The node cannot read {0}. Grant read access, for example: setfacl -m u:fengsui:rX {0}',
      ],
      filter: ['过滤条件第 {0} 个字符处有语法错误。', 'The filter has a syntax error at character {0}.'],
      name: ['名称“{0}”已被使用。', 'The name “{0}” is already in use.'],
      agent: ['一个节点只需要一路主机代理接入。', 'A node needs only one input for host agents.'],
      network: [
        '第 {0} 项“{1}”无法识别。请写成 10.20.0.0/16 或 10.20.1.1-10.20.1.99 的形式。',
        'Entry {0}, “{1}”, is invalid. Use the format 10.20.0.0/16 or 10.20.1.1-10.20.1.99.',
      ],
      only_network: [
        '“{0}”无法识别。请写成 10.20.0.0/16 或 10.20.1.1-10.20.1.99 的形式。',
        '“{0}” is invalid. Use the format 10.20.0.0/16 or 10.20.1.1-10.20.1.99.',
      ],
      everything: [
        '“{0}”包含所有地址，将无法区分内外。请只填要保护的网段。',
        '“{0}” covers all addresses. List only the networks to protect.',
      ],
    },
  },
} satisfies Words
