package sensormod

import (
	"context"
	"io"
	"math"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// EvidenceService opens recorded evidence. It writes the requester and the reason to the audit trail before it returns
// anything.
type EvidenceService interface {
	Open(ctx context.Context, r EvidenceRequest) (io.ReadCloser, error)
}

// ReplayService runs replay jobs. A replay passes the packets of a capture file through the node's detection.
type ReplayService interface {
	Start(ctx context.Context, r api.ReplayRequest) (api.Replay, error) // does not wait for the job to end
	Wait(ctx context.Context, id string) (api.Replay, error)
	Replay(ctx context.Context, id string) (api.Replay, error)
	Replays(ctx context.Context) ([]api.Replay, error)
	Cancel(ctx context.Context, id string) (api.Replay, error)
}

// EvidenceRequest requests recorded evidence: the packets behind an alert, or a stored file.
type EvidenceRequest struct {
	Name string `json:"name"` // for packets, the alert's "evidence" metadata; for a file, its SHA-256
	Why  string `json:"why"`  // the reason, for the audit trail
}

// EvidenceRoutes declares the route that serves stored packets and files.
func EvidenceRoutes(r *api.Router, evidence EvidenceService) {
	o := api.Operation{
		Method:   "POST",
		Path:     api.RouteEvidence,
		ID:       "evidence",
		Approval: user.ApproveRaw,
		// If the call needs approval, the requester repeats it afterwards, because only the requester may see the
		// response.
		RequesterRepeats: true,
		Need:             user.RightRaw,
		LongRunning:      true,
		Summary:          "The packets behind an alert, as pcapng, or a file that was kept",
	}
	huma.Register(r.Huma, o.Describe("evidence"),
		func(_ context.Context, in *api.Body[EvidenceRequest]) (*huma.StreamResponse, error) {
			return &huma.StreamResponse{Body: func(ctx huma.Context) {
				_, w := humago.Unwrap(ctx)
				content, err := evidence.Open(ctx.Context(), in.Body)
				if err != nil {
					api.Refuse(w, r.Problem(ctx.Context(), o.ID, err))
					return
				}
				defer func() { _ = content.Close() }()
				api.Stream(w, "application/octet-stream", func() error {
					_, err := io.Copy(w, content)
					return err
				})
			}}, nil
		})
}

// ReplayRoutes declares the routes that start, list, show and cancel replays. replayUploaded replays a capture that the
// client uploads, rather than a file on the node.
func ReplayRoutes(
	router *api.Router,
	replayUploaded func(ctx context.Context, name string, capture io.Reader) (api.Replay, error),
	replays ReplayService,
) {
	const tag = "replays"
	uploadRoutes(router, replayUploaded)
	api.Handle(router, tag, api.Operation{
		Method:      "POST",
		Path:        api.RouteReplays,
		ID:          "start-replay",
		Audited:     true,
		Need:        user.RightSystem,
		LongRunning: true,
		Summary:     "Run a capture file through the node's detection",
	}, func(ctx context.Context, in *api.Body[api.ReplayRequest]) (api.Replay, error) {
		r := in.Body
		// The path must be absolute. A caller on the network may name only files inside the configured directories.
		if err := router.CheckPath(ctx, r.Path); err != nil {
			return api.Replay{}, err
		}
		invalidSpeed := r.Speed < 0 || math.IsNaN(r.Speed) || math.IsInf(r.Speed, 0)
		if invalidSpeed || r.Repeat < 0 {
			return api.Replay{}, api.Problemf(api.CodeBadRequest, "", "speed and repeat may not be negative")
		}
		job, err := replays.Start(ctx, r)
		if err != nil || !r.Wait {
			return job, err
		}
		return replays.Wait(ctx, job.ID)
	})
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    api.RouteReplays,
		ID:      "replays",
		Need:    user.RightSystem,
		Summary: "The replay jobs since the node started, newest first",
	}, func(ctx context.Context, _ *api.NoInput) ([]api.Replay, error) {
		return replays.Replays(ctx)
	})
	type replayParams struct {
		ID   string `path:"id"`
		Wait bool   `query:"wait" doc:"answer when the job has ended"`
	}
	api.Handle(router, tag, api.Operation{
		Method:      "GET",
		Path:        api.RouteReplay,
		ID:          "replay",
		Need:        user.RightSystem,
		LongRunning: true,
		Summary:     "One replay job",
	}, func(ctx context.Context, in *replayParams) (api.Replay, error) {
		if in.Wait {
			return replays.Wait(ctx, in.ID)
		}
		return replays.Replay(ctx, in.ID)
	})
	// Cancelling a replay keeps the alerts that it has already raised.
	type cancelParams struct {
		ID string `path:"id"`
	}
	api.Handle(router, tag, api.Operation{
		Method:  "DELETE",
		Path:    api.RouteReplay,
		ID:      "cancel-replay",
		Need:    user.RightSystem,
		Summary: "Stop a replay; what it has raised stays",
	}, func(ctx context.Context, in *cancelParams) (api.Replay, error) {
		return replays.Cancel(ctx, in.ID)
	})
}
