package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/i18n"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/docstore"
)

// unreadableScan is stored among the scans of assets. Its targets are no list, so the job that runs scans fails.
type unreadableScan struct {
	docstore.Head
	Targets int `json:"targets"`
}

const scanJob = "scan for assets"

func (n *simNode) unreadableScans() *docstore.Collection[*unreadableScan] {
	return docstore.Open[*unreadableScan](n.node.Documents(), "scans", 10)
}

func (n *simNode) breakScans() {
	n.s.t.Helper()
	change := n.unreadableScans().Put(&unreadableScan{Head: docstore.Head{ID: "broken"}})
	if err := n.node.Documents().Commit(n.s.t.Context(), "scan", "added", change); err != nil {
		n.s.t.Fatal(err)
	}
}

func (n *simNode) repairScans() {
	n.s.t.Helper()
	scans := n.unreadableScans()
	change := scans.Remove(sure(scans.Get("broken")))
	if err := n.node.Documents().Commit(n.s.t.Context(), "scan", "removed", change); err != nil {
		n.s.t.Fatal(err)
	}
}

func (n *simNode) failingJobs() []api.FailingJob {
	return sure(n.node.StatusSource().Status(n.s.t.Context())).FailingJobs
}

func reportsFailingJob(site api.TopologySite) bool {
	return slices.ContainsFunc(site.Health.Problems, func(p api.SiteProblem) bool { return p.ID == sitehealth.Jobs })
}

func TestAJobThatAlwaysFailsShowsInTheStatusAndAtTheParent(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		county.breakScans()
		county.healthSays(sitehealth.Jobs, "degraded", scanJob)
		jobs := county.failingJobs()
		if len(jobs) != 1 || jobs[0].Name != scanJob || jobs[0].Failures < 3 || time.Since(jobs[0].Since) < time.Minute {
			t.Fatalf("got the failing jobs %+v, want only %q, with 3 failures over a minute", jobs, scanJob)
		}
		healthWants(t, "the error", jobs[0].Error, "read broken of the scans")
		metrics := httptest.NewRecorder()
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil)
		county.node.Metrics.Handler().ServeHTTP(metrics, request)
		healthWants(t, "the metrics", metrics.Body, `fengsui_job_failing{name="scan for assets"} 1`,
			fmt.Sprintf(`fengsui_job_failures_total{name="scan for assets"} %d`, jobs[0].Failures))

		city.shows("440106", "with a failing job", reportsFailingJob)
		healthWants(t, "topology actions", city.runCommand("topology actions", "", ""),
			"a background job keeps failing", "440106", "fengsui node status --site CODE")
		actions := sitehealth.ListActions(sure(city.node.tree.View()), time.Now())
		action := actions[slices.IndexFunc(actions, func(a api.SiteAction) bool { return a.ID == sitehealth.Jobs })]
		healthWants(t, "the action", action, api.SiteDegraded, "后台任务持续失败", "查看失败的任务和原因", scanJob)
		detail := i18n.Printer{Language: i18n.Chinese}.Message(action.Sites[0].Detail)
		healthWants(t, "the detail in Chinese", detail, "后台任务持续失败（扫描资产）")

		county.repairScans()
		city.shows("440106", "without a failing job", func(s api.TopologySite) bool { return !reportsFailingJob(s) })
		if jobs := county.failingJobs(); len(jobs) > 0 {
			t.Errorf("after the repair: got the failing jobs %+v, want none", jobs)
		}
	})
}

func TestAShortFaultAndTheLossOfALeaderAreNoFailingJobs(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		n1 := city.child("440106")
		n2, n3 := n1.peer("n2"), n1.peer("n3")
		s.until("three voters", func() error { return n1.has(3) })
		expectNoAlarm := func(when string, d time.Duration, nodes ...*simNode) {
			for end := time.Now().Add(d); time.Now().Before(end); s.pass(5 * time.Second) {
				for _, n := range nodes {
					if jobs := n.failingJobs(); len(jobs) > 0 {
						s.t.Fatalf("%s: got the failing jobs %+v at %s, want none", when, jobs, n.cfg.Node)
					}
				}
				if site := sure(city.node.tree.View()).Find("440106"); reportsFailingJob(site) {
					s.t.Fatalf("%s: the parent got %+v, want no failing job", when, site.Health.Problems)
				}
			}
		}
		n1.breakScans()
		expectNoAlarm("during a short fault", 30*time.Second, n1, n2, n3)
		n1.repairScans()
		n1.crash()
		expectNoAlarm("after the leader has crashed", 90*time.Second, n2, n3)
		n2.crash()
		expectNoAlarm("without a quorum", 150*time.Second, n3)
	})
}
