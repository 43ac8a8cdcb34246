package vulnmgmtmod

import (
	"cmp"
	"strings"

	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/soc/report"
)

// ListForReport returns the most urgent vulnerabilities that need a fix: those of a unit of this site, by its name, or
// for "" those of this site and all below it.
func (m *Module) ListForReport(unit string) ([]report.Vulnerability, error) {
	// The text only narrows the search. It also matches other fields, and longer names of units.
	filter := vulnmgmt.Filter{Text: unit, Limit: 1000}
	if unit != "" {
		filter.Scope = m.Site.String() + "!"
	}
	listing, err := m.svc.List(filter)
	if err != nil {
		return nil, err
	}
	advice, err := m.svc.ListAdvice(listing.Rows)
	if err != nil {
		return nil, err
	}
	var list []report.Vulnerability
	for i, row := range listing.Rows {
		if unit != "" && row.Asset.Unit != unit {
			continue
		}
		list = append(list, report.Vulnerability{
			Host:   strings.TrimSpace(row.Host + " " + row.Asset.Name),
			Name:   strings.TrimSpace(row.Number + " " + cmp.Or(row.TitleZH, row.Title)),
			Level:  vulnmgmt.Level(row.Severity),
			Advice: advice[i],
		})
	}
	return list, nil
}
