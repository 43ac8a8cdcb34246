package cases

import (
	"slices"
	"time"
)

// Vulnerability is one that an incident has used, with its last retest.
type Vulnerability struct {
	Name     string    `json:"name"`
	Retested time.Time `json:"retested,omitzero"`
	Passed   bool      `json:"passed,omitempty"`
	Text     string    `json:"text,omitempty" doc:"of the retest"`
}

func (c *course) vulnerabilities() (list []Vulnerability) {
	for _, e := range c.all(VulnerabilityAdded, retested) {
		name := c.mask(e.Said["vulnerability"]) // as other sites have it, which may retest it too
		switch i := slices.IndexFunc(list, func(v Vulnerability) bool { return v.Name == name }); {
		case name == "":
		case e.What == VulnerabilityAdded && i < 0:
			list = append(list, Vulnerability{Name: name})
		case e.What == retested && i >= 0:
			list[i] = Vulnerability{name, e.At, e.Said["result"] == "passed", c.mask(e.Text)}
		}
	}
	return list
}
