package notices

import (
	"context"
	"net/netip"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/notice"
	"fengsui/internal/ctxsync"
	"fengsui/node/api"
	"fengsui/node/auth/user/signature"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/past"
)

const day = 24 * time.Hour

// The limits of a notice. The manual states these numbers.
const (
	maxValues          = 2000
	maxTickedValues    = 500
	maxVulnerabilities = 200
	maxHitsPerSite     = 200
	maxAssetsListed    = 200 // for one vulnerability

	// maxDays limits a search that is narrower than all that is kept.
	maxDays = 180
	// allDays is how far a search for all that is kept goes back. It is finite, because release 0.7.0 asks for each month.
	allDays = 3660
	// formerDefaultDays is what release 0.7.0 searched by default.
	formerDefaultDays = 30
	// DefaultBlockDuration is how long addresses are blocked unless the act says otherwise.
	DefaultBlockDuration = 30 * day
	// followDuration is how long after the last act an open notice is searched again.
	followDuration = 30 * day
)

// program stands for the node itself.
var program = cases.Caller{Staff: true}

// Guard knows what must be spared, and what is watched. It is valid for one request.
type Guard struct {
	// IsProtected reports whether a block would affect a site's own addresses.
	IsProtected func(netip.Prefix) bool
	IsHarmless  func(*claim.Claim) bool
	IsWatched   func(*claim.Claim) bool
}

// IsolationEndFunc returns when the last isolation of a host ended. That is zero while one lasts, or if there was none.
type IsolationEndFunc func(cases.CampaignHost) time.Time

// Config holds what a [Service] needs. All fields are required.
type Config struct {
	Cases *cases.Engine
	// ListSites lists this site and those below.
	ListSites   func() ([]api.TopologySite, error)
	Query       past.QueryFunc
	LoadOptions func() notice.Options
	LoadGuard   func() (Guard, error)
	GiveOrder   func(context.Context, blockstate.Person, blocking.OrderRequest) (blocking.OrderResult, error)
	// FindOrder returns nil for an order that ended long ago.
	FindOrder func(id string) (*orders.Status, error)
	// LoadIsolations returns a function that is valid for one request.
	LoadIsolations func() (IsolationEndFunc, error)
	// AddIndicators enters all claims but those that it refuses.
	AddIndicators func(ctx context.Context, name string, claims []claim.Claim) (refusal, err error)
	FindAffected  func(numbers []string, limit int) ([]vulnmgmt.Affected, error)
	// Sign signs in the name of the caller in the context.
	Sign func(context.Context, signature.Statement) (*signature.Signature, error)
}

// Service handles the notices of a site. It is safe for concurrent use.
type Service struct {
	cfg Config
	// ticketMu lets one job at a time open tickets.
	ticketMu ctxsync.Mutex
}

// New returns a service, whose jobs the caller must run.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

func badRequestf(hint, format string, args ...any) error {
	return api.Problemf(api.CodeBadRequest, hint, format, args...)
}
