package behavior

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/node/site/policy"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func hours(issuer string) policy.Document {
	const text = "{scenario: hours, title: Hours, by: user.name, steps: {match: {user.name: '*'}, habit: {of: hour, learn_days: 1}}}"
	return policy.Document{Key: policy.Key{Issuer: issuer, Kind: policy.KindScenario, Name: "base"}, Body: []byte(text)}
}

func TestBaselinesOutliveARestartSealed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "baselines")
	for life, hour := range []int{9, 24 + 20} {
		var detector engine.Detector
		b := &Service{
			HomeNet:         "10.0.0.0/8",
			File:            file,
			Sealer:          must(gmcrypto.NewSealer(make([]byte, 16))),
			InstallDetector: func(d engine.Detector) { detector = d },
		}
		must(0, b.Restore())
		install, _ := Scenarios{b}.Build([]policy.Document{hours("440000")})
		must(install(t.Context()))
		var e event.Event
		e.Reset("login", time.Date(2026, 3, 1, hour, 0, 0, 0, time.UTC))
		e.Str(event.UserName, "zhangsan")
		alerts := 0
		detector.(engine.EventDetector).NewJudge(func(*alert.Alert) { alerts++ }).Event(&e)
		if must(0, b.Save()); alerts != life || bytes.Contains(must(os.ReadFile(file)), []byte("zhangsan")) {
			t.Errorf("life %d: %d alerts, or the name lies in clear", life, alerts)
		}
		install, _ = Scenarios{b}.Build(nil)
		if must(install(t.Context())); detector != nil {
			t.Error("scenarios run without a document")
		}
	}
}

func TestACountyCannotDisplaceAScenario(t *testing.T) {
	_, refused := Scenarios{&Service{HomeNet: "any"}}.Build([]policy.Document{hours("440106"), hours("440000")})
	if len(refused) != 1 || !strings.Contains(refused[hours("440106").Key], "another name") {
		t.Error(refused)
	}
}

func TestOnlyScenariosWithBaselinesCountAsLearning(t *testing.T) {
	b := &Service{HomeNet: "any", InstallDetector: func(engine.Detector) {}}
	plain := hours("440000")
	plain.Name, plain.Body = "plain", []byte(
		"{scenario: plain, title: Plain, by: user.name, steps: {match: {user.name: '*'}}}")
	for _, c := range []struct {
		docs              []policy.Document
		running, learning int
	}{{[]policy.Document{plain}, 1, 0}, {[]policy.Document{plain, hours("440000")}, 2, 1}, {nil, 0, 0}} {
		install, _ := Scenarios{b}.Build(c.docs)
		if must(install(t.Context())); b.Running() != c.running || b.Learning() != c.learning {
			t.Errorf("%d run and %d learn, want %d and %d", b.Running(), b.Learning(), c.running, c.learning)
		}
	}
}
