package user

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/node/storage/docstore/docstoretest"
)

// withDocuments returns a service with roles of the site's own, and one over the same accounts that knows none, like an
// earlier release.
func withDocuments(t *testing.T) (now, earlier *Service) {
	earlier = open(t).Service
	cfg := earlier.cfg
	cfg.Documents = docstoretest.New(t)
	return New(cfg), earlier
}

func expect(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Fatalf("got %v, want %q", err, want)
	}
}

func TestBadSiteRolesAreRefused(t *testing.T) {
	s, _ := withDocuments(t)
	look := []Right{RightViewSite}
	for _, c := range []struct {
		role SiteRole
		want string
	}{
		{SiteRole{Role: "Auditor", Rights: look}, "is reserved"},
		{SiteRole{Role: "审计员", Rights: look}, "is reserved"},
		{SiteRole{Role: "none", Rights: look}, "is reserved"},
		{SiteRole{Role: "a, system", Rights: look}, "letters, digits"},
		{SiteRole{Role: "a"}, "needs a right"},
		{SiteRole{Role: "a", Rights: []Right{"fly"}}, "there is no right"},
		{SiteRole{Role: "a", Rights: []Right{RightViewSite, RightRaw}}, "beside it: alerts"},
		{SiteRole{Role: "a", Rights: look, Description: strings.Repeat("长", 201)}, "at most 200"},
	} {
		expect(t, s.SetRole(t.Context(), c.role), c.want)
	}
	// whatever only administrators and auditors have stays theirs, but for seeing who has an account
	for _, right := range Rights() {
		if !RolesGrant([]Role{RoleDuty, RoleAnalyst, RoleLeader, RoleUnit}, right) && right != RightListUsers {
			expect(t, s.SetRole(t.Context(), SiteRole{Role: "a", Rights: []Right{RightViewSite, right}}), "stays with")
		}
	}
	for i := range siteRolesMax {
		expect(t, s.SetRole(t.Context(), SiteRole{Role: Role(fmt.Sprint("r", i)), Rights: look}), "")
	}
	expect(t, s.SetRole(t.Context(), SiteRole{Role: "more", Rights: look}), "as many as")
}

func TestAnEarlierReleaseGrantsNothingForASiteRole(t *testing.T) {
	s, earlier := withDocuments(t)
	ctx := t.Context()
	expect(t, s.SetRole(ctx, SiteRole{Role: "取证", Rights: []Right{RightViewSite, RightAlerts, RightRaw}}), "")
	expect(t, s.SetGroup(ctx, Group{Name: "lab", Roles: []Role{"取证"}}), "")
	wu, _, err := s.Add(ctx, Profile{Name: "wu"}, nil, time.Time{}, "lab")
	expect(t, err, "")
	if there, _ := earlier.Account(wu.Number); !wu.HasRight(RightRaw) || wu.HasRight(RightTriage) ||
		there.HasRight(RightViewSite) {
		t.Errorf("rights here %v, at the earlier release %v", wu.granted, there.granted)
	}
	_, err = s.MakeToken(ctx, wu.Number, "script", []Right{RightRaw}, time.Hour)
	expect(t, err, "")
	_, err = s.MakeToken(ctx, wu.Number, "script", []Right{RightTriage}, time.Hour)
	expect(t, err, "no right triage")

	_, err = s.Update(ctx, wu.Number, Change{Roles: []Role{RoleAuditor}})
	expect(t, err, "nobody may be auditor and 取证")
	// which does not know that the two are apart
	_, err = earlier.Update(ctx, wu.Number, Change{Roles: []Role{RoleAuditor}})
	expect(t, err, "")
	if wu, _ = s.Account(wu.Number); wu.HasRight(RightViewSite) || !wu.HasRight(RightAudit) {
		t.Errorf("an auditor has the rights %v", wu.granted)
	}

	expect(t, s.RemoveRole(ctx, "取证"), "the group lab has")
	expect(t, s.RemoveGroup(ctx, "lab"), "")
	expect(t, s.RemoveRole(ctx, "取证"), "")
	expect(t, s.RemoveRole(ctx, RoleDuty), "has defined no role")
	expect(t, s.SetGroup(ctx, Group{Name: "lab", Roles: []Role{"取证"}}), "there is no role")
}
