package integration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/feature/remotemgmt/remotemgmtmod"
	"fengsui/node/siem/blocking"
)

func (d *simDesk) allowAbove(access remotemgmt.Access, scopes ...remotemgmt.Scope) {
	d.n.s.t.Helper()
	d.call("", "PUT /remote-access", remotemgmtmod.RemoteAccess{Access: access, Scopes: scopes}, nil)
}

// waitForReport waits until a site and its nodes can be reached from n.
func (n *simNode) waitForReport(site string, nodeCount int) {
	n.s.t.Helper()
	n.s.until(site+" reports", func() error {
		report, err := remotemgmt.Fetch(n.s.t.Context(), n.node.tree.Hub, n.node.Site, "test", site, remotemgmt.SectionSettings)
		return sameText(len(report.Reports), fmt.Sprint(nodeCount), err)
	})
}

func TestTheProvinceReadsACountyOnItsTerms(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county, sibling := city.child("440106"), city.child("440111")
		county.peer("n2")
		above, below := province.operatorDesk().hire("chen", user.RoleSystem), county.operatorDesk()
		province.waitForReport("440106", 2)

		var report remotemgmt.SiteReport
		above.call("", "GET /site-report?site=440106&section=support", nil, &report)
		for i, r := range report.Reports {
			hasAllSections := r.Status != nil && r.Diagnosis != nil && r.Settings != nil && len(r.Configuration) > 0
			if !hasAllSections || r.Node != fmt.Sprint("n", i+1) || r.Status.Site != "440106" || r.Access != remotemgmt.AccessRead {
				s.t.Errorf("report %d is %+v, want all sections of the county's node", i, r)
			}
		}
		s.until("both ends have audited it", func() error {
			if err := auditHas(province.auditOf("440000", time.Time{}), "user 1|440106|call: read-site-support"); err != nil {
				return err
			}
			return auditHas(county.auditOf("440106", time.Time{}), "|440106/n2|call: read-site-support")
		})

		below.call(api.CodeRefused, "GET /site-report?site=440100&section=status", nil, nil)
		below.call(api.CodeRefused, "GET /site-report?site=440111&section=status", nil, nil)
		below.allowAbove(remotemgmt.AccessNone)
		s.pass(time.Second)
		above.call(api.CodeRefused, "GET /site-report?site=440106&section=doctor", nil, nil)
		below.call("", "GET /site-report?section=doctor", nil, nil)

		sibling.off()
		s.pass(time.Minute)
		above.call(api.CodeUnavailable, "GET /site-report?site=440111&section=status", nil, nil)
	})
}

func TestSettingsFromAboveApplyOnlyWhereTheyAreAllowed(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		above, below := city.operatorDesk(), county.operatorDesk()
		city.waitForReport("440106", 1)
		waitForState := func(site, state, reason string) {
			s.t.Helper()
			s.until(site+" is "+state, func() error {
				status, err := city.node.policy.PolicyStatus(s.t.Context(), "", "settings", "base")
				for _, got := range status.Sites {
					if got.Site == site && got.State == state && strings.Contains(got.Reason, reason) {
						return err
					}
				}
				return fmt.Errorf("the sites are %+v", status.Sites)
			})
		}
		expect := func(d *simDesk, origin string, method blocking.Method) {
			s.t.Helper()
			var got api.Settings
			var setting blocking.Setting
			d.call("", "GET /settings", nil, &got)
			d.call("", "GET /blocking", nil, &setting)
			if got.HomeNetworks.Origin != origin || setting.Method != method {
				s.t.Errorf("%s has %+v and %s, want the origin %s and %s", d.n.cfg.Site, got.HomeNetworks, setting.Method, origin, method)
			}
		}

		above.call(api.CodeBadRequest, "POST /policies", api.PolicyRequest{Kind: "settings", Name: "base", Body: []byte("reboot now")}, nil)
		above.call("", "POST /policies", api.PolicyRequest{
			Kind:  "settings",
			Name:  "base",
			Body:  []byte("home 10.1.0.0/16\nblocking none\n"),
			Terms: api.PolicyTerms{Tiers: []string{"county"}},
		}, nil)
		waitForState("440106", "refused", "uplink allow change")
		expect(below, api.OriginDefault, blocking.Unset)

		below.allowAbove(remotemgmt.AccessChange)
		waitForState("440106", "applied", "")
		expect(below, api.OriginPolicy, blocking.None)
		expect(above, api.OriginDefault, blocking.Unset)
		below.call(api.CodeConflict, "PUT /blocking", blocking.Choice{Method: blocking.None}, nil)

		county.off()
		county.on()
		below = county.operatorDesk()
		expect(below, api.OriginPolicy, blocking.None)

		newcomer := city.child("440111").operatorDesk()
		newcomer.allowAbove(remotemgmt.AccessChange)
		waitForState("440111", "applied", "")
		expect(newcomer, api.OriginPolicy, blocking.None)

		below.allowAbove(remotemgmt.AccessRead)
		waitForState("440106", "refused", "uplink allow change")
		expect(below, api.OriginDefault, blocking.Unset)
	})
}

func TestRetentionBackupsAndChannelsNeedTheirOwnConsent(t *testing.T) {
	bubble(t, func(s *sim) {
		const secret = "MARKED"
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		above, below := city.operatorDesk(), county.operatorDesk()
		city.waitForReport("440106", 1)
		waitFor := func(want string) {
			s.t.Helper()
			s.until("the policy's status has "+want, func() error {
				status, err := city.node.policy.PolicyStatus(s.t.Context(), "", "settings", "base")
				if got := fmt.Sprint(status.Sites); !strings.Contains(got, want) {
					return fmt.Errorf("the sites are %s", got)
				}
				return err
			})
		}
		expect := func(wantDays int, wantEvery time.Duration, wantChannels int) {
			s.t.Helper()
			var channels []any
			below.call("", "GET /notify/channels", nil, &channels)
			got := county.node.ConfigInForce()
			if got.Store.LogDays != wantDays || got.Backup.Every != wantEvery || len(channels) != wantChannels {
				s.t.Errorf("got %d days, a backup every %v and %d channels, want %d, %v and %d",
					got.Store.LogDays, got.Backup.Every, len(channels), wantDays, wantEvery, wantChannels)
			}
		}
		own := county.node.ConfigInForce()
		channel := sure(remotemgmt.ExpandChannel("channel city webhook https://127.0.0.1/"+secret, nil))
		request := api.PolicyRequest{
			Kind: "settings", Name: "base", Targets: []string{"440106"},
			Body: []byte("retention logs=400\nbackup every=6h\n" + channel),
		}
		var preview, channels, report any
		above.call("", "POST /policy-preview", request, &preview)
		below.allowAbove(remotemgmt.AccessChange)
		above.call("", "POST /policies", request, nil)
		waitFor("--also retention,backups,channels")
		expect(own.Store.LogDays, own.Backup.Every, 0)

		below.allowAbove(remotemgmt.AccessChange, remotemgmt.ScopeRetention, remotemgmt.ScopeBackups, remotemgmt.ScopeChannels)
		waitFor("applied")
		expect(400, 6*time.Hour, 1)
		below.call(api.CodeBadRequest, "DELETE /notify/channels/city", nil, nil)
		var shown api.Policy
		below.call("", "GET /policies/settings/base", nil, &shown)
		below.call("", "GET /notify/channels", nil, &channels)
		above.call("", "GET /site-report?site=440106&section=support", nil, &report)
		for _, answer := range []any{preview, channels, report, string(shown.Body)} {
			if got := fmt.Sprint(answer); strings.Contains(got, secret) || !strings.Contains(got, "https://127.0.0.1") {
				s.t.Errorf("got %s, want the channel's host without its secret", got)
			}
		}

		county.off()
		county.on()
		below = county.operatorDesk()
		expect(400, 6*time.Hour, 1)

		below.allowAbove(remotemgmt.AccessChange)
		waitFor("refused")
		expect(400, own.Backup.Every, 0)
	})
}
