package cloud

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/node/feature/cloud/provider"
	"fengsui/node/feature/cloud/provider/providertest"
)

func kindOf(b *event.Batch, i int) string {
	var e event.Event
	var words []string
	b.Event(i, &e)
	for _, f := range e.Fields() {
		if f.Name() == event.EventCategory || f.Name() == event.EventOutcome {
			words = append(words, string(e.Raw(&f)))
		}
	}
	return strings.Join(words, " ")
}

// writes are n acts a second apart, the newest of which stops the trail.
func writes(cloud string, n int, end time.Time) (acts []provider.AuditEvent) {
	for i := range n {
		acts = append(acts, provider.AuditEvent{
			ID:   fmt.Sprint("w", i),
			Name: "RebootInstance",
			At:   end.Add(-time.Duration(i) * time.Second),
		})
	}
	acts[0].Name = map[string]string{
		"alibaba": "StopLogging",
		"huawei":  "deleteTracker",
		"tencent": "DeleteAudit",
	}[cloud]
	return acts
}

func isTrail(action string) bool {
	return slices.Contains([]string{"LookupEvents", "traces", "DescribeEvents"}, action)
}

func atEachCloud(t *testing.T, test func(*testing.T, *site, *providertest.Server)) {
	for _, name := range []string{"alibaba", "huawei", "tencent"} {
		t.Run(name, func(t *testing.T) {
			server := providertest.Start(t, name)
			synctest.Test(t, func(t *testing.T) { test(t, newSite(t), server) })
		})
	}
}

func (s *site) wantActs(n int, trouble string) {
	s.t.Helper()
	r := must(s.Tenants())[0].Reading
	if got := r.Errors["logs"]; r.AuditEvents != n || !strings.Contains(got, trouble) ||
		trouble == "" && len(r.Errors) > 0 {
		s.t.Fatalf("%d acts and the errors %v, want %d and %q", r.AuditEvents, r.Errors, n, trouble)
	}
}

func TestALongTrailIsReadWithinTheRateLimit(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, cloud *providertest.Server) {
		cloud.Record(writes(cloud.Provider, 1110, s.now)...)
		s.enter("portal", Tenant{Access: cloud.Access})
		if s.wantActs(1110, ""); cloud.TooFast() > 0 {
			t.Errorf("%d calls came too fast", cloud.TooFast())
		}
	})
}

func TestThrottledCallsAreRepeated(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, cloud *providertest.Server) {
		cloud.Record(writes(cloud.Provider, 110, s.now)...)
		calls := 0
		cloud.Throttle(func(string) bool { calls++; return calls%4 != 0 })
		s.enter("portal", Tenant{Access: cloud.Access})
		if s.wantActs(110, ""); s.logs != 112 || len(must(s.Posture(t.Context(), Filter{})).Instances) != 2 {
			t.Errorf("%d logs, or machines are missing", s.logs)
		}
	})
}

func TestPagesBeforeAFailureAreKeptAndTheRestFollows(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, cloud *providertest.Server) {
		cloud.Record(writes(cloud.Provider, 260, s.now)...)
		ration := func() { // two pages a poll
			// which first tries the tenant's region
			left := map[bool]int{false: 2, true: 3}[cloud.Provider == "tencent"]
			cloud.Throttle(func(action string) bool {
				if isTrail(action) {
					left--
				}
				return isTrail(action) && left < 0
			})
		}
		ration()
		s.enter("portal", Tenant{Access: cloud.Access})
		s.wantActs(100, "tried 6 times")
		if s.alerts[0].Rule != "audit-stopped" {
			t.Errorf("the first alert is %+v", s.alerts[0])
		}
		for range 2 {
			ration()
			s.again("portal")
		}
		s.wantActs(260, "")
		cloud.Throttle(nil)
		cloud.Record(provider.AuditEvent{ID: "later", Name: "RebootInstance", At: s.now})
		s.again("portal")
		s.wantActs(261, "")
	})
}

func TestHuaweisLoginsComeFromTheCentralRegion(t *testing.T) {
	for _, central := range [][2]string{{providertest.CentralRegion, ""}, {"", providertest.CentralProject}} {
		cloud := providertest.Start(t, "huawei")
		synctest.Test(t, func(t *testing.T) {
			s, access := newSite(t), cloud.Access
			cloud.Record(
				provider.AuditEvent{ID: "1", Service: "ECS", Name: "rebootServer", At: s.now}, provider.AuditEvent{
					ID:      "2",
					Service: "IAM",
					Name:    "loginFailed",
					At:      s.now,
				},
				provider.AuditEvent{ID: "3", Service: "IAM", Name: "login", At: s.now}, provider.AuditEvent{
					ID:      "4",
					Service: "IAM",
					Name:    "createCredential",
					At:      s.now,
				},
			)
			access.CentralProject = "mistyped"
			s.enter("portal", Tenant{Access: access})
			s.wantActs(1, "logins and changes of rights in cn-north-4")

			changed := must(s.Tenants())[0].Tenant
			changed.CentralRegion, changed.CentralProject = central[0], central[1]
			s.enter("portal", changed)
			s.again("portal")
			s.wantActs(4, "")
			if want := []string{
				"authentication failure", "authentication success", "configuration success",
			}; !slices.Equal(s.kinds[3:], want) {
				t.Errorf("the logs are %q", s.kinds)
			}
		})
	}
}

// Lists break off at random, in either order of time. Every item is taken once.
func TestInterruptedListsLoseAndRepeatNothing(t *testing.T) {
	s := newSite(t)
	for seed := range uint64(20) {
		random, r := rand.New(rand.NewPCG(seed, 0)), &tenantSyncer{
			Service: s.Service,
			tenant:  &Tenant{},
			now:     s.now.Truncate(time.Second),
		}
		newestFirst, calm, taken := seed%4 != 0, true, map[string]int{}
		var all []provider.AuditEvent
		f := feed[provider.AuditEvent]{
			name:   fmt.Sprint(seed),
			lag:    auditLag,
			id:     func(a provider.AuditEvent) string { return a.ID },
			timeOf: func(a provider.AuditEvent) time.Time { return a.At },
		}
		f.handle = func(acts []provider.AuditEvent) error {
			for _, a := range acts {
				taken[a.ID]++
			}
			return nil
		}
		f.list = func(_ context.Context, from, to time.Time) ([]provider.AuditEvent, error) {
			acts := slices.DeleteFunc(slices.Clone(all), func(a provider.AuditEvent) bool {
				return a.At.Before(from) || a.At.After(to)
			})
			if slices.SortFunc(acts, func(a, b provider.AuditEvent) int { return a.At.Compare(b.At) }); newestFirst {
				slices.Reverse(acts)
			}
			if n := random.IntN(200); !calm && n < len(acts) {
				return acts[:n], errors.New("throttled")
			}
			return acts, nil
		}
		for poll := range 30 {
			_ = f.poll(t.Context(), r) // the counts tell
			r.now, calm = r.now.Add(syncInterval*time.Duration(1+random.IntN(9))), poll >= 22
			for i := 0; i < 40 && !calm; i++ {
				all = append(all, provider.AuditEvent{
					ID: fmt.Sprint(len(all)),
					At: r.now.Add(-time.Duration(random.IntN(60)) * 10 * time.Second),
				})
			}
		}
		for _, a := range all {
			if taken[a.ID] != 1 {
				t.Fatalf("seed %d: act %s was taken %d times", seed, a.ID, taken[a.ID])
			}
		}
	}
}

func TestMoreThanAPollHoldsIsReadInTheNext(t *testing.T) {
	s, taken := newSite(t), 0
	r := &tenantSyncer{Service: s.Service, tenant: &Tenant{}, now: s.now}
	all := writes("alibaba", 15_000, s.now.Add(maxCatchUpWindow))
	f := feed[provider.AuditEvent]{
		lag:    auditLag,
		id:     func(a provider.AuditEvent) string { return a.ID },
		timeOf: func(a provider.AuditEvent) time.Time { return a.At },
		handle: func(acts []provider.AuditEvent) error { taken += len(acts); return nil },
		list: func(_ context.Context, from, to time.Time) ([]provider.AuditEvent, error) {
			acts := slices.DeleteFunc(slices.Clone(all), func(a provider.AuditEvent) bool {
				return a.At.Before(from) || a.At.After(to)
			})
			if len(acts) > 10_000 {
				return acts[:10_000], provider.ErrTooMany
			}
			return acts, nil
		},
	}
	for _, want := range []int{0, 10_000, 15_000, 15_000} {
		if err := f.poll(t.Context(), r); err != nil || taken != want {
			t.Fatalf("%d taken, want %d: %v", taken, want, err)
		}
		r.now = s.now.Add(maxCatchUpWindow)
	}
}
