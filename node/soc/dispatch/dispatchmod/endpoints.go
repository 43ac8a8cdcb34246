package dispatchmod

import (
	"encoding/json"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
)

// DirectoryInput is the input of [Directory].
type DirectoryInput struct {
	// Site selects the directory of a site below. It defaults to this site.
	Site string `query:"site" pattern:"^[0-9]{6,12}$" doc:"one below, instead of this one"`
}

// Directory returns the directory of this site, or of a site below. It lists the units (supervised organisations), the
// persons, and the holders of the roles in the emergency plan.
var Directory = api.Endpoint[DirectoryInput, dispatch.Contacts]{
	Method:  "GET",
	Path:    RouteDirectory,
	ID:      "directory",
	Need:    user.RightViewSite,
	Summary: "Units, persons, and who holds which role of the plan",
}

// Assets returns a page of assets.
var Assets = api.Endpoint[directory.Filter, directory.Inventory]{
	Method:  "GET",
	Path:    RouteAssets,
	ID:      "assets",
	Need:    user.RightViewSite,
	Summary: "Assets of this site and of those below",
}

// DutyInput is the input of [Duty].
type DutyInput struct {
	// Within is any time within the requested week. It defaults to the current week.
	Within time.Time `query:"week" doc:"any moment of it; without one, this week"`
}

// Duty returns the current shift, the shifts of the week that contains the given time, and the duty log.
var Duty = api.Endpoint[DutyInput, dispatch.Overview]{
	Method:  "GET",
	Path:    RouteDuty,
	ID:      "duty",
	Need:    user.RightViewSite,
	Summary: "Who is on duty now and in a week, and the log",
}

// SetRoster puts a duty roster in force, starting on the day that the roster names.
var SetRoster = api.Endpoint[api.Body[duty.Roster], struct{}]{
	Method:   "PUT",
	Path:     RouteRoster,
	ID:       "set-roster",
	Need:     user.RightTriage,
	Approval: user.ApproveSystem,
	Summary:  "Put a roster in force from a day on",
}

// SwapDuty assigns one post of one shift, such as duty officer, to another person. The summary calls a shift a watch.
var SwapDuty = api.Endpoint[api.Body[duty.Swap], struct{}]{
	Method:  "POST",
	Path:    RouteSwaps,
	ID:      "swap-duty",
	Need:    user.RightTriage,
	Summary: "Give one post of one watch to somebody else",
}

// WriteDutyNote adds a note to the duty log. The note is an ordinary entry, a handover to the next shift, or the
// takeover by that shift.
var WriteDutyNote = api.Endpoint[api.Body[DutyLine], struct{}]{
	Method:  "POST",
	Path:    RouteDutyNotes,
	ID:      "write-duty-note",
	Need:    user.RightTriage,
	Summary: "Write into the log, hand over, take over",
}

// FinishDutyNote marks a handover note, a task that was passed on to the next shift, as done. The input holds the
// note's ID and a remark.
var FinishDutyNote = api.Endpoint[remarkInput, struct{}]{
	Method:  "POST",
	Path:    RouteDutyNoteDone,
	ID:      "finish-duty-note",
	Need:    user.RightTriage,
	Summary: "Say that what was handed over is done",
}

// Channels lists the notification channels with their status, and without their secrets.
var Channels = api.Endpoint[api.NoInput, []notify.ChannelStatus]{
	Method:  "GET",
	Path:    RouteChannels,
	ID:      "channels",
	Need:    user.RightSystem,
	Summary: "Channels without their secrets, and how they fare",
}

// SaveChannel adds a channel. If the request carries the version of an existing channel, it changes that channel.
var SaveChannel = api.Endpoint[api.Body[notify.Channel], struct{}]{
	Method:   "POST",
	Path:     RouteChannels,
	ID:       "save-channel",
	Need:     user.RightSystem,
	Approval: user.ApproveSystem,
	Summary:  "Enter a channel, or with its version change it",
}

// RemoveChannel removes a channel.
var RemoveChannel = api.Endpoint[api.PathID, struct{}]{
	Method:   "DELETE",
	Path:     RouteChannel,
	ID:       "remove-channel",
	Need:     user.RightSystem,
	Approval: user.ApproveSystem,
	Summary:  "Remove a channel",
}

// NotifyRules returns the rules that decide which notifications are sent through which channels, and when.
var NotifyRules = api.Endpoint[api.NoInput, *notify.Rules]{
	Method:  "GET",
	Path:    RouteNotifyRules,
	ID:      "notify-rules",
	Need:    user.RightViewSite,
	Summary: "What goes which way, and when",
}

// SetNotifyRules replaces the notification rules.
var SetNotifyRules = api.Endpoint[api.Body[notify.Rules], struct{}]{
	Method:   "PUT",
	Path:     RouteNotifyRules,
	ID:       "set-notify-rules",
	Need:     user.RightSystem,
	Approval: user.ApproveSystem,
	Summary:  "Change what goes which way, and when",
}

// SendTestNotice tests whether people can be reached, or whether a channel works. It sends a test notification, and
// returns the resulting notices. A notice is a notification as addressed to one party, with its delivery status.
var SendTestNotice = api.Endpoint[api.Body[dispatch.TestRequest], []*notify.Notice]{
	Method:  "POST",
	Path:    RouteNotifyTests,
	ID:      "test-call",
	Need:    user.RightTriage,
	OrNeed:  user.RightSystem,
	Summary: "Try whether people can be reached, or a channel",
}

// Notices returns notices with their delivery status. Only a caller who may read alerts gets all of them.
var Notices = api.Endpoint[dispatch.Filter, dispatch.Receipts]{
	Method:  "GET",
	Path:    RouteNotices,
	ID:      "notices",
	Need:    user.RightViewSite,
	Summary: "What became of messages; all of them for who may read alerts",
}

// ConfirmNotice acknowledges a notice on behalf of a person who was reached in another way. The remark says who was
// reached, and how. This ends the notice's escalation to further people, which the summary refers to as a call.
var ConfirmNotice = api.Endpoint[remarkInput, struct{}]{
	Method:  "POST",
	Path:    RouteNoticeConfirm,
	ID:      "end-call",
	Need:    user.RightTriage,
	Summary: "End a call, and say who was reached how",
}

// ImportRoster imports a duty roster from a table and puts it in force, unless a row is invalid.
var ImportRoster = api.Endpoint[api.Body[RosterImport], duty.Imported]{
	Method:     "POST",
	Path:       RouteRosterImport,
	ID:         "import-roster",
	Need:       user.RightTriage,
	Approval:   user.ApproveSystem,
	ApprovalIf: appliesImport{},
	// The limit leaves room for base64 encoding and for the other fields.
	BodyMax: duty.TableBytesMax*4/3 + 64<<10,
	Summary: "Put a roster table in force, unless a row is bad",
}

// RemoveEntry returns the endpoint that removes one entry of the directory. kind is "units", "persons" or "assets".
func RemoveEntry(kind string) api.Endpoint[api.PathID, struct{}] {
	return api.Endpoint[api.PathID, struct{}]{
		Method:   "DELETE",
		Path:     RouteDirectory + "/" + kind + "/{id}",
		ID:       "remove-" + strings.TrimSuffix(kind, "s"),
		Need:     rightToEdit(kind),
		Approval: approvalToEdit(kind),
		Summary:  "Remove one of the " + kind,
	}
}

// ImportEntries returns the endpoint that imports a table of entries.
// kind is "units", "persons" or "assets".
func ImportEntries(kind string) api.Endpoint[api.Body[TableImport], directory.Imported] {
	return api.Endpoint[api.Body[TableImport], directory.Imported]{
		Method:     "POST",
		Path:       RouteDirectory + "/" + kind + "/import",
		ID:         "import-" + kind,
		Need:       rightToEdit(kind),
		Approval:   approvalToEdit(kind),
		ApprovalIf: appliesImport{},
		// The limit leaves room for base64 encoding and for the other fields.
		BodyMax: TableBytesMax*4/3 + 1<<16,
		Summary: "Enter a table of " + kind,
	}
}

// UndoImport returns the endpoint that undoes an import. A request with an empty ID undoes the latest import. kind is
// "units", "persons" or "assets".
func UndoImport(kind string) api.Endpoint[api.Body[ImportUndo], directory.Undone] {
	return api.Endpoint[api.Body[ImportUndo], directory.Undone]{
		Method:   "POST",
		Path:     RouteDirectory + "/" + kind + "/import/undo",
		ID:       "undo-import-" + kind,
		Need:     rightToEdit(kind),
		Approval: approvalToEdit(kind),
		Summary:  "Undo an import of " + kind,
	}
}

// rightToEdit returns the right that is needed to change directory entries of a kind. Units and persons determine who
// may sign and who sees which tickets, so changing them needs the right to manage accounts.
func rightToEdit(kind string) user.Right {
	if kind == "assets" {
		return user.RightTriage
	}
	return user.RightUsers
}

// approvalToEdit returns the approval class for changes of directory entries of a kind, or "". Alerts go to the numbers
// and addresses of persons, so changing those can silence the site.
func approvalToEdit(kind string) user.ApprovalClass {
	if kind == "persons" {
		return user.ApproveSystem
	}
	return ""
}

// appliesImport holds for an import that is no dry run.
type appliesImport struct{}

// Holds implements api.BodyCondition.
func (appliesImport) Holds(body []byte) (bool, error) {
	var request struct {
		DryRun bool `json:"trial"`
	}
	err := json.Unmarshal(body, &request)
	return !request.DryRun, err
}
