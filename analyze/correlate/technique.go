package correlate

import (
	"cmp"
	"strings"
)

// successors maps the techniques that ATT&CK has revoked since version 16 to those that replace them in version 19.
var successors = invertLists(map[string]string{
	"T1574.001": "T1574.002",
	"T1684.001": "T1656",
	"T1684.002": "T1672",
	"T1685":     "T1562|T1562.001|T1562.006",
	"T1685.001": "T1562.002",
	"T1685.002": "T1562.008",
	"T1685.003": "T1562.011",
	"T1685.004": "T1562.012",
	"T1685.005": "T1070.001",
	"T1685.006": "T1070.002",
	"T1686":     "T1562.004",
	"T1686.001": "T1562.007",
	"T1686.002": "T1562.013",
	"T1688":     "T1562.009",
	"T1689":     "T1562.010",
	"T1690":     "T1562.003",
})

// UpdateTechnique returns the ID that a technique has in ATT&CK 19. Rules and stored alerts may have an older one.
func UpdateTechnique(id string) string { return cmp.Or(successors[id], id) }

// LookupStage returns the stage of an ATT&CK technique, or of a tactic such as credential_access. It may return "".
func LookupStage(name string) Stage {
	parent, _, _ := strings.Cut(name, ".")
	return cmp.Or(stageByClassOrTechnique[name], stageByClassOrTechnique[parent])
}
