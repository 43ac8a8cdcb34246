package api

import (
	"time"

	"fengsui/analyze/document/table/outline"
)

// CodeShrinks is the error code for a new policy version that would lose half or more of the policy's entries, or any
// of its sites. Such a version is refused unless the request confirms the loss.
const CodeShrinks Code = "shrinks"

// CodeWidens is the error code for a new policy version that would apply at more sites, or lose its end. Such a version
// is refused unless the request confirms that.
const CodeWidens Code = "widens"

// PolicyScope says where and when a version of a policy applies.
type PolicyScope struct {
	Targets []string    `json:"targets"`
	Terms   PolicyTerms `json:"terms"`
}

// ScopeChange compares the scope of a draft with that of the version in force.
type ScopeChange struct {
	Scope        *PolicyScope `json:"scope,omitempty" doc:"of a draft: with what it inherits from the previous version"`
	DroppedSites []string     `json:"leaves,omitempty" doc:"of a draft: the sites where the document would go out of force"`
	AddedSites   []string     `json:"reaches,omitempty" doc:"of a draft: the sites to which it would be widened"`
	LosesEnd     bool         `json:"loses_end,omitempty" doc:"of a draft: it has no end, and the version in force has one"`
}

// PolicySite is one target site's state for the newest version of a policy. A policy is a signed, versioned document,
// such as a rule set or a block list, that a site issues to itself and the sites below.
//
// The State "applied" means that every running node of the site has applied the version. "waiting" means that the
// roll-out has not reached the site, and "held" that a user has pinned the site to an earlier version. "ended" means
// that the policy is no longer in force there. "unknown" means that the site cannot report its state. Health is the
// site's general condition, as shown in the topology.
type PolicySite struct {
	Site  string `json:"site"`
	State string `json:"state" enum:"issued,received,waiting,applied,refused,held,ended,unknown,declined" doc:"applied: by every node of it that runs"` //nolint:lll // a tag cannot be wrapped
	// VersionInForce is the version that the site last reported as in force.
	VersionInForce uint64 `json:"holds,omitempty" doc:"the version that it last told was in force"`
	Reason         string `json:"reason,omitempty"`
	// At is the time of the site's last report, by its own clock. In the state "unknown", it is when that state began.
	At time.Time `json:"at,omitzero" doc:"of its last word, by its own clock; when unknown, since then"`

	Name string `json:"name,omitempty"`
	// Wave is the roll-out wave that includes the site, counted from 1.
	Wave     int       `json:"wave,omitempty" doc:"from 1"`
	Received time.Time `json:"received,omitzero"`
	Health   string    `json:"health,omitempty" doc:"the site's state, as in the topology"`

	Limits SiteLimits `json:"limits,omitzero"`
}

// PolicyDeclined is the state of a block list at a node or site that has chosen not to block.
const PolicyDeclined = "declined"

// PolicyChanges is the difference between two versions of a policy, or between a version and a draft that has not been
// issued. From is 0 if there is no earlier version, and To is 0 for a draft. Title is the comment in the policy's first
// line. Changes lists at most the first 500 changed lines.
type PolicyChanges struct {
	From  uint64 `json:"from" doc:"0: from nothing"`
	To    uint64 `json:"to" doc:"0: to a draft"`
	Title string `json:"title,omitempty" doc:"the comment in the first line"`
	// EntriesBefore is the number of entries before the change, and After is the number of entries after it.
	EntriesBefore int `json:"entries_before"`
	After         int `json:"entries_after"`
	// Shrinks is set if the policy loses half or more of its entries.
	Shrinks bool `json:"shrinks" doc:"by half or more"`
	ScopeChange
	Added   int            `json:"added"`
	Changed int            `json:"changed"`
	Removed int            `json:"removed"`
	Changes []PolicyChange `json:"changes" doc:"the first 500"`
	// Mistakes lists the errors in the rules that appear in Changes. It is set only for a draft.
	Mistakes []RuleMistake `json:"mistakes,omitempty" doc:"of a draft: in the rules among the listed changes"`
	// Covers lists the home networks and registered assets that a block list would cut off, and is nil if there are
	// none. If it is set, clients should ask the user to confirm before issuing the list.
	Covers *Coverage `json:"covers,omitempty" doc:"of a block list that would cut off home networks or registered assets: ask before it is issued"`

	// SitesAtOnce is set if clients should offer a roll-out in waves.
	SitesAtOnce int `json:"sites_at_once,omitempty" doc:"of a draft that would give many sites new rules at once: offer waves"`

	// Skipped describes the rules that were left out of a draft because the engine rejects them.
	Skipped *SkippedRules `json:"skipped,omitempty" doc:"of a draft"`
	// Refusal is set only in a preview, and gives the reason why the policy would not be signed.
	Refusal string `json:"refusal,omitempty" doc:"of a preview: why it would not be signed"`
	// ImportReport reports how a draft's files were imported, if they had to be converted.
	ImportReport *PolicyImportReport `json:"account,omitempty" doc:"of a draft whose files were converted"`
	// Table summarizes the imported table, if the draft was given as one.
	Table *outline.Summary `json:"table,omitempty" doc:"of a draft that is a table"`
}

// PolicyChange is one line that was added (New), removed (Old) or changed (both).
type PolicyChange struct {
	SID  uint32 `json:"sid,omitempty"`
	Line int    `json:"line"`
	Old  string `json:"old,omitempty"`
	New  string `json:"new,omitempty"`

	// HeldBy and HeldAt are set only for a draft of a list, such as a block list. They show where this change makes no
	// difference, because another list has the same entry. HeldBy names those other lists, as ISSUER/NAME. HeldAt names
	// the sites at which they have the entry. An empty HeldAt means all of the draft's target sites.
	HeldBy []string `json:"held_by,omitempty" doc:"of a draft of a list: the lists, as ISSUER/NAME, that hold the entry whether or not this line is there"`
	HeldAt []string `json:"held_at,omitempty" doc:"the sites where they do; absent: all that the draft is meant for"`
}

// Coverage lists the assets and networks that a block list would cut off. It includes those of this site, and those
// that the sites below have registered.
type Coverage struct {
	EntryCount int            `json:"entry_count"`
	AssetCount int            `json:"asset_count"`
	Entries    []CoveredEntry `json:"entries" doc:"the 100 with the most assets"`
}

// CoveredEntry is an address or network to be blocked, with the assets and networks that it affects. Networks lists at
// most 10 networks that contain the entry or are contained in it.
type CoveredEntry struct {
	Entry      string           `json:"entry"`
	Line       int              `json:"line,omitempty"`
	AssetCount int              `json:"asset_count"`
	Assets     []CoveredAsset   `json:"assets,omitempty" doc:"the first 10"`
	Networks   []CoveredNetwork `json:"networks,omitempty" doc:"that it covers or lies in; at most 10"`
}

// CoveredAsset is a registered asset that would be cut off. Unit is the organization that owns it.
type CoveredAsset struct {
	Site    string `json:"site"`
	Address string `json:"address"`
	Name    string `json:"name"`
	Unit    string `json:"unit,omitempty"`
}

// CoveredNetwork is a network that a block list would affect. Kind is "home" for a home network of this site, and
// "unit" for the registered network of an organization. It is "private" for a private address range about which nothing
// else is known, and which may be in use at another site.
type CoveredNetwork struct {
	Kind    string `json:"kind" enum:"home,unit,private" doc:"private: nothing more is known of it"`
	Network string `json:"network"`
	Site    string `json:"site,omitempty"`
	Unit    string `json:"unit,omitempty"`
}

// RollbackRequest reissues the content and targets of an earlier version of one of this site's policies as its next
// version. To is the earlier version. If To is 0, the last version that differs from the newest is used. If Replaces is
// set, the request is refused unless Replaces is still the newest version.
type RollbackRequest struct {
	To       uint64 `json:"to,omitempty" doc:"absent: the last version that differs from the newest"`
	Replaces uint64 `json:"replaces,omitempty" doc:"refuse unless this is the newest version"`
	// Shrink confirms the loss of half or more of the entries.
	Shrink bool `json:"shrink,omitempty" doc:"losing half of the entries or more is meant"`
}

// RuleFilter selects rules.
type RuleFilter struct {
	Words string `query:"q" maxLength:"200" doc:"all of these words, anywhere in the rule"`
	State string `query:"state" enum:",on,off"`
	SID   uint32 `query:"sid"`
}

// RuleList is the result of a search in this site's rule sets. On and Off count the enabled and the disabled rules that
// match the search.
type RuleList struct {
	// Total counts all enabled rules, whether or not they match the search.
	Total int           `json:"total" doc:"rules that are switched on, found or not"`
	On    int           `json:"on"`
	Off   int           `json:"off"`
	Rules []TrafficRule `json:"rules" doc:"the first 200"`
}

// TrafficRule is one rule of a rule set. Issuer, Name and Version identify the rule set. Group is the file that the
// rule came from.
type TrafficRule struct {
	Issuer  string `json:"issuer"`
	Name    string `json:"name"`
	Version uint64 `json:"version"`
	SID     uint32 `json:"sid"`
	Rev     uint32 `json:"rev"`
	Msg     string `json:"msg"`
	// Level is the level of the rule's alerts, of which 1 is the most severe. It is 0 if the engine rejects the rule.
	Level    int                 `json:"level" doc:"of its alerts, 1 the worst; 0: the rule is refused"`
	Metadata map[string][]string `json:"metadata,omitempty"`
	Off      bool                `json:"off" doc:"commented out, or disabled by an override"`
	// Text is the rule as it is written in its rule set. Commented is set if it is commented out there.
	Text string `json:"text" doc:"as its set has it"`

	Commented bool   `json:"commented,omitempty" doc:"in its set"`
	Builtin   bool   `json:"builtin,omitempty"`
	Group     string `json:"group,omitempty" doc:"the file that it came from"`
	Class     string `json:"class,omitempty"`
	// Silent marks a disabled rule that still runs, without alerting, because it sets flowbits.
	Silent bool `json:"silent,omitempty" doc:"it is off, and runs without alerts for the flowbits that it sets"`
	// Overrides lists the local changes that apply to the rule.
	Overrides []RuleOverride `json:"overrides,omitempty" doc:"those that decide about it"`
}

// RuleDraft is the text of one rule, which may span several lines.
type RuleDraft struct {
	Text string `json:"text" maxLength:"16384"`
}

// RuleEdit adds or replaces a rule in one of this site's rule sets, and issues the result as the set's next version.
// SID is the rule to replace, or 0 to add a new rule. If Replaces is set, the edit is refused unless Replaces is still
// the set's newest version.
type RuleEdit struct {
	RuleDraft
	// Name is the rule set, which is created if it does not exist.
	Name     string `json:"name" minLength:"1" doc:"of the rule set; it is begun if there is none"`
	SID      uint32 `json:"sid,omitempty" doc:"of the rule that it replaces; absent: it is new"`
	Off      bool   `json:"off,omitempty"`
	Replaces uint64 `json:"replaces,omitempty" doc:"refuse unless this is the set's newest version"`
}

// RuleMistake locates an error in a rule. Lines and columns count characters from 1.
type RuleMistake struct {
	Line       int    `json:"line"`
	Column     int    `json:"column"`
	Keyword    string `json:"keyword,omitempty"`
	Reason     string `json:"reason"`
	Suggestion string `json:"instead,omitempty" doc:"the keyword that was probably meant"`
}

// TrialRequest tests a rule against a capture. The capture is not stored.
type TrialRequest struct {
	RuleDraft
	// Previous is the rule's text before the edit. If it is given, both versions are tested.
	Previous string `json:"before,omitempty" maxLength:"16384" doc:"the rule as it was, to be tried beside it"`
	Capture  []byte `json:"capture" doc:"pcap or pcapng, also with gzip; at most 8 MiB unpacked"`
}

// Trial is the result of testing a rule against a capture.
type Trial struct {
	Packets uint64 `json:"packets"`
	// Checks counts how often the prefilter selected the rule for evaluation, and Time is the time spent evaluating it.
	Checks  uint64        `json:"checks" doc:"times the prefilter brought the rule up"`
	Matches uint64        `json:"matches"`
	Time    time.Duration `json:"time_ns" doc:"spent judging it"`
	// Cut is set if a limit ended the test early or shortened the list of hits.
	Cut  bool       `json:"cut" doc:"a bound was reached: not everything was tried or listed"`
	Hits []TrialHit `json:"hits"`
	// If nothing matched, Miss describes the condition that failed in the closest attempt.
	Miss string `json:"miss,omitempty" doc:"without a match: what did not hold where it came closest"`
}

// TrialHit is a place in the capture where a rule matched. Lead and Trail are the bytes before and after the match.
// PreviousMatched and DraftMatched report which version of the rule matched there: the one before the edit, the draft,
// or both.
type TrialHit struct {
	Packet          uint64 `json:"packet"`
	Src             string `json:"src"`
	Dest            string `json:"dest"`
	Lead            string `json:"lead" doc:"bytes before the match; a dot for each that is not printable"`
	Matched         string `json:"matched"`
	Trail           string `json:"trail"`
	PreviousMatched bool   `json:"before"`
	DraftMatched    bool   `json:"draft"`
}
