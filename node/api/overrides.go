package api

// PolicyFile is a file, or a .tar.gz or .zip of files.
type PolicyFile struct {
	Name    string `json:"name" minLength:"1" maxLength:"255"`
	Content []byte `json:"content"`
}

// PolicyImportReport is an import report. It describes how a table or a loosely formatted list was converted to the
// entries of a policy.
type PolicyImportReport struct {
	Rows      int      `json:"rows" doc:"rows and lines read, without comments"`
	Entries   int      `json:"entries" doc:"made of them; a range gives several"`
	Skipped   int      `json:"skipped"`
	Notes     []string `json:"notes,omitempty" doc:"what was skipped or completed, and why: the first 20"`
	MoreNotes int      `json:"more_notes,omitempty"`
	Refused   []string `json:"refused,omitempty" doc:"of a block list: each entry that cannot be blocked, and why"`
}

// SkippedRules describes the rules that were left out of a rule set because the engine rejects them.
type SkippedRules struct {
	Count   int      `json:"count"`
	Reasons []string `json:"reasons" doc:"the first 20"`
}

// RuleOverride is one local change to detection rules. It survives updates of those rules. It is a line of the policy
// Name, which the site Issuer has issued, and applies Action to the rules that Selector matches.
type RuleOverride struct {
	Issuer string `json:"issuer"`
	Name   string `json:"name" doc:"of its policy"`
	// Text is the override as written in the policy.
	Text     string `json:"text" doc:"as it stands there"`
	Action   string `json:"action" enum:"disable,enable,level,threshold,modify,classification"`
	Selector string `json:"selector"`
	Value    string `json:"value,omitempty" doc:"the level, the threshold, the pattern, or a class's description and priority"`
	With     string `json:"with,omitempty" doc:"what replaces the pattern"`
	Note     string `json:"note,omitempty"`
	// Matched counts this site's rules that the override selects. Of these, Kept counts the disabled rules that still
	// run, without alerting, because other rules depend on them. Failed counts the rules that were left unchanged
	// because the engine would reject the changed rule. Reason explains the first such failure.
	Matched int    `json:"matched" doc:"rules of this site that it selects"`
	Kept    int    `json:"kept,omitempty" doc:"of these, disabled ones that run without alerts because other rules need them"`
	Failed  int    `json:"failed,omitempty" doc:"of these, left as they were because the engine would refuse them"`
	Reason  string `json:"reason,omitempty" doc:"for the first that failed"`
}

// OverrideRequest changes this site's overrides. An added override replaces an earlier override of the same kind that
// has the same selector.
type OverrideRequest struct {
	Name   string       `json:"name,omitempty" maxLength:"64" doc:"of the policy; absent: local"`
	Add    []string     `json:"add,omitempty" maxItems:"1000" doc:"lines such as: disable 2019401 # too noisy"`
	Remove []string     `json:"remove,omitempty" maxItems:"1000" doc:"each a whole line, an action with its selector, or a selector"`
	Files  []PolicyFile `json:"files,omitempty" maxItems:"100" doc:"to add: disable.conf, enable.conf, modify.conf, classification.config, lists of overrides, or archives of them"`
}

// OverrideResult is the result of an OverrideRequest.
type OverrideResult struct {
	Policy  Policy         `json:"policy"`
	Added   []RuleOverride `json:"added"`
	Removed int            `json:"removed"`
}
