package logread

import (
	"fmt"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAPendingRecord(t *testing.T) {
	memory := &Memory{}
	reader := New(builtin(t), memory)
	sender := &logs.Sender{Zone: time.UTC}
	var e event.Event
	limitstest.CheckItemBytes(t, limits.MultilineLogs, func() int64 {
		for i := range pendingMax / 2 {
			line := fmt.Appendf(nil, "type=SYSCALL msg=audit(1700000000.123:%d): arch=c000003e syscall=59 success=yes "+
				`ppid=1 pid=%[1]d auid=1000 uid=0 ses=3 comm="ls" exe="/usr/bin/ls"`, i)
			reader.Line(sender, line, time.Unix(1_700_000_000, 0), &e)
		}
		waiting, _ := memory.JoinStats()
		return waiting
	})
}
