package report

import (
	"fmt"

	"fengsui/gmcrypto"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

// unitHandling says what a section holds in the report for one unit.
type unitHandling int

// A section that declares neither is left out, so that a new section cannot show one unit the data of another.
const (
	restrictedToUnit unitHandling = iota + 1 // it uses only statistics that stats.Unit restricts
	leftOutForUnit
)

// leftOutText is the text of a section that is left out of a unit's report.
const leftOutText = "本节涉及其他地区或单位，单位报告不列。"

// unitNote says what a unit's report covers, and what it leaves out besides whole sections.
const unitNote = "本报告只含本单位的数据，不列全站的态势得分、预警和台账附件。"

// FindUnit finds a unit of this site by its ID or name. It returns nil, which stands for all units, for an empty name.
func (svc *Service) FindUnit(idOrName string) (*stats.Unit, error) {
	if idOrName == "" {
		return nil, nil
	}
	view, err := svc.Directory()
	if err != nil {
		return nil, err
	}
	unit, err := stats.NewUnit(view, idOrName)
	if err != nil || svc.Ownership == nil {
		return unit, err
	}
	unit.Handovers, err = svc.Ownership()
	return unit, err
}

func (h *Head) isForUnit() bool { return h.Unit.ID != "" }

// unitSuffix returns the part of a report's ID that tells the unit. A digest keeps it short and free of other suffixes.
func unitSuffix(unit cases.Unit) string {
	digest := gmcrypto.SM3([]byte(unit.ID))
	return fmt.Sprintf("-u%x", digest[:5])
}

// checkNoOtherUnit refuses a unit's report in which a person has written the name or an address of another unit.
func (svc *Service) checkNoOtherUnit(r *report) error {
	unit, err := svc.FindUnit(r.Workflow.Unit.ID)
	if unit == nil {
		return err
	}
	for _, s := range r.sections() {
		if s.Version > 0 && unit.HideOthers(s.Body) != s.Body {
			return refusal("“"+s.Title.ZH+"”写到了其他单位的名称或地址，删去后再办",
				fmt.Sprintf("%q names another unit or one of its addresses: remove that", s.Title.EN))
		}
	}
	return nil
}
