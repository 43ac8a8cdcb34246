package claim

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func TestWeigh(t *testing.T) {
	says := func(source string, confidence, trust, daysAgo int) WeightedClaim {
		p := Profile{Kind: threat.IP, Confidence: max(confidence, -confidence), Benign: confidence < 0}
		return WeightedClaim{Source: source, Trust: trust, Claim: Claim{Profile: p, Seen: now.AddDate(0, 0, -daysAgo)}}
	}
	f := func(want string, voices ...WeightedClaim) {
		t.Helper()
		if confidence, s := Weigh(voices, now); fmt.Sprintln(confidence, s.Grade, s.State, s.Disputed) != want+"\n" {
			t.Errorf("%d %+v, want %s", confidence, s, want)
		}
	}
	f("72 medium active false", says("a", 80, 90, 0))
	f("86 high active false", says("a", 80, 90, 0), says("b", 50, 100, 0))
	f("72 medium active false", says("a", 80, 90, 0), says("a", 50, 100, 0))
	f("63 medium active false", says("a", 80, 90, 45))
	f("37 low watched false", says("a", 80, 90, 89))
	f("0 low expired false", says("a", 80, 90, 90))
	f("36 low watched true", says("a", 80, 90, 0), says("b", -50, 100, 0))
	f("0 low dismissed true", says("a", 100, 100, 0), says(ManualSource, -100, 100, 999))
}

func TestAnIndicatorLearnsItsFamilyAndActorAndKeepsThemThroughSTIX(t *testing.T) {
	var losses document.Losses
	c, o, malware, actor := threat.NewCollection(now), threat.New("indicator", "i"), threat.New("malware", "m"),
		threat.New("intrusion-set", "a")
	o["pattern"] = "[domain-name:value = 'Bad.example'] OR [file:name LIKE '%.scr' OR mutex:name = 'x']"
	o["kill_chain_phases"], o["modified"] = []any{map[string]any{"phase_name": "c2"}}, "2025-12-01T00:00:00Z"
	malware["name"], malware["malware_types"], malware["x_mitre_platforms"], actor["name"] = "Foo",
		[]any{"ransomware"}, []any{"Linux"}, "Bar"
	for _, x := range []threat.Object{
		o,
		malware,
		actor,
		threat.Relate("", o.ID(), "indicates", malware.ID()),
		threat.Relate("", actor.ID(), "uses", malware.ID()),
		threat.Relate("", actor.ID(), "related-to", actor.ID()), threat.Relate("", malware.ID(), "related-to", o.ID()),
	} {
		c.Add(x, &losses)
	}
	claims := Read(c, &losses)
	want := Profile{
		Kind:       "domain",
		Type:       "ransomware",
		Stage:      "c2",
		Family:     "Foo",
		Actor:      "Bar",
		Platform:   "Linux",
		Confidence: defaultConfidence,
	}
	if len(claims) != 2 || !reflect.DeepEqual(claims[0].Profile, want) || claims[1].Kind != KindPattern ||
		!strings.Contains(fmt.Sprint(losses.List()), "no event has mutex:name") {
		t.Fatalf("%+v\n%v", claims, losses.List())
	}
	back := threat.NewCollection(now)
	for _, one := range claims {
		back.Add(one.Object("s", now), &losses)
	}
	if again := Read(back, &losses); !reflect.DeepEqual(again, claims) {
		t.Errorf("came back as %+v", again)
	}
}

func TestASampleGivesIndicatorsThatNameIt(t *testing.T) {
	sample := "MZ\x00kernel32.dll\x00http://c2.example.com/gate.php\x00\x01" +
		strings.Join(strings.Split("203.0.113.9:4444 ", ""), "\x00") + "install.sh drop[.]example[.]cn"
	var keys []string
	for _, c := range Extract("a.exe", []byte(sample), &document.Losses{}) {
		if keys = append(keys, c.Key()); !strings.Contains(c.Description, `"a.exe", SHA-256`) {
			t.Errorf("%+v does not say where it is from", c)
		}
	}
	if got := strings.Join(keys[3:],
		" "); got != "url:c2.example.com/gate.php domain:drop.example.cn ip:port:203.0.113.9:4444" {
		t.Error(got)
	}
}

func FuzzKey(f *testing.F) {
	for _, value := range []string{
		"https://a.example:8443/x%20y?z#f",
		"http://[2001:db8::1]:8080/a",
		"http://[2001:db8::1]:50000/a",
		"[2001:db8::1]:80",
		"[file:size > 1]",
	} {
		f.Add(value)
	}
	f.Fuzz(func(t *testing.T, value string) {
		Extract("", []byte(value), &document.Losses{})
		if c, err := Parse("", value); err == nil {
			if back := FromKey(c.Key()); back.Key() != c.Key() {
				t.Errorf("%q has the key %q, which reads as %q", value, c.Key(), back.Key())
			}
		}
	})
}
