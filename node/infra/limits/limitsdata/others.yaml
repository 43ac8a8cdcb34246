# The limits of a node that are not in ../settable.go. `make generate` writes docs/reference/limits.md from them.
#
#   what           the limited resource, in English (en) and Chinese (zh)
#   key            the configuration key, if there is one
#   default        a count, a size, or words (en, zh) if it is not a single number. Its source names the Go constant that the
#                  number copies, as folder.name, and a test compares the two.
#   metric         the metric that shows the usage
#   files          the files and folders of the data directory that the limit bounds
#   when_reached   the effect of exceeding the limit (en, zh)
#
# In the texts, "health" means the node's health checks, and "the ledger" is the site's replicated state.

# Limits that are set by their own configuration key.
with_own_keys:
- what: {en: free disk that the ledger needs, zh: 记录库所需的磁盘剩余空间}
  key: limits.free_disk
  default: {size: 256 MiB, source: node.diskFailBytes}
  metric: fengsui_disk_free_bytes
  files: [state, cases.db]
  when_reached:
    en: The ledger accepts nothing new, and alerts wait on disk. Nothing is deleted.
    zh: 记录库不再接受新内容，告警在磁盘上等待。不删除任何数据。
- what: {en: "disk for the Raft log, without its two snapshots", zh: Raft 日志所用的磁盘空间，不含两份快照}
  key: limits.raft_log
  default: {size: 192 MiB}
  metric: fengsui_ledger_log_bytes
  files: [raft]
  when_reached:
    en: A snapshot replaces the older two thirds. Nothing is lost; a node that is further behind gets the snapshot.
    zh: 较旧的三分之二由快照代替。不丢失数据；落后更多的节点改为接收快照。
- what: {en: disk for archived records, zh: 归档记录所用的磁盘空间}
  key: history.quota
  default: {en: 70 % of the volume, zh: 卷容量的 70%}
  metric: fengsui_history_bytes
  files: [archive]
  when_reached:
    en: Health warns from 80 %. From 95 % the least urgent records are deleted.
    zh: 用到 80% 时健康检查告警，95% 起删除最不紧要的记录。
- what: {en: disk for the event store, zh: 事件存储所用的磁盘空间}
  key: store.quota
  default: {en: "the volume, less 1 GiB", zh: 卷容量减 1 GiB}
  metric: fengsui_events_waiting
  files: [store]
  when_reached:
    en: Health warns from 80 %. Nothing is deleted early; new events wait in the journal.
    zh: 用到 80% 时健康检查告警。不提前删除数据，新事件暂存在事件缓冲中。
- what: {en: disk for events that wait for the store, zh: 等待写入事件存储的事件所用的磁盘空间}
  key: limits.events
  default: {size: 4 GiB, source: node/storage/eventstore/wal.BytesDefault}
  metric: fengsui_event_journal_bytes
  files: [events]
  when_reached: {en: Senders that can wait do so. Other events are dropped and counted., zh: 能等待的发送方会等待，其余事件被丢弃并计数。}
- what: {en: alerts in memory that wait to be committed, zh: 内存中等待提交的告警}
  key: limits.alert_queue
  default: {count: 8192, source: node/storage/ingest.QueueDefault}
  metric: fengsui_intake_queued
  when_reached:
    en: Alerts that reach neither the ledger nor the disk in time are dropped and counted.
    zh: 来不及提交或写入磁盘的告警被丢弃并计数。
- what: {en: disk for alerts that wait for a quorum, zh: 多数节点不可用时暂存告警的磁盘空间}
  key: limits.spool
  default: {size: 1 GiB, source: node/storage/ingest.SpoolBytesDefault}
  metric: fengsui_intake_spooled
  files: [spool, spool-format1]
  when_reached: {en: Alerts are dropped and counted., zh: 告警被丢弃并计数。}
- what: {en: "memory from which the [budget](#the-memory-budget) is computed", zh: "用于计算[内存预算](#内存预算)的内存"}
  key: limits.memory
  default: {en: "that of the machine or the cgroup, which it cannot exceed", zh: 机器或 cgroup 的内存，不能超过此值}
  when_reached:
    en: Each table stays within its share. A probe also inspects less and refuses jobs, to keep all its processes within it.
    zh: 各表不超过各自的份额。探针还会缩减检测、拒绝任务，使全部进程合计不超过此值。
- what: {en: memory for the traffic being read, zh: 流量检测所用的内存}
  key: limits.traffic_memory
  default:
    en: 1/32 of the memory, 128 MiB to 4 GiB; 64 MiB with up to 1 GiB; at most 1/24 of a probe's limit
    zh: 内存的 1/32，128 MiB 至 4 GiB；内存不超过 1 GiB 时为 64 MiB；不超过探针内存上限的 1/24
  metric: fengsui_traffic_memory_bytes
  when_reached:
    en: The largest flows lose their unfinished transactions, then the inspection of their remaining payload. Health warns.
    zh: 占用最多的会话先放弃未完成的事务，仍不够则不再检测其后续载荷。健康检查告警。
- what: {en: goroutines that inspect packets, zh: 检测报文的工作协程}
  key: limits.workers
  default: {en: by the cores, zh: 按处理器核数}
  metric: fengsui_capture_dropped_total
  when_reached: {en: Packets that they cannot keep up with are dropped and counted., zh: 来不及处理的报文被丢弃并计数。}
- what: {en: disk for the packets of alerts, zh: 告警报文所用的磁盘空间}
  key: evidence.bytes
  default: {en: "5 % of the volume, 1 to 4 GiB", zh: 卷容量的 5%，1 至 4 GiB}
  metric: fengsui_evidence_bytes
  files: [evidence]
  when_reached:
    en: Files are deleted from the lowest level, but no incident's and no open group's first. Then new alerts get none.
    zh: 从最低级别开始删除文件，但不删除事件的文件和未办结告警组的首个文件；此后新告警不再留存报文。
- what: {en: files with the packets of alerts, zh: 告警报文的文件数}
  key: evidence.files
  default: {en: as many as fit, zh: 按空间大小}
  metric: fengsui_evidence_files
  when_reached: {en: As for `evidence.bytes`., zh: 同 `evidence.bytes`。}
- what: {en: disk for files extracted from traffic, zh: 从流量中还原的文件所用的磁盘空间}
  key: files.store_bytes
  default: {size: 2 GiB}
  metric: fengsui_file_store_bytes
  when_reached:
    en: The oldest files are deleted, also beyond `files.store_files`.
    zh: 删除最旧的文件，超过 `files.store_files` 时同样如此。
- what: {en: disk for the last three backups and the events of each child, zh: 每个下级最近三份备份及其事件所用的磁盘空间}
  key: backup.quota
  default: {en: "an equal share of half the volume, at least 10 GiB", zh: 均分卷容量的一半，至少 10 GiB}
  metric: fengsui_child_backup_bytes
  files: [backups]
  when_reached: {en: "A backup that does not fit is refused, and the child's health warns.", zh: 放不下的备份被拒绝，该下级的健康检查告警。}

# Limits on files that have no configuration key.
fixed_files:
- what: {en: copies of logs, zh: 日志副本}
  default: {en: until 1.5 GiB of the volume is free, zh: 至卷剩余 1.5 GiB}
  metric: fengsui_log_copy_bytes
  files: [copies]
  when_reached: {en: "New logs have one copy, and health warns.", zh: 新日志只有一份，健康检查告警。}
- what: {en: copies of packets and files, zh: 报文和文件的副本}
  default: {en: "125 % of the owner's limit, until 25 % of the volume is free", zh: 原节点上限的 125%，且卷至少剩余 25%}
  files: [kept-copies]
  when_reached:
    en: What the owner has evicted goes first. Then new ones have one copy, and health warns.
    zh: 先删除原节点已淘汰的内容；此后新的报文和文件只有一份，健康检查告警。
- what: {en: damaged files that were put aside, zh: 已隔离的损坏文件}
  default: {count: 64, source: node/storage/datadir.maxDamagedFiles}
  metric: fengsui_damaged_files
  files: [damaged]
  when_reached: {en: The oldest are deleted., zh: 删除最旧的文件。}
- what: {en: programs from upgrade bundles, zh: 升级包中的程序}
  default: {count: 2}
  files: [releases]
  when_reached: {en: An upgrade deletes all but the running one., zh: 升级时删除正在运行的程序以外的版本。}
- what: {en: read positions of inputs, zh: 日志输入的读取位置}
  default: {en: the longer of `history.days` and `store.logs`, zh: "`history.days` 和 `store.logs` 中较长者"}
  metric: fengsui_input_positions
  files: [positions]
  when_reached:
    en: Those of a removed input are deleted once the node has run for so long without it. Added again after that, it begins anew. Those of a configured input always stay, and so do those that no input has used since an upgrade from a release without this limit.
    zh: 输入删除后，节点累计运行满此时长即删除其位置文件；此后再添加该输入会重新开始读取。已配置的输入的位置始终保留；从没有此上限的版本升级后未被任何输入用过的文件也会保留。
- what: {en: periods of which a node has dropped events, zh: 节点丢弃过事件的时段}
  default: {count: 200, source: node/storage/eventstore/gaps.MaxGaps}
  files: [gaps]
  when_reached: {en: "The closest periods are joined, so that more searches are partial.", zh: 合并最接近的时段，因此更多检索会标为不完整。}
- what: {en: "configuration, keys and bookkeeping", zh: 配置、密钥和管理信息}
  default: {en: none, zh: 无}
  files: [fengsui.yaml, settings.json, settings.d, node.key, node.crt, trust.pem, data.key, site.key.sealed, recovery.pub, member.json, nodes.json, known-addresses, backups.json, clock.json, new-site, site-level, site-upgraded, format, starts, lock, inventory, spare, fengsui.sock]
  when_reached: {en: "They are rewritten in place, and do not accumulate.", zh: 原地重写，不会累积。}

# Constant limits on tables in memory.
fixed_tables:
- what: {en: hosts tagged by signatures, zh: 被特征规则标记的主机}
  default: {count: 65_536, source: analyze/signature.hostsTaggedMax}
  when_reached:
    en: "Further hosts are not tagged. Only programs that use `analyze/signature` fill this table: a node does not act on `tag`, so it has no key or metric for it."
    zh: 不再标记更多主机。只有使用 `analyze/signature` 的程序会用到此表；节点不执行 `tag`，因此没有相应的配置项和指标。
- what:
    en: alerts that one security device may raise at once at each level; after that, 30 a minute
    zh: 每台安全设备每个等级可连续产生的告警；此后每分钟 30 条
  default: {count: 300, source: analyze/device.Burst}
  metric: fengsui_device_alerts_held_total
  when_reached:
    en: Further alerts are held back and counted. They stay in log search.
    zh: 超出的告警不进入告警列表并计数，仍可在日志检索中查到。
- what: {en: security devices whose alerts are counted and limited separately, zh: 单独计数和限速的安全设备}
  default: {count: 1000, source: analyze/device.DevicesMax}
  when_reached:
    en: A device that has been quiet for ten minutes gives way. If none has, further devices share one allowance.
    zh: 十分钟内没有告警的设备让出位置；没有这样的设备时，其余设备共用一份限额。

# Constant limits on data that the site's nodes share.
replicated:
- what: {en: observations of one site below, zh: 一个下级站点的观测数据}
  default: {size: 256 MiB, source: node/storage/lwwstore.lowerSiteQuotaBytes}
  metric: fengsui_shelf_refused_total
  when_reached: {en: "Further ones are refused, and health warns.", zh: 拒绝新增，健康检查告警。}
- what: {en: hosts with known software or vulnerabilities, zh: 已知软件或漏洞的主机}
  default: {count: 200_000, source: node/feature/vulnmgmt.hostsMax}
  metric: fengsui_observation_items
  when_reached:
    en: Further ones are refused. From half of it, or after 90 days, what only traffic and banners showed of a dropped machine is deleted. Results of scanners and agents stay, and so does what has a ticket or a decision.
    zh: 拒绝新增。对已不在主机列表中的主机，仅从流量和服务标识得到的记录在达到一半起或 90 天后删除。扫描器和主机代理的结果，以及有工单或处理决定的漏洞始终保留。
- what: {en: vulnerabilities, zh: 漏洞}
  default: {count: 2_000_000, source: node/feature/vulnmgmt.vulnerabilitiesMax}
  metric: fengsui_weaknesses_dropped_total
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: addresses and names with evidence of compromise, zh: 有失陷证据的地址和名称}
  default: {count: 150_000, source: node/soc/compromise.maxRecords}
  metric: fengsui_compromise_records
  when_reached:
    en: Further ones are refused and counted. The last sixth takes only conclusive evidence.
    zh: 拒绝新增并计数。最后六分之一只留给确证。
- what: {en: new compromised or suspect hosts a day from one sender of logs, zh: 单个日志发送方每天新增的失陷或可疑主机}
  default: {count: 100, source: node/soc/compromise.maxNewHostsPerSender}
  metric: fengsui_compromise_refused_total
  when_reached:
    en: Further ones are not listed, and one alert says so. A declared relay or a file has 2,000.
    zh: 其余不再列入，并产生一条告警。已登记的中转设备或文件为 2,000 台。
- what: {en: links between the addresses and names of hosts, zh: 主机地址与名称之间的关联}
  default: {en: twice `limits.machines`, zh: "`limits.machines` 的两倍"}
  metric: fengsui_host_links_refused_total
  when_reached:
    en: Short-lived links are deleted first, and those of agents last.
    zh: 先删除持续时间短的关联，主机代理报告的关联最后删除。
- what: {en: declared relays, zh: 已登记的中转设备}
  default: {count: 4096, source: node/siem/relays.maxRelays}
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: scanners that a site declares for all its sites, zh: 一个站点登记的全网扫描器}
  default: {count: 256, source: node/siem/relays.maxScanners}
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: sites in the table of sites, zh: 站点表中的站点}
  default: {count: 4096, source: node/feature/sitetable.MaxSites}
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: address ranges of one county, zh: 一个县区的地址范围}
  default: {count: 1024, source: node/site/siteranges.maxRanges}
  when_reached:
    en: Further ones name nobody, as do more private addresses than a /11 has, or more public ones than a /14.
    zh: 其余不用于判断归属；私有地址超过一个 /11、公网地址超过一个 /14 的部分也是如此。
- what: {en: leads that one county's facts cause in 30 days, zh: 一个县区的入侵痕迹在 30 天内引出的线索}
  default: {count: 2000, source: node/soc/compromise/lead.maxFactLeadsPerSource}
  when_reached: {en: Further ones are refused and counted. Its reports of attacks have 500., zh: 拒绝新增并计数。它报告的攻击另有 500 条。}
- what: {en: data assets, zh: 数据资产}
  default: {count: 50_000, source: node/feature/datasec.assetsMax}
  metric: fengsui_observation_items
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: hosts with an agent, zh: 装有代理的主机}
  default: {count: 20_000, source: node/feature/hosts.hostsMax}
  metric: fengsui_observation_items
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: monitored websites, zh: 监测的网站}
  default: {count: 10_000, source: node/feature/website.websitesMax}
  metric: fengsui_observation_items
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: crawling scans of websites at a time, zh: 同时进行的网站爬取扫描}
  default: {count: 2, source: node/feature/website.maxCrawls}
  when_reached: {en: "Further ones wait, the longest overdue first.", zh: 其余排队，逾期最久的优先。}
- what: {en: the report of a crawling scan, zh: 一次爬取扫描的报告}
  default: {size: 16 MiB, source: node/feature/website/crawl.maxReportBytes}
  when_reached: {en: The scan fails., zh: 本次扫描失败。}
- what: {en: the memory of its scanner, zh: 其扫描器的内存}
  default: {size: 1 GiB, source: node/feature/website/crawl.maxMemoryBytes}
  when_reached: {en: The scan fails., zh: 本次扫描失败。}
- what: {en: vulnerabilities of a website that its next scan retests first, zh: 一个网站在下次扫描时优先复测的漏洞}
  default: {count: 200, source: node/feature/website/crawl.maxKnownFindings}
  when_reached: {en: The least severe are retested only if the crawl reaches them., zh: 危害最低的漏洞只在爬取到其页面时复测。}
- what: {en: indicators with hits in 180 days, zh: 180 天内有命中的情报指标}
  default: {count: 20_000, source: node/feature/threatintel.sightingsMax}
  metric: fengsui_observation_items
  when_reached: {en: Those without a hit for longest lose their count., zh: 最久没有命中的指标丢失计数。}
- what: {en: honeypot visits in 190 days, zh: 190 天内的蜜罐访问记录}
  default: {count: 10_000, source: node/feature/honeypot.storedConnectionsMax}
  metric: fengsui_observation_items
  when_reached: {en: The oldest are deleted., zh: 删除最旧的记录。}
- what: {en: "sources of honeypot visits, counted once a day until they are reported", zh: 尚未写入报告的蜜罐访问来源，每个地址每天计一次}
  default: {count: 100_000, source: node/feature/honeypot.dailySummariesMax}
  metric: fengsui_observation_items
  when_reached:
    en: Visits from further external addresses are counted without their source, and the report says so.
    zh: 其余外部地址的访问只计次数，不记来源，报告中会注明。
- what: {en: reports on files in 180 days, zh: 180 天内的文件分析报告}
  default: {count: 20_000, source: node/feature/filescan.filesMax}
  metric: fengsui_observation_items
  when_reached: {en: "Those with the lowest score are deleted, oldest first.", zh: 删除评分最低的报告，先删最旧的。}
- what: {en: registered assets, zh: 已登记的资产}
  default: {count: 50_000, source: node/soc/directory.assetsMax}
  metric: fengsui_registered_assets
  when_reached: {en: Further ones are refused., zh: 拒绝新增。}
- what: {en: user accounts, zh: 用户账号}
  default: {count: 10_000, source: node/auth/user.accountsMax}
  metric: fengsui_account_numbers_used
  when_reached:
    en: Further ones are refused. Numbers are never reused, and a restore skips some.
    zh: 拒绝新增。账号编号不会重用，从备份恢复时会跳过一部分编号。
- what: {en: notifications, zh: 通知}
  default: {count: 20_000, source: node/soc/notify.noticesMax}
  metric: fengsui_notices
  when_reached: {en: The oldest are deleted., zh: 删除最旧的记录。}
