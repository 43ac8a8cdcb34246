# Fengsui (烽燧) node configuration. One file, one node. Every key is shown with its default unless marked "required".
# Unknown keys are refused. FENGSUI_<KEY> overrides a key (FENGSUI_LOG_LEVEL for log.level), a flag overrides both.
# Relative file names are relative to this file. It never holds secrets, only the names of files that hold them.

# Required. GB/T 2260 code of the site this node serves: 440000 a province, 440100 a city, 440106 a county;
# levels below the county add pairs of digits.
site: 440106

# Display name of the site. Default: the code.
name: 天河区

# Required. Name of this node, unique inside the site. By convention n1 to n7.
node: n1

# Required. Data directory: keys, ledger, local socket. Mode 0700, on a local disk, used by one node only.
data: /var/lib/fengsui

# Address for everything between nodes: UDP, and TCP too with listen_tcp. The console and log inputs have ports of their own.
listen: 0.0.0.0:7400

# UDP address other nodes reach this one at. Required when listen is 0.0.0.0 or [::]; otherwise the same as listen.
advertise: 10.20.6.11:7400

# Also accept links over TCP at the address of listen, from peers whose UDP does not get through.
# Default: true on a new or restored node; false on a node upgraded from 0.3.0 or earlier, so that an upgrade opens no port.
listen_tcp: true

# HTTP proxy (CONNECT) through which this node reaches other nodes when UDP and direct TCP fail. Default: none.
link_proxy: http://10.20.0.8:3128

# File whose first line is USER:PASSWORD for that proxy (mode 0600). Leave out if the proxy asks for none.
link_proxy_credentials_file: /etc/fengsui/proxy

# The site above. A province has none. Its addresses are learnt at registration and kept current by the parent.
parent:
  # Addresses to use instead of the announced ones, tried in turn: a relay, or a translated address.
  via: []
  # The same for a parent that this site is moved to or falls back to, each as 440300=10.30.0.11:7400.
  others: []

# Links that are made of files, for a site behind an isolation gateway or without a network. The leader reads and
# writes, so every node of the site needs the same folders.
folders:
  # Files for the parent are written here. With this folder, the site opens no network link to its parent.
  # to_parent: /srv/ferry/up/out
  # The parent's files arrive here. Without this folder the link is one-way.
  # from_parent: /srv/ferry/up/in
  # Files of the sites below arrive here, or in its subfolders.
  # from_children: /srv/ferry/down/in
  # Files for the sites below are written here, into a subfolder for each.
  # to_children: /srv/ferry/down/out
  # How often the folders are read and written.
  every: 10s
  # A link that brings no file for this long counts as offline.
  silence: 10m
  # Written files are removed after this time. 0s leaves that to the gateway.
  keep: 0s
  # Nothing more is written while this much lies in a folder; records wait in the ledger.
  max_bytes: 1GiB

# A probe only monitors, for the site above: one node, no console, no sites below it.
probe: false

# Whether the province may move other cities' counties here, or name this site as their backup parent.
adopt: true

# At a province: whether each county may send urgent data here while its city is down.
direct_routes: true

# Has no effect: unsigned data of other sites is always refused. A file that has this key still starts its node.
accept_unsigned: []

# File whose first line is the passphrase of this node's private key (mode 0600). Leave out for an unencrypted key file.
# Set it before the node is created: a key that exists already stays unencrypted.
passphrase_file: /etc/fengsui/passphrase

# What this node captures. A node without sources serves its site and detects nothing itself. `fengsui node reload` applies changes to sources and home_net.
# Both can be set in the console or by `fengsui capture` instead; values from this file cannot be changed there.
capture:
  # Each source is either a network interface (needs CAP_NET_RAW) or a capture file to replay.
  sources:
    - interface: eth1
      # Name of the source in the log and metrics. Default: the interface, or the file's name.
      name: mirror
      # A tcpdump expression: only matching packets are inspected. Default: everything. Also for files.
      filter: not port 22
      # Rings, and goroutines, that share the traffic of the interface; flows stay together. 0: as limits.workers.
      workers: 0
      # Bytes kept of a frame. 0: all; the kernel merges packets up to 64 KiB and more.
      snaplen: 0
      # Memory shared with the kernel, for each worker; what does not fit is dropped and counted.
      # 0: the workers share a 64th of the memory, and each gets 32 to 256 MiB.
      ring: 0
      # Also capture packets that are not addressed to this machine.
      promiscuous: true
    # A file may be pcap or pcapng, plain or compressed with gzip, zstd or lz4; a directory means the captures in it, in the order of time.
    - pcap: /srv/captures/rehearsal.pcap.gz
      # 1 = at the speed it was captured, 2 = twice as fast, 0 = as fast as possible.
      speed: 1
      # How many times the file is replayed.
      repeat: 1
  # Internal and external networks, for rules.
  home_net: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, "fc00::/7", "fe80::/10"]
  # With any, attacks between private addresses are detected too.
  external_net: any
  # Further variables for rules.
  vars:
    HTTP_PORTS: [80, 8080]
  # true: TCP segments with a wrong checksum are not used. false: checksums are not looked at. auto: as true, except for senders whose checksums are
  # left to the network card (checksum offload).
  checksum_validation: auto
  # true: packets with different VLAN tags belong to different flows. false: tags are ignored. auto: as true, but the two directions may differ.
  vlan_tracking: auto
  # Take the frame's length where the IP header of a TCP segment says 0 (segmentation offload).
  zero_length: true
  # Follow TCP sessions whose SYN/ACK is captured before their SYN,
  synack_first: true
  # of which only one direction is captured,
  async_oneside: true
  # or whose handshake was not captured.
  midstream: true
  # Repeats of the same alert between the same addresses within this time are aggregated into a count.
  fold_window: 1m

# File with more zones (see below), one per line: name, kind, members. Left out: none.
zones_file: /etc/fengsui/zones.txt

# Geolocation of public addresses in logs: lines of first address, last address, country, province, city, operator (CSV, also .gz), as
# derived from ip2region's data. Left out: not known.
places_file: /etc/fengsui/places.csv.gz

# Owners of the site's own addresses, one per line: 10.20.6.11 unit=信息中心 name=oa-web-1 owner=李工. Networks too; the longest prefix counts. Left out: not
# known.
assets_file: /etc/fengsui/assets.txt

# How personal data is masked in answers to sites above, in what is shared with others, and in exports (docs/en/privacy.md). Left out: telephone numbers,
# identity cards, bank cards, mail addresses and names are masked, passwords and excerpts of transfers hidden.
masking_file: /etc/fengsui/masking.txt

# The emergency plan while none is issued: default, cac, j1, j2, l, or the absolute path of a file.
plan: default

# A directory of additional mapping packs (*.yaml), which parse log lines into fields. Left out: none.
packs: /etc/fengsui/packs

# Values of the placeholders in Sigma rules (expand), one per line: Administrators = root, admin*. Left out: none, and rules with placeholders are refused.
sigma_values_file: /etc/fengsui/sigma-values.txt

# Log inputs. `fengsui node reload` applies changes; the console and `fengsui input` add more. Every input may have:
#   name       a unique name. Default: its type.
#   unit       the organization its senders belong to.
#   pack       the mapping pack that parses its lines. Default: detected for each line.
#   time_zone  of timestamps that have none. Default: +08:00.
#   encoding   of its lines: utf-8, gb18030 (gbk), big5, latin1, utf-16. Default: UTF-8 or GB 18030, detected for each sender.
inputs:
  # Syslog, in any dialect. Give UDP and TCP an input each.
  - type: syslog
    name: devices
    unit: 信息中心
    pack: huawei-vrp
    time_zone: +08:00
    encoding: gb18030
    listen: 0.0.0.0:6514
    # The addresses and networks that may send. Every input with `listen` takes this key. Left out: everybody who reaches the port.
    allow: [10.101.0.0/16, 10.20.0.5]
    # udp, tcp (newline or length framing, detected automatically) or relp (nothing is lost when this node stops).
    protocol: tcp
    # Senders must use TLS. The site presents the certificate under tls.
    tls: true
    # PEM file: senders must have a certificate of one of these authorities. Left out: any sender.
    clients: /etc/fengsui/senders.pem

  # Whatever sends logs over HTTP: Filebeat, Fluent Bit, Vector, rsyslog's omelasticsearch, Loki's and OpenTelemetry's senders, Splunk's; JSON lines.
  - type: http
    listen: 0.0.0.0:9200
    tls: true
    clients: /etc/fengsui/senders.pem
    # Who may send: one token per line, followed by a name. Left out: everybody who reaches the address.
    tokens_file: /etc/fengsui/tokens

  # Growing log files. They may be rotated (renamed, or copied and truncated) or compressed with gzip meanwhile: each line is read once.
  - type: file
    paths: [/var/log/*.log, /var/log/nginx/*.log*]
    exclude: ["*.tmp"]
    # beginning or end: where reading starts in files that already exist when the input is added.
    start: beginning
    # For multi-line logs: a regular expression that matches the first line of each. Left out: each line is a log.
    first_line: '^\d{4}-'
    # How often to check for new lines.
    every: 1s

  # The journal of systemd, by journalctl.
  - type: journald
    # Left out: this machine's.
    directory: /var/log/journal
    # Services to read. Left out: all.
    units: [sshd.service]
    # beginning or end, as above.
    start: beginning

  # EVE files of a Suricata elsewhere, and logs of a Zeek, tab separated or JSON: alerts and traffic of other devices. Keys are those of file.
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

  # Flow records of switches, routers and firewalls: NetFlow 5 and 9, IPFIX, sFlow.
  - type: netflow
    listen: 0.0.0.0:2055

  # SNMP traps and polling of devices (versions 1, 2c, 3).
  - type: snmptrap
    listen: 0.0.0.0:162
    # Lines `community TEXT` and `user NAME SHA256 PASSPHRASE AES PASSPHRASE`. Left out: any community, no version 3.
    secrets_file: /etc/fengsui/snmp
  - type: snmp
    targets: [10.20.0.1:161]
    # Subtrees to read. Default: the device's identity, interfaces, storage and processors.
    objects: [1.3.6.1.2.1.1, 1.3.6.1.2.1.2.2]
    every: 5m
    secrets_file: /etc/fengsui/snmp

  # Kafka topics. The nodes of a site share them if they use the same group.
  - type: kafka
    brokers: [10.20.0.30:9092]
    topics: [audit]
    group: fengsui
    start: beginning
    tls: true
    user: fengsui
    password_file: /etc/fengsui/kafka
    # plain, scram-sha-256 or scram-sha-512.
    login: scram-sha-512

  # New rows of a table: PostgreSQL, MySQL, MariaDB, SQL Server (sqlserver) or SQLite (address is its file).
  # With the driver odbc (build tag odbc), address names a data source in odbc.ini, which sets the database and TLS.
  # The table and column are case-sensitive, and time_zone must be the zone in which the source returns times.
  - type: sql
    driver: postgresql
    address: 10.20.0.31:5432
    database: audit
    user: reader
    password_file: /etc/fengsui/audit
    tls: true
    table: public.trail
    # A number or time that grows from row to row.
    column: id
    every: 10s
    # How long after it got its value of column a row may be committed.
    late: 1m
    # How many rows may sort above a new row. 0: 100,000, or 1,000,000 for times and for text that does not grow.
    late_rows: 0

  # Files on another machine, by SSH. Keys besides these are those of file.
  - type: sftp
    address: 10.20.0.32:22
    user: logs
    # One of the two.
    # password_file: /etc/fengsui/sftp
    key_file: /etc/fengsui/id_ed25519
    # The server's key, as ssh-keyscan writes it.
    known_hosts: /etc/fengsui/known_hosts
    # For an old server: also offer weak key exchanges and CBC ciphers.
    legacy_algorithms: false
    paths: [/var/log/*.log]
    exclude: []
    start: beginning
    first_line: ^
    every: 1m
    failover: false

  # Files in a Windows share.
  - type: smb
    address: 10.20.0.33:139
    # Leave it out for port 445.
    netbios_name: WEB01
    share: logs
    user: OFFICE\logs
    password_file: /etc/fengsui/smb
    paths: [W3SVC1/*.log]
    exclude: []
    start: beginning
    first_line: ^
    every: 1m

  # Windows hosts, by their own event forwarding. Nothing is installed there.
  - type: wef
    listen: 0.0.0.0:5986
    # The authorities that issue the hosts' certificates.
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

  # Hosts of a domain can use Kerberos instead. The keytab holds the collector's keys.
  - type: wef
    name: domain
    listen: 0.0.0.0:5985
    keytab: /etc/fengsui/wef.keytab

  # Hosts on which this program runs as an agent (fengsui help agent). They connect to the port under listen.
  - type: agent
    # One token per line, followed by its host's name. Enrolled hosts (fengsui help host invite) need none.
    tokens_file: /etc/fengsui/agents

# Files that are transferred in the traffic.
files:
  # Computed over each: md5, sha1, sha256, sm3. Indicators of other digests match nothing. [] computes none.
  digests: [md5, sha1, sha256, sm3]
  # How many leading bytes of a file the rules inspect. 0: 100 KiB.
  keep: 0
  # Directory for whole files that rules ask to keep (filestore). Left out: none are kept.
  store: /var/lib/fengsui/files
  # Its size, oldest files go first. 0: 2 GiB, 100000 files.
  store_bytes: 0
  store_files: 0
  # Days that a file is kept after it was last seen. 0: while there is room. A period in this file overrides `fengsui store retention`.
  store_days: 0
  # Also keep programs, documents and archives from traffic and mail there, and analyse them: at most one core and 500 MB while a file is read.
  judge: false

assets:
  # Days that a discovered machine is kept after it was last seen, at least 7. Registered machines stay.
  days: 90

vulnerabilities:
  # Days that a vulnerability is kept after it was fixed, at least 7. Open ones stay.
  days: 90

websites:
  # Allow monitoring and analysing websites on this machine. For trials: it lets users who may triage read what listens on loopback.
  loopback: false

# The packets behind each alert: <alert id>.pcapng. The alerts of replays as well.
evidence:
  # Directory. Left out: they are kept in the data directory, until the console or `fengsui capture evidence off` ends that.
  dir: /var/lib/fengsui/evidence
  # Its size. 0: 5 % of the volume, 1 to 4 GiB; any number of files.
  bytes: 0
  files: 0
  # Days that packets are kept, unless an incident or an open alert group needs them. 0: while there is room.
  days: 0
  # Recent packets held in memory for this, for each worker. 0: 32 MiB.
  ring: 0
  # Time kept before and after an alert. 0: 60 s and 30 s.
  before: 0s
  after: 0s
  # Size of one alert's packets. 0: 1 MiB.
  cut: 0

# Resource limits on a host that does other work. 0 is no limit. LD/T asks for upward: 10 there, and 5 % of the memory: see limits.memory.
# Above the cpu or memory limit, inspection is reduced in a fixed order (docs/en/capture.md), and this is counted.
governor:
  # Percent of all processors, and of the machine's memory (or of what the cgroup allows) for all the node's processes.
  cpu: 0
  memory: 0
  # Bandwidth of the link upward in Mbit/s, and the percent of it that uploads may use.
  link: 0
  upward: 0

# How this node enforces the block lists that are issued to it.
enforce:
  # Left out: as chosen in the setup checklist or with `fengsui enforce method`. A value here decides for this node.
  # off: this machine's firewall is left alone. nftables: block lists become drop rules (needs CAP_NET_ADMIN).
  mode: nftables
  # host: the network namespace the node was started in. private: a fresh empty one, for rehearsals.
  namespace: host

# The web console, over TLS 1.3 or TLCP. Left out: no console at this node. Create the first account with: fengsui user add NAME --role system
console:
  listen: 127.0.0.1:8443
  # Addresses and networks that may connect. Empty: all.
  clients: [127.0.0.0/8, 10.101.0.0/16]
  # Host names and addresses that certificates are made for, besides those of this machine. Browsers trust them once the site's root is
  # installed: fengsui site root, and for TLCP fengsui site root --sm2
  names: [soc.example.gov.cn]
  # The unit's own certificate instead, as PEM files or one .p12 or .pfx file. They are read again when they change.
  # certificate: /etc/fengsui/soc.pem
  # key: /etc/fengsui/soc.key
  # The unit's own pair of SM2 certificates for TLCP, as PEM files.
  # tlcp_signing_certificate: /etc/fengsui/sign.pem
  # tlcp_signing_key: /etc/fengsui/sign.key
  # tlcp_encryption_certificate: /etc/fengsui/enc.pem
  # tlcp_encryption_key: /etc/fengsui/enc.key
  # TLCP asks each client for a certificate of any authority. Some clients, such as GmSSL, need the authorities named, or not to be asked.
  # tlcp_client_authorities: /etc/fengsui/authorities.pem
  # tlcp_skip_client_certificates: true
  # The passphrase of the PKCS#12 file and of the SM2 keys, if they have one.
  # passphrase_file: /etc/fengsui/soc.pass
  # Requests per second for one account; an address that has not logged in gets a tenth. 0: 500.
  rate: 0
  # Directories where console users may write backups and exports, and replay captures from. Left out: none.
  directories: [/var/backups/fengsui]
  # Directories where inputs created in the console may read log files. The data directory is never allowed.
  log_directories: [/var/log]
  # Plain HTTP, served on loopback only: for use behind a proxy on this machine, or for a first look.
  plain: false

# Prometheus metrics (/metrics) and health (/healthz) over HTTP. Empty or left out: not served.
metrics:
  listen: 127.0.0.1:9440
  # HTTPS instead, with the console's certificate. `fengsui site root` prints the root for Prometheus's ca_file.
  tls: false

# How long records are kept in the site's history (warnings, incidents and tickets: three years), and the disk they may take. When that
# is full, the least urgent ones are deleted first, and the deletion is recorded. 0: 70 % of the volume.
history:
  days: 365
  quota: 0

# Scheduled backups, each test-restored: at this interval, and when the site's key has changed. Without a directory a site
# sends them to its parent, which cannot decrypt them, or else keeps them on this machine.
backup:
  every: 24h
  # dir: /var/backups/fengsui
  parent: true
  # Disk on this node for the backups of each child. Without this key: an equal share of half the volume, at least 10GiB.
  quota: 10GiB
  # Events that are copied after each of these backups: all (logs, traffic events, kept packets and files), logs or none.
  events: all
  # Whether events are also copied to a directory on the volume of the data or of the system.
  shared_disk: false

# Keys trusted to sign upgrade bundles: fingerprints as `fengsui bundle key` prints them. Without any, the node is upgraded by package only.
upgrade:
  keys: []

# Where events are kept, and for how many days: flows, transactions and files; logs; alerts. The law requires at least 184. Without a url
# each node keeps its own; with one, a VictoriaLogs cluster does.
store:
  # A very small machine without inputs may keep none; its ledger still has every alert.
  off: false
  # url: http://10.20.0.30:9428
  nodes: []
  # Other storage nodes, which keep a second copy of all events.
  mirror_nodes: []
  # key_file: store.key
  events: 184
  logs: 184
  alerts: 366
  # Disk for them on this node. From 80 % on there is an alarm; what is younger than the days above is never deleted. 0: the volume.
  quota: 0
  # In a site of several nodes a log is acknowledged when a second node has it on disk. If none has it after this time, the node goes on with one copy,
  # degrades its health and catches up later.
  copy_wait: 5s
  # true saves the disk for the copies, and this node's logs are lost with its disk.
  copy_off: false
  # Nodes that were removed for good, and whose logs this node takes over from their copies. Set it on one node only.
  adopt: []
  # What is encrypted before it is stored, also inside the raw line. It can be searched by its whole value, and read by authorised users who give a reason.
  # account (login names) can be added. [] encrypts nothing.
  seal: [credential, person, excerpt, phone, identity, card, email]

# The node's own log, on standard error. Alerts, attackers' addresses, keys and tokens are never in it.
log:
  level: info
  format: text

# Upper bounds; 0 selects the default. Whatever exceeds them is counted in the metrics.
limits:
  # Goroutines that inspect packets. 0: by the number of cores.
  workers: 0
  # Memory that the node plans with, at least 360MiB. The defaults of its tables are shares of it. 0: the machine's or the cgroup's.
  # A probe keeps all its processes within it, unless it is the machine's or more.
  memory: 0
  # Memory for the traffic being read, at least 16MiB. 0: by the machine's.
  traffic_memory: 0
  # Alerts waiting to be committed.
  alert_queue: 0
  # Disk for alerts that wait for a quorum.
  spool: 0
  # Free disk below which the ledger accepts nothing new. Half as much is held in reserve.
  free_disk: 0
  # Disk for the Raft log, without its two snapshots. At least 24MiB. With less, snapshots are written more often.
  raft_log: 0
  # Disk for events on their way to the store: flows, transactions, files, lines of logs. At least 256MiB.
  events: 0
  # Disk for this site's observations. Here and below, 0 is the default; docs/reference/limits.md gives it, and what is lost at each limit.
  observations: 0
  # Disk for the observations of all sites below.
  observations_below: 0
  # Discovered machines.
  machines: 0
  # External addresses with their first and last contact.
  external_addresses: 0
  # Internal addresses with the time they were first seen.
  first_seen: 0
  # Addresses, accounts and names that scenarios count.
  scenario_keys: 0
  # Groups of each Sigma correlation.
  sigma_groups: 0
  # Thresholds, rate filters and host bits of signatures, each.
  rule_counters: 0
  # Accounts and clients of business systems.
  business_actors: 0
  # Alert groups of the last seven days in memory.
  alert_groups: 0
  # Open flows of all workers together.
  flows: 0
  # Disk for the cache of large files from other nodes, at least 1GiB.
  blob_cache: 0
  # Memory for threat intelligence, at most 800MiB.
  intel_memory: 0
  # API endpoints of the site. Those that are weak or carry sensitive data are listed up to twice as many.
  api_endpoints: 0
  # Alerts whose repeats are being counted, for each source.
  folded_alerts: 0
  # Senders in the statistics of one input.
  input_senders: 0
  # Vulnerabilities seen in traffic in an hour.
  traffic_vulnerabilities: 0
  # Sightings of machines that wait to be stored, and as many external addresses.
  pending_sightings: 0
  # Discovered machines that are known from UDP alone.
  udp_only_machines: 0
  # Web attacks that wait for their response, for each worker.
  pending_web_attacks: 0
  # Log records that wait for their further lines.
  multiline_logs: 0
  # Alerts that are grouped at once after a flood.
  triage_backlog: 0
  # Memory for counting a report.
  report_memory: 0
  # Processes of hosts, and a third as many logon sessions.
  processes: 0
  # Servers and TLS clients that beacon detection knows.
  beacon_servers: 0
  # Memory for recent packets on which rules are tried.
  traffic_sample: 0
  # Memory for the alert lists of units.
  unit_alerts: 0

# Other systems that alerts and events are forwarded to, besides the parent. What a target cannot accept now is queued; only alerts wait without limit. Set a target on one
# node of a site: it gets the alerts of the whole site and of all below it. Left out: none.
share:
  # RFC 5424 over TCP, each message with its length before it.
  - type: syslog
    name: soc
    to: 10.20.0.9:6514
    tls: true
    # PEM file with the authorities that may sign the target's certificate. Left out: the system's.
    authorities: /etc/fengsui/soc.pem
    # alerts, third-party (alerts of other vendors' devices), logs, events (flows, transactions, files). The last three: those that this node receives.
    what: [alerts, third-party]
    # Only what matches this query.
    filter: event.severity:>=高危
    # json (field names of ECS) or cef.
    format: cef
    # Fields that do not leave the site, and fields that are masked to their first character; also in the raw line.
    hide: [http.request.body.content]
    mask: [user.name]
  # JSON lines in a POST; any response other than 2xx is retried, and so is a refusal in the body.
  - type: webhook
    to: https://soc.example.gov.cn/events
    token_file: /etc/fengsui/soc.token
    # Text that only a successful answer contains. Left out: well-known refusals are recognised.
    expect: '"code":0'
  - type: kafka
    brokers: [10.20.0.21:9092, 10.20.0.22:9092]
    topic: security-events
    what: [logs]

# The zones of this site's network. Flows get the zones of both ends, and whether they pass the site's edge (north-south) or stay
# inside (east-west). Left out: no zones. Kinds: boundary, management, in-vpc, inter-vpc. The longest prefix counts; a zone with
# networks and tags claims its networks only in packets that carry one of the tags.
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
