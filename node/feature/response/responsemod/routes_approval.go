package responsemod

import (
	"context"
	"encoding/json"

	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
	"fengsui/node/feature/response"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
)

// reachesAgents holds for a request that falls under two-person approval.
type reachesAgents struct{ svc *response.Service }

// Holds implements api.BodyCondition.
func (c reachesAgents) Holds(body []byte) (bool, error) {
	var r response.Request
	if err := json.Unmarshal(body, &r); err != nil {
		return false, err
	}
	return c.svc.NeedsSecondPerson(r)
}

// recordApprovalRoute lets a site's only officer record an approval that was given on paper or by telephone.
func recordApprovalRoute(router *api.Router, casesPort casesmod.CasesPort, tag string, svc *response.Service) {
	type input struct {
		ID   string `path:"id" maxLength:"64"`
		Body approval.OfflineApproval
	}
	handleAsMember(router, casesPort, tag, api.Operation{
		Method:          "POST",
		Path:            RouteOrder + "/record-approval",
		ID:              "record-linkage-order-approval",
		Need:            user.RightCases,
		OwnAccount:      true,
		NeedsRecentAuth: true,
		Summary:         "Record a paper or telephone approval of an order, if no other account can approve it",
	}, func(ctx context.Context, caller cases.Caller, in *input) (*response.Order, error) {
		order, stored, err := svc.RecordApproval(ctx, caller, in.ID, in.Body)
		if err != nil {
			return nil, err
		}
		router.Core.Recorder.RecordApproval(ctx, "linkage "+order.Target, stored)
		return order, nil
	})
}
