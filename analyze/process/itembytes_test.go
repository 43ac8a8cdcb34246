package process

import (
	"fmt"
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAProcess(t *testing.T) {
	tracker := &Tracker{}
	const hosts, processesPerLogon = 100, 3
	limitstest.CheckItemBytes(t, limits.Processes, func() int64 {
		for i := range limitstest.Items {
			pid := 1000 + i/hosts
			data := fmt.Sprintf(`Image=C:\Windows\tool%d.exe¦ProcessId=%d¦ParentProcessId=%d¦`, i, pid, pid-1) +
				fmt.Sprintf("ProcessGuid={0a0b0c0d-0000-0000-0000-%012d}¦LogonId=0x%x", i, pid/processesPerLogon)
			host := fmt.Sprint("pc", i%hosts)
			tracker.Observe(newEvent(host, "Microsoft-Windows-Sysmon/Operational", 1, i/hosts, data))
		}
		processes, _ := tracker.Usage()
		return processes
	})
}
