package demo

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
)

// The attack that appears in the web server's log.
const (
	attackPath  = "/download?file=../../../../var/backups/users.sql"
	attackTitle = "DEMO path traversal in a web server's log"
)

// logs is the demo step that attacks the county's web server. The county is a site below the province. It collects the
// server's log, a Sigma rule raises an alert that reaches the province, and a query to the subtree finds the log line.
func (s *scenario) logs(ctx context.Context) error {
	// The arguments are the step's name, a symbol to print before the heading, and the English and Chinese headings.
	s.out.beginStep("logs", "志", "A county's web server is attacked; its log tells the province", "日志汇聚：规则判日志，一问见原文")
	// Send the rule to all sites (nil targets), and wait until every node has applied it.
	rules, err := s.issue(ctx, kindSigma, sigma.Bundle([]sigma.File{{Name: "demo.yml", Text: sampledata.Sigma()}}),
		nil, "applied")
	if err != nil {
		return err
	}
	s.out.row(rules.label(), rules.formatDelays(), formatDuration(rules.maxDelay))
	web, err := startWebServer(s.lab.accessLog())
	if err != nil {
		return err
	}
	defer web.close()
	began := time.Now()
	for _, path := range []string{"/", "/news/2026/12.html", attackPath} {
		if err := web.get(ctx, path); err != nil {
			return err
		}
	}
	s.mu.Lock()
	s.raisedAlerts++ // the attack raises one alert
	s.mu.Unlock()
	alertDelay, err := s.awaitLogAlert(ctx, began)
	if err != nil {
		return err
	}
	s.out.row(siteLabel(county), s.out.sprintf("%s · province", s.out.lang.T(attackTitle)), formatDuration(alertDelay))
	line, searchDelay, err := s.awaitLogLine(ctx, began)
	if err != nil {
		return err
	}
	s.out.row("search the subtree", line, formatDuration(searchDelay))
	s.out.endStep(map[string]any{"alert_ms": ms(alertDelay), "search_ms": ms(searchDelay), "line": line})
	return nil
}

// awaitLogAlert waits until the province has the alert, and returns the time from the attack to its arrival.
func (s *scenario) awaitLogAlert(ctx context.Context, began time.Time) (time.Duration, error) {
	for {
		// Get the channel that signals new alerts before reading the list, so that no arrival is missed.
		_, changed := s.watcher.count(tierProvince)
		// For each tier of sites, seenCount is how often the alert was seen there, and seen is when.
		for _, tracked := range s.watcher.alertsFrom(0) {
			if strings.Contains(tracked.alert.Msg, attackTitle) && tracked.seenCount[tierProvince] > 0 {
				return tracked.seen[tierProvince].Sub(began), nil
			}
		}
		select {
		case <-ctx.Done():
			return 0, fmt.Errorf("the web server's log raised no alert at the province: %w", context.Cause(ctx))
		case <-changed:
		}
	}
}

// awaitLogLine queries the province until the county's event store returns the attack's log line.
func (s *scenario) awaitLogLine(ctx context.Context, began time.Time) (line string, after time.Duration, err error) {
	client := s.lab.Node(province + "/n1").Client()
	err = poll(ctx, func() (bool, error) {
		r, err := client.Query(ctx, api.QueryRequest{
			Expr:     `"users.sql"`,
			Store:    "logs",
			Scope:    "subtree",
			Deadline: 2 * time.Second,
			Limit:    10,
		})
		if err != nil {
			return false, fmt.Errorf("search the subtree's logs: %w", err)
		}
		for _, e := range r.Events {
			line = e["event.original"]
			if strings.Contains(line, attackPath) {
				return true, nil
			}
		}
		if len(r.Events) > 0 {
			return false, errors.New("the subtree's logs match the search term but lack the expected line")
		}
		return false, nil
	})
	return line, time.Since(began), err
}
