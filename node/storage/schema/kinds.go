package schema

// Kind is one type of command that changes a site's replicated state.
type Kind struct {
	Number uint16
	Name   string // shown in the audit log, and accepted by its --kind filter
	Since  string // version of the program that introduced it
}

// Kinds lists every command kind. Numbers 100 to 199 belong to cascade/register, 200 to 299 to cascade/journal, 300 to
// 399 to cascade/issue, 400 to 499 to cascade/query, 500 and up to node.
func Kinds() []Kind {
	return []Kind{
		{100, "register invite", "0.1"},
		{101, "register claim", "0.1"},  // a request to enrol
		{102, "register decide", "0.1"}, // approves, rejects or revokes a member
		{103, "register link", "0.1"},   // a child site's heartbeat session began or ended
		{104, "register summary", "0.1"},
		{105, "register parent", "0.1"},
		{106, "register withdraw", "0.1"},
		{107, "register start", "0.1"}, // a node has started
		{108, "register keys", "0.1"},
		{109, "register renew", "0.1"},
		{110, "register chart", "0.2"}, // stores the topology document
		{210, "journal append", "0.2"},
		{211, "journal accept", "0.2"}, // stores records from a child site
		{212, "journal above", "0.2"},  // records which entries the parent site holds
		{213, "journal life", "0.2"},   // begins an epoch, a new numbering of the site's records
		{214, "journal vouch", "0.2"},  // stores signed statements, such as the parent's receipts
		{215, "journal note", "0.2"},   // appends a record that describes an action in the same transaction
		{216, "journal halt", "0.2"},   // halts a stream of records whose signed hash differs from the local one
		{217, "journal resume", "0.2"},
		{218, "journal grant", "0.2"},   // stores a parent's recognition of a child site's epoch
		{220, "journal close", "0.2"},   // closes a run, a range of entries that is archived as one segment file
		{221, "journal sealed", "0.2"},  // records the segment that a run was written to
		{222, "journal held", "0.2"},    // records which nodes store a copy of a segment
		{223, "journal drop", "0.2"},    // removes a run's entries from the replicated state
		{224, "journal expire", "0.2"},  // ends a run's retention
		{225, "journal shed", "0.2"},    // discards a run
		{226, "journal hold", "0.2"},    // sets or ends the protection of a run against expiry and discarding
		{227, "journal trim", "0.2"},    // announces a segment without the records that one site delivered
		{228, "journal trimmed", "0.2"}, // replaces a run's segment with the announced one
		{300, "issue stage", "0.1"},     // stores a piece of a policy's body before the commit
		{301, "issue commit", "0.1"},
		{302, "issue states", "0.1"},  // records how nodes have handled policies
		{303, "issue hold", "0.2"},    // pins this site to one version of a policy, or unpins it
		{304, "issue label", "0.2"},   // names a set of sites
		{400, "question keep", "0.2"}, // stores or deletes a query that waits for the answers of sites
		{500, "user account", "0.2"},
		{501, "user proof", "0.2"}, // passwords and other credentials
		{502, "user session", "0.2"},
		{503, "user lock", "0.2"},
		{504, "user token", "0.2"},
		{505, "user rules", "0.2"},
		{506, "user group", "0.2"},
		{507, "user admission", "0.2"},   // a temporary permission for a user of a site above to log in here
		{508, "user directories", "0.2"}, // external identity providers
		{510, "approval step", "0.2"},
		{520, "authority root", "0.2"},
		{521, "authority SM2 root", "0.2"},
		{522, "once remember", "0.2"},    // stores a command's result under the command's ID
		{523, "once recall", "0.2"},      // returns such a result
		{530, "audit disclosure", "0.2"}, // restricted data was shown to a person
		{531, "audit search", "0.2"},
		{532, "audit event", "0.2"},
		{540, "acts append", "0.2"}, // adds users' actions that were made at this site
		{541, "acts accept", "0.2"}, // adds such actions from the parent or a child site
		{560, "saved search", "0.2"},
		{570, "platform invite", "0.2"},
		{571, "platform register", "0.2"},
		{572, "platform revoke", "0.2"},
		{573, "platform upload", "0.2"},
		{574, "platform link", "0.2"}, // a third-party platform has gone online or offline
		{600, "case append", "0.2"},
		{601, "case accept", "0.2"},
		{602, "case taken", "0.2"},     // the parent or a child site has committed the case log up to a position
		{603, "case release", "0.2"},   // deletes entries of the case log
		{630, "cabinet change", "0.2"}, // puts and removes documents
		{660, "report write", "0.2"},
	}
}
