package recordsmod

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// AlertService reads the alert records of the ledger.
type AlertService interface {
	Alerts(ctx context.Context, f api.AlertFilter) (api.AlertPage, error)
	AlertIDs(ctx context.Context, f api.AlertFilter) (api.AlertIDPage, error)
	// Tail calls emit with nil as soon as its start position is fixed, and then with alerts as they are committed, in
	// order. It returns nil when ctx ends, or the first error from emit.
	Tail(ctx context.Context, r api.TailRequest, emit func([]api.Alert) error) error
}

// AlertParams is an AlertFilter in the form of URL query parameters. After is a position, the opaque cursor that every
// alert carries. Only the alerts after that position are returned.
type AlertParams struct {
	Origin string    `query:"origin" doc:"site code"`
	Expr   string    `query:"q" maxLength:"16384" doc:"query expression"`
	Since  time.Time `query:"since" doc:"by event time, inclusive"`
	Until  time.Time `query:"until" doc:"by event time, exclusive"`
	After  string    `query:"after" doc:"position: only what comes after it"`
	Newest bool      `query:"newest" doc:"the newest first, without a next page"`
}

func (p *AlertParams) filter(limit int) (api.AlertFilter, error) {
	if p.Newest && p.After != "" {
		return api.AlertFilter{}, api.Problemf(api.CodeBadRequest, "", "newest and after exclude each other")
	}
	return api.AlertFilter{
		Newest: p.Newest,
		Origin: p.Origin,
		Expr:   p.Expr,
		Since:  p.Since,
		Until:  p.Until,
		After:  p.After,
		Limit:  limit,
	}, nil
}

// AlertRoutes declares the routes that list and tail alerts.
func AlertRoutes(r *api.Router, alerts AlertService) {
	const tag = "alerts"
	type pageInput struct {
		AlertParams
		Limit int `query:"limit" default:"100" minimum:"1" maximum:"1000"`
	}
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RouteAlerts,
		ID:      "alerts",
		Need:    user.RightAlerts,
		Summary: "One page of alerts",
	}, func(ctx context.Context, in *pageInput) (api.AlertPage, error) {
		f, err := in.filter(in.Limit)
		if err != nil {
			return api.AlertPage{}, err
		}
		return alerts.Alerts(ctx, f)
	})
	// The next route lists only the IDs of the alerts. An ID identifies the same record at every site, so the list
	// serves to count alerts.
	type idsInput struct {
		AlertParams
		Limit int `query:"limit" default:"100" minimum:"1" maximum:"50000"`
	}
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RouteAlertIDs,
		ID:      "alert-ids",
		Need:    user.RightAlerts,
		Summary: "One page of what makes records the same everywhere, for counting",
	}, func(ctx context.Context, in *idsInput) (api.AlertIDPage, error) {
		f, err := in.filter(in.Limit)
		if err != nil {
			return api.AlertIDPage{}, err
		}
		return alerts.AlertIDs(ctx, f)
	})
	tailRoute(r, alerts, tag)
}

// tailRoute registers the route that streams alerts as they are committed: one JSON value per line, or server-sent
// events if the client asks for them.
func tailRoute(r *api.Router, alerts AlertService, tag string) {
	type tailInput struct {
		// After is the position after which to continue. "start" begins with the oldest alert, and "" with the next new
		// one.
		After  string `query:"after" doc:"position to go on behind; \"start\": the oldest; nothing: from now on"`
		Origin string `query:"origin"`
		Expr   string `query:"q" maxLength:"16384"`
		// Last is the position of the last event that a reconnecting browser received. It overrides After.
		Last   string `header:"Last-Event-ID" doc:"position of the last event that a browser saw"`
		Accept string `header:"Accept"`
	}
	op := api.Operation{
		Method:      "GET",
		Path:        api.RouteAlertTail,
		ID:          "tail-alerts",
		Need:        user.RightAlerts,
		LongRunning: true,
		Summary:     "Alerts as they are committed, until the caller hangs up",
	}
	huma.Register(r.Huma, op.Describe(tag), func(_ context.Context, in *tailInput) (*huma.StreamResponse, error) {
		return &huma.StreamResponse{Body: func(ctx huma.Context) {
			_, w := humago.Unwrap(ctx)
			if in.Last != "" {
				in.After = in.Last
			}
			out := alertStream{w: w, isSSE: in.Accept == eventStream}
			err := alerts.Tail(ctx.Context(), api.TailRequest{After: in.After, Origin: in.Origin, Expr: in.Expr},
				out.send)
			switch {
			// An error can be sent to the client only while the response has not started. After that it is only logged.
			case err != nil && !out.started:
				api.Refuse(w, r.Problem(ctx.Context(), op.ID, err))
			case err != nil && ctx.Context().Err() == nil:
				r.Log.Debug("alert tail ended", "error", err)
			}
		}}, nil
	})
}

const eventStream = "text/event-stream"

// alertStream writes alerts to a long-lived HTTP response.
type alertStream struct {
	w       http.ResponseWriter
	isSSE   bool
	started bool
}

func (s *alertStream) send(list []api.Alert) error {
	if !s.started {
		s.started = true
		contentType := "application/x-ndjson"
		if s.isSSE {
			contentType = eventStream
		}
		s.w.Header().Set("Content-Type", contentType)
		s.w.Header().Set("Cache-Control", "no-store")
		s.w.WriteHeader(http.StatusOK)
	}
	// Send all alerts in one write, because the router checks the caller's rights again before every write.
	var batch []byte
	for i := range list {
		b, err := json.Marshal(&list[i])
		if err != nil {
			return err
		}
		if s.isSSE {
			b = append([]byte("id: "+list[i].Position+"\ndata: "), b...)
			b = append(b, '\n')
		}
		batch = append(batch, b...)
		batch = append(batch, '\n')
	}
	if len(list) == 0 && s.isSSE { // a comment line shows a browser immediately that the stream is open
		batch = []byte(":\n\n")
	}
	if _, err := s.w.Write(batch); err != nil {
		return err
	}
	return http.NewResponseController(s.w).Flush()
}
