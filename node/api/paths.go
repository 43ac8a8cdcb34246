package api

import "time"

// Routes of version 1. A {…} in a path is a placeholder for a value.
const (
	RouteStatus          = Prefix + "/status"
	RouteHealth          = Prefix + "/health"
	RouteMetrics         = Prefix + "/metrics"
	RouteTAXII           = "/taxii2/" // fixed by the TAXII standard
	RouteOpenAPI         = Prefix + "/openapi.json"
	RouteTopology        = Prefix + "/topology"
	RouteInvites         = Prefix + "/invites"
	RouteSites           = Prefix + "/sites"
	RouteSiteApprove     = Prefix + "/sites/{site}/approve"
	RouteSiteReject      = Prefix + "/sites/{site}/reject"
	RouteSiteRevoke      = Prefix + "/sites/{site}/revoke"
	RouteNode            = Prefix + "/nodes/{node}"
	RouteRoots           = Prefix + "/roots"
	RoutePolicies        = Prefix + "/policies"
	RoutePolicy          = Prefix + "/policies/{kind}/{name}"
	RoutePolicyStatus    = Prefix + "/policies/{kind}/{name}/status"
	RouteAlerts          = Prefix + "/alerts"
	RouteAlertIDs        = Prefix + "/alerts/ids"
	RouteAlertTail       = Prefix + "/alerts/tail"
	RouteEvidence        = Prefix + "/evidence"
	RouteQuery           = Prefix + "/query"
	RouteUnmask          = Prefix + "/events/unmask"
	RouteEventExport     = Prefix + "/events/export"
	RouteSavedSearches   = Prefix + "/searches"
	RouteSavedSearch     = Prefix + "/searches/{id}"
	RouteReplays         = Prefix + "/replays"
	RouteReplay          = Prefix + "/replays/{id}"
	RouteEnforcement     = Prefix + "/enforcement"
	RouteBalance         = Prefix + "/ledger/balance"
	RouteBackups         = Prefix + "/backups"
	RouteReceipts        = Prefix + "/ledger/receipts"
	RouteResume          = Prefix + "/ledger/resume"
	RouteExports         = Prefix + "/ledger/exports"
	RouteAudit           = Prefix + "/audit"
	RouteAuditProof      = Prefix + "/audit/proof"
	RouteUplinkBandwidth = Prefix + "/upward"

	RouteLoginOptions     = Prefix + "/login/ways"
	RouteLoginChallenge   = Prefix + "/login/challenge"
	RouteLoginPasskey     = Prefix + "/login/passkey"
	RouteLoginProvider    = Prefix + "/login/provider"
	RouteLoginReturn      = Prefix + "/login/provider/return"
	RouteLoginPass        = Prefix + "/login/pass"
	RouteMyLock           = Prefix + "/me/lock"
	RouteWakeChallenge    = Prefix + "/me/wake/challenge"
	RouteWakePasskey      = Prefix + "/me/wake/passkey"
	RoutePasskeyOffer     = Prefix + "/me/passkeys/offer"
	RoutePasskeys         = Prefix + "/me/passkeys"
	RouteRecovery         = Prefix + "/me/recovery"
	RoutePasses           = Prefix + "/me/passes"
	RouteMyAlerts         = Prefix + "/me/alerts"
	RouteGlimpse          = Prefix + "/me/glimpse"
	RouteLoginRules       = Prefix + "/roles/rules"
	RouteUserGroups       = Prefix + "/groups"
	RouteUserGroup        = Prefix + "/groups/{name}"
	RouteAdmissions       = Prefix + "/admissions"
	RouteAdmission        = Prefix + "/admissions/{id}"
	RouteDirectories      = Prefix + "/directories"
	RouteApprovalRequests = Prefix + "/requests"
	RouteApprovalRequest  = Prefix + "/requests/{number}"
	RouteAuditSummary     = Prefix + "/audit/summary"
	RouteAuditExport      = Prefix + "/audit/export"

	RouteLoginCaptcha = Prefix + "/login/picture"
	RouteLogin        = Prefix + "/login"
	RouteLoginCode    = Prefix + "/login/code"
	RouteLoginLink    = Prefix + "/login/link"
	RouteLogout       = Prefix + "/logout"
	RouteMe           = Prefix + "/me"
	RouteWake         = Prefix + "/me/wake"
	RouteMyPassword   = Prefix + "/me/password"
	RouteFactors      = Prefix + "/me/factors"
	RouteFactorOffer  = Prefix + "/me/factors/offer"
	RouteFactor       = Prefix + "/me/factors/{id}"
	RouteMySessions   = Prefix + "/me/sessions"
	RouteMySession    = Prefix + "/me/sessions/{id}"
	RouteTokens       = Prefix + "/me/tokens"
	RouteToken        = Prefix + "/me/tokens/{id}"
	RouteRoles        = Prefix + "/roles"
	RouteUsers        = Prefix + "/users"
	RouteUser         = Prefix + "/users/{number}"
	RouteUserReset    = Prefix + "/users/{number}/reset"
	RouteUserLink     = Prefix + "/users/{number}/link"
	RouteSiteRoot     = Prefix + "/root"
	RouteUserUnlock   = Prefix + "/users/{number}/unlock"
	RouteUserSessions = Prefix + "/users/{number}/sessions"
)

const (
	BodyBytesMax           = 48 << 20 // a request body: a rule set of 32 MiB as base64 fits
	responseBytesMax       = 256 << 20
	lineBytesMax           = 1 << 20   // one line of a tail
	headerBytesMax         = 256 << 10 // positions grow with the number of sites
	callsMax               = 128       // concurrent calls, including tails
	callTimeout            = 90 * time.Second
	BodyTimeout            = 30 * time.Second // for a request body to arrive
	ioTimeout              = 30 * time.Second
	idleTimeout            = 60 * time.Second
	shutdownTimeout        = 3 * time.Second
	DefaultBodyBytesMax    = 1 << 20  // for a call that sets no other limit
	publicBodyBytesMax     = 64 << 10 // the same, for a call that needs no login
	publicBodyTimeout      = 5 * time.Second
	jsonDepthMax           = 32
	JSONValuesMax          = 250_000
	detailBytesMax         = 2000 // of a problem's detail, which may quote the request
	idempotencyKeyBytesMax = 128
	cachedResponseTTL      = 10 * time.Minute // for writes repeated under an Idempotency-Key
	cachedResponseBytesMax = 16 << 20
	DefaultPageSize        = 100
	idPageMax              = 50_000
	QueryDeadline          = 5 * time.Second
	queryTimeoutMax        = 60 * time.Second
	defaultInviteTTL       = 24 * time.Hour
	maxInviteTTL           = 30 * 24 * time.Hour
)
