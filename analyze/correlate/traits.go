package correlate

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/alert"
)

// activity is the kind of behaviour that a rule detects. It determines which end of a connection is the victim.
type activity uint8

const (
	unknownActivity activity = iota // suspicious, but of no known kind
	harmless                        // policy, information, the platform's own state
	attacking                       // scans and exploits: the client attacks
	luring                          // phishing and exploit kits: the client is attacked
	controlling                     // malware, mining, tunnels: the compromised host talks to its controller
	intruding                       // commands and their output, exfiltration
	delivering                      // a malicious file
)

// victimRole is the role that a rule's victims have in a connection.
type victimRole uint8

const (
	victimEither victimRole = iota
	victimClient
	victimServer
)

// side returns the victim's side, given the client's.
func (r victimRole) side(client alert.Side) alert.Side {
	switch r {
	case victimClient:
		return client
	case victimServer:
		return client.Other()
	}
	return alert.SideUnknown
}

// ruleTraits holds the properties inferred from an alert's rule.
type ruleTraits struct {
	activity      activity
	victimRole    victimRole
	matchesOutput bool // matches data that a victim sends
	inbound       bool // matches data that a victim receives
	// matchesReaction means that the rule matches a server's reaction to an exploit, so the packet's sender is the
	// victim. This overrides the target that the rule declares, which often describes the direction of the exploit
	// rather than that of the reaction.
	matchesReaction bool // set only for responses
	onlyHint        bool // a match is a hint, and proves no compromise
	// success and failure mean that the rule's class or message says that the attack succeeded, or failed.
	success      bool
	failure      bool
	refusal      bool // matches a response that refuses the request
	blindExploit bool // the exploit may work regardless of the response
}

// Names of detectors in other packages.
const (
	detectorHoneypot = "decoy"
	detectorFile     = "file"
	detectorPlatform = "platform"
)

// activityByDetector lists the detectors whose alerts are all of one kind.
var activityByDetector = map[string]activity{
	detectorHoneypot: attacking, "web": attacking, "business": attacking, "cloud": attacking,
	alert.Intel: controlling, alert.YARA: delivering, detectorFile: delivering,
	alert.Collection: harmless, "asset": harmless, "audit": harmless, "linkage": harmless,
}

// activityByClass lists the rule classes that imply an activity more precisely than their attack stage does, or that
// have no stage. invertLists splits each string at "|", and maps every name in it to the activity.
var activityByClass = invertLists(map[activity]string{
	luring: "Exploit Kit Activity Detected|Known client side exploit attempt|Possible Social Engineering Attempted|Successful Credential Theft Detected|" +
		"Known malicious file or file based exploit",
	controlling: "Crypto Currency Mining Activity Detected|Possibly Unwanted Program Detected",
	intruding:   "Information Leak|Large Scale Information Leak|Successful User Privilege Gain|Successful Administrator Privilege Gain",
	attacking:   "Misc Attack|Denial of Service|Detection of a Denial of Service Attack|Decode of an RPC Query",
	harmless:    "Not Suspicious Traffic|Potential Corporate Privacy Violation|Device Retrieving External IP Address Detected|Inappropriate Content was Detected",
})

// activityByFamily maps rule families to activities. A family is the category with which an Emerging Threats or Snort
// message begins. It is needed because the classes of those rules are often too broad, such as trojan-activity for an
// exploit.
var activityByFamily = invertLists(map[activity]string{
	attacking: "SCAN|DOS|EXPLOIT|WEB_SERVER|WEB_SPECIFIC_APPS|SQL|SERVER-WEBAPP|SERVER-APACHE|SERVER-IIS|SERVER-OTHER|INDICATOR-SCAN",
	luring:    "WEB_CLIENT|ACTIVEX|PHISHING|EXPLOIT_KIT|EXPLOIT-KIT|BROWSER-IE|BROWSER-PLUGINS|BROWSER-OTHER",
	controlling: "MALWARE|TROJAN|MOBILE_MALWARE|ADWARE_PUP|COINMINER|CNC|JA3|USER_AGENTS|MALWARE-CNC|MALWARE-BACKDOOR|MALWARE-OTHER|PUA-OTHER|" +
		"PUA-ADWARE",
	intruding: "ATTACK_RESPONSE|INDICATOR-COMPROMISE",
	harmless:  "POLICY|INFO|CHAT|GAMES|P2P|ICMP_INFO|FILE_SHARING|REMOTE_ACCESS|DYN_DNS",
})

// messageFamily returns the rule family in a message, such as WEB_SERVER in "ET WEB_SERVER …".
func messageFamily(msg string) string {
	first, rest, _ := strings.Cut(msg, " ")
	if slices.Contains([]string{"ET", "ETPRO", "GPL", "LOCAL", "CUSTOM"}, first) {
		first, _, _ = strings.Cut(rest, " ")
	}
	return first
}

// traitsOf infers the traits of an alert's rule from its detector, class, stage and message.
func traitsOf(a *alert.Alert) (traits ruleTraits) {
	// The class is the description of the rule's classtype, and the stage is a phase of an attack. A rule may declare
	// its stage in the metadata LabelStage, or declare NoAttack there if it reports a policy breach or a weak setting.
	stage := StageOf(a.Class, a.Metadata)
	traits.activity = activityByDetector[a.Detector]
	if slices.Contains(a.Metadata[LabelStage], NoAttack) {
		traits.activity = harmless
	}
	if traits.activity != unknownActivity {
		return traits
	}
	traits.activity = activityByClass[a.Class]
	// A stage that the rule declares takes precedence over its class.
	if traits.activity == unknownActivity || len(a.Metadata[LabelStage]) > 0 {
		traits.activity = activityAt(stage, a.Metadata[LabelTechnique])
	}
	if a.Detector == alert.Signature || a.Detector == alert.Device && strings.HasPrefix(a.Rule, "suricata:") {
		traits.readMessage(a)
	}
	return traits
}

// readMessage refines the traits from the message of a signature. a.Home is the end of the packet that the rule places
// in the home network.
func (t *ruleTraits) readMessage(a *alert.Alert) {
	family := messageFamily(a.Msg)
	mentions := readTitle(a.Msg)
	// The packet is a response if its destination is the client. If the alert does not name the client's side, clientOf
	// infers it from the ports.
	isResponse := cmp.Or(a.Client, clientOf(a)) == alert.SideDestination
	familyActivity := activityByFamily[family]
	t.adjustActivity(a, family, isResponse, mentions.webShell || mentions.backdoor)
	t.victimRole = victimRoleOf(family, a.Metadata[LabelTarget])
	if mentions.webShell && t.victimRole == victimEither {
		t.victimRole = victimServer
	}
	t.inbound = mentions.inbound
	t.failure = a.Class == "Unsuccessful User Privilege Gain"
	t.refusal = isResponse && mentions.refusal
	classNamesSuccess := strings.HasPrefix(a.Class, "Successful ") && t.activity != luring
	t.success = classNamesSuccess || mentions.success
	// The rule matches a victim's output in three cases:
	//   - The message names a reverse shell that is not inbound.
	//   - The rule detects an intruder's successful command.
	//   - The packet is a response to an attack, and shows success or comes from a web or SQL server.
	outboundShell := mentions.reverseShell && !t.inbound
	successfulCommand := familyActivity == intruding && t.success
	serverFamily := family == "WEB_SERVER" || family == "WEB_SPECIFIC_APPS" || family == "SQL"
	responseToAttack := isResponse && t.activity == attacking && (t.success || serverFamily)
	t.matchesOutput = outboundShell || successfulCommand || responseToAttack
	t.onlyHint = familyActivity == harmless || family == "HUNTING" || family == "JA3" || family == "USER_AGENTS" ||
		mentions.vulnerable
	// Log4Shell runs when the request is logged, whatever the server responds.
	t.blindExploit = mentions.log4Shell
	t.matchesReaction = isResponse && family == "EXPLOIT" && a.Home == alert.SideSource
}

// adjustActivity replaces the activity derived from the rule's class with the one that its family implies, except where
// the class is the better guide.
func (t *ruleTraits) adjustActivity(a *alert.Alert, family string, isResponse, namesBackdoor bool) {
	// hasClassOrStage is set if the activity was derived from the rule's class or declared stage, and not only from its
	// techniques.
	hasClassOrStage := activityByClass[a.Class] != unknownActivity || stageByClassOrTechnique[a.Class] != "" ||
		len(a.Metadata[LabelStage]) > 0
	familyActivity := activityByFamily[family]
	switch {
	case familyActivity == harmless, family == "HUNTING":
		// These families also have rules for intruders' tools and for inbound traffic, which are not harmless. So a
		// request to the home network keeps its activity. Any other packet becomes harmless if the class implies
		// nothing, or if the class merely calls a request an attack.
		incoming := a.Home == alert.SideDestination && !isResponse
		requestClassedAsAttack := t.activity == attacking && !isResponse
		if !incoming && (!hasClassOrStage || requestClassedAsAttack) {
			t.activity = harmless
		}
	case familyActivity == unknownActivity: // keep the activity, because the family implies none
	case familyActivity == attacking && t.activity == intruding && hasClassOrStage,
		familyActivity == attacking && t.activity == luring:
		// Keep the activity, because the class is more specific than a family of scans and exploits.
		return
	case familyActivity == attacking && t.activity == controlling && namesBackdoor:
		// Keep the activity, because the message names a web shell or a backdoor, which confirms the class.
	case family == "WEB_SERVER" && t.activity == controlling && a.Home == alert.SideSource && !isResponse:
		// Keep the activity, because a web server that connects out is talking to its controller.
	case (family == "USER_AGENTS" || family == "JA3") && t.activity != controlling:
		// A client fingerprint from the home network is not enough to tell the activity.
		if a.Home == alert.SideSource {
			t.activity = unknownActivity
		}
	default:
		t.activity = familyActivity
	}
}

const (
	techniqueMining   = "T1496"
	techniqueWebShell = "T1505.003"
)

// activityAt returns the activity that an attack stage implies. Mining counts as contact with a controller.
func activityAt(stage Stage, techniques []string) activity {
	switch {
	case stage == "":
		return unknownActivity
	case stage == Control,
		stage == Impact &&
			slices.ContainsFunc(techniques, func(t string) bool { return strings.HasPrefix(t, techniqueMining) }):
		return controlling
	// A breach stage implies that the attacker has gained access. Lateral movement still counts as attacking.
	case stage.isBreach() && stage.Broad() != Movement:
		return intruding
	}
	return attacking
}

// victimRoleOf infers whether a rule's victims are clients or servers, from its family and its attack_target metadata.
func victimRoleOf(family string, targets []string) victimRole {
	switch {
	case family == "WEB_SERVER", family == "WEB_SPECIFIC_APPS", family == "SQL", family == "SCAN":
		return victimServer
	case len(targets) != 1, targets[0] == "Client_and_Server":
		return victimEither
	case strings.Contains(targets[0], "Client"):
		return victimClient
	}
	return victimServer // any kind of server or device
}

// indicatorMatches reports whether an indicator, in the notation of alerts, is the address a or a network that contains
// it.
func indicatorMatches(indicator string, a netip.Addr) bool {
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
