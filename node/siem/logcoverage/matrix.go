package logcoverage

import (
	"slices"

	"fengsui/analyze/coverage"
	"fengsui/node/api"
)

// AttackMatrix says which techniques of ATT&CK the site can detect with the data that it gets.
type AttackMatrix struct {
	Tactics    []AttackTactic    `json:"tactics" doc:"in the order of the matrix"`
	Techniques []AttackTechnique `json:"techniques" doc:"those of the built-in detections that are on"`
	Undetected []AttackTechnique `json:"undetected" doc:"the rest of the Enterprise matrix"`
	Version    string            `json:"version" doc:"of ATT&CK"`
	Hosts      int               `json:"hosts" doc:"that have sent logs in the last 30 days"`
	Traffic    bool              `json:"traffic" doc:"a node of the site has captured packets in the last hour"`
}

// AttackTactic is a column of the matrix.
type AttackTactic struct {
	ID   string      `json:"id"`
	Name api.Wording `json:"name"`
}

// AttackTechnique is the coverage of a technique and its sub-techniques.
type AttackTechnique struct {
	ID          string              `json:"id"`
	Name        api.Wording         `json:"name"`
	Tactics     []string            `json:"tactics"`
	Reach       string              `json:"reach" enum:"all,some,unconfirmed,none" doc:"on which of the hosts it can be detected"`
	Traffic     bool                `json:"traffic" doc:"it can be detected in the traffic that the site captures"`
	Hosts       int                 `json:"hosts" doc:"for whose platform it has a detection"`
	Covered     int                 `json:"covered" doc:"hosts on which at least one of its detections works"`
	Unconfirmed int                 `json:"unconfirmed" doc:"other hosts, on which it depends on a rare kind of log"`
	Detections  []DetectionCoverage `json:"detections"`
}

// Matrix returns the site's matrix.
func (s *Service) Matrix() (AttackMatrix, error) {
	detections, err := s.listDetections()
	if err != nil {
		return AttackMatrix{}, err
	}
	hasTraffic, err := s.hasTraffic()
	if err != nil {
		return AttackMatrix{}, err
	}
	matrix := AttackMatrix{
		Techniques: []AttackTechnique{},
		Undetected: []AttackTechnique{},
		Version:    coverage.AttackVersion,
		Traffic:    hasTraffic,
	}
	for _, t := range coverage.Tactics() {
		matrix.Tactics = append(matrix.Tactics, AttackTactic{ID: t.ID, Name: api.Wording(t.Name)})
	}
	// A supply is the kinds of log that a host can send and does send. Hosts with the same supply have the same
	// coverage, so they are counted together.
	hostsBySupply := map[supply]int{}
	for _, h := range s.mergeHosts(anyHost) {
		hostsBySupply[h.supply]++
		matrix.Hosts++
	}
	byTechnique := groupByTechnique(detections)
	for _, technique := range coverage.Techniques() {
		out := AttackTechnique{
			ID:         technique.ID,
			Name:       api.Wording(technique.Name),
			Tactics:    technique.Tactics,
			Detections: []DetectionCoverage{},
		}
		for _, d := range byTechnique[technique.ID] {
			// d.need describes the logs or the traffic that the detection requires.
			out.Traffic = out.Traffic || hasTraffic && d.need.Traffic
			out.Detections = append(out.Detections, d.describe(d.need.Kinds()))
		}
		out.countHosts(byTechnique[technique.ID], hostsBySupply)
		if len(out.Detections) == 0 {
			matrix.Undetected = append(matrix.Undetected, out)
		} else {
			matrix.Techniques = append(matrix.Techniques, out)
		}
	}
	return matrix, nil
}

func groupByTechnique(detections []detection) map[string][]*detection {
	groups := map[string][]*detection{}
	for i := range detections {
		d := &detections[i]
		for _, id := range d.Techniques {
			// For a sub-technique, such as T1003.001, LookupTechnique returns its parent.
			if t, ok := coverage.LookupTechnique(id); ok && !slices.Contains(groups[t.ID], d) {
				groups[t.ID] = append(groups[t.ID], d)
			}
		}
	}
	return groups
}

// countHosts sets the host counts and Reach, from the technique's detections and the number of hosts with each supply.
func (t *AttackTechnique) countHosts(detections []*detection, hostsBySupply map[supply]int) {
	for supply, count := range hostsBySupply {
		// hasState reports whether the logs that any of the detections needs are in the given state on these hosts.
		hasState := func(state string) bool {
			return slices.ContainsFunc(detections, func(d *detection) bool { return supply.stateOf(d.need) == state })
		}
		switch {
		case hasState(Arriving):
			t.Covered += count
		case hasState(NotSeen): // a rare kind of log is needed, so its absence does not prove that it is turned off
			t.Unconfirmed += count
		case !hasState(Missing): // none of the detections is meant for these hosts
			continue
		}
		t.Hosts += count
	}
	switch {
	case t.Covered > 0 && t.Covered == t.Hosts:
		t.Reach = "all"
	case t.Covered > 0:
		t.Reach = "some"
	case t.Unconfirmed > 0:
		t.Reach = "unconfirmed"
	default:
		t.Reach = "none"
	}
}
