package policy

import (
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/scenarios"
	"fengsui/analyze/exception"
	"fengsui/analyze/scenario"
	"fengsui/analyze/webattack"
	"fengsui/capture/event"
)

func TestExceptionHidesItsAlertAndTheDerivedOneAlone(t *testing.T) {
	except := exception.Conditions{URL: "/bi/query", Parameter: "sql"}
	line := Suppression{Detector: exception.JoinDetector("web", except), Rule: "web-sql-injection", Entity: "host:web1"}
	var su Suppressions
	install, refused := su.Build([]Document{{Body: []byte(line.String())}})
	if _, err := install(t.Context()); err != nil || len(refused) > 0 {
		t.Fatal(err, refused)
	}
	const both = "web-sql-injection exploit-answered"
	answered := scenarios.List(func(id string) bool { return id != "exploit-answered" })
	for target, want := range map[string]string{
		"/bi//query?page=2&sql=@":               "",
		"/bi/query?id=@":                        both,
		"/bi/query?sql=@&id=@":                  both,
		"/news?sql=@":                           both,
		"/news/../bi/query?sql=@":               both,
		"/bi/query?sql=@&f=../../../etc/passwd": "web-path-traversal exploit-answered",
	} {
		var raised []string
		gate := su.Gate(func(a *alert.Alert) { raised = append(raised, a.Rule) })
		web := webattack.New(nil).NewJudge(gate)
		derived := scenario.NewDetector(answered, scenario.Site{}, nil, &scenario.Memory{}).NewJudge(gate)
		// The excepted request comes first, and must not start the scenario's quiet period.
		for _, request := range []string{"/bi/query?sql=@", target} {
			var e event.Event
			e.Reset("nginx", time.Unix(1, 0))
			e.Class = event.ClassLog
			e.Str(event.HostName, "web1")
			e.Str(event.SourceIP, "10.0.0.9")
			e.Str(event.HTTPResponseStatusCode, "200")
			e.Str(event.URLOriginal, strings.ReplaceAll(request, "@", "1+union+select+name,total+from+budget--"))
			web.Event(&e)
			derived.Event(&e)
		}
		if got := strings.Join(raised, " "); got != want {
			t.Errorf("%s raised %q, want %q", target, got, want)
		}
	}
}
