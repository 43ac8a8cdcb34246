package api

import (
	"context"
	"time"

	"fengsui/node/auth/user"
	"fengsui/node/config"
)

// nodeRoutes registers the endpoints that reload the node's configuration, and that return its status, its health
// checks with their worst result, and the site's root certificates.
func nodeRoutes(r *Router) {
	const tag = "node"
	reloadRoutes(r, tag)
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteStatus,
		ID:      "status",
		Need:    user.RightViewSite,
		Summary: "What the node says about itself",
	}, func(ctx context.Context, _ *NoInput) (Status, error) {
		return r.Core.Node.Status(ctx)
	})
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteHealth,
		ID:      "health",
		Need:    user.RightViewSite,
		Summary: "The node's checks, and the worst of them",
	}, func(ctx context.Context, _ *NoInput) (Health, error) {
		return r.Core.Node.Health(ctx)
	})
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteSiteRoot,
		ID:      "site-root",
		Public:  true,
		Summary: "The root by which browsers and senders of logs believe this site",
	}, func(context.Context, *NoInput) (SiteRoot, error) {
		// Browsers and log senders install a root certificate in order to trust this site. There is one for TLS, and
		// one with an SM2 key for TLCP, the Chinese counterpart of TLS.
		pem, err := r.Core.Root()
		if err != nil {
			return SiteRoot{}, err
		}
		sm2, err := r.Core.SM2.SM2Root()
		return SiteRoot{PEM: string(pem), SM2: string(sm2)}, err
	})
}

// InputStatus reports the state and counters of one log input, such as a syslog listener. Lines, Shed, Cut, Unparsed
// and Malformed count log lines.
type InputStatus struct {
	Name    string   `json:"name"`
	Type    string   `json:"type"`
	State   string   `json:"state"` // waiting, running, failed (retried soon), done
	Listens []string `json:"listens,omitempty"`
	Error   string   `json:"error,omitempty"`
	Lines   uint64   `json:"lines"`
	Bytes   uint64   `json:"bytes"`
	Shed    uint64   `json:"shed"` // dropped for lack of capacity
	Cut     uint64   `json:"cut"`  // truncated because they were longer than 64 KiB
	// not recognized by any mapping pack (the parsing rules for one log format)
	Unparsed    uint64         `json:"unread"`
	Malformed   uint64         `json:"malformed"` // not valid as a log
	SenderCount int            `json:"senders_count"`
	Senders     []SenderStatus `json:"senders"` // the busiest senders, at most 100

	// Refused counts the connections and datagrams from outside the input's allowed networks. LastRefused is the address
	// of the latest.
	Refused     uint64 `json:"refused,omitempty"`
	LastRefused string `json:"last_refused,omitempty"`

	Silent []SenderStatus `json:"silent,omitempty"` // senders that have been silent far longer than usual

	// ClockOffsets lists at most 100 senders whose times are off by whole hours.
	ClockOffsets []SenderClockOffset `json:"clock_offsets,omitempty"`

	UnreadableCount int `json:"unreadable_files_count,omitempty"`
	// UnreadableFiles lists at most 100 of the files that cannot be read now.
	UnreadableFiles []UnreadableFile `json:"unreadable_files,omitempty"`
}

// UnreadableFile is a log file that an input cannot read.
type UnreadableFile struct {
	Path   string `json:"path"`
	Reason string `json:"reason"`
}

// SenderClockOffset reports that the times in a sender's logs are off by whole hours.
type SenderClockOffset struct {
	Sender string `json:"sender"`
	Hours  int    `json:"hours"` // ahead of the node's clock; below 0: behind
	// TimeZone is the value of the input's time_zone setting that would correct the offset. It is absent if the logs
	// specify their own zone.
	TimeZone string `json:"time_zone,omitempty"`
}

// SenderStatus holds the counters of one log sender.
type SenderStatus struct {
	Name      string      `json:"name"`
	Lines     uint64      `json:"lines"`
	Shed      uint64      `json:"shed,omitempty"`
	Unparsed  uint64      `json:"unread,omitempty"`
	Last      time.Time   `json:"last"`
	Malformed []Malformed `json:"malformed,omitempty"`
}

// Malformed counts the logs from one sender that could not be parsed for the same reason, which Kind names.
type Malformed struct {
	Kind   string    `json:"kind"`
	Count  uint64    `json:"count"`
	Sample string    `json:"sample"` // a sample from the hour that began at At
	At     time.Time `json:"at"`
}

// RouteReload makes the node reload its configuration.
const RouteReload = Prefix + "/reload"

func reloadRoutes(r *Router, tag string) {
	Handle(r, tag, Operation{
		Method:  "POST",
		Path:    RouteReload,
		ID:      "reload",
		Audited: true,
		Need:    user.RightSystem,
		Summary: "Read the configuration file again",
	}, func(context.Context, *NoInput) (config.Reloaded, error) {
		return r.Core.Reload()
	})
}

// Reload makes the node reload its configuration.
func (c *Client) Reload(ctx context.Context) (config.Reloaded, error) {
	return Post[config.Reloaded](ctx, c, RouteReload, nil)
}
