package api

import "time"

// Routes of version 1 of the API. A {…} in a path is a placeholder for a value. Sites form a tree, so "above" and
// "below" refer to a site's ancestors and descendants. The ledger is a site's replicated state.
const (
	RouteStatus      = Prefix + "/status"
	RouteHealth      = Prefix + "/health"
	RouteMetrics     = Prefix + "/metrics"
	RouteTAXII       = "/taxii2/" // fixed by the TAXII standard
	RouteOpenAPI     = Prefix + "/openapi.json"
	RouteTopology    = Prefix + "/topology"
	RouteInvites     = Prefix + "/invites"
	RouteSites       = Prefix + "/sites"
	RouteSiteApprove = Prefix + "/sites/{site}/approve"
	RouteSiteReject  = Prefix + "/sites/{site}/reject"
	RouteSiteRevoke  = Prefix + "/sites/{site}/revoke"
	RouteNode        = Prefix + "/nodes/{node}"
	// RouteRoots creates a new root of trust at the topmost site.
	RouteRoots         = Prefix + "/roots"
	RoutePolicies      = Prefix + "/policies"
	RoutePolicy        = Prefix + "/policies/{kind}/{name}"
	RoutePolicyStatus  = Prefix + "/policies/{kind}/{name}/status"
	RouteAlerts        = Prefix + "/alerts"
	RouteAlertIDs      = Prefix + "/alerts/ids"
	RouteAlertTail     = Prefix + "/alerts/tail"
	RouteEvidence      = Prefix + "/evidence"
	RouteQuery         = Prefix + "/query"
	RouteUnmask        = Prefix + "/events/unmask" // shows events unmasked to a caller who gives a reason
	RouteEventExport   = Prefix + "/events/export"
	RouteSavedSearches = Prefix + "/searches"
	RouteSavedSearch   = Prefix + "/searches/{id}"
	RouteReplays       = Prefix + "/replays" // a replay runs a capture file through the node's detection
	RouteReplay        = Prefix + "/replays/{id}"
	RouteEnforcement   = Prefix + "/enforcement" // the effect of the block lists on this node
	// RouteBalance reconciles the records that were produced with those that were delivered, dropped or are pending.
	RouteBalance  = Prefix + "/ledger/balance"
	RouteBackups  = Prefix + "/backups"
	RouteReceipts = Prefix + "/ledger/receipts" // signed confirmations that the sites above have received records
	// RouteResume lets a disputed stream of records continue after an operator has reviewed it. A stream is disputed,
	// and halts, when its hash here differs from the hash that the producing site has signed.
	RouteResume          = Prefix + "/ledger/resume"
	RouteExports         = Prefix + "/ledger/exports" // writes records and their proofs to a file on the node
	RouteAudit           = Prefix + "/audit"
	RouteAuditProof      = Prefix + "/audit/proof"
	RouteUplinkBandwidth = Prefix + "/upward"

	RouteLoginOptions   = Prefix + "/login/ways"
	RouteLoginChallenge = Prefix + "/login/challenge"
	RouteLoginPasskey   = Prefix + "/login/passkey"
	RouteLoginProvider  = Prefix + "/login/provider"
	RouteLoginReturn    = Prefix + "/login/provider/return"
	// A pass is a one-time credential with which a user of a site above logs in to a site below.
	RouteLoginPass   = Prefix + "/login/pass"
	RouteLockSession = Prefix + "/me/lock"
	// The routes under /me/wake unlock a locked session.
	RouteUnlockChallenge = Prefix + "/me/wake/challenge"
	RouteUnlockPasskey   = Prefix + "/me/wake/passkey"
	// An offer route begins the enrolment of a passkey or of another second factor.
	RoutePasskeyOffer  = Prefix + "/me/passkeys/offer"
	RoutePasskeys      = Prefix + "/me/passkeys"
	RouteRecoveryCodes = Prefix + "/me/recovery"
	RoutePasses        = Prefix + "/me/passes"
	RouteMyAlerts      = Prefix + "/me/alerts"
	// RouteSiteTreePreview previews the tree of sites for a user who has arrived through a one-time login link.
	RouteSiteTreePreview = Prefix + "/me/glimpse"
	RouteLoginRules      = Prefix + "/roles/rules"
	RouteUserGroups      = Prefix + "/groups"
	RouteUserGroup       = Prefix + "/groups/{name}"
	// An admission gives a user of a site above temporary access to this site.
	RouteAdmissions = Prefix + "/admissions"
	RouteAdmission  = Prefix + "/admissions/{id}"
	// RouteDirectories configures the LDAP server and the OpenID provider.
	RouteDirectories      = Prefix + "/directories"
	RouteApprovalRequests = Prefix + "/requests"
	RouteApprovalRequest  = Prefix + "/requests/{number}"
	RouteAuditSummary     = Prefix + "/audit/summary"
	RouteAuditExport      = Prefix + "/audit/export"

	RouteLoginCaptcha  = Prefix + "/login/picture"
	RouteLogin         = Prefix + "/login"
	RouteLoginCode     = Prefix + "/login/code" // the second factor of a login
	RouteLoginLink     = Prefix + "/login/link"
	RouteLogout        = Prefix + "/logout"
	RouteMe            = Prefix + "/me"
	RouteUnlockSession = Prefix + "/me/wake"
	RouteMyPassword    = Prefix + "/me/password"
	RouteFactors       = Prefix + "/me/factors"
	RouteFactorOffer   = Prefix + "/me/factors/offer"
	RouteFactor        = Prefix + "/me/factors/{id}"
	RouteMySessions    = Prefix + "/me/sessions"
	RouteMySession     = Prefix + "/me/sessions/{id}"
	RouteTokens        = Prefix + "/me/tokens"
	RouteToken         = Prefix + "/me/tokens/{id}"
	RouteRoles         = Prefix + "/roles"
	RouteUsers         = Prefix + "/users"
	RouteUser          = Prefix + "/users/{number}"
	RouteUserReset     = Prefix + "/users/{number}/reset"
	RouteUserLink      = Prefix + "/users/{number}/link"
	// RouteSiteRoot serves the root certificate with which browsers and log senders verify this site.
	RouteSiteRoot     = Prefix + "/root"
	RouteUserUnlock   = Prefix + "/users/{number}/unlock"
	RouteUserSessions = Prefix + "/users/{number}/sessions"
)

const (
	BodyBytesMax     = 48 << 20 // largest request body of any call; fits a rule set of 32 MiB in base64
	responseBytesMax = 256 << 20
	lineBytesMax     = 1 << 20   // one line of the live alert stream
	headerBytesMax   = 256 << 10 // request headers, which may hold a search
	callsMax         = 128       // concurrent calls, including live alert streams
	callTimeout      = 90 * time.Second
	BodyTimeout      = 30 * time.Second // for a route to read its whole request body
	// ioTimeout is the default of the server's IOTimeout, the time that a caller has to send a request, or to read each
	// piece of the response. A route that reads the whole body replaces that deadline with BodyTimeout.
	ioTimeout           = 30 * time.Second
	idleTimeout         = 60 * time.Second
	shutdownTimeout     = 3 * time.Second
	DefaultBodyBytesMax = 1 << 20  // request body of a call that sets no limit of its own
	publicBodyBytesMax  = 64 << 10 // default for the request body of a call that needs no login
	publicBodyTimeout   = 5 * time.Second
	// jsonDepthMax and JSONValuesMax limit the nesting and the number of values in a JSON request body.
	jsonDepthMax           = 32
	JSONValuesMax          = 250_000
	detailBytesMax         = 2000 // the detail text of an error response, which may quote the request
	idempotencyKeyBytesMax = 128
	// how long a response is kept for a write that is repeated with its Idempotency-Key
	cachedResponseTTL      = 10 * time.Minute
	cachedResponseBytesMax = 16 << 20
	DefaultPageSize        = 100
	alertIDPageMax         = 50_000
	DefaultQueryTimeout    = 5 * time.Second
	queryTimeoutMax        = 60 * time.Second
	defaultInviteTTL       = 24 * time.Hour
	maxInviteTTL           = 30 * 24 * time.Hour
)
