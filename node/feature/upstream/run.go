package upstream

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/node/feature/platformdata"
	"fengsui/node/infra/background"
	"fengsui/node/site/thirdparty"
)

// Pauses between two rounds of a task.
const (
	alertInterval  = time.Second
	recordInterval = 30 * time.Second
	pollInterval   = 100 * time.Millisecond // keeps a platform that never waits from being flooded
	policyInterval = time.Second
)

const maxErrorLength = 500

// session is the leader's work for one version of the link.
type session struct {
	*Service
	link   *link
	client *client // nil if the site has joined no platform

	// Each of these belongs to one task. policyMark and hasHeartbeat are reset after a failure, so that the next poll
	// returns at once and the status shows the recovery.
	policyMark   string                               // of the last list of policies that was handled in full
	reported     map[string]thirdparty.ForeignOutcome // the outcomes that the platform has, by policy
	hasHeartbeat bool                                 // the last poll for queries succeeded
}

// Run exchanges data with the platform while this node is the leader, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	s.cfg.Jobs.Run(ctx, background.Job{
		Name:       "open the link to the platform above",
		Pass:       background.Every(background.AtOnce, s.runUntilChange),
		Continuous: true,
	})
	return nil
}

// runUntilChange runs the tasks until the link changes.
func (s *Service) runUntilChange(ctx context.Context) error {
	linkChanged := s.links.Watch()
	current, err := s.openSession()
	if err != nil {
		return err
	}
	ctx, tasks := task.WithContext(ctx)
	defer tasks.Close()
	tasks.Go(func() { current.run(ctx) })
	select {
	case <-ctx.Done():
	case <-linkChanged:
	}
	return nil
}

func (s *Service) openSession() (*session, error) {
	l, err := readDocument(s.links)
	current := &session{Service: s, link: l, reported: map[string]thirdparty.ForeignOutcome{}}
	if err == nil && l.exists() {
		current.client, err = newClient(l.URL, l.Roots, l.Token)
	}
	return current, err
}

func (s *session) run(ctx context.Context) {
	if s.client == nil {
		s.leavePlatform(ctx)
		return
	}
	defer s.client.close()
	var jobs []background.Job
	if slices.Contains(s.link.Upload, kindAlert) {
		s.uploadingSessions.Add(1)
		defer s.uploadingSessions.Add(-1)
		jobs = append(jobs, s.newJob("alerts", alertInterval, s.uploadAlerts))
	}
	if slices.Contains(s.link.Accept, acceptWarnings) || slices.Contains(s.link.Accept, acceptRecords) {
		jobs = append(jobs, s.newJob("downloads", recordInterval, s.download))
	}
	jobs = append(jobs, s.newJob("records", recordInterval, s.uploadRecords))
	// These two run without any permission, so that the platform sees the site online, and learns of each refusal.
	jobs = append(jobs, s.newJob("policies", policyInterval, s.syncPolicies))
	jobs = append(jobs, s.newJob("queries", pollInterval, s.answerQueries))
	s.cfg.Jobs.Run(ctx, jobs...)
}

// leavePlatform withdraws the policies of a platform that the site has left, and returns when that has succeeded.
func (s *session) leavePlatform(ctx context.Context) {
	ctx, done := context.WithCancel(ctx)
	defer done()
	withdraw := func(ctx context.Context) error {
		err := s.withdrawForbiddenPolicies(ctx)
		if err == nil {
			done()
		}
		return err
	}
	s.cfg.Jobs.Run(ctx,
		background.Job{Name: "withdraw the policies of a former platform", Pass: background.Every(0, withdraw)})
}

// newJob returns the job for a task. Its failures are stored, and reported by the health check of the link.
func (s *session) newJob(name string, interval time.Duration, round func(context.Context) error) background.Job {
	runRound := func(ctx context.Context) error {
		err := round(ctx)
		if ctx.Err() != nil {
			return err
		}
		return errors.Join(err, s.recordOutcome(name, err))
	}
	return background.Job{Name: "upstream " + name, Pass: background.Every(interval, runRound), NoAlarm: true}
}

// failure is a task's current error under one version of the link. It is stored so that every node can show it.
type failure struct {
	TaskFailure
	Registration string `json:"registration"`
	LinkVersion  uint32 `json:"link_version"`
}

func (f *failure) belongsTo(l *link) bool {
	return f.Registration == l.Registration && f.LinkVersion == l.Version
}

// recordOutcome stores the error of a task's last round, or removes the stored one after a success.
func (s *session) recordOutcome(name string, outcome error) error {
	old, exists, err := s.failures.Get(s.cfg.Site, name)
	if err != nil || (outcome == nil && !exists) {
		return err
	}
	if outcome == nil {
		return s.failures.Delete(name)
	}
	current := failure{
		TaskFailure:  TaskFailure{Task: name, Error: firstErrorText(outcome), Since: old.Since},
		Registration: s.link.Registration,
		LinkVersion:  s.link.Version,
	}
	if !exists || !old.belongsTo(s.link) {
		current.Since = time.Now().UTC()
		s.cfg.Logger.Warn("the exchange with the platform above fails", "task", name, "error", current.Error)
	}
	if current == old {
		return nil
	}
	return s.failures.Put(name, current)
}

// firstErrorText returns the first line of an error, which for joined errors is the first of them.
func firstErrorText(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return platformdata.Clip(line, maxErrorLength)
}
