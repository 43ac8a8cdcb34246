package storecatalogmod

import (
	"context"
	"strings"

	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/feature/storecatalog"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// classTitles names the classes in a sentence.
var classTitles = map[string]string{
	config.ClassHistory:         "records in the ledger",
	config.ClassEvents:          "stored traffic events",
	config.ClassLogs:            "stored logs",
	config.ClassAlerts:          "searchable alerts",
	config.ClassPackets:         "kept packets",
	config.ClassFiles:           "extracted files",
	config.ClassAssets:          "discovered assets",
	config.ClassVulnerabilities: "fixed vulnerabilities",
}

func (m *Module) listPeriods() (list []RetentionPeriod) {
	shortfalls := storecatalog.Forecast(m.measureDemands())
	for _, p := range m.settings.Manager.Periods() {
		period := RetentionPeriod{Class: p.Class, Days: p.Days, DaysMin: p.DaysMin, Key: p.Key, Origin: p.Origin, Policy: p.Policy}
		if shortfall, isShort := shortfalls[p.Class]; isShort {
			period.FitsDays = &shortfall.Days
			period.Limit = shortfall.Key
		}
		list = append(list, period)
	}
	return list
}

func (m *Module) setPeriod(ctx context.Context, in *SetRetentionInput) ([]RetentionPeriod, error) {
	period, found := config.FindPeriod(in.Class)
	if !found {
		return nil, api.Problemf(api.CodeBadRequest, "", "%.40q is none of the keys %s", in.Class, listClasses())
	}
	if err := m.settings.Manager.SetPeriod(ctx, period, in.Body.Days, in.Body.Shorten); err != nil {
		return nil, err
	}
	return m.listPeriods(), nil
}

func listClasses() string {
	var classes []string
	for _, p := range config.Periods() {
		classes = append(classes, p.Class)
	}
	return strings.Join(classes, ", ")
}

// checkCapacity is the health check. It only warns, because nothing need be lost yet.
func (m *Module) checkCapacity(context.Context) (problems []telemetry.Problem) {
	for _, p := range m.listPeriods() {
		if p.FitsDays != nil {
			problems = append(problems, sitehealth.PeriodLacksSpace.Warning(*p.FitsDays, classTitles[p.Class], p.Days)...)
		}
	}
	return problems
}
