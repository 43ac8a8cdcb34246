package masking

import (
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/exception"
	"fengsui/capture/event"
	"fengsui/node/infra/privacy"
)

func newServiceWith(t *testing.T, rule string) *Service {
	transforms := transformsWith(t, rule, privacy.Answers)
	return &Service{Answers: func() *privacy.Transforms { return transforms }}
}

func TestAlertKeepsNoMaskedDetail(t *testing.T) {
	for rule, want := range map[string]exception.Details{
		"":                        {Program: "/opt/backup/job", Account: `corp\zhang`},
		"account mask":            {Program: "/opt/backup/job"},
		"process.executable hide": {Account: `corp\zhang`},
	} {
		var e event.Event
		e.Reset("auditd", time.Unix(1, 0))
		e.Class = event.ClassLog
		e.Str(event.UserName, `CORP\Zhang`)
		e.Str(event.ProcessExecutable, "/opt/backup/job")
		e.Str(event.ProcessParentExecutable, "/home/13812345678/run")
		var a alert.Alert
		exception.ReadEvent(&e).LabelAlert(&a)
		newServiceWith(t, rule).MaskAlert(&a, &e)
		if got := exception.ReadLabels(a.Metadata); got != want {
			t.Errorf("with %q: got %+v, want %+v", rule, got, want)
		}
	}
}

func TestSignatureGetsItsURLUnlessThatIsMasked(t *testing.T) {
	for rule, want := range map[string]string{"": "/person/{id}", "url.path hide": "", "url.original hide": ""} {
		shared := map[string][]string{}
		a := alert.Alert{Metadata: shared}
		newServiceWith(t, rule).LabelURL(&a, "/person/13812345678?password=x")
		if got := exception.ReadLabels(a.Metadata).URL; got != want || len(shared) > 0 {
			t.Errorf("with %q: got %q and the rule's metadata %v, want %q and none", rule, got, shared, want)
		}
	}
}
