package catalog

import (
	"regexp"
	"strings"
	"testing"
	"unicode"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
)

func TestEveryDetectionIsDescribedInBothLanguages(t *testing.T) {
	word := regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`)
	han := func(r rune) bool { return unicode.Is(unicode.Han, r) }
	// these are selectors
	taken := map[string]bool{builtin.All: true, "signatures": true, "web": true, "scenarios": true, "sigma": true}
	for _, d := range Detections() {
		if taken[d.ID] || !word.MatchString(d.ID) || !word.MatchString(d.Category) {
			t.Errorf("%s/%s %q: want a category and an id of its own, in lower case", d.Part, d.Category, d.ID)
		}
		taken[d.ID] = true
		for what, text := range map[string]builtin.Text{"title": d.Title, "meaning": d.Meaning, "advice": d.Advice} {
			if !strings.ContainsFunc(text.ZH, han) || text.EN == "" {
				t.Errorf("%s: the %s is %q and %q", d.ID, what, text.ZH, text.EN)
			}
		}
		if d.Level < alert.Critical || d.Level > alert.Low || len(d.Techniques) == 0 ||
			!correlate.IsTechnique(d.Techniques[0]) {
			t.Errorf("%s: level %d, techniques %v", d.ID, d.Level, d.Techniques)
		}
	}
}

func TestSelectLeavesOutWhatIsOff(t *testing.T) {
	all := Select(nil)
	some := Select(func(d *builtin.Detection) bool { return d.Part == builtin.Scenarios && d.ID != "port-scan" })
	if len(some.Scenarios) != len(all.Scenarios)-1 || some.Signatures != "" || some.Sigma != nil || some.Web != nil ||
		len(all.Sigma) == 0 {
		t.Errorf("%d of %d scenarios, %d of %d Sigma rules, %d bytes of signatures", len(some.Scenarios),
			len(all.Scenarios), len(some.Sigma), len(all.Sigma), len(some.Signatures))
	}
}

func TestOnlyAnImplantsOwnMessagesAreConclusive(t *testing.T) {
	for id, want := range map[string]evidence.Strength{
		"9109036":      evidence.Conclusive, // Mythic
		"9109037":      evidence.Conclusive, // Merlin
		"9109038":      evidence.Conclusive, // Sliver
		"9107036":      evidence.Conclusive, // the loader of Silver Fox
		"9108006":      evidence.Suspicious, // harmless scripts use Telegram bots too
		"9109029":      evidence.Suspicious, // a few devices have a blank certificate
		"calling-home": evidence.Suspicious,
	} {
		if d, _ := Find(id); d.Proves.Victim != want {
			t.Errorf("%s proves %q, want %q for the victim", id, d.Proves, want)
		}
	}
}

func TestWhatOthersCanSendToAHostIsNotConclusive(t *testing.T) {
	for id, what := range map[string]string{
		"9100012": "a command that may get no answer",
		"9100015": "a command that may get no answer",
		"9103003": "a pool's message, which anybody can send to an open port",
		"9103005": "a pool's message, which anybody can send to an open port",
		"9106002": "a request for replication, which may be refused",
		"9106006": "a file name",
		"9106007": "a file name",
		"9107019": "a line that anybody can write in a chat",
		"9107020": "a command that may get no answer",
		"9107042": "a line that anybody can write in a chat",
		"9108019": "a download that may never be opened",
		"9109043": "a download that may never be opened",
		"9109044": "a stage that anybody can send to an open port",
		"9109045": "a download that may never be opened",
		"9112015": "a statement that may be refused",
	} {
		if d, _ := Find(id); d.Proves.Strongest() != evidence.Suspicious {
			t.Errorf("%s proves %q, want a suspicion, because it matches only %s", id, d.Proves, what)
		}
	}
}

// ProofOf looks for an alert's number only among the signatures.
func TestOnlySignaturesHaveNumbers(t *testing.T) {
	for _, d := range Detections() {
		isNumber := strings.Trim(d.ID, "0123456789") == ""
		if isNumber != (d.Part == builtin.Signatures) {
			t.Errorf("detection %s is of the part %v", d.ID, d.Part)
		}
	}
}
