package sitehealth

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/telemetry"
)

// viewAtParent returns a site with these problems, after they have travelled to its parent.
func viewAtParent(problems ...*wire.SiteProblem) api.TopologySite {
	var pacer Pacer
	sent := register.EncodeHealth(pacer.Next(time.Now(), &wire.SiteHealth{Problems: problems}))
	return api.TopologySite{Site: "440106", Link: "online", Health: View(register.DecodeHealth(sent), true)}
}

func encodeFirst(id string, problems []telemetry.Problem) *wire.SiteProblem {
	return EncodeProblem(id, api.SiteDegraded, "n1", problems[0])
}

func TestTheCodeChoosesTheRowWhateverTheSentence(t *testing.T) {
	for _, tc := range []struct {
		codes  []Code
		detail string
		want   []string
	}{
		{[]Code{EventsVolumeFull}, "reworded", []string{"disk"}},
		{[]Code{"disk.of_a_later_release"}, "", []string{"disk"}},
		{[]Code{ShareFailed}, "the receiver says: no space left on device", []string{"share"}},
		{[]Code{LedgerDiskFull, EventsWaiting}, "", []string{"disk"}},
		{[]Code{LedgerDiskFull, EventsLost}, "", []string{"disk", "events"}},
		{[]Code{backlogStalled, alertFlood}, "", []string{"alert_flood", "backlog"}},
	} {
		var problems []*wire.SiteProblem
		for _, code := range tc.codes {
			problems = append(problems, &wire.SiteProblem{Id: "events", Code: string(code), Detail: tc.detail})
		}
		var got []string
		for _, action := range ListActions(viewAtParent(problems...), time.Now()) {
			got = append(got, action.ID)
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%q: got the rows %q, want %q", tc.codes, got, tc.want)
		}
	}
}

func TestTheReaderWritesTheSentence(t *testing.T) {
	p := encodeFirst(Delivery, alertFlood.Warning(45000))
	p.Detail = "reworded"
	want := api.Wording{ZH: "最近一小时产生了 45000 条告警", EN: "45000 alerts were raised within the last hour"}
	if got := viewAtParent(p).Health.Problems[0].Text; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	p.Args = nil
	if got := viewAtParent(p).Health.Problems[0]; got.Text.EN != "" || got.Detail != p.Detail {
		t.Errorf("without arguments: got %+v, want only the detail", got)
	}
}

func TestEveryCodeHasItsChineseAndATitle(t *testing.T) {
	for code, format := range formats {
		hasWords := strings.Trim(format, "%sv: ") != ""
		if hasWords && (i18n.Printer{Language: i18n.Chinese}).T(format) == format {
			t.Errorf("%s: %q has no translation", code, format)
		}
		if titleOfCause(code.cause()).ZH == code.cause() {
			t.Errorf("%s: its cause has no title", code)
		}
	}
}

func TestLongArgumentsDoNotCostTheReport(t *testing.T) {
	long := strings.Repeat("长", 1000)
	var problems []*wire.SiteProblem
	for i := range wire.HealthProblemsMax {
		problems = append(problems, encodeFirst(fmt.Sprint("check", i), ShareFailed.Degraded(long, long)))
	}
	got := viewAtParent(problems...).Health.Problems
	if len(got) != len(problems) || len(got[0].Args) != 2 {
		t.Errorf("got %+v, want %d problems, the first with its arguments", got, len(problems))
	}
}

func TestAKeyInAURLIsNeitherSentNorShown(t *testing.T) {
	const reason = "https://soc.example.cn/k7Qx?key=k7Qx answers 500"
	sent := encodeFirst("share", ShareFailed.Degraded("soc", reason))
	legacy := &wire.SiteHealth{Problems: []*wire.SiteProblem{{Id: "share", Level: api.SiteDegraded, Node: "n1", Detail: reason}}}
	for _, got := range []string{sent.String(), fmt.Sprint(View(legacy, true))} {
		if strings.Contains(got, "k7Qx") || !strings.Contains(got, "soc.example.cn") {
			t.Errorf("got %s, want the host without the key", got)
		}
	}
}
