package register

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

func withProblems(ids ...string) *wire.Summary {
	h := &wire.SiteHealth{Enforcement: "on"}
	for _, id := range ids {
		h.Problems = append(h.Problems, &wire.SiteProblem{Id: id, Level: "degraded"})
	}
	return &wire.Summary{Site: "440106", Sites: []*wire.SiteState{{Site: "440106", Health: EncodeHealth(h)}}}
}

func TestFlappingHealthIsCommittedAtThePaceOfCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := newSite(t, city, nil)
		top.child("440106").stop()
		<-time.After(time.Minute)
		v := &session{Server: top.server, peer: identity.Peer{Site: "440106"}, committed: withProblems()}
		commits := 0
		for beat := range 300 { // ten minutes
			v.pending = withProblems([]string{"disk", "intake"}[beat%2])
			if err := v.commitSummary(t.Context()); err != nil {
				t.Fatal(err)
			}
			if v.pending == nil {
				commits++
			} else if beat == 0 {
				t.Error("a first problem has to wait")
			}
			<-time.After(wire.HeartbeatEvery)
		}
		if commits > 85 {
			t.Errorf("%d commits for 300 heartbeats", commits)
		}
	})
}

func FuzzDecodeHealth(f *testing.F) {
	f.Add(withProblems("disk").Sites[0].Health)
	f.Add([]byte("\xff\xff"))
	f.Add(EncodeHealth(&wire.SiteHealth{Problems: []*wire.SiteProblem{{Id: "disk", Detail: strings.Repeat("x", 500)}}}))
	f.Add(EncodeHealth(&wire.SiteHealth{Problems: []*wire.SiteProblem{{Id: "disk", Detail: "\x1b[2J"}}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, p := range DecodeHealth(b).GetProblems() {
			if len(p.Detail) > wire.ProblemDetailBytesMax || strings.Contains(p.Detail, "\x1b") {
				t.Errorf("detail %q was let through", p.Detail)
			}
		}
	})
}
