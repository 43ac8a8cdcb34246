package dispatchmod

import (
	"cmp"
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/notify/gateway"
)

// These are the routes for duty (the shift roster and its log) and for notification.
const (
	RouteDuty         = api.Prefix + "/duty"
	RouteRoster       = RouteDuty + "/roster"
	RouteSwaps        = RouteDuty + "/swaps"
	RouteDutyNotes    = RouteDuty + "/notes"
	RouteDutyNoteDone = RouteDutyNotes + "/{id}/done"

	RouteChannels      = api.Prefix + "/notify/channels"
	RouteChannel       = RouteChannels + "/{id}"
	RouteNotifyRules   = api.Prefix + "/notify/rules"
	RouteNotifyTests   = api.Prefix + "/notify/tests"
	RouteNotices       = api.Prefix + "/notify/notices"
	RouteNoticeConfirm = RouteNotices + "/{id}/confirm"
	RouteInbox         = api.Prefix + "/me/inbox"
)

// DutyLine is a new entry of the duty log. A "handover" entry is shown to every shift until it is marked as done. A
// "takeover" entry records that a person has read those entries and taken over the shift.
type DutyLine struct {
	Kind string `json:"kind" enum:"log,handover,takeover"`
	Text string `json:"text,omitempty" maxLength:"1000"`
}

// DutyRemark is the text that a user enters in two situations. One is closing a handover item, which is a task passed
// on to the next shift. The other is confirming a notice, which is a message that was sent to people.
type DutyRemark struct {
	Text string `json:"text" minLength:"1" maxLength:"500"`
}

// InboxSeen lists the notices that a user has read.
type InboxSeen struct {
	IDs []string `json:"ids" maxItems:"200"`
}

type remarkInput struct {
	ID   string `path:"id" maxLength:"64"`
	Body DutyRemark
}

// callerName returns the caller's name as it appears in the duty log. The operator on the node's local socket has no
// session.
func callerName(ctx context.Context) string {
	if s := api.CallerOf(ctx).Session; s != nil {
		return cmp.Or(s.Account.FullName, s.Account.Name)
	}
	return "(operator)"
}

func dutyRoutes(r *api.Router, service *dispatch.Service) {
	const tag = "duty"
	HandleWithService(r, service, tag, Duty,
		func(ctx context.Context, svc *dispatch.Service, in *DutyInput) (dispatch.Overview, error) {
			// in.Within is any time in the requested week.
			overview, err := svc.DutyOverview(in.Within)
			// Only users with the right to read alerts may see the duty log.
			if !api.CallerOf(ctx).HasRight(user.RightAlerts) {
				overview.Notes = []*duty.Note{}
			}
			return overview, err
		})
	HandleNoContent(r, service, tag, SetRoster,
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[duty.Roster]) error {
			return svc.Duty.SetRoster(ctx, in.Body)
		})
	HandleNoContent(r, service, tag, SwapDuty,
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[duty.Swap]) error {
			return svc.Duty.Swap(ctx, in.Body)
		})
	HandleNoContent(r, service, tag, WriteDutyNote,
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[DutyLine]) error {
			return svc.Duty.Write(ctx, callerName(ctx), in.Body.Kind, in.Body.Text)
		})
	HandleNoContent(r, service, tag, FinishDutyNote,
		func(ctx context.Context, svc *dispatch.Service, in *remarkInput) error {
			return svc.Duty.Finish(ctx, callerName(ctx), in.ID, in.Body.Text)
		})
}

func notifyRoutes(r *api.Router, service *dispatch.Service) {
	const tag = "notification"
	HandleWithService(r, service, tag, Channels,
		func(_ context.Context, svc *dispatch.Service, _ *api.NoInput) ([]notify.ChannelStatus, error) {
			return svc.Notifier.Channels()
		})
	HandleNoContent(r, service, tag, SaveChannel,
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[notify.Channel]) error {
			// The address of a file channel is a path on the node, so check that the caller may write there.
			if in.Body.Kind == gateway.File {
				if err := r.CheckPath(ctx, in.Body.Address); err != nil {
					return err
				}
			}
			// Only the operator on the local socket may point a channel at the node's own machine.
			isOperator := api.CallerOf(ctx).Local()
			return svc.Notifier.SetChannel(ctx, in.Body, isOperator)
		})
	HandleNoContent(r, service, tag, RemoveChannel,
		func(ctx context.Context, svc *dispatch.Service, in *api.PathID) error {
			return svc.Notifier.RemoveChannel(ctx, in.ID)
		})
	HandleWithService(r, service, tag, NotifyRules,
		func(_ context.Context, svc *dispatch.Service, _ *api.NoInput) (*notify.Rules, error) {
			return svc.Notifier.Rules()
		})
	HandleNoContent(r, service, tag, SetNotifyRules,
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[notify.Rules]) error {
			return svc.Notifier.SetRules(ctx, in.Body)
		})
	HandleWithService(r, service, tag, SendTestNotice,
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[dispatch.TestRequest]) ([]*notify.Notice, error) {
			return svc.SendTest(ctx, callerName(ctx), in.Body)
		})
	HandleWithService(r, service, tag, Notices,
		func(ctx context.Context, svc *dispatch.Service, in *dispatch.Filter) (dispatch.Receipts, error) {
			// Receipts give the delivery status of notices. Callers who may not read alerts see only the tests and the
			// notices about the roster.
			maySeeAll := api.CallerOf(ctx).HasRight(user.RightAlerts)
			return svc.ListReceipts(*in, maySeeAll)
		})
	HandleNoContent(r, service, tag, ConfirmNotice,
		func(ctx context.Context, svc *dispatch.Service, in *remarkInput) error {
			// The empty account name means that the caller need not be a recipient. The caller attests that the message
			// arrived by other means.
			_, err := svc.Notifier.Confirm(ctx, in.ID, "", notify.Answer{By: callerName(ctx), Note: in.Body.Text})
			return err
		})

	// The remaining routes work on the caller's own inbox. The first lists the notices that were sent to the caller.
	// The second marks notices as read. The third confirms a notice, which stops its escalation to further people (its
	// "call").
	callerAccount := func(ctx context.Context) *user.Account { return &api.CallerOf(ctx).Session.Account }
	HandleWithService(r, service, tag, api.Operation{
		Method:         "GET",
		Path:           RouteInbox,
		ID:             "inbox",
		OwnAccount:     true,
		NeedsSetupDone: true,
		Summary:        "What one has been told",
	},
		func(ctx context.Context, svc *dispatch.Service, _ *api.NoInput) (notify.Inbox, error) {
			return svc.Notifier.Inbox(callerAccount(ctx).Name)
		})
	HandleNoContent(r, service, tag, api.Operation{
		Method:         "POST",
		Path:           RouteInbox + "/read",
		ID:             "read-inbox",
		OwnAccount:     true,
		NeedsSetupDone: true,
		Summary:        "Mark notices as seen",
	},
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[InboxSeen]) error {
			return svc.Notifier.MarkRead(ctx, callerAccount(ctx).Name, in.Body.IDs)
		})
	HandleNoContent(r, service, tag, api.Operation{
		Method:         "POST",
		Path:           RouteInbox + "/{id}/confirm",
		ID:             "confirm-notice",
		OwnAccount:     true,
		NeedsSetupDone: true,
		Summary:        "Confirm a notice, which ends its call",
	},
		func(ctx context.Context, svc *dispatch.Service, in *api.PathID) error {
			return svc.Confirm(ctx, in.ID, callerAccount(ctx))
		})
}
