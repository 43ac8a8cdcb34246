# The limits of single features, such as the size of a request. None of them is also in ../settable.go or others.yaml.
#
# A limit has the keys that others.yaml explains, but may leave out when_reached. Links in the texts are relative to docs/reference.
# A feature's page of the manual links to its heading.

- heading: {en: API, zh: API}
  limits:
  - what:
      en: calls a second of one account (`console.rate`), with bursts of four seconds' worth
      zh: 每个账号每秒的调用（`console.rate`），允许突发四秒的配额
    default: {count: 500, source: node/console.rateDefault}
  - what: {en: calls a second of one unauthenticated address, zh: 每个未认证地址每秒的调用}
    default: {en: a tenth of that, zh: 上一项的十分之一}
  - what: {en: valid tokens of one account, zh: 每个账号的有效令牌}
    default: {count: 64, source: node/auth/user.tokensMax}
  - what: {en: concurrent calls of one account, zh: 每个账号的并发调用}
    default: {count: 128, source: node/console.callsPerAccountMax}
  - what: {en: concurrent calls of all accounts, zh: 全部账号的并发调用}
    default: {count: 1024, source: node/console.callsMax}
  - what: {en: concurrent calls of one unauthenticated address, zh: 每个未认证地址的并发调用}
    default: {count: 32, source: node/console.anonymousCallsPerAddressMax}
  - what: {en: concurrent calls of all unauthenticated addresses, zh: 全部未认证地址的并发调用}
    default: {count: 1024, source: node/console.anonymousCallsMax}
  - what: {en: "connections of one address (IPv6: of one /64)", zh: 每个地址的连接（IPv6 按 /64）}
    default: {count: 256, source: node/console.connsPerAddressMax}
  - what: {en: connections in total, zh: 连接总数}
    default: {count: 4096, source: node/console.connsMax}
  - what: {en: "calls or connections of one client, once half of a total is used", zh: 某项总数用掉一半后，每个客户端的调用或连接}
    default: {count: 8, source: node/console.lightClientSlots}
  - what: {en: headers, zh: 请求头}
    default: {size: 64 KiB, source: node/console.headerBytesMax}
  - what: {en: a body, zh: 请求体}
    default: {size: 1 MiB, source: node/api.DefaultBodyBytesMax}
  - what: {en: a body with a file, zh: 携带文件的请求体}
    default: {size: 48 MiB, source: node/api.BodyBytesMax}
  - what: {en: a body before login, zh: 登录前的请求体}
    default: {size: 64 KiB, source: node/api.publicBodyBytesMax}
  - what: {en: time to send a body, zh: 传完请求体的时间}
    default: {en: 30 seconds; 5 before login, zh: 30 秒；登录前为 5 秒}
  - what: {en: levels of JSON, zh: JSON 的层数}
    default: {count: 32, source: node/api.jsonDepthMax}
  - what: {en: values in JSON, zh: JSON 中的值}
    default: {count: 250_000, source: node/api.JSONValuesMax}
  - what: {en: "duration of a call, except streams, exports, backups and replays", zh: 调用时长，数据流、导出、备份和回放除外}
    default: {en: 90 seconds, zh: 90 秒}
  - what: {en: concurrent calls of `GET /me/alerts` by one account, zh: 每个账号对 `GET /me/alerts` 的并发调用}
    default: {en: "2, of 30 seconds each", zh: 2 个，每个限时 30 秒}
  - what: {en: messages in one `POST /translations`, zh: 一次 `POST /translations` 中的消息}
    default: {size: 128 KiB, source: node/api.translationBytesMax}
  - what: {en: responses that a node keeps for retries; the oldest expire early, zh: 每个节点为重试保留的响应；超出时最早的提前清除}
    default: {size: 16 MiB, source: node/api.cachedResponseBytesMax}
  - what: {en: commands that a site remembers for retries; the oldest expire early, zh: 每个站点为重试保留的命令；超出时最早的提前清除}
    default: {count: 32_768, source: node/storage/idempotency.entriesMax}

- heading: {en: Searches, zh: 检索}
  limits:
  - what: {en: concurrent queries of a user, zh: 每个用户的并发查询}
    default: {en: 2; with an API token 1, zh: 2；API 令牌为 1}
  - what: {en: timeout of a query, zh: 查询的最长超时}
    default: {en: 30 seconds; with an API token 5, zh: 30 秒；API 令牌为 5 秒}
  - what: {en: rows of a page, zh: 每页行数}
    default: {en: "10,000; with an API token 1,000", zh: "10,000；API 令牌为 1,000"}
  - what: {en: "time range of a [full scan](../en/search.md#limits)", zh: "[全量扫描](../zh/search.md#限制)的时间范围"}
    default: {en: 7 days; with an API token 1, zh: 7 天；API 令牌为 1 天}
  - what: {en: "cost of a search's regular expressions; `a{1000}` costs about 1,000", zh: "一条查询中正则表达式的开销；`a{1000}` 约为 1,000"}
    default: {count: 20_000, source: node/storage/eventstore/logsql.maxRegexpCost}
    when_reached: {en: The search is refused before it is sent., zh: 查询在下发前即被拒绝。}
  - what:
      en: sum of the counts of wide classes in a search's regular expressions, as in `.{200}` and `\S{150}`
      zh: 一条查询的正则表达式中宽字符类的重复次数之和，如 `.{200}`、`\S{150}`
    default: {count: 1300, source: node/storage/eventstore/logsql.maxRepeatedPositions}
    when_reached: {en: The search is refused before it is sent., zh: 查询在下发前即被拒绝。}
  - what: {en: a search with all fields and spellings that its terms stand for, zh: 一条查询展开为各字段、各种写法后的长度}
    default: {size: 768 KiB, source: node/storage/eventstore/logsql.maxPlainBytes}
    when_reached: {en: The search is refused before it is sent., zh: 查询在下发前即被拒绝。}
  - what: {en: groups of statistics that a site passes on, zh: 每个站点上报的统计分组}
    default: {count: 10_000, source: node/storage/eventstore/groups.GroupsMax}
    when_reached:
      en: The site keeps those that the query sorts first, or else the largest.
      zh: 优先保留查询中排序靠前的分组，未排序时保留最大的。
  - what: {en: size of those groups, zh: 上述分组的大小}
    default: {size: 4 MiB, source: cascade/wire.AggregateStateBytesMax}
    when_reached:
      en: The site keeps those that the query sorts first, or else the largest.
      zh: 优先保留查询中排序靠前的分组，未排序时保留最大的。
  - what: {en: distinct values in merged statistics, zh: 汇总统计中不同的值}
    default: {count: 4096, source: node/storage/eventstore/groups.ValuesMax}
    when_reached:
      en: "`count_uniq` and quantiles are estimated, and `uniq_values` is cut off."
      zh: "`count_uniq` 和分位数为估计值，`uniq_values` 的列表被截断。"
  - what: {en: average size of the events or logs in a site's answer, zh: 一个站点返回的流量事件或日志的平均大小}
    default: {size: 8 KiB, source: cascade/query.budgetBytesPerRow}
    when_reached: {en: The site may answer in part., zh: 该站点可能只返回一部分，结果会标为不完整。}
  - what: {en: deferred queries of a user, zh: 每个用户的延期查询}
    default: {count: 16, source: cascade/query/deferred.maxQueriesPerOwner}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: deferred queries of a site, zh: 每个站点的延期查询}
    default: {count: 128, source: cascade/query/deferred.maxQueriesPerSite}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: rows in the result of a deferred query, zh: 延期查询结果中的行}
    default: {size: 512 KiB, source: cascade/query/deferred.answerBytesMax}
  - what: {en: "[saved searches](commands.md#search-save) of a user", zh: "每个用户[保存的检索](commands.zh-CN.md#search-save)"}
    default: {count: 200, source: node/siem/savedsearch.maxPerOwner}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: dashboards of a user, zh: 每个用户的仪表盘}
    default: {count: 50, source: node/siem/hunting.maxPerOwner}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: dashboards of a site, zh: 每个站点的仪表盘}
    default: {count: 2000, source: node/siem/hunting.maxPerSite}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: charts of a dashboard, zh: 每个仪表盘的图表}
    default: {count: 24, source: node/siem/hunting.maxPanels}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: the query of a chart, zh: 图表的查询条件}
    default: {size: 4 KiB, source: node/siem/hunting.maxExprBytes}
    when_reached: {en: A larger one is refused., zh: 超出的被拒绝。}
  - what: {en: "rows of a hunt, or of a chart whose query has a `stats` pipe", zh: 狩猎的结果行，或查询条件中已有 `stats` 的图表的行}
    default: {count: 100, source: node/siem/hunting.maxRows}
  - what: {en: intervals of a time chart whose query has a `stats` pipe, zh: 查询条件中已有 `stats` 的趋势图的时段}
    default: {count: 999, source: node/siem/hunting.maxTimeRows}

- heading: {en: Imported files, zh: 导入的文件}
  limits:
  - what: {en: "any workbook, unpacked", zh: 任何工作簿解压后的大小}
    default: {size: 64 MiB, source: analyze/document/table.UnpackedMax}
  - what: {en: sheets of a workbook, zh: 工作簿的工作表}
    default: {count: 200, source: analyze/document/content.MaxSheets}
  - what: {en: columns of a workbook, zh: 工作簿的列}
    default: {count: 256, source: analyze/document/content.MaxColumns}
  - what: {en: a table for the directory, zh: 通讯录与资产台账的表格}
    default: {size: 12 MiB, source: node/soc/dispatch/dispatchmod.TableBytesMax}
  - what: {en: rows of such a table, zh: 上述表格的行}
    default: {count: 50_000, source: node/soc/directory.assetsMax}
  - what: {en: data for undoing imports into the directory, zh: 用于撤销通讯录与资产台账导入的数据}
    default: {size: 32 MiB, source: node/soc/directory.undoBytesMax}
  - what: {en: a roster, zh: 值班表}
    default: {size: 2 MiB, source: node/soc/duty.TableBytesMax}
  - what: {en: rows of a roster, zh: 值班表的行}
    default: {count: 10_000, source: node/soc/duty.RowsMax}
  - what: {en: shifts of a roster, zh: 值班表的班次}
    default: {count: 6, source: node/soc/duty.shiftsMax}
  - what: {en: dates of a roster, zh: 值班表的日期}
    default: {en: 400 days from today, zh: 距今 400 天以内}
  - what: {en: rows or days of a calendar, zh: 节假日日历的行或天数}
    default: {count: 20_000, source: node/soc/plan/calendarfile.maxRows}
  - what: {en: a block list, zh: 封禁名单}
    default: {en: 32 MiB, zh: 32 MiB}
  - what: {en: entries of a block list, zh: 封禁名单的条目}
    default: {count: 1_048_576, source: node/site/policy.PrefixesMax}
  - what: {en: rows or lines of a block list that need converting, zh: 封禁名单中需要转换的行}
    default: {count: 200_000, source: node/site/policy/blockfile.rowsMax}
  - what: {en: websites in one file, zh: 一个文件中的网站}
    default: {count: 2000, source: node/feature/website.entriesMax}
  - what: {en: a file of threat intelligence, zh: 威胁情报文件}
    default: {en: 256 MiB, zh: 256 MiB}
  - what: {en: such a file as it is uploaded, zh: 上述文件上传时的大小}
    default: {size: 32 MiB, source: node/feature/threatintel/threatintelmod.IntelFileBytesMax}
  - what: {en: "rows, objects or indicators in such a file", zh: 上述文件中的行、对象或指标}
    default: {count: 1_000_000, source: analyze/intel/threat.ObjectsMax}
  - what: {en: a line of such a file, zh: 上述文件的一行}
    default: {size: 8 KiB, source: analyze/intel/flat.lineBytesMax}
  - what: {en: a STIX pattern in such a file, zh: 上述文件中的一个 STIX 模式}
    default: {size: 1 MiB, source: analyze/intel/pattern.bytesMax}
  - what: {en: a scanner report, zh: 扫描报告}
    default: {en: 256 MiB, zh: 256 MiB}
  - what: {en: "a scanner report, compressed", zh: 扫描报告压缩后的大小}
    default: {size: 32 MiB, source: node/feature/vulnmgmt/vulnmgmtmod.ScanBytesMax}
  - what: {en: values in a file of threat intelligence or a scanner report, zh: 威胁情报文件或扫描报告中的值}
    default: {en: "5,000,000", zh: "5,000,000"}
  - what: {en: a plain table of vulnerabilities, zh: 普通漏洞表格}
    default: {size: 32 MiB, source: analyze/document/table.BytesMax}
  - what: {en: "rows of such a table, or of a scanner report as a workbook", zh: 上述表格或工作簿形式的扫描报告的行}
    default: {count: 100_000, source: analyze/document/table.RowsDefault}
  - what: {en: hosts in a cell of a plain table of vulnerabilities, zh: 普通漏洞表格每个单元格中的主机}
    default: {count: 1024, source: analyze/vuln/scan.hostsPerCellMax}
  - what: {en: ports in such a cell, zh: 上述单元格中的端口}
    default: {count: 100, source: analyze/vuln/scan.portsPerCellMax}
  - what: {en: "an NVD feed, unpacked", zh: NVD 数据解压后的大小}
    default: {size: 4 GiB, source: analyze/vuln/catalog.nvdBytesMax}
  - what: {en: "an NVD feed, condensed", zh: NVD 数据精简后的大小}
    default: {size: 256 MiB, source: analyze/vuln/catalog.nvdKeptMax}
  - what: {en: a record of an NVD feed, zh: NVD 数据的一条记录}
    default: {size: 32 MiB, source: analyze/vuln/catalog.nvdRecordMax}
  - what: {en: JSON that a command reads, zh: 命令读取的 JSON}
    default: {size: 1 MiB, source: node/module/command.documentBytesMax}

- heading: {en: Log inputs, zh: 日志接入}
  limits:
  - what: {en: connections to one input, zh: 每路接入的并发连接}
    default: {count: 2048, source: capture/logs.connectionsMax}
  - what: {en: connections to one input from one address, zh: 每路接入来自同一地址的并发连接}
    default: {count: 256, source: capture/logs.maxConnectionsPerAddr}
  - what: {en: a line, zh: 一行日志}
    default: {en: 64 KiB, zh: 64 KiB}
    when_reached: {en: It is truncated and counted., zh: 截断并计数。}
  - what: {en: "uncompressed files that one input follows, and as many EVTX files", zh: 每路接入跟踪的未压缩文件，以及同样数量的 EVTX 文件}
    default: {count: 1024, source: capture/logs/tail.filesMax}
  - what: {en: files in a zip or tar archive, zh: 每个 zip 或 tar 归档中的文件}
    default: {count: 256, source: capture/logs/tail.membersMax}
  - what: {en: rows of a table among which a late row is fetched, zh: 可补读迟到行的最近行数}
    default: {count: 1_000_000, source: capture/logs/sqltable.maxHistoryRows}
    when_reached: {en: Health counts the row., zh: 该行计入健康检查。}
  - what: {en: "a message from PostgreSQL, such as a row", zh: PostgreSQL 的单条消息（如一行）}
    default: {size: 64 MiB, source: capture/logs/sqltable.maxMessageBytes}
    when_reached: {en: The query fails and says so., zh: 查询失败并给出提示。}
  - what: {en: alerts about silent senders that one input raises at once, zh: 每路接入一次产生的日志中断告警}
    default: {count: 16, source: node/siem/collector.silencesMax}
  - what: {en: concurrent requests to an HTTP input, zh: HTTP 接入的并发请求}
    default: {count: 64, source: capture/logs/push.requestsMax}
    when_reached: {en: The sender gets 429., zh: 返回 429。}
  - what: {en: such requests from one address, zh: 其中来自同一地址的请求}
    default: {count: 8, source: capture/logs/push.requestsPerAddrMax}
    when_reached: {en: The sender gets 429., zh: 返回 429。}
  - what:
      en: memory for the HTTP requests being read; a log counts 512 bytes beside its size
      zh: 正在读取的 HTTP 请求占用的内存（每条日志另计 512 字节）
    default: {size: 256 MiB, source: capture/logs/push.memoryMax}
    when_reached: {en: The sender gets 429., zh: 返回 429。}
  - what: {en: such memory for one address, zh: 其中同一地址占用的内存}
    default: {size: 128 MiB, source: capture/logs/push.memoryPerAddrMax}
    when_reached: {en: "The sender gets 429, or 413 if one request needs more.", zh: 返回 429；单个请求超限时返回 413。}
  - what: {en: "lag of an upload behind 1,000 bytes a second", zh: "以每秒 1,000 字节计，上传落后的时间"}
    default: {en: 15 seconds, zh: 15 秒}
    when_reached: {en: The sender gets 503., zh: 返回 503。}
  - what: {en: decompressed size of an HTTP request, zh: 单个 HTTP 请求解压后的大小}
    default: {size: 128 MiB, source: capture/logs/push.unpackedMax}
    when_reached: {en: The sender gets 413., zh: 返回 413。}
  - what: {en: decompressed size of a Loki or OTLP request, zh: 单个 Loki 或 OTLP 请求解压后的大小}
    default: {size: 32 MiB, source: capture/logs/push.bufferedBodyMax}
    when_reached: {en: The sender gets 413., zh: 返回 413。}
  - what: {en: one JSON document or line of an HTTP request, zh: HTTP 请求中的单个 JSON 文档或单行文本}
    default: {size: 1 MiB, source: capture/logs/push.documentMax}
    when_reached: {en: "The document is skipped, and the line is cut. Both are counted.", zh: 文档跳过，文本截断，均计数。}
  - what: {en: "labels of a Loki stream, and of a line, each", zh: Loki 流的标签和单行的标签，分别计算}
    default: {count: 512, source: capture/logs/push.attributesMax}
    when_reached: {en: "Further ones are omitted, and `event.truncated` is set.", zh: 多余的丢弃，并标记 `event.truncated`。}

- heading: {en: Rule updates, zh: 规则更新}
  limits:
  - what: {en: an upload in the console, zh: 控制台上传的文件}
    default: {en: 32 MiB, zh: 32 MiB}
  - what: {en: an offline package, zh: 离线更新包}
    default: {size: 64 MiB, source: node/feature/updates.UpdatePackageBytesMax}
  - what: {en: a download, zh: 在线下载的文件}
    default: {size: 128 MiB, source: node/feature/updates.fetchBytesMax}
  - what: {en: "archives, unpacked", zh: 压缩包解压后的大小}
    default: {size: 256 MiB, source: node/site/policy/rulefile.BytesMax}
  - what: {en: files in archives, zh: 压缩包中的文件}
    default: {count: 20_000, source: node/site/policy/rulefile.FilesMax}
  - what: {en: the policy that is made from them, zh: 由此生成的策略}
    default: {size: 64 MiB, source: node/site/policy.bodyBytesMax}
  - what: {en: overrides in one list, zh: 一份策略中的规则调整}
    default: {count: 20_000, source: analyze/override.ChangesMax}
  - what: {en: those of them that do not select by single ids, zh: 其中不按单个规则号选择的调整}
    default: {count: 1000, source: analyze/override.PatternsMax}
  - what: {en: sources, zh: 更新源}
    default: {count: 100, source: node/feature/updates.sourcesMax}
  - what: {en: trusted keys, zh: 信任的密钥}
    default: {count: 16, source: node/feature/updates.keysMax}

- heading: {en: Sigma rules, zh: Sigma 规则}
  limits:
  - what: {en: "stored events that one run of a rule fetches, shared among the sites", zh: 一次回溯取回的事件，由各站点分摊}
    default: {count: 20_000, source: node/feature/retrohunt.maxCandidates}
    when_reached: {en: Older events are counted as *unchecked*. Choose a shorter period., zh: 较早的事件计为“未检查”，请缩短时段。}
  - what: {en: time after which such a run begins no query, zh: 一次回溯可以发起新查询的时间}
    default: {en: 45 seconds, zh: 45 秒}
    when_reached: {en: Older events are counted as *unchecked*. Choose a shorter period., zh: 较早的事件计为“未检查”，请缩短时段。}
  - what: {en: a command, zh: 一条命令}
    default: {en: 64 KiB, zh: 64 KiB}
    when_reached: {en: It is cut., zh: 截断。}
  - what: {en: layers of encoding that are decoded in a command, zh: 命令中解码的层数}
    default: {en: "3", zh: "3"}
  - what: {en: calls of programs that one event gives, zh: 从一条事件中提取的程序调用}
    default: {count: 8192, source: analyze/cmdline.maxCalls}
  - what: {en: "other activities that one event gives, besides one for each call", zh: 从一条事件中提取的其他行为（每次调用另加一项）}
    default: {count: 256, source: analyze/activity.maxActivities}

- heading: {en: Web attacks, zh: Web 攻击检测}
  limits:
  - what: {en: "a body, and each uploaded file", zh: 请求体及每个上传文件}
    default: {en: 100 KiB, zh: 100 KiB}
    when_reached: {en: The rest is not read., zh: 其余部分不读取。}
  - what: {en: decoded text of one request, zh: 单个请求解码后的文本}
    default: {size: 2 MiB, source: analyze/webattack.scanBudget}
    when_reached: {en: The rest is not read., zh: 其余部分不读取。}
  - what: {en: layers of encodings that are undone, zh: 还原的编码层数}
    default: {count: 6, source: analyze/webattack.decodingDepthMax}
  - what: {en: characters of the payload that an alert quotes, zh: 告警引用的攻击内容的字符}
    default: {count: 100, source: analyze/webattack.excerptMax}
  - what: {en: nested Log4j lookups, zh: Log4j 查找表达式的嵌套层数}
    default: {count: 32, source: analyze/webattack/syntax.lookupDepthMax}
    when_reached: {en: Deeper nesting is itself reported as an attack., zh: 嵌套更深的直接作为攻击上报。}
  - what: {en: nested SQL, zh: SQL 的嵌套层数}
    default: {count: 64, source: analyze/webattack/syntax.sqlDepthMax}
    when_reached: {en: Deeper nesting is itself reported as an attack., zh: 嵌套更深的直接作为攻击上报。}
  - what: {en: nested brackets in JavaScript, zh: JavaScript 括号的嵌套层数}
    default: {count: 64, source: analyze/webattack/syntax.scriptDepthMax}
    when_reached: {en: A disguised call after them is missed., zh: 其后的伪装调用会漏报。}
  - what: {en: "a body, in the search for web shells", zh: WebShell 行为检测读取的请求体和响应体}
    default: {size: 8 KiB, source: analyze/webattack.opaqueSampleBytes}
    when_reached: {en: The rest is not read., zh: 其余部分不读取。}
  - what: {en: paths that a node follows in that search, zh: WebShell 行为检测在每个节点跟踪的地址}
    default: {en: "4,096", zh: "4,096"}
    when_reached: {en: New ones replace old ones., zh: 新的替换旧的。}
  - what: {en: pages that a node remembers in that search, zh: WebShell 行为检测在每个节点记录的网页}
    default: {count: 8192, source: analyze/webattack.maxPages}
    when_reached: {en: New ones replace old ones., zh: 新的替换旧的。}

- heading: {en: Honeypots, zh: 蜜罐}
  limits:
  - what: {en: honeypots of a site, zh: 每个站点的蜜罐}
    default: {count: 64, source: node/feature/honeypot.honeypotsMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: concurrent connections to a node's honeypots, zh: 每个节点上蜜罐的并发连接}
    default: {count: 128, source: node/feature/honeypot.sessionsMax}
    when_reached: {en: "Further ones are disconnected, with an alert.", zh: 断开连接并产生告警。}
  - what: {en: such connections from one source, zh: 其中来自同一来源的连接}
    default: {count: 16, source: node/feature/honeypot.sessionsPerSourceMax}
    when_reached: {en: "Further ones are disconnected, with an alert.", zh: 断开连接并产生告警。}
  - what: {en: duration of a connection, zh: 每个连接的时长}
    default: {en: "10 minutes, or 2 idle minutes", zh: 10 分钟，或空闲 2 分钟}
    when_reached: {en: It is disconnected., zh: 断开连接。}
  - what: {en: data of a connection, zh: 每个连接的数据量}
    default: {size: 256 KiB, source: node/feature/honeypot/emulator.sessionBytesMax}
    when_reached: {en: It is disconnected., zh: 断开连接。}
  - what: {en: a transcript, zh: 每份会话记录}
    default: {size: 16 KiB, source: node/feature/honeypot.transcriptBytesMax}
    when_reached: {en: "The rest is only counted, unless the attacker goes further than before.", zh: 只计数；比此前更进一步的行为仍会保存。}
  - what: {en: transcripts of one source a day, zh: 每个来源每天的会话记录}
    default: {count: 100, source: node/feature/honeypot.transcriptsMax}
    when_reached: {en: "The rest is only counted, unless the attacker goes further than before.", zh: 只计数；比此前更进一步的行为仍会保存。}

- heading: {en: The program that checks a machine, zh: 本机排查工具}
  limits:
  - what: {en: log files, zh: 日志文件}
    default: {count: 2000, source: node/feature/machinecheck/collect.maxLogFiles}
  - what: {en: logs in all, zh: 日志的总量}
    default: {size: 6 GiB, source: node/feature/machinecheck/collect.maxCopiedBytes}
  - what: {en: "a text log, counted from its end", zh: 每个文本日志，从末尾算起}
    default: {size: 512 MiB, source: node/feature/machinecheck/collect.maxTextLogBytes}
  - what: {en: files followed from an autostart entry of Windows, zh: 每个 Windows 自启动项追踪的文件}
    default: {count: 100, source: node/feature/machinecheck/collect/winautostart.maxFilesPerEntry}
  - what: {en: a registry hive's transaction log, zh: 注册表文件的每个事务日志}
    default: {size: 64 MiB, source: node/feature/machinecheck/collect/winregistry.maxLogBytes}
  - what: {en: items of a kind, zh: 每类采集项}
    default: {count: 3000, source: node/feature/machinecheck/collect.maxItemsPerKind}
  - what: {en: "a shell history, counted from its end", zh: 每份命令历史，从末尾算起}
    default: {size: 4 MiB, source: node/feature/machinecheck/collect/shellhistory.MaxBytes}
  - what: {en: entries of a folder, zh: 每个文件夹的条目}
    default: {count: 300_000, source: node/feature/machinecheck/collect/rootfs.maxFolderEntries}
  - what: {en: files of an archived machine, zh: 主机副本压缩包中的文件}
    default: {count: 600_000, source: node/feature/machinecheck/collect/rootfs.maxIndexedFiles}
  - what: {en: "archived machines, unpacked", zh: 主机副本压缩包解压后的总量}
    default: {size: 6 GiB, source: node/feature/machinecheck/filecheck.maxUnpackedCopyBytes}
  - what: {en: "further logs of a copy, found by their names", zh: 每份副本中按名称找到的其他日志}
    default: {count: 2000, source: node/feature/machinecheck/filecheck.maxFurtherLogs}
  - what: {en: items in all, zh: 采集项总数}
    default: {count: 20_000, source: node/feature/machinecheck/evidencefile.MaxItems}
  - what: {en: "items of a kind that the report lists, the newest first", zh: 报告列出的每类采集项，最新的优先}
    default: {count: 300, source: node/feature/machinecheck/filecheck.maxListedPerKind}
  - what: {en: scripts, zh: 脚本}
    default: {count: 200_000, source: node/feature/machinecheck/collect.maxScripts}
  - what: {en: folders of websites, zh: 网站的文件夹}
    default: {count: 500_000, source: node/feature/machinecheck/collect.maxSiteFolders}
  - what: {en: "files of other names that a server may run, in all", zh: 可能被执行的其他名称文件的总量}
    default: {size: 16 GiB, source: node/feature/machinecheck/collect.maxSearchedBytes}
  - what: {en: files of web servers' settings, zh: Web 服务器的配置文件}
    default: {count: 20_000, source: node/feature/machinecheck/collect/websites.maxSettingsFiles}
  - what: {en: folders searched for web servers, zh: 查找 Web 服务器时搜索的文件夹}
    default: {count: 50_000, source: node/feature/machinecheck/collect/websites.maxSearchedFolders}
  - what: {en: containers, zh: 容器}
    default: {count: 2000, source: node/feature/machinecheck/collect/containers.maxContainers}
  - what: {en: "a script, counted from its beginning", zh: 每个脚本，从开头算起}
    default: {size: 8 MiB, source: node/feature/machinecheck/collect.maxSmallFileBytes}
  - what: {en: "a program that starts by itself, counted from its beginning", zh: 每个自启动程序，从开头算起}
    default: {size: 16 MiB, source: node/feature/machinecheck/collect.maxAnalyzedFileBytes}
  - what: {en: "scripts and links on the way to such a program, on Linux", zh: Linux 自启动项途经的脚本和链接}
    default: {count: 16, source: node/feature/machinecheck/collect.maxChainFiles}
  - what: {en: "files that are compared with their packages, in all", zh: 与软件包比对的文件总量}
    default: {size: 8 GiB, source: node/feature/machinecheck/collect.maxVerifiedBytes}
  - what: {en: "indicators, from the smallest sources first", zh: 情报，较小的情报源优先}
    default: {count: 200_000, source: node/feature/machinecheck/filecheck.MaxIndicators}

- heading: {en: Threat intelligence, zh: 威胁情报}
  limits:
  - what: {en: sources, zh: 情报来源}
    default: {count: 200, source: node/feature/threatintel.sourcesMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: manual entries, zh: 手工录入的指标}
    default: {count: 5000, source: node/feature/threatintel.maxManualEntries}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: values in a look-up, zh: 单次查询的值}
    default: {count: 10_000, source: node/feature/threatintel/threatintelmod.IntelValuesMax}
    when_reached: {en: A larger one is refused., zh: 超出的被拒绝。}
  - what: {en: values in an export, zh: 单次导出的值}
    default: {count: 100_000, source: node/feature/threatintel.exportMax}
    when_reached: {en: A larger one is refused., zh: 超出的被拒绝。}
  - what: {en: values in one update, zh: 单次更新的值}
    default: {en: "about 1,000,000", zh: "约 1,000,000"}
    when_reached: {en: The rest is reported., zh: 其余部分给出提示。}
  - what: {en: patterns in one update, zh: 单次更新中的模式}
    default: {en: "5,000", zh: "5,000"}
    when_reached: {en: Further ones are held back., zh: 其余的被抑制。}
  - what: {en: all networks of one source together, zh: 单个来源的全部网段合计}
    default: {en: "a sixteenth of IPv4, and a /16 of IPv6", zh: IPv4 地址空间的十六分之一，IPv6 为一个 /16}
    when_reached:
      en: "New ones are held back, first those of /20 (IPv6: /32) and wider."
      zh: 新增网段被抑制，先抑制 /20（IPv6 为 /32）及更大的网段。
  - what: {en: newest events of a `misp-feed` that are watched, zh: "`misp-feed` 中跟踪的最新事件"}
    default: {count: 20_000, source: node/feature/threatintel.mispEventsMax}
    when_reached: {en: An older event that is published late is not fetched., zh: 更早的事件延迟发布时不会被拉取。}
  - what: {en: patterns that are evaluated, zh: 参与匹配的模式}
    default: {count: 1000, source: analyze/intel.PatternsMax}
    when_reached: {en: Further ones are counted in the console., zh: 其余的在页面上显示数量。}
  - what:
      en: SHA-1 digests in a file of SSLBL; they identify certificates, so each is a pattern
      zh: 一个 SSLBL 文件中的 SHA-1；它们是证书的哈希，因此每条占用一个模式
    default: {en: "200", zh: "200"}
    when_reached: {en: "The first are kept, and the others reported.", zh: 保留靠前的，其余给出提示。}
  - what: {en: one pattern, zh: 单个模式}
    default: {size: 1000 bytes, source: analyze/intel.patternBytesMax}
    when_reached: {en: It is reported., zh: 给出提示。}
  - what: {en: repetitions in one pattern, zh: 单个模式中的重复次数}
    default: {count: 64, source: analyze/intel/pattern.maxTrailLength}
    when_reached: {en: It is reported., zh: 给出提示。}
  - what: {en: "hosts that one pattern follows, with 64 observations each", zh: 单个模式跟踪的主机，每台 64 次观测}
    default: {count: 256, source: analyze/intel.maxHostsPerPattern}
    when_reached: {en: Matches are missed., zh: 漏报。}
  - what: {en: steps of one pattern for one event, zh: 单个模式对每个事件的匹配步数}
    default: {count: 10_000, source: analyze/intel/pattern.stepsMax}
    when_reached: {en: Matches are missed., zh: 漏报。}
  - what: {en: hits of one pattern a minute, zh: 单个模式每分钟的命中}
    default: {count: 60, source: analyze/intel.maxHitsPerMinute}
    when_reached: {en: Matches are missed., zh: 漏报。}
  - what: {en: evaluating all patterns, zh: 全部模式的匹配}
    default: {en: half of a worker's time, zh: 工作线程一半的时间}
    metric: fengsui_intel_patterns_skipped_total
    when_reached: {en: Costly patterns skip events., zh: 开销大的模式跳过部分事件。}
  - what: {en: distinct links that are matched in one mail, zh: 每封邮件中参与比对的互不重复的链接}
    default: {en: 128 KiB, zh: 128 KiB}
  - what: {en: new values that are sought in stored events immediately, zh: 立即回查的新增值}
    default: {en: "2,000", zh: "2,000"}
    when_reached: {en: More are sought at most hourly., zh: 更多时改为全量扫描，最多每小时一次。}
  - what: {en: indicators that one retrospective search reports, zh: 一次回查报告的威胁指标}
    default: {count: 2000, source: node/feature/threatintel.maxIndicatorsPerHunt}
  - what: {en: hosts that it reports for each of them, zh: 其中每个指标报告的主机}
    default: {count: 500, source: node/feature/threatintel.maxAlertedHosts}
  - what: {en: recent tickets about new intelligence that wait to be sent, zh: 近期因新情报起草而尚未发出的工单}
    default: {count: 50, source: node/feature/threatintel.maxUnsentTickets}
    when_reached: {en: No more are drafted., zh: 暂停起草。}
  - what: {en: indicators that such a ticket names, zh: 上述工单列出的威胁指标}
    default: {count: 10, source: node/feature/threatintel.maxValuesPerTicket}

- heading: {en: Shared intelligence, zh: 情报共享}
  limits:
  - what: {en: shared by a site, zh: 单个站点上报}
    default: {en: "5,000 indicators, 200 lessons", zh: "指标 5,000 个，知识案例 200 个"}
    when_reached: {en: "Further ones are refused, or counted.", zh: 拒绝或计数。}
  - what: {en: those of its indicators that are shared by hand, zh: 其中人工标记的指标}
    default: {count: 3000, source: node/feature/threatintel.MarkedMax}
    when_reached: {en: "Further ones are refused, or counted.", zh: 拒绝或计数。}
  - what: {en: those of its indicators that come from honeypots and files, zh: 其中来自蜜罐和文件分析的指标}
    default: {count: 1500, source: node/feature/threatintel/sharing.findingsMax}
    when_reached: {en: "Further ones are refused, or counted.", zh: 拒绝或计数。}
  - what: {en: kept above for one county, zh: 上级为一个县保存}
    default: {en: "6,000 indicators, 250 lessons", zh: "指标 6,000 个，知识案例 250 个"}
    when_reached: {en: "Further ones are refused and counted, and sent again within 30 days.", zh: 拒收并计数，30 天内重新上报。}
  - what: {en: kept for a direct child, zh: 为一个直属下级保存}
    default: {en: "60,000 indicators, 2,500 lessons", zh: "指标 60,000 个，知识案例 2,500 个"}
    when_reached: {en: "Further ones are refused and counted, and sent again within 30 days.", zh: 拒收并计数，30 天内重新上报。}
  - what: {en: rejected candidates, zh: 已拒绝的候选项}
    default: {count: 10_000, source: node/feature/threatintel/sharing.rejectedMax}
    when_reached: {en: Only adoptions can be rejected., zh: 只能拒绝已采纳的项。}
  - what: {en: adopted in all, zh: 采纳总数}
    default: {en: "5,000 indicators, 500 lessons", zh: "指标 5,000 个，知识案例 500 个"}
    when_reached: {en: Further ones stay candidates., zh: 其余的仍为候选。}
  - what: {en: adopted by rules, zh: 其中按规则采纳}
    default: {en: "4,000 indicators, 400 lessons", zh: "指标 4,000 个，知识案例 400 个"}
    when_reached: {en: Further ones stay candidates., zh: 其余的仍为候选。}
  - what: {en: adopted from the trusted sites of one child, zh: 其中来自同一下级的可信站点}
    default: {en: "1,000 indicators, 100 lessons", zh: "指标 1,000 个，知识案例 100 个"}
    when_reached: {en: Further ones stay candidates., zh: 其余的仍为候选。}

- heading: {en: Business systems, zh: 业务系统监测}
  limits:
  - what: {en: systems, zh: 业务系统}
    default: {count: 200, source: analyze/business.SystemsMax}
  - what: {en: alerts of one check for one system in an hour, zh: 每个系统每个检测项每小时的告警}
    default: {count: 20, source: analyze/business.maxAlertsPerHour}
    metric: fengsui_business_withheld_total
    when_reached: {en: One `too-many-alerts` alert replaces the others., zh: 其余的由一条 `too-many-alerts` 告警代替。}
  - what: {en: pairs of who read what in a system's access statistics of one day, zh: 每个系统每天的访问统计中访问者与资源的组合}
    default: {count: 3000, source: analyze/business.usesMax}
    when_reached: {en: Further ones are counted without a name., zh: 只计数，不记名称。}
  - what: {en: days of access statistics, zh: 访问统计保留的天数}
    default: {count: 31, source: node/feature/appaudit.DaysMax}
  - what: {en: an audit log in CSV or XLSX, zh: CSV 或 XLSX 格式的审计日志}
    default: {size: 32 MiB, source: analyze/document/table.BytesMax}
  - what: {en: events of one search of a trace, zh: 溯源时每次检索的记录}
    default: {count: 5000, source: node/feature/appaudit/trace.pageRows}
    when_reached: {en: The trace marks what is missing as a `gap`., zh: 缺失的内容标为 `gap`（缺口）。}
  - what: {en: sessions of a trace, zh: 每次溯源的会话}
    default: {count: 20, source: node/feature/appaudit/trace.sessionsMax}
    when_reached: {en: The trace marks what is missing as a `gap`., zh: 缺失的内容标为 `gap`（缺口）。}

- heading: {en: Sensitive data, zh: 敏感数据}
  limits:
  - what: {en: sources, zh: 数据源}
    default: {count: 500, source: node/feature/datasec.sourcesMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: corrections, zh: 更正}
    default: {count: 20_000, source: node/feature/datasec.correctionsMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: columns of one source, zh: 每个数据源的字段}
    default: {count: 300_000, source: node/feature/datasec/database.totalColumnsMax}
    when_reached:
      en: The search fails and says so, as it does at the limit of data assets.
      zh: 检索失败并给出提示；数据资产达到上限时也是如此。
  - what: {en: files of one source, zh: 每个数据源的文件}
    default: {count: 500_000, source: node/feature/datasec/fileshare.entriesMax}
    when_reached:
      en: The search fails and says so, as it does at the limit of data assets.
      zh: 检索失败并给出提示；数据资产达到上限时也是如此。
  - what:
      en: first rows that are read of a table; except in MySQL, as many are read from across the table
      zh: 每张表抽取的前若干行；除 MySQL 外，还从全表范围再抽取同样多的行
    default: {count: 500, source: node/feature/datasec/database.rowsSampled}
    when_reached: {en: The table's row count is the server's estimate., zh: 该表的记录数为服务器的估计值。}
  - what: {en: characters that are read of a value in a table, zh: 表中每个值读取的字符}
    default: {en: "500", zh: "500"}
    when_reached: {en: The rest is not read., zh: 其余部分不读取。}
  - what: {en: wait for a locked table, zh: 等待被锁住的表的时间}
    default: {en: 1 second, zh: 1 秒}
    when_reached: {en: The table is skipped., zh: 跳过该表。}
  - what: {en: wait for a table's answer, zh: 等待表的响应的时间}
    default: {en: 30 seconds, zh: 30 秒}
    when_reached: {en: The table is not read., zh: 该表无法读取。}
  - what: {en: a text file, zh: 文本文件}
    default: {size: 4 GiB, source: node/infra/textextract.maxStreamedBytes}
    when_reached: {en: The file is listed as `too-large`., zh: 该文件显示为 `too-large`。}
  - what: {en: a file of another format, zh: 其他格式的文件}
    default: {size: 64 MiB, source: analyze/document/unpack.MaxFileBytes}
    when_reached: {en: The file is listed as `too-large`., zh: 该文件显示为 `too-large`。}
  - what: {en: "a file, unpacked", zh: 文件解压后的大小}
    default: {en: 256 MiB, zh: 256 MiB}
    when_reached: {en: The file is listed as `too-large`., zh: 该文件显示为 `too-large`。}
  - what: {en: levels of archives, zh: 压缩包的嵌套层数}
    default: {count: 10, source: analyze/document/unpack.MaxDepth}
    when_reached: {en: The file is listed as `too-large`., zh: 该文件显示为 `too-large`。}
  - what: {en: levels of folders, zh: 目录的层数}
    default: {count: 32, source: node/feature/datasec/fileshare.depthMax}
    when_reached: {en: The file is listed as `too-large`., zh: 该文件显示为 `too-large`。}
  - what: {en: scans in one file, zh: 一个文件中的扫描页和图片}
    default: {en: "20", zh: "20"}
    when_reached: {en: The file is listed as `too-large`., zh: 该文件显示为 `too-large`。}
  - what: {en: time to read one file, zh: 读取一个文件的时间}
    default: {en: 5 minutes, zh: 5 分钟}
    when_reached: {en: The file is listed as `too-large`., zh: 该文件显示为 `too-large`。}
  - what: {en: a sheet, zh: 工作表}
    default: {en: "128 columns, 32 MiB", zh: 128 列、32 MiB}
    when_reached: {en: It is reported as `damaged`., zh: 显示为 `damaged`。}
  - what: {en: the body of an API call, zh: 接口调用的消息体}
    default: {en: 100 KiB, zh: 100 KiB}
    when_reached: {en: The rest is not read., zh: 其余部分不读取。}
  - what: {en: API calls that wait to be analysed, zh: 等待分析的接口调用}
    default: {count: 8192, source: analyze/apiwatch.queueCalls}
    metric: fengsui_data_calls_missed_total
    when_reached: {en: Further ones are not analysed., zh: 其余的不分析。}
  - what: {en: size of those calls, zh: 上述调用的大小}
    default: {size: 32 MiB, source: analyze/apiwatch.queueBytesMax}
    metric: fengsui_data_calls_missed_total
    when_reached: {en: Further ones are not analysed., zh: 其余的不分析。}

- heading: {en: Cases, zh: 事件、预警、工单与台账}
  limits:
  - what: {en: an event with its form, zh: 一条记录（含表单）}
    default: {size: 64 KiB, source: cascade/wire.ActBodyBytesMax}
    when_reached: {en: A larger one is refused., zh: 超出的被拒绝。}
  - what: {en: a file, zh: 一个文件}
    default: {size: 8 MiB, source: node/soc/cases.FileBytesMax}
    when_reached: {en: "A larger one is recorded by SM3, size and location.", zh: 只登记 SM3 摘要、大小和存放位置。}
  - what:
      en: plan events, tasks, members, document approvals, corrections and reminders of one site in one case, each
      zh: 一个站点在一个事项中的预案记录、任务、成员、公文审批、更正和催办，分别计算
    default: {count: 500, source: node/soc/cases.costlyEventsMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: all events of one site in one case, zh: 一个站点在一个事项中的全部记录}
    default: {count: 10_000, source: cascade/acts.lastingActsMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: files of one site's staff in one case, zh: 一个站点的工作人员在一个事项中上传的文件}
    default: {count: 100, source: node/soc/cases.filesMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: plan events of one unit in one case; all units together have 250, zh: 一个单位在一个事项中的预案记录；所有单位合计 250 条}
    default: {count: 50, source: node/soc/cases.unitCostlyEventsMax}
    when_reached: {en: "Further ones are refused, except confirmations.", zh: 拒绝新增，确认收悉除外。}
  - what: {en: all events of one unit in one case, zh: 一个单位在一个事项中的全部记录}
    default: {count: 200, source: node/soc/cases.unitEventsMax}
    when_reached: {en: "Further ones are refused, except confirmations.", zh: 拒绝新增，确认收悉除外。}
  - what: {en: files of one unit in one case, zh: 一个单位在一个事项中的文件}
    default: {count: 20, source: node/soc/cases.unitFilesMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: unverified incidents of one unit, zh: 一个单位待核实的安全事件}
    default: {count: 10, source: node/soc/cases.unitUnverifiedMax}
    when_reached: {en: Further ones are refused until these are verified., zh: 拒绝新增，直至核实。}
  - what: {en: events of one unit in the ledger, zh: 一个单位在记录库中的记录}
    default: {size: 8 MiB, source: node/soc/cases.unitEventBytesMax}
    when_reached: {en: Further ones are refused until cases are archived., zh: 拒绝新增，直至有事项归档。}
  - what: {en: files of one unit in the ledger, zh: 一个单位在记录库中的文件}
    default: {size: 128 MiB, source: node/soc/cases.unitFileBytesMax}
    when_reached: {en: Further ones are refused until cases are archived., zh: 拒绝新增，直至有事项归档。}
  - what: {en: events of a site in the ledger, zh: 一个站点在记录库中的记录}
    default: {size: 128 MiB, source: cascade/acts.quotaUnitBytes}
    when_reached: {en: The last 8 MiB take only what closes a case or ends a decision., zh: 最后 8 MiB 只用于办结事项或撤销决定。}
  - what: {en: "of those, decisions on hosts", zh: 其中的主机处置决定}
    default: {size: 64 MiB, source: node/soc/decisionlog.maxShareBytes}
    when_reached: {en: "Further ones are refused, except undoing and reopening.", zh: 拒绝新增，撤销和重新打开除外。}
  - what: {en: alert groups whose states outlast a full history of triage, zh: 研判历史用满后仍保留状态的告警组}
    default: {count: 1000000, source: node/soc/decisionlog.maxOverflowCases}
    when_reached: {en: "The oldest quarter is dropped, and appears open.", zh: 淘汰最早的四分之一，这些告警组显示为待处理。}
  - what: {en: files and drafts of a site in the ledger, zh: 一个站点在记录库中的文件和草稿}
    default: {en: 1 GiB, zh: 1 GiB}
    when_reached: {en: Further ones are refused until cases are archived., zh: 拒绝新增，直至有事项归档。}
  - what: {en: data from one neighbouring site, zh: 来自一个相邻站点的数据}
    default: {en: "256 MiB of its own, 2 GiB in all", zh: 该站点自身的 256 MiB，合计 2 GiB}
    when_reached: {en: The rest is queued and logged there., zh: 在对方排队等待，并写入对方的日志。}

- heading: {en: Third-party platforms, zh: 第三方平台}
  limits:
  - what: {en: "platforms below a site, including revoked ones", zh: 每个站点的下级平台，含已吊销的}
    default: {count: 64, source: node/site/thirdparty.platformsMax}
    when_reached: {en: Further ones are refused., zh: 拒绝新增。}
  - what: {en: concurrent calls of a platform, zh: 每个平台的并发调用}
    default: {count: 8, source: node/site/thirdparty.maxConcurrentCalls}
    when_reached: {en: The platform gets 429 `busy`., zh: 返回 429 `busy`。}
  - what: {en: calls of a platform a second; a MiB of policy text counts as 10, zh: 每个平台每秒的调用；每 MiB 策略文本计 10 次}
    default: {en: "20", zh: "20"}
    when_reached: {en: The platform gets 429 `busy`., zh: 返回 429 `busy`。}
  - what: {en: open incidents and warnings that a platform has reported, zh: 每个平台上报后尚未办结的安全事件和预警}
    default: {count: 20, source: node/soc/exchange.openCasesPerPlatformMax}
    when_reached: {en: The platform gets 429 `busy`., zh: 返回 429 `busy`。}
  - what: {en: records that a site keeps for a platform, zh: 站点为每个平台保存的数据记录}
    default: {count: 20_000, source: node/feature/platformdata.maxPlatformRecords}
    when_reached: {en: The platform gets 429 `busy`., zh: 返回 429 `busy`。}
  - what: {en: size of those records, zh: 上述记录的大小}
    default: {size: 32 MiB, source: node/feature/platformdata.maxPlatformBytes}
    when_reached: {en: The platform gets 429 `busy`., zh: 返回 429 `busy`。}
  - what: {en: a request, zh: 一个请求}
    default: {en: "400 KiB for a batch of alerts, 1 MiB otherwise", zh: 告警批次为 400 KiB，其他为 1 MiB}
    when_reached: {en: The platform gets 413 `too_large`., zh: 返回 413 `too_large`。}
  - what: {en: records in one upload, zh: 一次上报的数据记录}
    default: {count: 100, source: node/feature/platformdata.MaxUploadRecords}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what: {en: a record, zh: 一条数据记录}
    default: {size: 128 KiB, source: node/feature/platformdata.maxRecordBytes}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what: {en: characters of a record's `id`, zh: 记录的 `id` 的字符}
    default: {en: "128", zh: "128"}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what: {en: characters of its `title`, zh: 记录的 `title` 的字符}
    default: {count: 200, source: node/feature/platformdata.maxTitleLength}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what: {en: characters of its `text`, zh: 记录的 `text` 的字符}
    default: {count: 20_000, source: node/feature/platformdata.maxTextLength}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what: {en: "its `numbers`, and its `fields`, each", zh: 记录的 `numbers` 和 `fields` 的成员，分别计算}
    default: {count: 100, source: node/feature/platformdata.maxMembers}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what: {en: characters of the name of a number or field, zh: 数值或字段名称的字符}
    default: {en: "64", zh: "64"}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what: {en: characters of a field, zh: 每个字段的字符}
    default: {count: 2000, source: node/feature/platformdata.maxFieldLength}
    when_reached: {en: The upload is refused., zh: 整次上报被拒绝。}
  - what:
      en: cases that `GET /incidents` or `GET /warnings` lists, the newest first
      zh: "`GET /incidents` 或 `GET /warnings` 列出的事项，最新的优先"
    default: {count: 100, source: node/soc/exchange.listMax}
  - what: {en: tickets that `GET /records` returns, zh: "`GET /records` 返回的工单"}
    default: {count: 100, source: node/feature/platformdata.maxTicketsDown}
  - what: {en: lessons that it returns, zh: 它返回的知识案例}
    default: {count: 200, source: node/feature/platformdata.maxLessonsDown}
  - what: {en: indicators that it returns, zh: 它返回的威胁指标}
    default: {count: 5000, source: node/feature/platformdata.maxIndicatorsDown}
  - what: {en: policies that a site takes from the platform above, zh: 站点从上级平台接受的策略}
    default: {count: 64, source: node/feature/upstream.maxPolicies}
  - what: {en: a query of the platform above, zh: 上级平台的每个查询}
    default: {en: 10 seconds, zh: 10 秒}

- heading: {en: The tree of sites, zh: 级联规模}
  limits:
  - what:
      en: a site's report of its subtree, which holds some 500 sites in full or 1,300 by name
      zh: 每个站点上报的子树信息，约为 500 个站点的完整信息或 1,300 个站点的名称
    default: {size: 128 KiB, source: cascade/wire.SummaryBytesMax}
    when_reached:
      en: Details, then sites, are missing above. The site itself shows all.
      zh: 上级先缺少详情，再缺少站点；本站点仍显示全部。
  - what:
      en: direct children whose records a site below the topmost one, such as a city, can relay
      zh: 最上级以外的站点（如市级站点）可以为之向上转发记录的直属下级
    default: {count: 256, source: cascade/journal.OriginsMax}
    when_reached:
      en: The records of further children reach that site, but not the sites above it.
      zh: 多出的下级仍可向该站点上报，但其记录到不了更上级。
  - what: {en: children and third-party platforms of one site, zh: 一个站点的下级和第三方平台合计}
    default: {count: 256, source: cascade/journal.OriginsMax}
    when_reached:
      en: Upgrade all of its nodes before you add more children. No further platform can register.
      zh: 增加下级之前须先升级该站点的全部节点；不能再注册新的平台。
  - what: {en: connections to a node, zh: 每个节点的连接}
    default: {count: 4096, source: federation/link.connectionsMax}
    when_reached: {en: Children retry., zh: 下级重试。}
  - what: {en: handshakes at once from one address, zh: 同一地址同时进行的握手}
    default: {count: 32, source: federation/link.handshakesPerIPMax}
    when_reached: {en: Children retry., zh: 下级重试。}
  - what:
      en: the signed topology, which holds some 2,000 moves or backup parents; each change goes to every site
      zh: 签名拓扑，约可容纳 2,000 项迁移或备用上级；每次变更都发往所有站点
    default: {size: 512 KiB, source: federation/topology.MaxDocumentBytes}
    when_reached: {en: The order is refused., zh: 指令被拒绝。}
