package sigma_test

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// benchRules makes n rules as SigmaHQ's are: some endings of a path, a few words of a command line, a filter. One in
// ten looks at something else.
func benchRules(n int) *sigma.Set {
	var files []sigma.File
	for i := range n {
		source := "{category: process_creation, product: windows}"
		if i%10 == 9 {
			source = "{product: windows, service: security}"
		}
		files = append(files, sigma.File{Name: fmt.Sprint(i), Text: fmt.Appendf(nil, `title: t%[1]d
id: r%[1]d
logsource: %[2]s
detection:
  image:
    - Image|endswith: ['\tool%[1]d.exe', '\helper%[1]d.exe']
    - OriginalFileName: 'Tool%[1]d.EXE'
  words:
    CommandLine|contains|all: [' -opt%[1]d', 'value%[3]d']
  filter_parent:
    ParentImage|startswith: 'C:\Program Files\Vendor%[3]d\'
  condition: image and words and not 1 of filter_*
`, i, source, i%7)})
	}
	set, refused := sigma.Compile(files, rule.Options{})
	if len(refused) > 0 {
		panic(refused[0])
	}
	return set
}

// benchEvent is a process creation of Sysmon with 24 fields, 1.2 KB.
func benchEvent() *event.Event {
	e := &event.Event{Head: event.Head{Class: event.ClassLog}}
	e.Str(event.WinlogChannel, "Microsoft-Windows-Sysmon/Operational")
	e.Uint(event.WinlogEventID, 1)
	e.Str(event.WinlogComputerName, "pc1.example.org")
	e.Str(event.ProcessExecutable, `C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe`)
	e.Str(event.ProcessCommandLine,
		`"C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe" -NoProfile -ExecutionPolicy `+
			`Bypass -File "C:\Program Files\Monitoring\collect.ps1" -Interval 60 -Output `+
			`C:\ProgramData\Monitoring\out.json`)
	e.Str(event.ProcessParentExecutable, `C:\Windows\System32\svchost.exe`)
	e.Str(event.ProcessParentCommandLine, `C:\Windows\system32\svchost.exe -k netsvcs -p -s Schedule`)
	e.Str(event.ProcessWorkingDirectory, `C:\Windows\system32\`)
	for i := range 16 {
		e.Str(e.Name(fmt.Sprintf("winlog.event_data.Other%d", i)), "SHA1=0123456789ABCDEF0123456789ABCDEF01234567")
	}
	return e
}

// processorTime is what this process has used: on a shared machine the clock says little.
func processorTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func measure(b *testing.B, set *sigma.Set, e *event.Event) {
	j := set.NewEvaluator()
	j.Evaluate(e, func(*sigma.Rule) {}) // the first event of a log source builds its matcher
	b.ReportAllocs()
	start := processorTime(b)
	for b.Loop() {
		j.Evaluate(e, func(*sigma.Rule) {})
	}
	b.ReportMetric(float64(processorTime(b)-start)/float64(b.N), "cpu-ns/op")
}

func BenchmarkJudge(b *testing.B) {
	e := benchEvent()
	for _, n := range []int{300, 1000} {
		b.Run(fmt.Sprintf("rules=%d", n), func(b *testing.B) { measure(b, benchRules(n), e) })
	}
	// What SigmaHQ itself costs, where its rules lie beside the repository.
	b.Run("SigmaHQ", func(b *testing.B) { measure(b, sigmaHQ(b), e) })
}

func TestJudgingAllocatesNothing(t *testing.T) {
	set, e := benchRules(300), benchEvent()
	j := set.NewEvaluator()
	hits := 0
	count := func(*sigma.Rule) { hits++ }
	if n := testing.AllocsPerRun(100, func() { j.Evaluate(e, count) }); n > 0 || hits > 0 {
		t.Errorf("%g allocations an event, %d hits", n, hits)
	}
}
