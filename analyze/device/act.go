package device

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/correlate"
)

// act is a kind of hostile activity that an alert from a third-party security device can report. It has the class,
// attack stage and ATT&CK technique that Fengsui's own detections give that activity, so that later analysis treats
// alerts from both sources alike.
type act struct {
	nameZH    string
	class     string
	stage     correlate.Stage
	technique string
	// keywords are separated by "|", and are looked for in the result of splitWords. A space at either end of a keyword
	// requires a word boundary there.
	keywords string
}

// Classes of alerts, as Suricata spells them.
const (
	classWeb     = "Web Application Attack"
	classExploit = "Attempted Administrator Privilege Gain"
	classAttack  = "Misc Attack"
	classTrojan  = "A Network Trojan was detected"
	classControl = "Malware Command and Control Activity Detected"
	classFile    = "Malicious File"
)

var (
	bruteForce = &act{
		"暴力破解", classAttack, correlate.Access, "T1110",
		"brute|password guess|暴力|暴破|爆破|口令猜|密码猜|撞库",
	}
	weakPassword = &act{
		"弱口令", "Potential Corporate Privacy Violation", "", "",
		"weak password|weakpwd|弱口令|弱密码|空口令|明文口令|明文密码",
	}
	scan = &act{
		"扫描探测", "Detection of a Network Scan", correlate.Reconnaissance, "T1595",
		" scan | scanner | scanning |portscan|sweep| nmap |扫描|探测",
	}
	webShell = &act{
		"网页后门", classWeb, correlate.Foothold, "T1505.003",
		"webshell|web shell|chopper|behinder|godzilla|antsword|web 后门|网页后门|网站后门|网页木马|一句话|内存马|菜刀|冰蝎|哥斯拉|蚁剑",
	}
	sqlInjection = &act{"SQL 注入", classWeb, correlate.Access, "T1190", "sql inj| sqli |sql 注入|sql 盲注"}
	commandExec  = &act{
		"命令执行", classExploit, correlate.Access, "T1190",
		"command exec|code exec|command inj|cmd inj|code inj| rce |deserializ|命令执行|代码执行|命令注入|代码注入|反序列化",
	}
	webAttack = &act{
		"Web 攻击", classWeb, correlate.Access, "T1190",
		" xss |cross site|traversal|file inclusion|file upload| ssrf | xxe |跨站|遍历|穿越|文件包含|文件上传|文件读取|web 攻击",
	}
	exploit = &act{
		"漏洞利用", classExploit, correlate.Access, "T1190",
		"exploit|vulnerab|overflow| cve | ms17 |eternalblue|漏洞|溢出|永恒之蓝|未授权访问",
	}
	flood = &act{
		"拒绝服务攻击", "Attempted Denial of Service", correlate.Access, "T1498",
		"flood| dos | ddos |denial of service|拒绝服务|泛洪|洪水",
	}
	credentialTheft = &act{
		"凭据窃取", classAttack, correlate.Credentials, "T1003",
		"mimikatz|credential dump| lsass |dcsync|凭据窃取|凭证窃取",
	}
	ransomware = &act{"勒索软件", classTrojan, correlate.Impact, "T1486", "ransom|wannacry|勒索"}
	mining     = &act{
		"挖矿", "Crypto Currency Mining Activity Detected", correlate.Impact, "T1496",
		"coinminer|bitminer|cryptomin| miner | mining |xmrig|挖矿|矿池",
	}
	tunnel = &act{"隐蔽隧道", classControl, correlate.Control, "T1572", "tunnel|隧道"}
	// control is contact with a command-and-control server. Its keywords never describe a file at rest. The keyword
	// " c c " matches "C&C".
	control = &act{
		"远程控制", classControl, correlate.Control, "T1071",
		" c2 | c c | cnc |command and control|botnet|beacon|callback|reverse shell| dga |僵尸|远控|回连|反弹|控制行为|恶意域名",
	}
	worm          = &act{"蠕虫", classTrojan, correlate.Control, "T1071", " worm|蠕虫"}
	trojan        = &act{"木马", classTrojan, correlate.Control, "T1071", "trojan|backdoor|spyware| rat |木马|后门|间谍"}
	movement      = &act{"横向移动", classExploit, correlate.Movement, "T1021", "lateral|psexec|横向"}
	script        = &act{"可疑脚本执行", classAttack, correlate.Execution, "T1059", "powershell|fileless|无文件"}
	phishing      = &act{"钓鱼", "Possible Social Engineering Attempted", correlate.Access, "T1566", "phish|钓鱼"}
	maliciousFile = &act{"恶意文件", classFile, correlate.Access, "T1204.002", ""}
	unknownAct    = &act{class: "Potentially Bad Traffic"}
)

// acts is searched in order. Attacks precede malware, because the title of an attack often names malware: "Remote code
// execution in a backdoor of …" is an attempt to break in, and does not show an infection.
var acts = []*act{
	bruteForce, weakPassword, scan, webShell, sqlInjection, commandExec, webAttack, exploit, flood, credentialTheft,
	ransomware, mining, tunnel, control, worm, trojan, movement, script, phishing,
}

// fileActs are the acts that can be recognized from the name of a malicious file.
var fileActs = []*act{webShell, credentialTheft, ransomware, mining}

// findAct searches the texts in order, and for each text the candidates in order. It returns the first candidate with a
// keyword that occurs in the text, or fallback if there is none.
func findAct(candidates []*act, texts []string, fallback *act) *act {
	for _, text := range texts {
		words := splitWords(text)
		for _, candidate := range candidates {
			if hasKeyword(words, candidate.keywords) {
				return candidate
			}
		}
	}
	return fallback
}

// showsInfection reports whether the act is something that malware does on a host that it has infected.
func (a *act) showsInfection() bool {
	return a.stage == correlate.Control || a.stage == correlate.Impact
}

// splitWords returns text in lower case, with one space around each word. A run of Chinese characters is one word, so
// "SQL注入" and "SQL_注入" both become " sql 注入 ".
func splitWords(text string) string {
	words := []byte{' '}
	wasHan := false
	for _, r := range strings.ToLower(text) {
		isHan := unicode.Is(unicode.Han, r)
		isInWord := unicode.IsLetter(r) || unicode.IsDigit(r)
		if (!isInWord || isHan != wasHan) && words[len(words)-1] != ' ' {
			words = append(words, ' ')
		}
		if isInWord {
			words = utf8.AppendRune(words, r)
		}
		wasHan = isHan
	}
	return string(append(words, ' '))
}

func hasKeyword(words, keywords string) bool {
	for keyword := range strings.SplitSeq(keywords, "|") {
		if strings.Contains(words, keyword) {
			return true
		}
	}
	return false
}
