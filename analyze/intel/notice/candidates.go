package notice

import (
	"fengsui/analyze/intel/threat"
)

// listCandidates judges the mentions, and merges those of the same value.
func listCandidates(mentions []mention, options Options) (candidates []Candidate) {
	e := newEvaluator(mentions, options)
	indexes := map[threat.Observable]int{}
	var findings []finding
	reasons := make([]Reason, len(mentions))
	for i, m := range mentions {
		reasons[i] = e.findReason(m)
	}
	shareVerdicts(mentions, reasons)
	for i, m := range mentions {
		reason := reasons[i]
		f := finding{
			Candidate:      Candidate{Kind: m.Kind, Value: m.Value, Sentence: m.sentence, Line: m.line, Reason: reason},
			weight:         weighMention(m, reason),
			host:           m.findHost(),
			isFirm:         m.isFirm,
			hasOrdinaryUse: reason == Unsure && hasOrdinaryUse(m),
			site:           findSite(m.findDomain()),
		}
		if i, ok := indexes[m.Observable]; !ok {
			indexes[m.Observable] = len(findings)
			findings = append(findings, f)
		} else if f.weight > findings[i].weight {
			findings[i] = f
		}
	}
	hosts := collectHosts(findings)
	for _, f := range findings {
		f.Reason = hosts.reviseReason(f)
		if f.Reason == "" && isShared(f.host) {
			f.Reason = Shared
		}
		f.IsTicked = f.Reason == ""
		candidates = append(candidates, f.Candidate)
	}
	return candidates
}

// finding is the judgement of the mention that decides on a value.
type finding struct {
	Candidate
	weight                 int
	isFirm, hasOrdinaryUse bool // as those of the mention
	host                   string
	site                   string // the registered name of the host or the mailbox
}

// The weights say which of several mentions of a value decides.
const (
	weightOfDoubt = iota
	weightOfReason
	weightOfTick
	weightOfDefanging
	weightOfDenial
	weightOfAccusation
	weightOfBan
)

func weighMention(m mention, reason Reason) int {
	isTicked := reason == ""
	switch {
	case reason == Harmless && (m.role == spared || m.section == spared):
		return weightOfBan
	case isTicked && (m.isFirmly(hostile) || m.isListedBelow(hostile)):
		return weightOfAccusation
	case isTicked && m.isDefanged:
		return weightOfDefanging
	case isTicked:
		return weightOfTick
	case reason == Harmless, reason == Victim && (m.isFirm || m.isListed), reason == Version && m.isFirm:
		return weightOfDenial
	case reason == Unsure:
		return weightOfDoubt
	}
	return weightOfReason
}

// hostFacts holds what the text says about each host, through any of the values on it.
type hostFacts struct {
	denials    map[string]Reason // by host
	isHostile  map[string]bool   // by site
	bystanders map[string]Reason // by site
}

func collectHosts(findings []finding) hostFacts {
	facts := hostFacts{denials: map[string]Reason{}, isHostile: map[string]bool{}, bystanders: map[string]Reason{}}
	for _, f := range findings {
		if f.site == "" || isPopular(f.site) || isPopular(f.host) {
			continue
		}
		clearsHost := f.Reason == Victim || f.Reason == Harmless && f.Kind != threat.URL
		switch {
		case f.Reason == "" && f.host != "":
			facts.isHostile[f.site] = true
		case f.Reason == Reference && f.Kind == threat.URL, f.Reason == Contact && f.isFirm:
			facts.bystanders[f.site] = f.Reason
		case clearsHost && f.weight >= weightOfDenial:
			facts.denials[f.host] = f.Reason
			facts.bystanders[f.site] = f.Reason
		}
	}
	delete(facts.denials, "") // A mailbox has no host.
	return facts
}

// reviseReason applies what is known about a host and its site to a value on it.
func (h hostFacts) reviseReason(f finding) Reason {
	denial, bystander := h.denials[f.host], h.bystanders[f.site]
	// A hostile page may lie on a site that is otherwise harmless, but one on the victim's site is the victim's.
	isDenied := denial == Victim || denial != "" && f.Kind != threat.URL
	switch {
	case f.Reason == "" && isDenied:
		return denial
	case f.weight == weightOfTick && bystander != "":
		return bystander
	case f.Reason == Unsure && h.isHostile[f.site] && bystander == "" && !f.hasOrdinaryUse:
		return ""
	}
	return f.Reason
}
