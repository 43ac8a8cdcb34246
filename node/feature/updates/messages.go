package updates

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/threatintel/client"
)

// UpdatePackageBytesMax bounds an offline package.
const UpdatePackageBytesMax = 64 << 20

// Updates lists the sources from which a site fetches rules and threat data. It also lists the keys that are trusted to
// sign offline packages, which deliver the same content as a file.
type Updates struct {
	Sources []UpdateSource `json:"sources"`
	Keys    []UpdateKey    `json:"keys" doc:"that may sign offline packages"`
	// Package is the creation time of the last offline package that was applied.
	Package time.Time `json:"package,omitzero" doc:"when the last package that was applied was made"`
}

// UpdateSource is one source, without its secrets. The kind "catalog" is data about known vulnerabilities.
type UpdateSource struct {
	// Name is also the name of the policy or threat intelligence source that receives the content.
	Name    string `json:"name" doc:"also that of the policy, or of the source of intelligence, which it fills"`
	Kind    string `json:"kind" enum:"ruleset,sigma,catalog,indicators"`
	Title   string `json:"title,omitempty"`
	Licence string `json:"licence,omitempty"`
	Custom  bool   `json:"custom,omitempty" doc:"the site has added it"`
	// If the site has set its own URL (OwnURL), only the scheme and host are shown.
	URL    string `json:"url,omitempty" doc:"of the site's own address only scheme and host"`
	OwnURL bool   `json:"own_url,omitempty"`
	Proxy  string `json:"proxy,omitempty"`

	Enabled       bool             `json:"enabled" doc:"it is fetched on a schedule"`
	IntervalHours int              `json:"hours"`
	SkipRollout   bool             `json:"at_once,omitempty" doc:"updates go everywhere without waves"`
	Rollout       *api.RolloutPlan `json:"rollout,omitempty" doc:"absent: a quarter of the sites, then all"`

	Entries int `json:"entries" doc:"of the last update that was taken"`
	// Updated is when the last applied update was fetched, or when its package was created.
	Updated time.Time     `json:"updated,omitzero" doc:"when that was fetched, or its package made"`
	Next    time.Time     `json:"next,omitzero"`
	Running bool          `json:"running,omitempty" doc:"the answering node is updating it now"`
	Last    *UpdateResult `json:"last,omitempty"`
}

// UpdateResult is the result of one attempt to update a source.
type UpdateResult struct {
	Source  string    `json:"source"`
	At      time.Time `json:"at"`
	Offline bool      `json:"offline,omitempty" doc:"from a package"`
	// The state "waiting" means that the previous update is still being rolled out.
	State string `json:"state" enum:"updated,unchanged,waiting,failed" doc:"waiting: for the roll-out of the update before"`
	// Failure classifies a failed update. "shrunk" means that the content is much smaller than before. "paused" means
	// that the previous rollout is paused. "older" means that the package predates the content in force.
	Failure string `json:"failure,omitempty" enum:",unreachable,empty,damaged,shrunk,refused,paused,older"`
	Error   string `json:"error,omitempty"`
	Entries int    `json:"entries"`
	Version uint64 `json:"version,omitempty" doc:"of the policy that was issued"`
	// Staged means that the update reaches the sites in several waves.
	Staged  bool              `json:"staged,omitempty" doc:"it goes out in waves"`
	Skipped *api.SkippedRules `json:"skipped,omitempty"`
}

// UpdateSettings changes or adds a source. Omitted fields keep their values.
type UpdateSettings struct {
	Enabled       *bool            `json:"enabled,omitempty"`
	Kind          string           `json:"kind,omitempty" enum:",ruleset,sigma,catalog,indicators" doc:"of a source that is added"`
	IntervalHours int              `json:"hours,omitempty" format:"hours" minimum:"0" maximum:"720"`
	SkipRollout   *bool            `json:"at_once,omitempty"`
	Rollout       *api.RolloutPlan `json:"rollout,omitempty"`
	DefaultURL    bool             `json:"default_url,omitempty" doc:"go back to the publisher's address, without a proxy"`
	client.Endpoint
}

// UpdatePull is a request to fetch a source immediately.
type UpdatePull struct {
	AllowShrink bool `json:"shrink,omitempty" doc:"take it though it is much smaller than before"`
}

// UpdateKey is a key that may sign offline packages.
type UpdateKey struct {
	Fingerprint string `json:"fingerprint" maxLength:"200"`
	Note        string `json:"note,omitempty" maxLength:"200"`
}

// UpdatePackage is an offline package.
type UpdatePackage struct {
	Content     []byte `json:"body"`
	AllowShrink bool   `json:"shrink,omitempty" doc:"take its sources though they are much smaller than before"`
}
