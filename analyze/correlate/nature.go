package correlate

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/alert"
)

// activity is what a rule describes, as far as it decides who the victim is.
type activity uint8

const (
	unclear     activity = iota // suspicious, and no more
	harmless                    // policy, information, the platform's own state
	attacking                   // scans and exploits: the client attacks
	luring                      // phishing and exploit kits: the client is attacked
	controlling                 // malware, mining, tunnels: the compromised host talks to its controller
	intruding                   // commands and their output, data that leaves
	delivering                  // a malicious file
)

// aim is which part in a connection a rule's victims have.
type aim uint8

const (
	atEither aim = iota
	atClient
	atServer
)

// of returns that end.
func (a aim) of(client alert.Side) alert.Side {
	switch a {
	case atClient:
		return client
	case atServer:
		return client.Other()
	}
	return alert.SideUnknown
}

// nature is what an alert's rule says about itself.
type nature struct {
	activity activity
	aim      aim
	output   bool // it matches what a victim sends
	inbound  bool // it matches what a victim receives
	reaction bool // of a server to an exploit: such rules often name the exploit's target, not the packet's
	vague    bool // a match is a hint, and proves no compromise
	success  bool
	failure  bool
	refusal  bool // it matches a response that says no
	blind    bool // the exploit works whatever the response says
}

// Detectors of other packages.
const (
	detectorDecoy = "decoy"
	detectorFile  = "file"
)

// byDetector has the detectors whose alerts are all of one kind.
var byDetector = map[string]activity{
	detectorDecoy: attacking, "web": attacking, "business": attacking, "cloud": attacking,
	alert.Intel: controlling, alert.YARA: delivering, detectorFile: delivering,
	alert.Collection: harmless, "asset": harmless, "audit": harmless, "linkage": harmless,
}

// byClass has the classes that say more than their stage does, or have none.
var byClass = index(map[activity]string{
	luring: "Exploit Kit Activity Detected|Known client side exploit attempt|Possible Social Engineering Attempted|Successful Credential Theft Detected|" +
		"Known malicious file or file based exploit",
	controlling: "Crypto Currency Mining Activity Detected|Possibly Unwanted Program Detected",
	intruding:   "Information Leak|Large Scale Information Leak|Successful User Privilege Gain|Successful Administrator Privilege Gain",
	attacking:   "Misc Attack|Denial of Service|Detection of a Denial of Service Attack|Decode of an RPC Query",
	harmless:    "Not Suspicious Traffic|Potential Corporate Privacy Violation|Device Retrieving External IP Address Detected|Inappropriate Content was Detected",
})

// byFamily has the categories with which the messages of Emerging Threats and Snort begin. Their classes are often too wide: trojan-activity on an exploit.
var byFamily = index(map[activity]string{
	attacking: "SCAN|DOS|EXPLOIT|WEB_SERVER|WEB_SPECIFIC_APPS|SQL|SERVER-WEBAPP|SERVER-APACHE|SERVER-IIS|SERVER-OTHER|INDICATOR-SCAN",
	luring:    "WEB_CLIENT|ACTIVEX|PHISHING|EXPLOIT_KIT|EXPLOIT-KIT|BROWSER-IE|BROWSER-PLUGINS|BROWSER-OTHER",
	controlling: "MALWARE|TROJAN|MOBILE_MALWARE|ADWARE_PUP|COINMINER|CNC|JA3|USER_AGENTS|MALWARE-CNC|MALWARE-BACKDOOR|MALWARE-OTHER|PUA-OTHER|" +
		"PUA-ADWARE",
	intruding: "ATTACK_RESPONSE|INDICATOR-COMPROMISE",
	harmless:  "POLICY|INFO|CHAT|GAMES|P2P|ICMP_INFO|FILE_SHARING|REMOTE_ACCESS|DYN_DNS",
})

// familyOf returns the category of a message such as "ET WEB_SERVER …".
func familyOf(msg string) string {
	first, rest, _ := strings.Cut(msg, " ")
	if first == "ET" || first == "ETPRO" || first == "GPL" {
		first, _, _ = strings.Cut(rest, " ")
	}
	return first
}

func natureOf(a *alert.Alert) (n nature) {
	stage := StageOf(a.Class, a.Metadata)
	if n.activity = byDetector[a.Detector]; n.activity != unclear {
		return n
	}
	if n.activity = byClass[a.Class]; n.activity == unclear || len(a.Metadata[LabelStage]) > 0 {
		n.activity = activityAt(stage, a.Metadata[LabelTechnique])
	}
	if a.Detector == alert.Signature {
		n.readMessage(a)
	}
	return n
}

// readMessage adds what the message of a signature says.
func (n *nature) readMessage(a *alert.Alert) {
	family, msg := familyOf(a.Msg), strings.ToLower(a.Msg)
	says := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(msg, w) })
	}
	answer := cmp.Or(a.Client, clientOf(a)) == alert.SideDestination
	named := byFamily[family]
	n.adjustActivity(a, family, answer, says("webshell", "web shell", "backdoor"))
	if n.aim = aimOf(family, a.Metadata[LabelTarget]); says("webshell", "web shell") && n.aim == atEither {
		n.aim = atServer
	}
	n.inbound = says("inbound")
	n.failure = a.Class == "Unsuccessful User Privilege Gain"
	n.refusal = answer && says("unsuccessful", "fail", "denied", "forbidden", "incorrect", "brute")
	n.success = strings.HasPrefix(a.Class, "Successful ") && n.activity != luring || says("success") && !says("unsuccess")
	n.output = says("reverse shell") && !n.inbound || named == intruding && n.success ||
		answer && n.activity == attacking && (n.success || family == "WEB_SERVER" || family == "WEB_SPECIFIC_APPS" || family == "SQL")
	n.vague = named == harmless || family == "HUNTING" || family == "JA3" || family == "USER_AGENTS" || says("vulnerable")
	n.blind = says("log4j", "log4shell", "jndi")
	n.reaction = answer && family == "EXPLOIT" && a.Home == alert.SideSource
}

// adjustActivity weighs the activity that the rule's family implies against the one that its class gave.
func (n *nature) adjustActivity(a *alert.Alert, family string, answer, namesBackdoor bool) {
	classed := byClass[a.Class] != unclear || signs[a.Class] != "" || len(a.Metadata[LabelStage]) > 0 // not by its techniques alone
	named := byFamily[family]
	switch {
	case named == harmless, family == "HUNTING": // they also hold rules for an intruder's tools, and for what comes in
		if incoming := a.Home == alert.SideDestination && !answer; !incoming && (!classed || n.activity == attacking && !answer) {
			n.activity = harmless
		}
	case named == unclear:
	case named == attacking && (n.activity == intruding && classed || n.activity == luring):
	case named == attacking && n.activity == controlling && namesBackdoor:
	case family == "WEB_SERVER" && n.activity == controlling && a.Home == alert.SideSource && !answer: // a server that calls out
	case (family == "USER_AGENTS" || family == "JA3") && n.activity != controlling:
		if a.Home == alert.SideSource {
			n.activity = unclear
		}
	default:
		n.activity = named
	}
}

const mining = "T1496"

func activityAt(stage Stage, techniques []string) activity {
	switch {
	case stage == "":
		return unclear
	case stage == Control, stage == Impact && slices.ContainsFunc(techniques, func(t string) bool { return strings.HasPrefix(t, mining) }):
		return controlling
	case stage.inside() && stage != Movement:
		return intruding
	}
	return attacking
}

func aimOf(family string, targets []string) aim {
	switch {
	case family == "WEB_SERVER", family == "WEB_SPECIFIC_APPS", family == "SQL", family == "SCAN":
		return atServer
	case len(targets) != 1, targets[0] == "Client_and_Server":
		return atEither
	case strings.Contains(targets[0], "Client"):
		return atClient
	}
	return atServer // of any kind, and devices
}

// names tells whether an indicator, as alerts spell it, is an address or a network that holds one.
func names(indicator string, a netip.Addr) bool {
	if text, ok := strings.CutPrefix(indicator, "ip:port:"); ok {
		listed, err := netip.ParseAddrPort(text)
		return err == nil && listed.Addr().Unmap() == a
	}
	switch kind, text, _ := strings.Cut(indicator, ":"); kind {
	case "ip":
		listed, err := netip.ParseAddr(text)
		return err == nil && listed.Unmap() == a
	case "cidr":
		listed, err := netip.ParsePrefix(text)
		return err == nil && listed.Contains(a)
	}
	return false
}
