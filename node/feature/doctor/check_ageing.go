package doctor

import (
	"errors"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/site/sitehealth"
)

// ageingFindings reports the things that lapse or fill up. Their health checks mostly only warn, so checkHealth passes.
func (f *facts) ageingFindings() []api.Finding {
	checks := []check{
		checkWarnings(newFinding(sitehealth.Calendar, "节假日日历", "Holiday calendar").
			metIf(true, "已有未来一个月的放假安排", "the holidays of the next month are known")),
		checkWarnings(newFinding(sitehealth.RuleAge, "规则时效", "Age of the rules").
			metIf(true, "一个月内更新过", "they are at most a month old")),
		checkWarnings(newFinding(sitehealth.Tokens, "API 令牌", "API tokens").
			metIf(true, "没有即将到期的令牌", "none ends soon")),
		checkWarnings(newFinding(sitehealth.Administrator, "系统管理员", "Administrator").
			metIf(true, "近期不会因闲置或到期而无人可登录", "no lockout is near")),
		checkWarnings(newFinding("limits", "容量上限", "Limits").
			metIf(true, "均未接近上限，一天内没有丢弃", "none is nearly reached, or has lost anything within a day")),
	}
	if f.Tree.Place != nil && f.Tree.Place.Direct {
		checks = append(checks, checkWarnings(newFinding(sitehealth.DirectRoute, "越级直报链路", "Direct route").
			metIf(true, "已授权，定期测试未发现故障", "it is authorised, and its regular test finds no fault")))
	}
	if len(f.Tree.Children) > 0 {
		checks = append(checks, checkDirectRoutesBelow)
	}
	return f.runChecks(checks...)
}

// checkWarnings returns a check that yields result, unless the health check with the same name has found a problem.
func checkWarnings(result finding) check {
	return func(f *facts) finding {
		for _, h := range f.Health.Checks {
			if h.Name == result.ID && len(h.Problems) > 0 {
				cause, _, _ := strings.Cut(h.Problems[0].Code, ".")
				failed := result.notMet("%s", "%s", errors.New(h.Detail)) // an error is translated
				failed.Advice = sitehealth.Remedy(cause)
				return failed
			}
		}
		return result
	}
}

func checkDirectRoutesBelow(f *facts) finding {
	result := newFinding("sites-direct", "下级越级直报链路", "Direct routes below")
	isRouteProblem := func(p api.SiteProblem) bool { return p.ID == sitehealth.DirectRoute }
	lacking := slices.DeleteFunc(slices.Collect(f.Tree.All())[1:], func(s api.TopologySite) bool {
		return !sitehealth.HasProblem(s.Health, sitehealth.DirectRoute)
	})
	switch {
	case len(lacking) > 0:
		result.State = api.Missing
		result.Evidence = sitehealth.ListSites(lacking, isRouteProblem)
		result.Advice = sitehealth.Remedy(sitehealth.DirectRoute)
		return result
	case f.Tree.Parent == "" && !f.config.DirectRoutes:
		return result.metIf(true, "已通过 direct_routes 关闭：市级中断时，其区县随之失联",
			"declined by direct_routes: a city that is down cuts its counties off")
	}
	return result.metIf(true, "未发现链路不可用的区县", "no county is known to lack one")
}
