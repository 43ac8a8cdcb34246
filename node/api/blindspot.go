package api

import (
	"time"

	"github.com/danielgtaylor/huma/v2"
)

// Severities of a blind spot.
const (
	SeverityBlind   = "blind"   // attacks go undetected, or their alerts reach no one
	SeverityWarning = "warning" // some attacks are missed
	SeverityNote    = "note"    // nothing is missed
)

// BlindSpot is a reason why a node may miss attacks.
type BlindSpot struct {
	ID       string  `json:"id"`
	Severity string  `json:"severity" enum:"blind,warning,note"`
	Source   string  `json:"source,omitempty" doc:"the capture source or log input that it is about"`
	Title    Wording `json:"title"`
	Detail   Wording `json:"detail"`
	Advice   Wording `json:"advice"`
	Count    uint64  `json:"count,omitempty" doc:"segments or sessions with the fault, or channels that reach nobody"`
	// Of is the total out of which Count is taken.
	Of uint64 `json:"of,omitempty" doc:"all segments or sessions"`
}

// TransformSchema implements huma.SchemaTransformer. It sets the description of the field ID, which is too long for a
// doc tag.
func (BlindSpot) TransformSchema(_ huma.Registry, schema *huma.Schema) *huma.Schema {
	schema.Properties["id"].Description = "no_source, no_rules, no_traffic, packet_drops, traffic_memory, " +
		"no_notification, nobody_on_duty, sender_clock, device_alerts_offered, device_alerts_held, or a fault of the " +
		"capture: bad_checksum, checksum_offload, zero_length, vlan_mismatch, " +
		"synack_first, one_direction, midstream, or unopened_ and the kind of traffic that cannot be opened"
	return schema
}

// States of a stage of the self-test.
const (
	StagePassed   = "passed"
	StageNotSetUp = "not_set_up"
	StageFailed   = "failed"
	StageSkipped  = "skipped" // the test stopped earlier
)

// SelfTestRequest asks for a self-test.
type SelfTestRequest struct {
	Timeout time.Duration `json:"timeout_ns,omitempty" minimum:"0" maximum:"60000000000" doc:"for the whole test; 0 = 20 s"`
}

// SelfTest reports how far a harmless test event got through the alert path.
type SelfTest struct {
	ID         string         `json:"id" doc:"of the test event; notifications name it"`
	Passed     bool           `json:"passed" doc:"no stage failed"`
	Stages     []SelfTestStep `json:"stages"`
	BlindSpots []BlindSpot    `json:"blind_spots" doc:"as in the status"`
}

// SelfTestStep is the result for one stage of the alert path.
type SelfTestStep struct {
	ID     string        `json:"id" enum:"detection,ledger,notification,parent"`
	State  string        `json:"state" enum:"passed,not_set_up,failed,skipped"`
	Title  Wording       `json:"title"`
	Detail Wording       `json:"detail"`
	Advice Wording       `json:"advice" doc:"empty when there is nothing to do"`
	Took   time.Duration `json:"took_ns"`
}
