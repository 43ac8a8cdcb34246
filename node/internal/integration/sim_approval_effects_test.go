package integration

import (
	"encoding/json"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
	"fengsui/node/feature/response"
	"fengsui/node/siem/blocking"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// operationsWithoutApproval neither end blocks, blind a sensor, admit a site nor replace the program.
var operationsWithoutApproval = strings.Fields(`
	acknowledge-damage add-input add-source allow-upstream announce-host-update announce-maintenance backup
	cancel-maintenance cancel-replay cancel-upgrade check-policy export-compliance find-peers halt-host-update
	invite-hosts join-upstream keep-evidence leave-upstream load-map make-windows-bundle pause-policy preview-policy
	pull-intel-source reject-site reload remove-channel remove-host remove-map remove-relay repair-policies resend-files
	resume-lane save-authorisation save-channel selftest send-bundle set-host-baseline set-notify-rules set-probe-areas
	set-relay set-upward skip-setup-step start-replay start-storage-check take-profile try-linkage-device uninvite-hosts
	upload-capture withdraw-authorisation withdraw-host-update
	accept-host-changes approve-linkage-order decline-linkage-order preview-false-alarm
	record-linkage-order-approval
`)

func TestEveryAdministrativeChangeIsClassifiedForApproval(t *testing.T) {
	var document struct {
		Paths map[string]map[string]struct {
			ID       string     `json:"operationId"`
			Right    user.Right `json:"x-right"`
			Approval string     `json:"x-second-person"`
		}
	}
	if err := json.Unmarshal(sure(api.Document(node.Routes)), &document); err != nil {
		t.Fatal(err)
	}
	unused := slices.Clone(operationsWithoutApproval)
	for path, methods := range document.Paths {
		area, _, _ := strings.Cut(strings.TrimPrefix(path, api.Prefix+"/"), "/")
		actsOnBlocks := slices.Contains([]string{"hosts", "linkage", "triage"}, area)
		for method, o := range methods {
			administers := slices.Contains([]user.Right{user.RightSystem, user.RightSites, user.RightIssue}, o.Right)
			if method == "get" || o.Approval != "" || !administers && !actsOnBlocks {
				continue
			}
			if !slices.Contains(operationsWithoutApproval, o.ID) {
				t.Errorf("%s: set Operation.Approval, or add it to operationsWithoutApproval if it has no such effect", o.ID)
			}
			unused = slices.DeleteFunc(unused, func(id string) bool { return id == o.ID })
		}
	}
	if len(unused) > 0 {
		t.Errorf("operationsWithoutApproval lists %v, which need approval or do not exist", unused)
	}
}

func (d *simDesk) requireApproval(classes ...user.ApprovalClass) {
	d.n.s.t.Helper()
	rules := user.DefaultRules()
	rules.RequireApproval = classes
	d.call("", "PUT /roles/rules", rules, nil)
}

// approve approves a request, and checks the state that it is in afterwards.
func (d *simDesk) approve(number string, want approval.State) {
	d.n.s.t.Helper()
	var r api.Request
	d.call("", "POST /requests/"+number+"/agree", api.Remark{}, &r)
	if r.State != want {
		d.n.s.t.Fatalf("request %s is %s after its approval, want %s", number, r.State, want)
	}
}

func TestApprovalCoversEffects(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		operator := city.operatorDesk()
		security, system := operator.hire("liang", user.RoleSecurity), operator.hire("liu", user.RoleSystem)
		operator.requireApproval(user.ApprovePolicies, user.ApproveSites, user.ApproveSystem)

		var setting blocking.Setting
		system.call(api.CodeApprovalPending, "PUT /blocking", blocking.Choice{Method: blocking.None}, nil)
		system.call("", "GET /blocking", nil, &setting)
		if setting.Method == blocking.None {
			s.t.Error("the site stopped blocking before the approval")
		}
		security.approve("1", approval.Done)
		system.call("", "GET /blocking", nil, &setting)
		if setting.Method != blocking.None {
			s.t.Errorf("the method is %s after the approval, want none", setting.Method)
		}

		// A plain invitation admits nobody, and the token of the other kind is for the requester alone.
		system.call("", "POST /invites", api.InviteRequest{Purpose: "site", Site: "440106"}, nil)
		admitting := api.InviteRequest{Purpose: "site", Site: "440111", Approve: true}
		system.call(api.CodeApprovalPending, "POST /invites", admitting, nil)
		security.approve("2", approval.Agreed)
		system.call("", "POST /invites", admitting, nil)
		system.call(api.CodeApprovalPending, "POST /sites/440106/approve", api.Decision{}, nil)
		system.call(api.CodeApprovalPending, "DELETE /settings/sources/eth1", nil, nil)
		system.call(api.CodeApprovalPending, "POST /upgrade", map[string]any{"bundles": []string{"b"}}, nil)
		security.call(api.CodeApprovalPending, "POST /policies/blocklist/b/release", api.PolicyAction{}, nil)

		// An approver does not learn the secrets in a call.
		change := api.CollectRequest{
			Settings: map[string]any{"type": "http"},
			Files:    map[string]string{"tokens_file": "not-for-the-approver"},
		}
		system.call(api.CodeApprovalPending, "PUT /settings/inputs/push", change, nil)
		for desk, wantSecret := range map[*simDesk]bool{system: true, security: false, operator: false} {
			var r api.Request
			desk.call("", "GET /requests/7", nil, &r)
			if strings.Contains(string(r.Call.Body), "not-for") != wantSecret || r.Call.Bytes != len(r.Call.Body) {
				s.t.Errorf("%q sees %s of %d bytes", desk.name, r.Call.Body, r.Call.Bytes)
			}
		}

		// The time in a confirmation of the clock is another at every attempt.
		system.call(api.CodeApprovalPending, "POST /clock/confirmations", map[string]any{"time": time.Now()}, nil)
		security.approve("8", approval.Agreed)
		s.pass(time.Second)
		system.call("", "POST /clock/confirmations", map[string]any{"time": time.Now()}, nil)
		system.call(api.CodeApprovalPending, "POST /clock/confirmations", map[string]any{"time": time.Now()}, nil)
	})
}

func TestAnApprovedChangeOfOneNodeIsMadeOnlyThere(t *testing.T) {
	bubble(t, func(s *sim) {
		first := s.add("440100", "n1", "")
		second := first.peer("n2")
		operator, otherOperator := first.operatorDesk(), second.operatorDesk()
		system := operator.hire("liu", user.RoleSystem)
		operator.requireApproval(user.ApproveSystem)
		const route = "PUT /settings/home-networks"
		home := map[string]any{"networks": []string{"10.1.0.0/16"}}

		system.call(api.CodeApprovalPending, route, home, nil)
		s.pass(time.Second)
		otherOperator.approve("1", approval.Agreed)
		s.pass(time.Second)
		system.call("", route, home, nil)
		for desk, wantOrigin := range map[*simDesk]string{operator: api.OriginAPI, otherOperator: api.OriginDefault} {
			var got api.Settings
			desk.call("", "GET /settings", nil, &got)
			if got.HomeNetworks.Origin != wantOrigin {
				s.t.Errorf("the home networks of %s are %+v, want the origin %s", got.Node, got.HomeNetworks, wantOrigin)
			}
		}

		system.call(api.CodeApprovalPending, route, home, nil)
		operator.approve("2", approval.Done)
	})
}

func TestUndoingABlockNeedsApproval(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		operator := city.operatorDesk()
		analyst := operator.hire("chen", user.RoleAnalyst)
		city.raiseAlert(&alert.Alert{
			Time: time.Now(), Detector: "signature", Msg: "simulated", Severity: 1,
			Src: netip.MustParseAddrPort("203.0.113.9:4000"), Dst: netip.MustParseAddrPort("10.1.0.5:80"),
		})
		var list triage.Listing
		s.until("the alert has a group", func() error {
			analyst.call("", "GET /triage/groups", nil, &list)
			if len(list.Groups) == 0 {
				return errors.New("no group yet")
			}
			return nil
		})
		groups := []triage.ID{list.Groups[0].ID}
		var blocked, taken triage.Outcome
		analyst.call("", "POST /triage/acts", triage.Decision{Verb: triage.Take, Groups: groups}, &taken)
		block := triage.Decision{Verb: triage.Block, Groups: groups, Address: "203.0.113.9"}
		analyst.call("", "POST /triage/orders", block, &blocked)
		operator.requireApproval(user.ApprovePolicies)

		analyst.call("", "POST /triage/undo", triagemod.UndoRequest{Acts: taken.Done}, nil)
		analyst.call(api.CodeApprovalPending, "POST /triage/undo", triagemod.UndoRequest{Acts: blocked.Done}, nil)
		operator.approve("1", approval.Done)

		// The server decides what needs approval, on either route.
		analyst.call("", "POST /triage/acts", triage.Decision{Verb: triage.Note, Text: "seen", Groups: groups}, nil)
		suppress := triage.Decision{Verb: triage.MarkFalsePositive, Text: "x", Suppress: "pair", Groups: groups}
		isolate := triage.Decision{Verb: triage.Isolate, Groups: groups, Confirm: []string{"10.1.0.5"}}
		for _, route := range []string{"POST /triage/acts", "POST /triage/orders"} {
			for _, order := range []triage.Decision{block, suppress, isolate} {
				analyst.call(api.CodeApprovalPending, route, order, nil)
			}
		}
		operator.approve("2", approval.Done)
		analyst.call("", "GET /triage/groups", nil, &list)
		if got := list.Groups[0].BlockedAddress; got != block.Address {
			s.t.Errorf("the blocked address is %q after the approval, want %s", got, block.Address)
		}

		// Ending the settings from above may end blocks too.
		system := operator.hire("liu", user.RoleSystem)
		system.call(api.CodeApprovalPending, "PUT /remote-access", map[string]any{"access": "read"}, nil)
	})
}

func TestAnApproverCannotRemoveTheOtherApproverAlone(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		operator := city.operatorDesk()
		operator.hire("fang", user.RoleSecurity)
		system := operator.hire("liu", user.RoleSystem)
		officer := operator.hireAs(api.NewUser{
			Name: "liang", Roles: []user.Role{user.RoleSystem, user.RoleSecurity}, SoleOfficer: true,
		})
		operator.requireApproval(user.ApproveSites)

		officer.call(api.CodeApprovalPending, "PATCH /users/1", api.UserChange{DisabledReason: new("away")}, nil)
		officer.call(api.CodeRefused, "POST /requests/1/record-approval",
			approval.OfflineApproval{By: "许建国", Via: approval.ByPhone}, nil)
		officer.call(api.CodeApprovalPending, "DELETE /users/1", nil, nil)
		officer.call(api.CodeApprovalPending, "POST /users/1/reset", nil, nil)
		officer.call(api.CodeApprovalPending, "POST /users", api.NewUser{Name: "twin", Roles: []user.Role{user.RoleSecurity}}, nil)

		// Somebody who cannot approve manages accounts as before, except those of approvers.
		system.call("", "POST /users", api.NewUser{Name: "wu", Roles: []user.Role{user.RoleDuty}}, nil)
		system.call(api.CodeNotAllowed, "PATCH /users/1", api.UserChange{DisabledReason: new("away")}, nil)
	})
}

func TestAnOrderToAgentsIsApprovedLikeAnyOtherCall(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		operator := city.operatorDesk()
		officer, security := operator.hire("zhou", user.RoleDuty), operator.hire("liang", user.RoleSecurity)
		city.wantOutput("response set", "agents --profile agent")
		operator.requireApproval(user.ApprovePolicies)

		request := response.Request{Action: "isolate", Target: "10.1.0.5", Duration: time.Hour, Reason: "web shell"}
		officer.call(api.CodeApprovalPending, "POST /linkage/orders", request, nil)
		var overview response.Overview
		officer.call("", "GET /linkage", nil, &overview)
		if len(overview.Orders) != 0 {
			s.t.Errorf("got the orders %+v before the approval, want none", overview.Orders)
		}
		security.approve("1", approval.Done)
		officer.call("", "GET /linkage", nil, &overview)
		if len(overview.Orders) != 1 || overview.Orders[0].By.Name != "zhou" || len(overview.Orders[0].Approvals) > 0 {
			s.t.Errorf("got the orders %+v, want one by zhou that needs no further approval", overview.Orders)
		}
		request.DryRun = true
		officer.call("", "POST /linkage/orders", request, nil)
	})
}
