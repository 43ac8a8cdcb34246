package api

// PolicyTally accounts for the sites at which the newest version of a policy is wanted. Wanted is the sum of the other
// counts. A site at which the policy has ended is in none of them.
type PolicyTally struct {
	Wanted   int `json:"wanted"`
	InForce  int `json:"in_force"`
	OnItsWay int `json:"on_its_way" doc:"it has not arrived, or waits for its wave, its start or another policy"`
	Declined int `json:"declined" doc:"the site holds another version, or takes no such policies"`
	Refused  int `json:"refused"`
}

// RuleRetraction counts the hosts with evidence from the rules that the last change of a policy has withdrawn.
type RuleRetraction struct {
	Version   uint64   `json:"version" doc:"of the policy"`
	Hosts     int      `json:"hosts" doc:"open or contained hosts whose verdict rests only on those rules"`
	Kept      int      `json:"kept" doc:"hosts that have other evidence too, or are confirmed"`
	Retracted int      `json:"retracted" doc:"hosts that this call has closed as false positives"`
	Rules     []string `json:"rules" doc:"the titles of the first five rules that the hosts rest on"`
}

// RuleRetractionRequest retracts the verdicts that a RuleRetraction has counted.
type RuleRetractionRequest struct {
	Version uint64 `json:"version,omitempty" doc:"refuse unless this is the newest version"`
	Text    string `json:"text,omitempty" maxLength:"1000" doc:"the reason"`
}
