package catalog

import (
	"slices"
	"strconv"
	"sync"

	"fengsui/analyze/activity"
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/signatures"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/analyze/program"
	"fengsui/analyze/scenario"
)

var (
	detectionsByID = sync.OnceValue(func() map[string]*builtin.Detection { return indexByID(Detections()) })
	signaturesByID = sync.OnceValue(func() map[string]*builtin.Detection { return indexByID(signatures.Detections()) })
)

func indexByID(all []builtin.Detection) map[string]*builtin.Detection {
	byID := make(map[string]*builtin.Detection, len(all))
	for i := range all {
		byID[all[i].ID] = &all[i]
	}
	return byID
}

// findByRuleOf returns the detection that has the ID of an alert's rule, or nil.
func findByRuleOf(a *alert.Alert) *builtin.Detection {
	switch {
	case a.SID != 0:
		// Only signatures have numbers. A node that runs no log rules therefore need not parse them.
		var digits [10]byte
		return signaturesByID()[string(strconv.AppendUint(digits[:0], uint64(a.SID), 10))]
	case a.Rule != "":
		return detectionsByID()[a.Rule]
	}
	return nil
}

// ProofOf returns how strongly an alert indicates that its victim, or its attacker, is compromised. A built-in
// detection declares this in its Proves field, and for any other rule it is inferred from the alert. r identifies the
// attacker and the victim, and holds the outcome of the attack.
func ProofOf(a *alert.Alert, r correlate.Roles) evidence.Proof {
	if a.Metadata[alert.LabelRoutine] != nil {
		return evidence.Proof{}
	}
	var proof evidence.Proof
	// A rule that the site has added may use the ID of a built-in one, so the title must match too.
	if d := findByRuleOf(a); d != nil && d.Title.EN == a.Msg {
		proof = d.Proves.WithOutcome(r.Outcome)
	} else {
		proof = correlate.InferProof(a, r)
	}
	// Only a program that has started is conclusive. Code that was merely loaded must also be grave to count at all.
	for _, execution := range a.Metadata[alert.LabelExecution] {
		switch execution := activity.Execution(execution); {
		case execution == activity.Loaded && a.Level() == alert.Low:
			return evidence.Proof{}
		case execution == activity.Loaded, execution == activity.Scripted:
			proof = proof.WithoutConclusion()
		}
	}
	if a.Metadata[scenario.LabelUnconfirmed] != nil {
		return evidence.Proof{}
	}
	// A Java program that is not known to be a web server may as well be a build agent, whose job is to run commands.
	if proof.Kind == evidence.WebShell && isCommandOfApplication(a) {
		proof = proof.WithoutConclusion()
		proof.Kind = evidence.Intrusion
	}
	// If the attacking host is declared as a scanner or a jump host, discount the behaviour that this explains.
	for _, purpose := range a.Metadata[alert.LabelSourcePurpose] {
		proof = proof.WithPurpose(purpose)
	}
	return proof
}

func isCommandOfApplication(a *alert.Alert) bool {
	return slices.Contains(a.Metadata[alert.LabelExecution], string(activity.Started)) &&
		slices.Contains(a.Metadata[alert.LabelOrigin], string(program.Application))
}
