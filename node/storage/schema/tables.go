package schema

// Names of the tables of the ledger, a site's replicated state. They are bucket names on disk and never change.
const (
	TableRegister  = "register" // the site's enrolled nodes and child sites
	TableJournal   = "journal"  // records, such as alerts, of this site and the sites below
	TableIssue     = "issue"    // signed policies that are sent down the tree of sites
	TableDeferred  = "deferred" // queries that wait for offline sites
	TableActs      = "acts"     // triage actions that people have taken
	TableCases     = "cases"
	TableUsers     = "users"
	TableRequests  = "requests"  // API calls that wait for a second person's approval
	TableRoot      = "authority" // the site's root certificates
	TableAudit     = "audit"
	TableSearches  = "searches" // saved searches
	TableDocuments = "cabinet"  // the document store (package docstore)
	TableReports   = "reports"
	TablePlatforms = "platforms" // third-party platforms that have joined as child sites
)
