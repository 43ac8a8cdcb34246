package detect

import (
	"io"

	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

const usage = `usage: fengsui detect --rules FILE… (--pcap FILE… | --interface NAME) [options]

Matches Suricata rules against captures, or an interface until Ctrl-C. Alerts go to standard output, a summary to standard error.

  fengsui detect --rules local.rules --pcap traffic.pcap
  fengsui detect --rules etopen.tar.gz --pcap a.pcap --pcap dir/ --json > alerts.json
  fengsui detect --rules etopen.tar.gz --interface eth1 --eve eve.json --stats 60

traffic
  --pcap FILE                  pcap or pcapng, plain or compressed with gzip, zstd or lz4; a directory of them; - is standard input; repeatable
  --interface NAME             capture live until Ctrl-C (needs the right to capture: root or CAP_NET_RAW)
  --filter EXPR                only packets that match, as tcpdump writes it: 'tcp port 80 and not host 10.0.0.1'
  --workers N                  packet threads; default 1
  --ring SIZE                  each worker's buffer for live packets; default 32MiB to 256MiB, by the machine's memory
  --unordered                  workers do not synchronise on per-host thresholds: faster, but the alerts that pass a threshold may differ from run to run
  --checksum-validation=false  use packets whose checksum is wrong or whose IP length is 0 (captures taken on the sending host)
  --midstream                  follow TCP sessions whose start is missing
  --async-oneside              follow TCP sessions of which one direction is missing
  --repair LIST                compensate for capture faults as a node does: all, or some of checksum_offload, zero_length, vlan_mismatch,
                               synack_first, one_direction, midstream

rules
  --rules FILE                 rule file, folder of *.rules, .tar.gz or .zip of them, or classification.config; repeatable; read again on SIGHUP while packets flow
  --builtin                    also the built-in signatures and the web attack detector; "scenario try" runs the scenarios
  --refused                    list every refused rule, not only the table by keyword
  --home-net LIST              default [192.168.0.0/16,10.0.0.0/8,172.16.0.0/12]
  --external-net LIST          default !$HOME_NET, and any with --builtin
  --var NAME=VALUE             set a rule variable; repeatable
  --vars FILE                  rule variables, one per line: "NAME: VALUE"; # begins a comment; --var overrides it
  --threshold-file FILE        Suricata threshold.config
  --state-dir DIR              where data sets of rules (dataset with save or state) are kept from run to run
  --reputation-categories FILE iprep categories: id,name,text
  --indicators FILE            addresses, domains, URLs, file digests, fingerprints that alert, one a line; repeatable
  --yara FILE                  YARA rules for transferred files (builds with the tag yara); repeatable
  --reputation FILE            iprep list: address or network,category id,score; repeatable

output
  --json                       one EVE alert object a line on standard output instead of text
  --eve FILE                   write EVE JSON, all event types; - is standard output, which then carries nothing else; rules are optional
  --eve-types LIST             only these types, such as alert,flow,dns; "decode" (malformed packets) must be asked for
  --eve-payload                alerts in EVE carry the payload as text and base64
  --eve-packet                 alerts in EVE carry the packet
  --evidence DIR               for each alert a pcapng of its flow, named by the alert's id
  --extract DIR                keep transferred files, named by their SHA-256; at most 2 GiB, the oldest are deleted first
  --stats SECONDS              print statistics at this interval
  --top N                      rules listed in the summary; default 10

Exit code: 0 done, 1 something could not be read, written or run, 2 wrong usage. A refused rule is listed, and is not a failure.
`

// usageFor returns the usage text in the language of the reader of w.
func usageFor(w io.Writer) string {
	if terminal.PrinterOf(w).Language == i18n.Chinese {
		return usageChinese
	}
	return usage
}

const usageChinese = `用法：fengsui detect --rules FILE… (--pcap FILE… | --interface NAME) [选项]

用 Suricata 规则检测抓包文件，或持续检测网卡流量直至按下 Ctrl-C。告警写入标准输出，摘要写入标准错误。

  fengsui detect --rules local.rules --pcap traffic.pcap
  fengsui detect --rules etopen.tar.gz --pcap a.pcap --pcap dir/ --json > alerts.json
  fengsui detect --rules etopen.tar.gz --interface eth1 --eve eve.json --stats 60

流量
  --pcap FILE                  pcap 或 pcapng 文件，可经 gzip、zstd 或 lz4 压缩；也可以是目录；- 表示标准输入；可重复指定
  --interface NAME             实时采集，直至按下 Ctrl-C（需要 root 或 CAP_NET_RAW 权限）
  --filter EXPR                仅处理匹配的数据包，语法同 tcpdump：'tcp port 80 and not host 10.0.0.1'
  --workers N                  处理数据包的线程数，默认为 1
  --ring SIZE                  实时采集时每个线程的缓冲区大小；默认按本机内存取 32MiB 至 256MiB
  --unordered                  各线程不同步按主机统计的阈值：速度更快，但每次运行中达到阈值的告警可能不同
  --checksum-validation=false  校验和错误或 IP 长度为 0 的数据包也参与检测（在发送方主机上抓包时）
  --midstream                  跟踪缺少开头的 TCP 会话
  --async-oneside              跟踪缺少一个方向的 TCP 会话
  --repair LIST                与节点一样补偿采集缺陷：all，或 checksum_offload、zero_length、vlan_mismatch、
                               synack_first、one_direction、midstream 中的若干项

规则
  --rules FILE                 规则文件、*.rules 所在目录、其 .tar.gz 或 .zip 压缩包，或 classification.config；可重复指定；收到 SIGHUP 时重新读取，检测不中断
  --builtin                    同时启用内置特征规则和 Web 攻击检测；行为场景请用 scenario try 运行
  --refused                    逐条列出被拒绝的规则，而不只按关键字汇总
  --home-net LIST              默认为 [192.168.0.0/16,10.0.0.0/8,172.16.0.0/12]
  --external-net LIST          默认为 !$HOME_NET，指定 --builtin 时为 any
  --var NAME=VALUE             设置规则变量；可重复指定
  --vars FILE                  规则变量，每行一个“NAME: VALUE”；# 之后为注释；--var 优先
  --threshold-file FILE        Suricata 的 threshold.config
  --state-dir DIR              在多次运行之间保存规则数据集（带 save 或 state 的 dataset）的目录
  --reputation-categories FILE iprep 类别：id,name,text
  --indicators FILE            触发告警的地址、域名、URL、文件哈希或指纹，每行一个；可重复指定
  --yara FILE                  用于传输文件的 YARA 规则（须以 yara 标签构建）；可重复指定
  --reputation FILE            iprep 列表：地址或网段,类别编号,分值；可重复指定

输出
  --json                       标准输出改为每行一个 EVE 告警对象
  --eve FILE                   写入全部事件类型的 EVE JSON；- 表示标准输出，此时不再输出其他内容；可不指定规则
  --eve-types LIST             仅输出这些类型，如 alert,flow,dns；decode（畸形数据包）须显式指定
  --eve-payload                EVE 告警附带文本和 base64 形式的载荷
  --eve-packet                 EVE 告警附带数据包
  --evidence DIR               为每条告警保存所在流的 pcapng 文件，以告警编号命名
  --extract DIR                保存传输的文件，以 SHA-256 命名；至多 2 GiB，最早的先删除
  --stats SECONDS              按此间隔输出统计
  --top N                      摘要中列出的规则数，默认为 10

退出码：0 表示完成，1 表示读取、写入或运行失败，2 表示用法错误。被拒绝的规则会列出，但不算失败。
`
