package correlate

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
)

// kindByTechnique maps an ATT&CK technique to a kind of threat. It has only the techniques that imply a more specific
// kind than their attack stage does. invertLists splits each list at "|", and maps every item to the list's key.
var kindByTechnique = invertLists(map[evidence.Kind]string{
	evidence.Ransomware:      "T1486|T1490",
	evidence.WebShell:        techniqueWebShell,
	evidence.Mining:          techniqueMining,
	evidence.Tunnel:          "T1572|T1090|T1071.004",
	evidence.RemoteExecution: "T1021|T1047|T1569|T1570",
	evidence.AccountTakeover: "T1078|T1110",
})

var kindByStage = map[Stage]evidence.Kind{
	Reconnaissance: evidence.Attacking,
	Access:         evidence.Exploit,
	Execution:      evidence.Intrusion,
	Foothold:       evidence.Intrusion,
	Credentials:    evidence.CredentialTheft,
	Discovery:      evidence.Intrusion,
	Control:        evidence.Trojan,
	Movement:       evidence.Exploit,
	Exfiltration:   evidence.DataTheft,
	Impact:         evidence.Intrusion,
}

const classMining = "Crypto Currency Mining Activity Detected"

// InferProof returns the proof of an alert whose rule is not built in. A proof states how strongly the alert indicates
// that its victim or attacker is compromised, and by which kind of threat. The zero Proof indicates nothing.
//
// The proof is the one that the rule declares, or else follows from the alert's class, level and confidence. r holds
// the alert's outcome, and names the side (source or destination) that is the attacker and the one that is the victim.
func InferProof(a *alert.Alert, r Roles) evidence.Proof {
	if declared := a.Metadata[evidence.Label]; len(declared) > 0 {
		if p, err := evidence.ParseProof(strings.Join(declared, " ")); err == nil {
			return p.WithOutcome(r.Outcome)
		}
	}
	// Neither relaying a mail nor receiving it shows that a host is compromised.
	if a.Level() == alert.Low || alert.HasLowConfidence(a.Metadata) || isMailMatch(a) {
		return evidence.Proof{}
	}
	switch a.Detector {
	case detectorHoneypot:
		return evidence.Proof{Kind: evidence.Attacking, Attacker: evidence.Suspicious}
	case alert.Intel:
		// A host's own log of a file, a lookup or a connection often omits the host's address.
		if a.Metadata[alert.LabelHost] != nil && !a.Src.IsValid() && r.Victim != alert.SideDestination {
			return evidence.Proof{Kind: classifyIndicator(a.Indicator), Victim: evidence.Suspicious}
		}
		// Scanners on threat lists contact servers all day. A match therefore counts only if the victim is the client.
		// a.Client is the side that opened the connection. If that is unknown, clientOf infers it.
		if r.Victim == alert.SideUnknown || r.Victim == cmp.Or(a.Client, clientOf(a)).Other() {
			return evidence.Proof{}
		}
		return evidence.Proof{Kind: evidence.Indicator, Victim: evidence.Suspicious}
	case alert.YARA, detectorFile:
		return suspectIfSevere(a, evidence.Malware)
	case alert.Sigma:
		return inferFromLog(a, r)
	// Device alerts come from the logs of other security devices, and platform alerts from other vendors' platforms.
	case alert.Signature, alert.Device, detectorPlatform:
		return inferFromActivity(a, r)
	}
	return evidence.Proof{}
}

// classifyIndicator returns the threat that a match in a host's own logs suggests.
func classifyIndicator(indicator string) evidence.Kind {
	kind, _, _ := strings.Cut(indicator, ":")
	if slices.Contains([]string{"md5", "sha1", "sha256", "sm3"}, kind) {
		return evidence.Malware
	}
	return evidence.Indicator
}

// suspectIfSevere marks the victim as suspicious if the alert is high or critical. A lower level is more severe.
func suspectIfSevere(a *alert.Alert, kind evidence.Kind) evidence.Proof {
	if a.Level() > alert.High {
		return evidence.Proof{}
	}
	return evidence.Proof{Kind: kind, Victim: evidence.Suspicious}
}

// inferFromLog infers the proof of a Sigma rule's alert. That proof is never conclusive, because public Sigma rules
// also match administrators' work.
func inferFromLog(a *alert.Alert, r Roles) evidence.Proof {
	stage := StageOf(a.Class, a.Metadata)
	if stage == Reconnaissance || stage == Access {
		return inferFromActivity(a, r)
	}
	// The alert must be about activity on the victim itself: it has no source address, or it names the host on which
	// the event happened (LabelHost), or its source is the victim.
	isAboutOwnHost := !a.Src.IsValid() || a.Metadata[alert.LabelHost] != nil || r.Victim == alert.SideSource
	if !isAboutOwnHost {
		return evidence.Proof{}
	}
	kind := kindOf(a, stage)
	if kind == evidence.Trojan || kind == evidence.Exploit { // a technique alone proves neither of these kinds
		kind = evidence.Intrusion
	}
	return suspectIfSevere(a, kind)
}

// inferFromActivity infers a proof from the kind of activity that the alert's rule detects. "controlling" is the
// traffic between a compromised host and its controller. "intruding" covers commands, their output and exfiltration.
// "attacking" covers scans and exploits.
//
// A proof's OnSuccess applies to the victim only if the attack succeeded. WithOutcome resolves it from the outcome.
func inferFromActivity(a *alert.Alert, r Roles) evidence.Proof {
	if slices.Contains(a.Metadata[alert.LabelDeviceKind], "antivirus") && r.Attacker == alert.SideUnknown {
		return suspectIfSevere(a, evidence.Malware).WithOutcome(r.Outcome)
	}
	traits := traitsOf(a)
	p := evidence.Proof{Kind: kindOf(a, StageOf(a.Class, a.Metadata))}
	clientAttacks := r.Attacker != alert.SideUnknown && r.Attacker == cmp.Or(a.Client, clientOf(a))
	switch {
	// onlyHint marks the rules whose match proves no compromise, such as hunting rules and JA3 fingerprints.
	case traits.onlyHint, a.Class == "Possibly Unwanted Program Detected":
		return evidence.Proof{}
	// The victim calls its controller. If the attacker connects instead, as to a web shell, the next case applies.
	case traits.activity == controlling && p.Kind != evidence.WebShell && !clientAttacks:
		p.Victim = evidence.Suspicious
		if r.Outcome == alert.OutcomeSucceeded && isFirm(a) && p.Kind != evidence.Tunnel {
			p.Victim = evidence.Conclusive
		}
		// A call to a controller shows an infection even if a firewall has blocked it, so the outcome is not applied.
		return p
	case traits.activity == intruding, traits.activity == controlling:
		p.OnSuccess = evidence.Suspicious
		// Only a signature's success can be conclusive, because the signature has seen a command's output. Another
		// device's "success" may mean no more than HTTP status 200.
		isLeak := p.Kind == evidence.DataTheft || a.Class == "Information Leak"
		if a.Detector == alert.Signature && !isLeak && isFirm(a) {
			p.OnSuccess = evidence.Conclusive
		}
	case traits.activity == attacking:
		if a.Level() <= alert.High {
			p.OnSuccess = evidence.Suspicious
		}
		if clientAttacks {
			p.Attacker = evidence.Suspicious
		}
	default:
		return evidence.Proof{}
	}
	return p.WithOutcome(r.Outcome)
}

// isFirm reports whether an alert is high or critical, and its title has no word of doubt such as "possible".
func isFirm(a *alert.Alert) bool {
	return a.Level() <= alert.High && !readTitle(a.Msg).doubt
}

// kindOf returns the kind of threat that an alert's class, title, techniques or stage imply, in that order.
func kindOf(a *alert.Alert, stage Stage) evidence.Kind {
	mentions := readTitle(a.Msg)
	switch {
	case a.Class == classMining, mentions.mining:
		return evidence.Mining
	case mentions.webShell, mentions.chineseWebShell:
		return evidence.WebShell
	case mentions.reverseShell, mentions.chineseReverse:
		return evidence.ReverseShell
	}
	for _, technique := range a.Metadata[LabelTechnique] {
		parent, _, _ := strings.Cut(technique, ".")
		if kind := cmp.Or(kindByTechnique[technique], kindByTechnique[parent]); kind != "" {
			return kind
		}
	}
	return cmp.Or(kindByStage[stage.Broad()], evidence.Intrusion)
}
