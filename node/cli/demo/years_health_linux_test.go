package demo

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"fengsui/node/api"
)

// lossMetric matches the name, labels and value of every metric that counts lost data, also of one that is added later.
var lossMetric = regexp.MustCompile(`(?m)^fengsui_((?:\w+_)?(?:shed|lost|dropped|missed|refused)(?:_\w+)?)(\{.*\})? (\S+)$`)

// healthCheckOfLoss names the health check that must show a loss. Any other loss is a violation in itself.
var healthCheckOfLoss = map[string]string{
	"acts_shed_total":   "decisions",
	"events_shed_total": "limits",
	"log_shed_total":    "limits",
	"limit_lost_total":  "limits",
}

// checkLosses checks that each loss since the last call shows in the site's health, and that no service has failed.
func (y *yearsTest) checkLosses(s *yearsSite) {
	metrics, err := s.Client().Metrics(y.ctx)
	y.assert("a node answers", s, err)
	for _, match := range lossMetric.FindAllStringSubmatch(string(metrics), -1) {
		name, series := match[1], match[1]+match[2]
		value, err := strconv.ParseFloat(match[3], 64)
		lost := value - s.lossCounters[series]
		s.lossCounters[series] = value
		// A peer opens a refused stream again, so nothing is lost with it.
		if err != nil || lost <= 0 || name == "link_streams_refused_total" {
			continue
		}
		s.losses[series] += lost
		if check, isExpected := healthCheckOfLoss[name]; isExpected {
			y.awaitHealthDetail(s, check)
		} else {
			y.assert("nothing else is lost", s, fmt.Errorf("%s: got %v more, want 0", series, lost))
		}
	}

	status, err := s.Client().Status(y.ctx)
	if len(status.Restarts)+len(status.HaltedStreams)+len(status.Damage) > 0 {
		err = fmt.Errorf("got restarts %+v, halted streams %v and damage %+v, want none", status.Restarts, status.HaltedStreams, status.Damage)
	}
	y.assert("no service fails and no file is damaged", s, err)

	health, err := s.Client().Health(y.ctx)
	y.assert("a node answers", s, err)
	for _, check := range health.Checks {
		if check.Status == "ok" {
			continue
		}
		s.warningDays[check.Name]++
		if s.warningDays[check.Name] == 1 {
			y.t.Logf("%s at %s: the first warning of %q: %s", formatToday(), s.Site, check.Name, check.Detail)
		}
	}
}

// awaitHealthDetail waits until a health check has something to say.
func (y *yearsTest) awaitHealthDetail(s *yearsSite, name string) {
	y.await("a loss shows in the health check "+name, s, func() error {
		health, err := s.Client().Health(y.ctx)
		checks := slices.DeleteFunc(health.Checks, func(c api.HealthCheck) bool { return c.Detail == "" })
		if err == nil && !slices.ContainsFunc(checks, func(c api.HealthCheck) bool { return c.Name == name }) {
			return fmt.Errorf("got only %+v after the losses %v", checks, s.losses)
		}
		return err
	})
}
