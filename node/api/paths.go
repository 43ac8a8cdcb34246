package api

import "time"

// Routes of version 1. A {…} in a path is a placeholder for a value.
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
	RouteUnmask        = Prefix + "/events/unmask"
	RouteEventExport   = Prefix + "/events/export"
	RouteSavedSearches = Prefix + "/searches"
	RouteSavedSearch   = Prefix + "/searches/{id}"
	RouteReplays       = Prefix + "/replays"
	RouteReplay        = Prefix + "/replays/{id}"
	RouteEnforcement   = Prefix + "/enforcement"
	// RouteBalance reconciles the records that were produced with those that were delivered, dropped or are pending.
	RouteBalance  = Prefix + "/ledger/balance"
	RouteBackups  = Prefix + "/backups"
	RouteReceipts = Prefix + "/ledger/receipts"
	// RouteResume lets a disputed stream of records continue.
	RouteResume          = Prefix + "/ledger/resume"
	RouteExports         = Prefix + "/ledger/exports"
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
	// The wake routes unlock a locked session.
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
	RouteLoginCode     = Prefix + "/login/code"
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
	BodyBytesMax           = 48 << 20 // a request body: a rule set of 32 MiB as base64 fits
	responseBytesMax       = 256 << 20
	lineBytesMax           = 1 << 20   // one line of the live alert stream
	headerBytesMax         = 256 << 10 // a paging cursor grows with the number of sites
	callsMax               = 128       // concurrent calls, including live alert streams
	callTimeout            = 90 * time.Second
	BodyTimeout            = 30 * time.Second // for a request body to arrive
	ioTimeout              = 30 * time.Second
	idleTimeout            = 60 * time.Second
	shutdownTimeout        = 3 * time.Second
	DefaultBodyBytesMax    = 1 << 20  // for a call that sets no other limit
	publicBodyBytesMax     = 64 << 10 // default limit for a call that needs no login
	publicBodyTimeout      = 5 * time.Second
	jsonDepthMax           = 32
	JSONValuesMax          = 250_000
	detailBytesMax         = 2000 // the detail text of an error response, which may quote the request
	idempotencyKeyBytesMax = 128
	cachedResponseTTL      = 10 * time.Minute // for writes repeated under an Idempotency-Key
	cachedResponseBytesMax = 16 << 20
	DefaultPageSize        = 100
	alertIDPageMax         = 50_000
	DefaultQueryTimeout    = 5 * time.Second
	queryTimeoutMax        = 60 * time.Second
	defaultInviteTTL       = 24 * time.Hour
	maxInviteTTL           = 30 * 24 * time.Hour
)
