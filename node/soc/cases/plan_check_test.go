package cases

import (
	"strings"
	"testing"
	"testing/synctest"

	"fengsui/node/site/policy"
	"fengsui/node/soc/cases/activeplan"
)

func TestAMilderPlanIsSeenAbove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		above := newSite(t, city, defaultPlans())
		home := newSite(t, county, must(activeplan.Open("")), above)
		for within, milder := range map[string]bool{"15分钟": false, "40分钟": true} {
			install, _ := home.Plans.Plans().Build([]policy.Document{{
				Key: policy.Key{Issuer: county},
				Body: []byte("id: own\nplan: 区预案 | own\nbased_on: default\ntake: all\nclocks:\n" +
					"  - {id: report.call-gov, what: 报告 | report, after: [核实, 重新定级], from: 县政府, to: 市政府办公室(市政府总值班室), via: 电话, within: " +
					within + ", clause: '4.1'}"),
			}})
			must(install(t.Context()))
			if conflict := above.view(home.incident()).Plan.Conflict; strings.Contains(conflict,
				"report.call-gov") != milder {
				t.Errorf("%s: %q", within, conflict)
			}
		}
	})
}
