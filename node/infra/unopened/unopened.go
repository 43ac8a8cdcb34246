// Package unopened describes, in Chinese and English, the traffic that the packet decoder could not open. Summaries,
// reports and health checks all use these words.
package unopened

import (
	"fmt"

	"fengsui/capture/packet"
	"fengsui/internal/bilingual"
)

// Text is one text in both languages.
type Text = bilingual.Text

// wording holds the name of a kind of traffic, and what to do about it.
type wording struct {
	name, advice Text
}

// These are read-only.
var (
	mirrorPlainTraffic = Text{
		ZH: "请改在封装之前或解封装之后的位置镜像",
		EN: "mirror the traffic before it is encapsulated, or after it is unpacked",
	}
	mirrorBehindVPN = Text{
		ZH: "请镜像 VPN 网关的内侧；如果已经镜像，可用过滤表达式排除这些报文",
		EN: "mirror the inner side of the VPN gateway; if you already do, leave these packets out with a filter",
	}
	captureWiredSide = Text{
		ZH: "请在无线接入点或无线控制器之后的有线侧采集",
		EN: "capture on the wired side, behind the access point or the wireless controller",
	}

	wordings = map[packet.Unopened]wording{
		packet.UnopenedLinkType: {
			name:   Text{ZH: "不支持的链路类型", EN: "an unsupported link type"},
			advice: Text{ZH: "请在以太网接口上抓包", EN: "capture on an Ethernet interface"},
		},
		packet.UnopenedEtherType: {
			name: Text{ZH: "未知的以太网类型", EN: "an unknown EtherType"},
			advice: Text{
				ZH: "如果这是交换机添加的标签，请在镜像配置中关闭；否则可用过滤表达式排除这些报文",
				EN: "if the switch adds this tag, turn it off for the mirror; otherwise leave these packets out with a filter",
			},
		},
		packet.UnopenedGRE: {
			name:   Text{ZH: "未知的 GRE 协议", EN: "an unknown GRE protocol"},
			advice: mirrorPlainTraffic,
		},
		packet.UnopenedTunnel: {
			name:   Text{ZH: "内容未知或被截断的隧道", EN: "a tunnel whose content is unknown or cut off"},
			advice: mirrorPlainTraffic,
		},
		packet.UnopenedTooDeep: {
			name: Text{ZH: "嵌套过深的隧道或标签", EN: "too many nested tunnels or tags"},
			advice: Text{
				ZH: "请检查是否存在镜像环路，并查明这些报文的来源",
				EN: "check for a loop in the mirror, and find out who sends these packets",
			},
		},
		packet.UnopenedCAPWAP: {
			name:   Text{ZH: "经 DTLS 加密的 CAPWAP", EN: "CAPWAP encrypted with DTLS"},
			advice: Text{ZH: "请镜像无线控制器的上联口", EN: "mirror the uplink of the wireless controller"},
		},
		packet.UnopenedMACsec: {
			name:   Text{ZH: "加密的 MACsec", EN: "encrypted MACsec"},
			advice: Text{ZH: "请镜像未启用 MACsec 的端口", EN: "mirror a port that does not use MACsec"},
		},
		packet.UnopenedESP: {
			name:   Text{ZH: "加密的 IPsec（ESP）", EN: "encrypted IPsec (ESP)"},
			advice: mirrorBehindVPN,
		},
		packet.UnopenedPPP: {
			name:   Text{ZH: "加密或压缩的 PPP（如 PPTP）", EN: "encrypted or compressed PPP (as in PPTP)"},
			advice: mirrorBehindVPN,
		},
		packet.UnopenedWiFiEncrypted: {
			name:   Text{ZH: "加密的无线帧（802.11）", EN: "encrypted Wi-Fi (802.11)"},
			advice: captureWiredSide,
		},
		packet.UnopenedWiFiFraming: {
			name:   Text{ZH: "分片、聚合或网状网的无线帧（802.11）", EN: "fragmented, aggregated or mesh Wi-Fi (802.11)"},
			advice: captureWiredSide,
		},
	}
)

// Name returns the name of the traffic. number is an example of the link types, EtherTypes or GRE protocols that were
// not recognized, or 0.
func Name(reason packet.Unopened, number uint16) Text {
	name := wordings[reason].name
	if number == 0 {
		return name
	}
	example := fmt.Sprintf("0x%04x", number)
	if reason == packet.UnopenedLinkType {
		example = packet.LinkType(number).String()
	}
	return Text{ZH: name.ZH + "（如 " + example + "）", EN: name.EN + " (such as " + example + ")"}
}

// Advice returns the advice on how to capture the traffic in a form that can be inspected.
func Advice(reason packet.Unopened) Text { return wordings[reason].advice }

// Title returns a heading for the traffic. number is as for Name.
func Title(reason packet.Unopened, number uint16) Text {
	name := Name(reason, number)
	return Text{ZH: "无法解析的流量：" + name.ZH, EN: "Cannot look inside " + name.EN}
}

// Describe says in one line that count out of total packets were not opened, why, and what to do. number is as for Name.
func Describe(reason packet.Unopened, number uint16, count, total uint64) Text {
	name, advice := Name(reason, number), Advice(reason)
	return Text{
		ZH: fmt.Sprintf("%d/%d 个数据包的内容未检测：%s。%s", count, total, name.ZH, advice.ZH),
		EN: fmt.Sprintf("the content of %d of %d packets was not inspected: %s; %s", count, total, name.EN, advice.EN),
	}
}
