package dispatchmod

import (
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	"fengsui/node/api"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
)

// Directory returns the units and persons of this site, or of one below.
func Directory(ctx context.Context, c *api.Client, site string) (dispatch.Contacts, error) {
	return api.Get[dispatch.Contacts](ctx, c, RouteDirectory, api.Values("site", site))
}

// Assets returns a page of assets.
func Assets(ctx context.Context, c *api.Client, f directory.Filter) (directory.Inventory, error) {
	return api.Get[directory.Inventory](ctx, c, RouteAssets,
		api.Values("scope", f.Scope, "q", f.Text, "only", f.Only, "type", f.Type, "place", f.Place, "system", f.System,
			"tag", f.Tag, "offset", strconv.Itoa(f.Offset), "limit", strconv.Itoa(f.Limit)))
}

// ImportEntries imports a table of "units", "persons" or "assets".
func ImportEntries(ctx context.Context, c *api.Client, kind string, t TableImport) (directory.Imported, error) {
	return api.Post[directory.Imported](ctx, c, api.FillRoute(RouteDirectory+"/{kind}/import", kind), t)
}

// UndoImport undoes an import, or the latest one if id is empty.
func UndoImport(ctx context.Context, c *api.Client, kind, id string) (directory.Undone, error) {
	return api.Post[directory.Undone](ctx, c, api.FillRoute(RouteDirectory+"/{kind}/import/undo", kind),
		ImportUndo{ID: id})
}

// EntriesTemplate returns a table to fill in.
func EntriesTemplate(ctx context.Context, c *api.Client, kind, format, language string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteDirectory+"/{kind}/template", kind),
		api.Values("format", format, "language", language))
}

// ExportEntries writes the entries as a table.
func ExportEntries(ctx context.Context, c *api.Client, kind string, t TableExport, w io.Writer) error {
	return c.Download(ctx, api.FillRoute(RouteDirectory+"/{kind}/export", kind), t, w)
}

// RemoveEntry removes a unit, a person or an asset.
func RemoveEntry(ctx context.Context, c *api.Client, kind, id string) error {
	return c.Do(ctx, http.MethodDelete, api.FillRoute(RouteDirectory+"/{kind}/{id}", kind, id), nil)
}

// Duty returns the current shift, and the shifts of the week that contains the given time.
func Duty(ctx context.Context, c *api.Client, week time.Time) (dispatch.Overview, error) {
	return api.Get[dispatch.Overview](ctx, c, RouteDuty, api.Values("week", week.Format(time.RFC3339)))
}

// SetRoster puts a roster in force.
func SetRoster(ctx context.Context, c *api.Client, r duty.Roster) error {
	return c.Do(ctx, http.MethodPut, RouteRoster, r)
}

// SwapDuty assigns one post of one shift to another person.
func SwapDuty(ctx context.Context, c *api.Client, s duty.Swap) error {
	return c.Do(ctx, http.MethodPost, RouteSwaps, s)
}

// WriteDutyNote adds a note to the duty log.
func WriteDutyNote(ctx context.Context, c *api.Client, l DutyLine) error {
	return c.Do(ctx, http.MethodPost, RouteDutyNotes, l)
}

// FinishDutyNote marks a handover note as done.
func FinishDutyNote(ctx context.Context, c *api.Client, id, outcome string) error {
	return c.Do(ctx, http.MethodPost, api.FillRoute(RouteDutyNoteDone, id), DutyRemark{outcome})
}

// Channels lists the notification channels.
func Channels(ctx context.Context, c *api.Client) ([]notify.ChannelStatus, error) {
	return api.Get[[]notify.ChannelStatus](ctx, c, RouteChannels, nil)
}

// SaveChannel adds or changes a channel.
func SaveChannel(ctx context.Context, c *api.Client, channel notify.Channel) error {
	return c.Do(ctx, http.MethodPost, RouteChannels, channel)
}

// RemoveChannel removes a channel.
func RemoveChannel(ctx context.Context, c *api.Client, name string) error {
	return c.Do(ctx, http.MethodDelete, api.FillRoute(RouteChannel, name), nil)
}

// NotifyRules returns the rules that route notifications to channels.
func NotifyRules(ctx context.Context, c *api.Client) (notify.Rules, error) {
	return api.Get[notify.Rules](ctx, c, RouteNotifyRules, nil)
}

// SetNotifyRules replaces the notification rules.
func SetNotifyRules(ctx context.Context, c *api.Client, r notify.Rules) error {
	return c.Do(ctx, http.MethodPut, RouteNotifyRules, r)
}

// SendTestNotice sends a test notification, and returns its notices.
func SendTestNotice(ctx context.Context, c *api.Client, t dispatch.TestRequest) ([]*notify.Notice, error) {
	return api.Post[[]*notify.Notice](ctx, c, RouteNotifyTests, t)
}

// Notices returns notices with their delivery status.
func Notices(ctx context.Context, c *api.Client, f dispatch.Filter) (dispatch.Receipts, error) {
	return api.Get[dispatch.Receipts](ctx, c, RouteNotices,
		api.Values("only", f.Only, "key", f.Key, "offset", strconv.Itoa(f.Offset), "limit", strconv.Itoa(f.Limit)))
}

// ConfirmNotice confirms a notice on behalf of a person who was reached in another way.
func ConfirmNotice(ctx context.Context, c *api.Client, id, how string) error {
	return c.Do(ctx, http.MethodPost, api.FillRoute(RouteNoticeConfirm, id), DutyRemark{how})
}
