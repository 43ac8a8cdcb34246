package cases

import (
	"slices"
	"testing"
	"time"
)

func TestAProgressReportIsOwedAgain(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		const progress = "progress.office"
		place := func(id string) int {
			return slices.IndexFunc(must(home.Due(t.Context(), officer, Filter{})), func(d Due) bool {
				return d.Clock.ID == id
			})
		}
		n := home.incident()
		above.approve(n)
		for range 2 {
			k := home.view(n).clock(progress)
			is(t, "running true true", k.State, place(progress) >= 0, place(progress) < place("closure.3"))
			home.enter(officer, n, k.Offer.Entry)
			is(t, "on time -1", home.view(n).clock(progress).State, place(progress))
			pass(4*time.Hour + time.Minute)
		}
		is(t, "2 0", len(home.told("again/"+progress)), len(home.told("due/"+progress)))
		is(t, "0", len(home.told("missed/"+progress)))
		pass(4 * time.Hour)
		is(t, "true", home.told("missed/" + progress)[0].Leader)
	})
}

func TestAServerThatAnswersIsNotNamedAsTheAttacker(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(OpenRequest{Kind: KindIncident, Title: "网页后门", Address: "10.0.0.8"})
		home.enter(officer, n, entry(HopAdded, "source", "10.0.0.8", "target", "198.51.100.88").saying("应答命令"))
		is(t, "198.51.100.88", must(home.load(t.Context(), officer, n)).fieldValue("告警.来源", nil))
	})
}

func TestASuspicionReachesTheCityOnItsForm(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		const form = "suspected incident"
		n := home.open(OpenRequest{Kind: KindIncident, Title: "登录页异常"})
		report := entry(reported, "via", inWriting, "form", form).by("县应急指挥部办公室")
		report.To = []string{"市应急指挥部办公室"}
		home.refuses(officer, n, report, "field missing")
		home.finish(n, form)
		home.enter(officer, n, report)
		got := above.view(n).Reports[0]
		is(t, form+" 8 440100", got.Form.EN, len(got.Fields), home.view(n).Reports[0].Receipts[0].Site)
	})
}

func TestADecisionIsKeptAndItsTaskFallsDue(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n, at := home.incident(), time.Now()
		home.enter(analyst, n, entry(Decided).saying("先断网，再取证"),
			entry(TaskAdded, "owner", "何俊杰", "until", "2000-01-01 09:00").saying("断网"))
		v := above.view(n)
		decision := v.line(Decided)
		is(t, "先断网，再取证 黄伟 true 何俊杰 0", decision.Text, decision.Who.FullName, decision.At.Equal(at),
			v.Tasks[len(v.Tasks)-1].Owner, len(home.told("task/")))
		pass(time.Hour)
		is(t, "1", len(home.told("task/")))
	})
}
