package api

import (
	"context"
	"math"
	"time"

	"fengsui/node/soc/user"
)

func nodeRoutes(s *surface) {
	const tag = "node"
	situationRoutes(s)
	selfTestRoutes(s)
	machineRoutes(s, tag)
	answers(s, tag, operation{method: "GET", path: RouteStatus, id: "status", need: user.RightLook, summary: "What the node says about itself"}, func(ctx context.Context, _ *nothing) (Status, error) {
		return s.ports.Node.Status(ctx)
	})
	answers(s, tag, operation{method: "GET", path: RouteHealth, id: "health", need: user.RightLook, summary: "The node's checks, and the worst of them"}, func(ctx context.Context, _ *nothing) (Health, error) {
		return s.ports.Node.Health(ctx)
	})
	answers(s, tag, operation{method: "GET", path: RouteTopology, id: "topology", need: user.RightLook, summary: "This site and everything below it"}, func(ctx context.Context, _ *nothing) (TopologySite, error) {
		return s.ports.Node.Topology(ctx)
	})
	answers(s, tag, operation{method: "GET", path: RouteEnforcement, id: "enforcement", need: user.RightPolicies, summary: "What the block lists do on this node"}, func(ctx context.Context, _ *nothing) (Enforcement, error) {
		return s.ports.Node.Enforcement(ctx)
	})
	answers(s, tag, operation{method: "GET", path: RouteSiteRoot, id: "site-root", open: true, summary: "The root by which browsers and senders of logs believe this site"}, func(context.Context, *nothing) (SiteRoot, error) {
		pem, err := s.ports.Root()
		if err != nil {
			return SiteRoot{}, err
		}
		sm2, err := s.ports.SM2.SM2Root()
		return SiteRoot{PEM: string(pem), SM2: string(sm2)}, err
	})
	answers(s, tag, operation{method: "PUT", path: RouteUpward, id: "set-upward", noted: true, need: user.RightSystem, summary: "Change what records may use of the line upward"}, func(ctx context.Context, in *content[Upward]) (Upward, error) {
		return s.ports.Node.SetUpward(ctx, in.Body)
	})
	answers(s, tag, operation{method: "POST", path: RouteBackups, id: "backup", noted: true, need: user.RightSystem, waits: true, summary: "Copy the site to a directory on the node's machine"}, func(ctx context.Context, in *content[BackupRequest]) (Backup, error) {
		if err := s.onMachine(ctx, in.Body.To); err != nil && in.Body.To != "" {
			return Backup{}, err
		}
		return s.ports.Backups.Backup(ctx, in.Body)
	})
}

// InputStatus tells what one input of logs has taken.
type InputStatus struct {
	Name      string         `json:"name"`
	Type      string         `json:"type"`
	State     string         `json:"state"` // waiting, running, failed (tried again soon), done
	Listens   []string       `json:"listens,omitempty"`
	Error     string         `json:"error,omitempty"`
	Lines     uint64         `json:"lines"`
	Bytes     uint64         `json:"bytes"`
	Shed      uint64         `json:"shed"`      // found no room
	Cut       uint64         `json:"cut"`       // were longer than 64 KiB
	Unread    uint64         `json:"unread"`    // no mapping pack knew them
	Malformed uint64         `json:"malformed"` // could not be taken for a log
	Count     int            `json:"senders_count"`
	Senders   []SenderStatus `json:"senders"` // those who sent most, at most 100

	Silent []SenderStatus `json:"silent,omitempty"` // those who have paused far longer than is their habit
}

// SenderStatus tells what came from one sender.
type SenderStatus struct {
	Name      string      `json:"name"`
	Lines     uint64      `json:"lines"`
	Shed      uint64      `json:"shed,omitempty"`
	Unread    uint64      `json:"unread,omitempty"`
	Last      time.Time   `json:"last"`
	Malformed []Malformed `json:"malformed,omitempty"`
}

// Malformed is one kind of input that could not be read.
type Malformed struct {
	Kind   string    `json:"kind"`
	Count  uint64    `json:"count"`
	Sample string    `json:"sample"` // of the hour that began then
	At     time.Time `json:"at"`
}

func replayRoutes(s *surface) {
	const tag = "replays"
	uploadRoutes(s)
	answers(s, tag, operation{method: "POST", path: RouteReplays, id: "start-replay", noted: true, need: user.RightSystem, waits: true, summary: "Run a capture file through the node's detection"}, func(ctx context.Context, in *content[ReplayRequest]) (Replay, error) {
		r := in.Body
		if err := s.onMachine(ctx, r.Path); err != nil {
			return Replay{}, err
		}
		if r.Speed < 0 || math.IsNaN(r.Speed) || math.IsInf(r.Speed, 0) || r.Repeat < 0 {
			return Replay{}, Problemf(CodeBadRequest, "", "speed and repeat may not be negative")
		}
		job, err := s.ports.Replays.Start(ctx, r)
		if err != nil || !r.Wait {
			return job, err
		}
		return s.ports.Replays.Wait(ctx, job.ID)
	})
	answers(s, tag, operation{method: "GET", path: RouteReplays, id: "replays", need: user.RightSystem, summary: "The replay jobs since the node started, newest first"}, func(ctx context.Context, _ *nothing) ([]Replay, error) {
		return s.ports.Replays.Replays(ctx)
	})
	type one struct {
		ID   string `path:"id"`
		Wait bool   `query:"wait" doc:"answer when the job has ended"`
	}
	answers(s, tag, operation{method: "GET", path: RouteReplay, id: "replay", need: user.RightSystem, waits: true, summary: "One replay job"}, func(ctx context.Context, in *one) (Replay, error) {
		if in.Wait {
			return s.ports.Replays.Wait(ctx, in.ID)
		}
		return s.ports.Replays.Replay(ctx, in.ID)
	})
	type job struct {
		ID string `path:"id"`
	}
	answers(s, tag, operation{method: "DELETE", path: RouteReplay, id: "cancel-replay", need: user.RightSystem, summary: "Stop a replay; what it has raised stays"}, func(ctx context.Context, in *job) (Replay, error) {
		return s.ports.Replays.Cancel(ctx, in.ID)
	})
}
