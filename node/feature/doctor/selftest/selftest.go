// Package selftest sends a harmless test event through the alert pipeline, and reports the stage at which it stopped.
//
// A synthetic HTTP session passes through a pipeline with the node's settings and matches a test signature. The alert
// is stored among the urgent alerts in the ledger, the site's replicated database, and is forwarded to the parent site
// like any other. Its record has a type of its own, which all code that reads alerts skips, also in older releases. So
// it appears in no list or count, and cannot cause an address to be blocked or an incident to be opened. A notification
// marked as a test goes to the recipients of real alerts.
package selftest

import (
	"cmp"
	"context"
	"sync"
	"time"

	"fengsui/capture/pipeline"
	"fengsui/cascade/journal"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/soc/notify"
	"fengsui/node/storage/ingest"
)

// RecordType is the type of a test event's record.
const RecordType = "selftest"

const (
	timeoutDefault = 20 * time.Second
	pollInterval   = 50 * time.Millisecond
)

// Tester tests one node. Notifier is nil at a probe, a site that only monitors and whose users are at its parent. All
// other fields are required.
type Tester struct {
	Site        identity.Site
	Node        string
	Pipeline    pipeline.Config
	Intake      *ingest.Intake // commits records to the ledger
	Notifier    *notify.Notifier
	Status      func(context.Context) (api.Status, error)
	Balance     func(context.Context) (api.Balances, error) // counts delivered and pending records, by stream
	WaitApplied func(context.Context)                       // waits until this node has applied all committed Raft entries

	running sync.Mutex
}

// outcome is the result of a stage.
type outcome struct {
	state          string
	detail, advice api.Wording
}

func wordingf(zh, en string, args ...any) api.Wording { return api.Wordingf(zh, en, args...) }

func runStage(stage *api.SelfTestStep, f func() outcome) (ok bool) {
	began := time.Now()
	o := f()
	stage.State = o.state
	stage.Detail = o.detail
	stage.Advice = o.advice
	stage.Took = time.Since(began)
	return o.state != api.StageFailed
}

// Run runs one test. A failed stage is reported in the result, not as an error.
func (t *Tester) Run(ctx context.Context, r api.SelfTestRequest) (api.SelfTest, error) {
	if !t.running.TryLock() {
		return api.SelfTest{}, api.Problemf(api.CodeBusy, "wait for it to end", "a self-test is running")
	}
	defer t.running.Unlock()
	status, err := t.Status(ctx)
	if err != nil {
		return api.SelfTest{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(r.Timeout, timeoutDefault))
	defer cancel()
	id := t.Intake.NewID()
	skipped := wordingf("前序环节未通过，未执行", "the test stopped before")
	stages := []api.SelfTestStep{
		{ID: "detection", Title: wordingf("检测", "Detection")},
		{ID: "ledger", Title: wordingf("入库", "Ledger")},
		{ID: "notification", Title: wordingf("通知", "Notification")},
		{ID: "parent", Title: wordingf("上报", "Parent site")},
	}
	for i := range stages {
		stages[i].State = api.StageSkipped
		stages[i].Detail = skipped
	}
	detectionStage, ledgerStage, notificationStage, parentStage := &stages[0], &stages[1], &stages[2], &stages[3]
	var record *journal.Record
	runStage(detectionStage, func() (o outcome) {
		record, o = t.detect(id, &status)
		return o
	})
	committed := false
	if record != nil {
		committed = runStage(ledgerStage, func() outcome { return t.commit(ctx, record) })
	}
	if committed {
		var both task.Group
		both.Go(func() { runStage(notificationStage, func() outcome { return t.notify(ctx, id.String()) }) })
		both.Go(func() { runStage(parentStage, func() outcome { return t.forward(ctx, status.Parent) }) })
		both.Wait()
	}
	// BlindSpots lists the reasons why this node may miss attacks. They do not fail the test.
	out := api.SelfTest{ID: id.String(), Passed: true, Stages: stages, BlindSpots: status.BlindSpots}
	for _, s := range stages {
		out.Passed = out.Passed && s.State != api.StageFailed
	}
	return out, nil
}

// pollUntil calls done repeatedly, and reports whether it returned true before ctx ended.
func pollUntil(ctx context.Context, done func() bool) bool {
	for !done() {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(pollInterval):
		}
	}
	return true
}
