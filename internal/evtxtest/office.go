package evtxtest

import (
	"fmt"
	"io"
	"math/rand/v2"
	"time"
)

// eventsPerChunk is a number of events that fits into one EVTX chunk, even if all are of the largest kind below.
const eventsPerChunk = 32

// WriteOfficeLog writes an event log with n events of an ordinary office PC: logons, process starts, changes of files
// and of the registry, connections and scripts. The same n always gives the same file.
func WriteOfficeLog(w io.Writer, n int) error {
	// Without arguments, File returns only the file header.
	if _, err := w.Write(File()); err != nil {
		return err
	}
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // the file must be reproducible
	start := time.Date(2026, time.March, 2, 0, 0, 0, 0, time.UTC)
	var events []Event
	for i := range n {
		e := newOfficeEvent(random)
		e.Number = uint64(i + 1)
		e.Time = start.Add(time.Duration(i) * time.Second)
		e.Computer = "pc-17.corp.example"
		events = append(events, e)
		if len(events) < eventsPerChunk && i < n-1 {
			continue
		}
		if _, err := w.Write(Chunk(events...)); err != nil {
			return err
		}
		events = events[:0]
	}
	return nil
}

var officePrograms = []struct{ image, arguments string }{
	{`C:\Windows\System32\svchost.exe`, `-k netsvcs -p -s Schedule -id %d`},
	{`C:\Windows\System32\conhost.exe`, `0x%x -ForceV1`},
	{`C:\Windows\System32\cmd.exe`, `/c "\\corp.example\netlogon\drives-%d.bat"`},
	{`C:\Windows\System32\msiexec.exe`, `/i "C:\Windows\ccmcache\%x\setup.msi" /qn /norestart`},
	{`C:\Program Files\Kingsoft\WPS Office\office6\wps.exe`, `/prometheus /wps "D:\文档\通知-%d.docx"`},
	{
		`C:\Program Files\Google\Chrome\Application\chrome.exe`,
		`--type=renderer --lang=zh-CN --device-scale-factor=1 --num-raster-threads=2 --renderer-client-id=%d /prefetch:1`,
	},
}

func newOfficeEvent(random *rand.Rand) Event {
	program := officePrograms[random.IntN(len(officePrograms))]
	percent := random.IntN(100) // selects the kind of event
	if percent >= 88 {          // connections come from the browser
		program = officePrograms[len(officePrograms)-1]
	}
	parent := `C:\Windows\explorer.exe`
	if program == officePrograms[0] { // svchost.exe
		parent = `C:\Windows\System32\services.exe`
	}
	id := random.Uint64N(1 << 16) // serves as the process ID, the logon ID, the port and so on
	user := fmt.Sprintf("user%02d", random.IntN(40))
	command := `"` + program.image + `" ` + fmt.Sprintf(program.arguments, id)
	security := func(eventID uint16, data ...Value) Event {
		subject := []Value{
			Text("SubjectUserSid", "S-1-5-21-1004336348-1177238915-682003330-1104"), Text("SubjectUserName", user),
			Text("SubjectDomainName", "CORP"), Hex("SubjectLogonId", id),
		}
		data = append(subject, data...)
		return Event{ID: eventID, Provider: "Microsoft-Windows-Security-Auditing", Channel: "Security", Data: data}
	}
	sysmon := func(eventID uint16, data ...Value) Event {
		process := []Value{
			Text("RuleName", "-"), Text("ProcessGuid", fmt.Sprintf("{5770385f-c22a-43e0-bf4c-%012x}", id)),
			Number("ProcessId", id), Text("Image", program.image), Text("User", `CORP\`+user),
		}
		const provider = "Microsoft-Windows-Sysmon"
		return Event{ID: eventID, Provider: provider, Channel: provider + "/Operational", Data: append(process, data...)}
	}
	switch {
	case percent < 20: // logon
		return security(4624, Text("TargetUserName", user), Text("TargetDomainName", "CORP"), Hex("TargetLogonId", id),
			Number("LogonType", 3), Text("LogonProcessName", "Kerberos"), Text("AuthenticationPackageName", "Kerberos"),
			Text("WorkstationName", "-"), Text("LmPackageName", "-"), Number("KeyLength", 0), Text("ProcessName", "-"),
			Text("IpAddress", fmt.Sprintf("10.1.2.%d", 1+id%200)), Number("IpPort", id))
	case percent < 35: // logoff
		return security(4634, Text("TargetUserName", user), Hex("TargetLogonId", id), Number("LogonType", 3))
	case percent < 50: // process start
		return security(4688, Hex("NewProcessId", id), Text("NewProcessName", program.image),
			Text("TokenElevationType", "%%1938"), Text("CommandLine", command),
			Text("ParentProcessName", parent), Text("MandatoryLabel", "S-1-16-8192"))
	case percent < 65: // process start
		return sysmon(1, Text("FileVersion", "10.0.19041.1"), Text("CommandLine", command),
			Text("CurrentDirectory", `C:\Windows\System32\`), Hex("LogonId", id), Text("IntegrityLevel", "Medium"),
			Text("Hashes", fmt.Sprintf("SHA256=%064X", id)), Text("ParentImage", parent),
			Text("ParentCommandLine", parent))
	case percent < 77: // registry value set
		key := fmt.Sprintf(`HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Installer\Folders\%d`, id)
		return sysmon(13, Text("EventType", "SetValue"), Text("TargetObject", key), Text("Details", "DWORD (0x00000001)"))
	case percent < 88: // file created
		return sysmon(11, Text("TargetFilename", fmt.Sprintf(`C:\Users\%s\AppData\Local\Temp\%x.tmp`, user, id)))
	case percent < 98: // network connection
		return sysmon(3, Text("Protocol", "tcp"), Text("Initiated", "true"), Text("SourceIp", "10.1.2.17"),
			Number("SourcePort", id), Text("DestinationIp", fmt.Sprintf("10.1.9.%d", 1+id%8)), Number("DestinationPort", 443))
	}
	const provider = "Microsoft-Windows-PowerShell"
	script := fmt.Sprintf(`Get-ChildItem -Path 'D:\Reports\%d' -Filter *.xlsx | Where-Object { $_.Length -gt 1MB } | `+
		`Sort-Object LastWriteTime | Select-Object Name, Length | Export-Csv -NoTypeInformation large.csv`, id)
	return Event{ID: 4104, Provider: provider, Channel: provider + "/Operational", Data: []Value{
		Number("MessageNumber", 1), Number("MessageTotal", 1), Text("ScriptBlockText", script),
	}}
}
