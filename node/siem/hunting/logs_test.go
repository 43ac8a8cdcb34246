package hunting

import (
	"fmt"
	"html"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logread"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
)

// logWriter reads lines with the built-in mapping packs.
type logWriter struct {
	reader *logread.Reader
	batch  event.Batch
	at     time.Time
}

func (w *logWriter) addLine(line string) {
	var e event.Event
	w.reader.Line(&logs.Sender{}, []byte(line), w.at, &e)
	w.batch.Add(&e)
}

// addWindows adds an event in XML. data holds names and values in turn.
func (w *logWriter) addWindows(channel string, id int, host string, data ...string) {
	provider := map[string]string{
		"Security": "Microsoft-Windows-Security-Auditing", "System": "Service Control Manager",
		sysmonChannel: "Microsoft-Windows-Sysmon",
	}[channel]
	var values strings.Builder
	for i := 0; i < len(data); i += 2 {
		fmt.Fprintf(&values, "<Data Name='%s'>%s</Data>", data[i], html.EscapeString(data[i+1]))
	}
	w.addLine(fmt.Sprintf("<Event xmlns='http://schemas.microsoft.com/win/2004/08/events/event'><System>"+
		"<Provider Name='%s'/><EventID>%d</EventID><TimeCreated SystemTime='%s'/><Channel>%s</Channel>"+
		"<Computer>%s</Computer></System><EventData>%s</EventData></Event>",
		provider, id, formatTime(w.at), channel, host, values.String()))
}

const (
	sysmonChannel  = "Microsoft-Windows-Sysmon/Operational"
	system32       = `C:\Windows\System32\`
	droppedProgram = `C:\Users\li\AppData\Local\Temp\x9.exe`
	explorer       = `C:\Windows\explorer.exe`
)

func (w *logWriter) addProcess(host, parent, program, arguments string) {
	w.addWindows("Security", 4688, host, "SubjectUserName", "clerk", "NewProcessId", "0x10", "ProcessId", "0x8",
		"NewProcessName", program, "ParentProcessName", parent, "CommandLine", program+" "+arguments)
}

func (w *logWriter) addSSHLogin(outcome, user, address string) {
	w.addLine(fmt.Sprintf("<38>1 %s server1 sshd 7 - - %s password for %s from %s port 50000 ssh2",
		formatTime(w.at), outcome, user, address))
}

func (w *logWriter) addWindowsLogin(user, address string) {
	w.addWindows("Security", 4624, "dc1", "TargetUserName", user, "IpAddress", address, "LogonType", "3")
}

// buildLogs returns an office's ordinary logs, and one planted case for each hunt.
func buildLogs(t *testing.T) *event.Batch {
	t.Helper()
	set, err := normalize.CompileOverBuiltin(nil)
	check(t, err)
	w := &logWriter{reader: logread.New(normalize.NewPacks(set), &logread.Memory{})}
	w.at = testEnd.Add(-3 * day)
	w.addSSHLogin("Accepted", "regular", "10.0.0.1")

	midnight := testEnd.Add(-12 * time.Hour)
	w.at = midnight.Add(6*time.Hour - 30*time.Second)
	w.addWindowsLogin("owl", "10.0.0.66")
	w.addWindowsLogin("PC1$", "10.0.0.1")
	w.at = midnight.Add(6*time.Hour + 30*time.Second)
	w.addSSHLogin("Accepted", "regular", "10.0.0.1")

	w.at = testEnd.Add(-time.Hour)
	w.addSSHLogin("Accepted", "regular", "10.0.0.1")
	w.addSSHLogin("Failed", "regular", "10.0.0.1")
	for i := range 10 {
		w.addSSHLogin("Accepted", "shared", fmt.Sprint("10.0.5.", i+1))
		w.addSSHLogin("Failed", "root", "203.0.113.50")
		w.addWindows("Security", 4625, "dc1", "TargetUserName", fmt.Sprint("user", i), "IpAddress", "203.0.113.51")
	}
	for host, notepad := range map[string]string{"pc1": "notepad.exe", "pc2": "Notepad.exe", "pc3": "NOTEPAD.EXE"} {
		w.addProcess(host, explorer, system32+notepad, "")
		w.addProcess(host, explorer, system32+"ipconfig.exe", "/all")
		w.addProcess(host, explorer, system32+"powershell.exe", "-ExecutionPolicy RemoteSignedScripts -File a.ps1")
	}
	w.addWindows(sysmonChannel, 1, "pc7", "Image", droppedProgram, "ParentImage", explorer)
	w.addProcess("pc8", `C:\Office\WINWORD.EXE`, system32+"powershell.exe", "-enc dwBoAG8AYQBtAGkAIAAvAGEAbABsAA==")
	for _, program := range []string{"whoami", "systeminfo", "net", "nltest"} {
		w.addProcess("pc9", system32+"cmd.exe", system32+program+".exe", "")
	}
	w.addWindows("System", 7045, "pc7", "ServiceName", "planted7045", "ImagePath", `C:\x.exe`)
	w.addWindows("Security", 4697, "pc7", "ServiceName", "planted4697", "ServiceFileName", `C:\x.exe`)
	w.addWindows("Security", 4769, "pc1", "ServiceName", "krbtgt", "TargetUserName", "regular", "Status", "0x0")
	w.addWindows("Security", 4698, "pc7", "SubjectUserName", "clerk", "TaskName", `\Planted`)
	w.addWindows("Security", 4699, "pc1", "SubjectUserName", "clerk", "TaskName", `\Deleted`)
	w.addWindows("Security", 4720, "pc7", "SubjectUserName", "clerk", "TargetUserName", "hidden$")
	w.addWindows("Security", 4723, "pc1", "SubjectUserName", "regular", "TargetUserName", "regular")
	w.addWindows("Security", 1102, "pc7", "SubjectUserName", "clerk")
	return &w.batch
}
