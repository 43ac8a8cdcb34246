package api

import (
	"context"
	"io"
	"net/http"

	"fengsui/node/cloud/tenancy"
	"fengsui/node/config"
	"fengsui/node/data"
	"fengsui/node/decoy"
	"fengsui/node/fleet"
	"fengsui/node/linkage"
	"fengsui/node/platform"
	"fengsui/node/release"
	"fengsui/node/soc/approval"
	"fengsui/node/soc/intel"
	"fengsui/node/soc/inventory"
	"fengsui/node/soc/office"
	"fengsui/node/soc/report"
	"fengsui/node/soc/specimens"
	"fengsui/node/soc/user"
	"fengsui/node/website"
)

// Ports are what the routes call. All must be set. Every method may be called by many goroutines; errors that are *Problem travel as they
// are, any other becomes CodeInternal and is logged.
type Ports struct {
	Node      NodePort
	Sites     SitesPort
	Tree      TreePort
	Policies  PoliciesPort
	Rollouts  RolloutsPort
	Updates   UpdatesPort
	Questions QuestionsPort
	Alerts    AlertsPort
	Triage    TriagePort
	Cases     CasesPort
	Risk      RiskPort
	Papers    PapersPort
	Reports   *report.Desk
	Query     QueryPort
	Business  BusinessPort
	Websites  *website.Watcher
	Saved     SavedPort
	Intel     *intel.Library
	Specimens *specimens.Bench
	Data      *data.Catalog
	Situation SituationPort
	Replays   ReplaysPort
	Backups   BackupsPort
	Books     BooksPort
	Evidence  EvidencePort
	People    *user.Book
	Site      string                 // as people call it
	Root      func() ([]byte, error) // PEM by which browsers believe the site
	Metrics   http.Handler           // Prometheus text

	Office   *office.Office
	Assets   *inventory.Book
	Clouds   *tenancy.Book
	Requests *approval.Book
	Linkage  *linkage.Desk
	Decoys   *decoy.Field
	Audit    AuditPort
	Recorder RecorderPort
	Rescued  func(*user.Account) // is told when the node's operator has reset an account

	Reload   func() (config.Reloaded, error)
	Releases *release.Desk

	SM2         SM2Port
	Directories []string // on the node's machine: where callers from the network may name paths

	Builtin BuiltinPort
	Editing EditingPort
	Trials  TrialsPort
	Doctor  DoctorPort
	Feeds   func(id string) Feeds

	SelfTest  func(context.Context, SelfTestRequest) (SelfTest, error)
	Upload    func(ctx context.Context, name string, capture io.Reader) (Replay, error)
	Hosts     *fleet.Fleet
	Platforms *platform.Gateway
	Settings  SettingsPort
}

// NodePort tells about the node and its surroundings.
type NodePort interface {
	Status(ctx context.Context) (Status, error)
	Health(ctx context.Context) (Health, error)
	Topology(ctx context.Context) (TopologySite, error)
	Enforcement(ctx context.Context) (Enforcement, error)
	Balance(ctx context.Context) (Balances, error)
	// SetUpward changes what records may use of the line upward, until the node starts again.
	SetUpward(ctx context.Context, u Upward) (Upward, error)
}

// BooksPort proves what the ledger says.
type BooksPort interface {
	Receipts(ctx context.Context) ([]Receipt, error)
	Export(ctx context.Context, r ExportRequest) (Export, error)
	// Resume lets a lane go on that was halted because its origin signed another head than the one here.
	Resume(ctx context.Context, r ResumeRequest) (Balance, error)
	Audit(ctx context.Context, f AuditFilter) ([]AuditLine, error)
	VerifyAudit(ctx context.Context) (AuditProof, error)
}

// EvidencePort shows what was recorded. Who asked, and why, is in the audit before anything is shown.
type EvidencePort interface {
	Open(ctx context.Context, r EvidenceRequest) (io.ReadCloser, error)
}

// SitesPort admits children and further nodes.
type SitesPort interface {
	Invite(ctx context.Context, r InviteRequest) (Invite, error)
	Invites(ctx context.Context) ([]Invite, error)
	Sites(ctx context.Context) ([]Site, error)
	// Decide moves a site to "approved", "rejected" or "revoked".
	Decide(ctx context.Context, site, state, reason string) (Site, error)
	// RemoveNode takes a node of this site out of the cluster and ends its enrolment.
	RemoveNode(ctx context.Context, node, reason string) (NodeRemoval, error)
	// RenewRoot draws a new root of trust, at the topmost site, and returns those believed from now on.
	RenewRoot(ctx context.Context) ([]Root, error)
}

// PoliciesPort issues documents and tells what became of them. issuer may be "" where kind and name are unambiguous.
type PoliciesPort interface {
	Issue(ctx context.Context, r PolicyRequest) (Policy, error)
	Policies(ctx context.Context) ([]Policy, error)
	Policy(ctx context.Context, issuer, kind, name string) (Policy, error)
	PolicyStatus(ctx context.Context, issuer, kind, name string) (PolicyStatus, error)
}

// AlertsPort reads the alert records of the ledger.
type AlertsPort interface {
	Alerts(ctx context.Context, f AlertFilter) (AlertPage, error)
	AlertIDs(ctx context.Context, f AlertFilter) (AlertIDPage, error)
	// Tail calls emit with nothing as soon as its position is fixed, then with what is committed, in order, until ctx ends (nil) or emit
	// returns an error (that error).
	Tail(ctx context.Context, r TailRequest, emit func([]Alert) error) error
}

// QueryPort asks the tree.
type QueryPort interface {
	Query(ctx context.Context, r QueryRequest) (QueryResult, error)
	// Unmask gives events of this site as they came in. Who asked, and why, is in the audit before it returns.
	Unmask(ctx context.Context, r UnmaskRequest) (Unmasked, error)
	// ExportEvents checks a request for a file; what it returns writes it.
	ExportEvents(ctx context.Context, r ExportEventsRequest) (func(io.Writer) error, error)
}

// BackupsPort copies the site.
type BackupsPort interface {
	Backup(ctx context.Context, r BackupRequest) (Backup, error)
}

// ReplaysPort runs capture files.
type ReplaysPort interface {
	Start(ctx context.Context, r ReplayRequest) (Replay, error) // does not wait
	Wait(ctx context.Context, id string) (Replay, error)
	Replay(ctx context.Context, id string) (Replay, error)
	Replays(ctx context.Context) ([]Replay, error)
	Cancel(ctx context.Context, id string) (Replay, error)
}
