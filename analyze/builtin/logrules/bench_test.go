package logrules

import (
	"syscall"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/internal/officeday"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/node/siem/offline/logreader"
)

// BenchmarkOrdinaryEvents evaluates the built-in rules on the events of an office PC, together and by kind.
func BenchmarkOrdinaryEvents(b *testing.B) {
	set, _ := sigma.Compile(Files(nil), rule.Options{})
	var all []*event.Event
	err := logreader.ReadLogsAsNode("testdata/ordinary.jsonl", func(e *event.Event) { all = append(all, e.Clone()) })
	if err != nil {
		b.Fatal(err)
	}
	run := func(name string, events []*event.Event) {
		b.Run(name, func(b *testing.B) {
			evaluator := set.NewEvaluator()
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				evaluator.Evaluate(events[i%len(events)], func(*sigma.Rule) {})
			}
		})
	}
	run("mix", all)
	for i, e := range all {
		run(e.Text(event.WinlogEventID), all[i:i+1])
	}
}

// BenchmarkOrdinaryDay evaluates the built-in rules on an even sample of the day's events.
func BenchmarkOrdinaryDay(b *testing.B) {
	const sampleInterval = 47
	node := newOfficeNode(b)
	var sample []*event.Event
	count := 0
	for _, e := range node.readLines(b, must(officeday.New(1, officeHosts)).Day()) {
		if count%sampleInterval == 0 {
			sample = append(sample, e.Clone())
		}
		count++
	}
	rules := sigma.NewDetector(node.rules).NewJudge(func(*alert.Alert) {})
	// The first event of each kind builds its matcher.
	for _, e := range sample {
		rules.Event(e)
	}
	b.ReportAllocs()
	start := measureCPUTime(b)
	for b.Loop() {
		for _, e := range sample {
			rules.Event(e)
		}
	}
	b.ReportMetric(float64(b.N*len(sample))/(measureCPUTime(b)-start).Seconds(), "events/CPU-s")
}

func measureCPUTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
