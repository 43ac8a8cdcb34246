package evidence

import (
	"slices"
	"strings"
	"unicode"

	"fengsui/internal/bilingual"
)

// Text is one text in both languages.
type Text bilingual.Text

// Kind is a kind of threat.
type Kind string

// Kinds of threat. The values are written to records: do not change them.
const (
	Ransomware      Kind = "ransomware"
	Worm            Kind = "worm"
	WebShell        Kind = "web_shell"
	Trojan          Kind = "trojan"
	Stealer         Kind = "stealer"
	Botnet          Kind = "botnet"
	Mining          Kind = "mining"
	Backdoor        Kind = "backdoor"
	ReverseShell    Kind = "reverse_shell"
	Exploit         Kind = "exploit"
	CredentialTheft Kind = "credential_theft"
	Tunnel          Kind = "tunnel"
	Beacon          Kind = "beacon"
	Malware         Kind = "malware"
	RemoteExecution Kind = "remote_execution"
	AccountTakeover Kind = "account_takeover"
	DataTheft       Kind = "data_theft"
	Intrusion       Kind = "intrusion" // an intruder's activity on the host, such as persistence or wiping logs
	Indicator       Kind = "indicator"
	Attacking       Kind = "attacking" // the host scans or attacks others
)

type kindName struct {
	kind Kind
	name Text
}

// kindNames is ordered by how well a kind explains a host's other findings, the best first.
var kindNames = []kindName{
	{Ransomware, Text{"勒索软件", "ransomware"}},
	{Worm, Text{"蠕虫", "worm"}},
	{WebShell, Text{"网页后门", "web shell"}},
	{Trojan, Text{"远控木马", "remote access trojan"}},
	{Stealer, Text{"窃密木马", "information stealer"}},
	{Botnet, Text{"僵尸网络", "botnet"}},
	{Mining, Text{"挖矿", "mining"}},
	{Backdoor, Text{"后门", "backdoor"}},
	{ReverseShell, Text{"反弹 Shell", "reverse shell"}},
	{Exploit, Text{"漏洞利用", "exploit"}},
	{CredentialTheft, Text{"凭据窃取", "credential theft"}},
	{Tunnel, Text{"隧道代理", "tunnel"}},
	{Beacon, Text{"可疑回连", "suspicious call-back"}},
	{Malware, Text{"恶意程序", "malware"}},
	{RemoteExecution, Text{"被远程执行命令", "remote execution"}},
	{AccountTakeover, Text{"账号被攻破", "account takeover"}},
	{DataTheft, Text{"数据窃取", "data theft"}},
	{Intrusion, Text{"入侵活动", "intruder activity"}},
	{Indicator, Text{"命中威胁情报", "threat indicator match"}},
	{Attacking, Text{"扫描或攻击其他主机", "scans or attacks on other hosts"}},
}

func (k Kind) index() int {
	return slices.IndexFunc(kindNames, func(n kindName) bool { return n.kind == k })
}

// IsKnown reports whether this release knows the kind.
func (k Kind) IsKnown() bool { return k.index() >= 0 }

// Rank orders kinds, lowest first, by how well they explain a host's other findings. Unknown kinds come last.
func (k Kind) Rank() int {
	if i := k.index(); i >= 0 {
		return i
	}
	return len(kindNames)
}

// Name returns the kind's display name. For a kind that this release does not know, it returns the raw value.
func (k Kind) Name() Text {
	if i := k.index(); i >= 0 {
		return kindNames[i].name
	}
	return Text{ZH: string(k), EN: string(k)}
}

// IsMalware reports whether the kind is a program that stays on the host, as opposed to a way of attacking it.
func (k Kind) IsMalware() bool {
	return slices.Contains([]Kind{Ransomware, Worm, WebShell, Trojan, Stealer, Botnet, Mining, Backdoor, Malware}, k)
}

// isPartOfScanning reports whether a legitimate vulnerability scanner can cause evidence of this kind.
func (k Kind) isPartOfScanning() bool {
	return k == Attacking || k == Exploit || k == RemoteExecution || k == AccountTakeover || k == CredentialTheft
}

// Threat is a kind of threat and, where it is known, the malware family, tool or vulnerability.
type Threat struct {
	Kind   Kind `json:"kind"`
	Family Text `json:"family,omitzero"`
}

// Name returns the threat's display name, such as "STRRAT remote access trojan".
func (t Threat) Name() Text {
	kind := t.Kind.Name()
	if t.Family.EN == "" {
		return kind
	}
	// Chinese puts a space only after Latin letters and digits.
	separator := ""
	if strings.LastIndexFunc(t.Family.ZH, isASCII) == len(t.Family.ZH)-1 {
		separator = " "
	}
	return Text{ZH: t.Family.ZH + separator + kind.ZH, EN: t.Family.EN + " " + kind.EN}
}

func isASCII(r rune) bool { return r <= unicode.MaxASCII }
