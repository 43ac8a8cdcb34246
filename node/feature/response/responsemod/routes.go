package responsemod

import (
	"context"
	"errors"
	"net/netip"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/response"
	"fengsui/node/site/policy/coverage"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
)

// These are the routes for response devices, such as firewalls, and for the orders that instruct them, such as to block
// an address. The API calls this feature "linkage".
const (
	RouteResponse = api.Prefix + "/linkage"
	RouteProfiles = RouteResponse + "/profiles"
	RouteCoverage = RouteResponse + "/coverage"
	RouteDevices  = RouteResponse + "/devices"
	RouteDevice   = RouteDevices + "/{id}"
	RouteOrders   = RouteResponse + "/orders"
	RouteOrder    = RouteOrders + "/{id}"
)

// handleAsMember registers a route whose handler receives a cases.Caller: the user with their roles in the site's
// emergency plan. It converts response.ErrNotAllowed into the API error CodeNotAllowed.
func handleAsMember[I, O any, D api.Declaration[I, O]](
	router *api.Router,
	casesPort casesmod.CasesPort,
	tag string,
	endpoint D,
	handler func(context.Context, cases.Caller, *I) (O, error),
) {
	casesmod.HandleAsMember(router, casesPort, tag, endpoint,
		func(ctx context.Context, caller cases.Caller, in *I) (O, error) {
			out, err := handler(ctx, caller, in)
			if errors.Is(err, response.ErrNotAllowed) {
				err = api.Problemf(api.CodeNotAllowed, "", "%v", err)
			}
			return out, err
		})
}

func (m *Module) registerRoutes(router *api.Router) {
	const tag = "linkage"
	casesPort, svc := m.cases.Port(), m.svc
	handleAsMember(router, casesPort, tag, GetOverview,
		func(_ context.Context, _ cases.Caller, in *response.Filter) (response.Overview, error) {
			return svc.Overview(*in)
		})
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteProfiles,
		ID:      "linkage-profiles",
		Need:    user.RightAlerts,
		Summary: "Kinds of devices that the program knows",
	},
		func(context.Context, *api.NoInput) ([]response.Profile, error) { return response.Profiles() })
	handleAsMember(router, casesPort, tag, SetDevice,
		func(ctx context.Context, _ cases.Caller, in *api.Body[response.Device]) (response.Device, error) {
			// A caller without a session uses the local socket, and so owns the node's machine. Only that owner may
			// set up privileged devices, such as those that run scripts.
			isMachineOwner := api.CallerOf(ctx).Session == nil
			return svc.SetDevice(ctx, in.Body, isMachineOwner)
		})
	handleAsMember(router, casesPort, tag, RemoveDevice,
		func(ctx context.Context, _ cases.Caller, in *api.PathName) (struct{}, error) {
			return struct{}{}, svc.RemoveDevice(ctx, in.ID)
		})
	handleAsMember(router, casesPort, tag, api.Operation{
		Method:  "POST",
		Path:    RouteDevice + "/trials",
		ID:      "try-linkage-device",
		Need:    user.RightIssue,
		Summary: "Give one device a dry order",
	},
		func(ctx context.Context, caller cases.Caller, in *dryRunInput) ([]*response.Order, error) {
			in.Body.DryRun = true
			in.Body.Devices = []string{in.ID}
			return svc.Submit(ctx, caller, in.Body)
		})
	submit := SubmitOrders
	submit.ApprovalIf = reachesAgents{svc}
	handleAsMember(router, casesPort, tag, submit,
		func(ctx context.Context, caller cases.Caller, in *api.Body[response.Request]) ([]*response.Order, error) {
			return svc.Submit(ctx, caller, in.Body)
		})
	handleAsMember(router, casesPort, tag, GetOrder,
		func(_ context.Context, _ cases.Caller, in *api.PathName) (*response.Order, error) {
			return svc.Order(in.ID)
		})
	recordApprovalRoute(router, casesPort, tag, svc)
	handleAsMember(router, casesPort, tag, ApproveOrder,
		func(ctx context.Context, caller cases.Caller, in *api.PathName) (*response.Order, error) {
			return svc.Approve(ctx, caller, in.ID)
		})
	handleAsMember(router, casesPort, tag, api.Operation{
		Method:  "POST",
		Path:    RouteOrder + "/decline",
		ID:      "decline-linkage-order",
		Need:    user.RightCases,
		Summary: "Refuse an order",
	},
		func(ctx context.Context, caller cases.Caller, in *LiftInput) (*response.Order, error) {
			// Declining shares its input type with lifting, but uses only the reason.
			return svc.Decline(ctx, caller, in.ID, in.Body.Reason)
		})
	handleAsMember(router, casesPort, tag, LiftOrder,
		func(ctx context.Context, caller cases.Caller, in *LiftInput) (*response.Order, error) {
			// Who records the person who lifts the order. It comes from the caller, never from the request.
			in.Body.Who = caller.Person
			return m.liftOrder(ctx, in.ID, in.Body)
		})
}

// TargetCoverage lists the site's own assets and networks that an order against the target address would cut off.
type TargetCoverage struct {
	Covers *api.Coverage `json:"covers,omitempty" doc:"absent: the address is not known as the site's own"`
}

func registerCoverageRoute(router *api.Router, loadIndex func() (*coverage.Index, error)) {
	api.Handle(router, "linkage", GetCoverage,
		func(_ context.Context, in *GetCoverageInput) (out TargetCoverage, err error) {
			a, err := netip.ParseAddr(in.Target)
			if err != nil || a.Zone() != "" {
				return out, api.Problemf(api.CodeBadRequest, "", "%.64q is not the address of one host", in.Target)
			}
			index, err := loadIndex()
			a = a.Unmap()
			if err == nil {
				out.Covers = index.Check([]coverage.Entry{{Prefix: netip.PrefixFrom(a, a.BitLen())}})
			}
			return out, err
		})
}

type dryRunInput struct {
	ID   string `path:"id" maxLength:"128"`
	Body response.Request
}
