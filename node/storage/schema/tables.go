package schema

// Names of the tables. They are bucket names on disk and never change.
const (
	TableRegister  = "register"
	TableJournal   = "journal"
	TableIssue     = "issue"
	TableDeferred  = "deferred"
	TableActs      = "acts"
	TableCases     = "cases"
	TableUsers     = "users"
	TableRequests  = "requests"
	TableRoot      = "authority"
	TableAudit     = "audit"
	TableSearches  = "searches"
	TableDocuments = "cabinet"
	TableReports   = "reports"

	TablePlatforms = "platforms"
)
