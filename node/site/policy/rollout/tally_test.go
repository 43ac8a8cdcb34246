package rollout

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

func TestTallyAccountsForEverySite(t *testing.T) {
	sites := []api.PolicySite{{State: "received", Limits: api.SiteLimits{DeclinesBlocking: true}}}
	for _, state := range []string{"issued", "received", "waiting", "applied", "refused", "held", "ended", "unknown"} {
		sites = append(sites, api.PolicySite{State: state})
	}
	want := api.PolicyTally{Wanted: 8, InForce: 1, OnItsWay: 4, Declined: 2, Refused: 1}
	if got := tallySites("blocklist", sites...); got != want {
		t.Errorf("tallySites() = %+v, want %+v", got, want)
	}
}

func TestOnlyRefusalsAndLastingDifferencesNeedAction(t *testing.T) {
	now := time.Now()
	for _, tc := range []struct {
		state, rollout string
		dueFor, delay  time.Duration
		want           string
	}{
		{state: "refused", want: sitehealth.Policies},
		{state: "issued", dueFor: time.Minute},
		{state: "issued", dueFor: time.Hour, want: sitehealth.PoliciesOverdue},
		{state: "issued", dueFor: time.Hour, delay: 24 * time.Hour},
		{state: "waiting", dueFor: -time.Hour},
		{state: "waiting", dueFor: time.Hour, rollout: "running"},
		{state: "waiting", dueFor: time.Hour, rollout: "paused", want: sitehealth.PoliciesOverdue},
		{state: "held", dueFor: time.Hour},
	} {
		p := &api.Policy{Kind: "ruleset", Terms: api.PolicyTerms{From: now.Add(-tc.dueFor)}, Rollout: &api.Rollout{State: tc.rollout}}
		site := api.PolicySite{State: tc.state, Limits: api.SiteLimits{Delay: tc.delay}}
		if got, _ := findDifference(p, site, time.Time{}, now); got.ID != tc.want {
			t.Errorf("%+v: got the cause %q", tc, got.ID)
		}
	}
}

func addVersion(t *testing.T, history *issue.DocumentInfo, terms *wire.Terms) {
	t.Helper()
	header, err := issue.Draft{Terms: terms}.Header("440000")
	if err != nil {
		t.Fatal(err)
	}
	header.Version = history.Newest().GetVersion() + 1
	history.Versions = slices.Insert(history.Versions, 0, &wire.StoredDocument{Header: header})
}

func TestLimitsRefuseOnlyNewNamesAndScheduledVersions(t *testing.T) {
	history := &issue.DocumentInfo{}
	if err := checkTableLimits(history, policiesMax, time.Time{}); api.CodeOf(err) != api.CodeRefused {
		t.Errorf("a new name in a full table: got %v, want a refusal", err)
	}
	for day := range issue.ScheduledVersionsMax {
		addVersion(t, history, &wire.Terms{NotBefore: time.Now().AddDate(0, 0, day+1).UnixNano()})
	}
	if err := checkTableLimits(history, 1, time.Now().AddDate(1, 0, 0)); api.CodeOf(err) != api.CodeRefused {
		t.Errorf("one more scheduled version: got %v, want a refusal", err)
	}
	if err := checkTableLimits(history, policiesMax, time.Time{}); err != nil {
		t.Errorf("a version that applies at once: got %v, want no error", err)
	}
}

func TestRolloutOfAStoredVersionStaysFinished(t *testing.T) {
	history := &issue.DocumentInfo{}
	addVersion(t, history, &wire.Terms{Rollout: &wire.Rollout{Id: 1}})
	var finished []uint64
	for id := range uint64(2 * maxFinishedIDs) {
		finished = trimFinished(append(finished, id+1), history)
	}
	if finished[0] != 1 || len(finished) != maxFinishedIDs+1 {
		t.Errorf("got %d roll-outs from %d on, want the first and the last %d", len(finished), finished[0], maxFinishedIDs)
	}
}

func TestARejectedPolicyDegradesHealth(t *testing.T) {
	key := issue.Key{Issuer: "440100", Kind: "blocklist", Name: "notice"}
	state, detail := CheckVerdicts(nil, map[issue.Key]issue.Rejection{key: {Version: 3, Reason: "bad signature"}})
	const want = "notice: version 3 was rejected on arrival: bad signature"
	if state != telemetry.Degraded || !strings.Contains(detail, want) {
		t.Errorf("got %v and %q, want degraded and %q", state, detail, want)
	}
}
