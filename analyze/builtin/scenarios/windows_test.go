package scenarios

import (
	"strings"
	"testing"
	"time"
)

func TestAShortKerberosSpray(t *testing.T) {
	const unknown, revoked, wrong = 6, 18, 24
	const both = "kerberos-sprayed kerberos-spraying"
	ticket := "<" + encodeBER(0x6b, encodeBER(0x30, encodeBER(0xa0, encodeSmallInt(5)), encodeBER(0xa1, encodeSmallInt(11))))
	spray := func(pause time.Duration, codes ...int) func(*recording) {
		return func(r *recording) {
			r.repeat(len(codes), pause, func(i int) { r.sendUDP(88, loginKerberos(numberedUser(i), codes[i])...) })
			r.sendUDP(88, loginKerberos("li", 0)[0], ticket)
		}
	}
	checkTrafficCases(t, []trafficCase{
		{"mixed", both, spray(time.Second, unknown, wrong, revoked, unknown)},
		{"with pauses", "kerberos-slow-spray", spray(20*time.Second, unknown, wrong, unknown, wrong, wrong)},
		{"a mistyped name and password", "", spray(3*time.Second, unknown, unknown, wrong)},
		{"a terminal server", "", spray(20*time.Second, wrong, unknown, wrong, wrong)},
	})
	logged := func(id int, status string) string { return windowsLine(id, "IpAddress=::ffff:ADDR", "Status="+status) }
	for pause, want := range map[float64]string{1: both, 20: ""} {
		newLoginLog(insideClient, "user#").add(2, pause, logged(4768, "0x6")).add(2, pause, logged(4771, "0x18")).
			add(1, 0, logged(4768, "0x0")).checkCategory(t, "spreading", "a controller's log", want)
	}
}

func TestQuickFailuresAtOpenSSHAndSQLServerOnWindows(t *testing.T) {
	const guessing = "windows-service-guessing"
	fromProvider := func(provider string, id int, data string) string {
		return strings.NewReplacer("Microsoft-Windows-Security-Auditing", provider, ">Security<", ">Application<",
			"<Data Name='TargetUserName'>USER</Data>", data).Replace(windowsLine(id))
	}
	ssh := fromProvider("OpenSSH", 4, "<Data Name='payload'>Failed password for USER from ADDR port 5NUM ssh2</Data>")
	sql := fromProvider("MSSQLSERVER", 18456,
		"<Data>USER</Data><Data> Reason: Password did not match that for the login provided.</Data><Data> [CLIENT: ADDR]</Data>")
	for name, lines := range map[string]string{"OpenSSH": ssh, "SQL Server": sql} {
		newLoginLog(insideClient, "sa").add(5, 0.2, lines).check(t, name, "password-burst "+guessing)
		newLoginLog(insideClient, "li").add(6, 2, lines).check(t, name, guessing)
		newLoginLog(insideClient, "li").add(4, 4, lines).check(t, name, "")
		newLoginLog(insideClient, "li").add(12, 60, strings.Repeat(lines, 3)).check(t, name, "old-password")
	}
	logon := windowsLine(4625, "WorkstationName=DC1", "Status=0xc000006a", `ProcessName=C:\Windows\System32\OpenSSH\sshd.exe`)
	newLoginLog("", "li").add(5, 2, logon).check(t, "the security log", guessing)
}

// openOverSMB returns SMB 2 messages that connect to a share and open a name there.
func openOverSMB(share, name string) []string {
	const treeConnect, create = 3, 5
	message := func(command, flags uint32, body string) string {
		header := "\xfeSMB\x40" + zeroBytes(7) + little32(command) + little32(flags) + zeroBytes(4) + little32(command) +
			zeroBytes(8) + little32(1) + zeroBytes(24)
		return big32(len(header+body)) + header + body
	}
	path := toUTF16(`\\pc\` + share)
	return []string{
		">" + message(treeConnect, 0, little32(9)+little16(72)+little16(len(path))+path),
		"<" + message(treeConnect, 1, little16(16)+zeroBytes(14)),
		">" + message(create, 0, little16(57)+zeroBytes(42)+little16(120)+little16(2*len(name))+zeroBytes(8)+toUTF16(name)),
		"<" + message(create, 1, little16(89)+zeroBytes(87)),
	}
}

func TestPipesOfTools(t *testing.T) {
	open := func(share, name string) func(*recording) {
		return func(r *recording) { r.sendTCP(445, openOverSMB(share, name)...) }
	}
	checkTrafficCases(t, []trafficCase{
		{"a framework", "tool-pipe", open("IPC$", "POSTEX_ssh_1a2b")},
		{"an imitation", "tool-pipe", open("IPC$", "ntsvcs_4f")},
		{"a token thief", "tool-pipe", open("IPC$", `x1\pipe\spoolss`)},
		{"a remote shell", "remote-shell-pipe", open("IPC$", "svc-PC1-77-stdout")},
		{"a system pipe", "", open("IPC$", "ntsvcs")},
		{"a folder", "", open("public", "status_2024")},
	})
}
