package logins

import (
	"bytes"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

// role is what a line that reports a failure says about its login.
type role uint8

const (
	verdict role = iota // the login has failed
	step                // one check has failed, and another may still let the client in
	closing             // the connection has ended without a login
	aside               // no password was tried
)

// wording is one of the ways in which the programs of a host report a failure. Each reports a login at most once.
type wording struct {
	phrase string
	role   role
	// packs names the mapping packs whose lines may have the phrase. In other logs, a client could have written it.
	packs string
}

// pamPacks are the mapping packs that read lines of PAM.
const pamPacks = "pam sshd dovecot vsftpd"

// wordings holds at most 63 entries, because a login has a bit for each. If a line has several phrases, the earliest
// decides, because what a client has chosen comes later. Of phrases that begin at one place, the first listed decides.
var wordings = []wording{
	{"Failed password", verdict, "sshd"},
	{"Failed keyboard-interactive/", verdict, "sshd"},
	{"Failed keyboard-interactive", step, "sshd"},
	{"Failed ", aside, "sshd"}, // publickey, none, hostbased or gssapi
	{"Postponed ", aside, "sshd"},
	{"PAM: ", verdict, "sshd"},
	{"Invalid user ", verdict, "sshd"},
	{"not allowed because", verdict, "sshd"},
	{"maximum authentication attempts", closing, "sshd"},
	{"Received disconnect", closing, "sshd"},
	{"Disconnect", closing, "sshd"},
	{"Connection ", closing, "sshd"},
	{"xit before auth", closing, "dropbear"},
	{"password attempt for", verdict, "dropbear"},

	{"pam_unix", step, pamPacks},
	{"pam_sss", step, pamPacks},
	{"pam_ldap", step, pamPacks},
	{"pam_winbind", step, pamPacks},
	{"pam_krb5", step, pamPacks},
	{"pam_", step, pamPacks},
	{"FAIL LOGIN", verdict, "vsftpd"},

	{"auth failed", verdict, "dovecot"},
	{"auth_failed", verdict, "dovecot"},
	{"no auth attempts", aside, "dovecot"},
	{"no_auth_attempts", aside, "dovecot"},
	{"disconnected before auth", aside, "dovecot"},
	{"didn't finish SASL auth", aside, "dovecot"},
	{"tried to use ", aside, "dovecot"},
	{"pam(", step, "dovecot"},
	{"sql(", step, "dovecot"},
	{"ldap(", step, "dovecot"},
	{"passwd-file(", step, "dovecot"},
	{",sasl:", step, "dovecot"},

	// A mail client offers these mechanisms first, and falls back to a plain password if they are refused.
	{"SASL CRAM-MD5 ", step, "postfix"},
	{"SASL DIGEST-MD5 ", step, "postfix"},
	{"SASL NTLM ", step, "postfix"},
	{"SASL GSSAPI ", step, "postfix"},
	{"SASL ", verdict, "postfix"},

	{"op=PAM:authentication", verdict, "auditd"},
	{"op=password", verdict, "auditd"},
	{"op=challenge-response", verdict, "auditd"},
	{"op=maxtries", verdict, "auditd"},
	{auditLogin, step, "auditd"},
	{"op=pubkey", aside, "auditd"},
	{"op=key ", aside, "auditd"},
	{"op=none", aside, "auditd"},
	{"op=gssapi", aside, "auditd"},
	{"op=hostbased", aside, "auditd"},
	{"op=PAM:bad_ident", aside, "auditd"},

	// A Windows event has its number in place of a text.
	{"4625", verdict, windowsPack},
	{"4768", verdict, windowsPack},
	{"4771", verdict, windowsPack},
	{"4776", verdict, windowsPack},
	{"33205", verdict, windowsPack},
}

const (
	windowsPack = "windows"
	// auditLogin marks USER_LOGIN, which Debian's sshd writes for every key and method that it refuses.
	auditLogin = "op=login"
	// otherWording is the bit of the lines that have none of the wordings.
	otherWording = 1 << 63
)

// wordingsByPack holds the indexes into wordings for each mapping pack.
var wordingsByPack = func() map[string][]int {
	byPack := map[string][]int{}
	for i, w := range wordings {
		for pack := range strings.FieldsSeq(w.packs) {
			byPack[pack] = append(byPack[pack], i)
		}
	}
	return byPack
}()

// line is an event that reports a failure.
type line struct {
	role    role
	wording uint64 // one bit
	user    string // "" if the line names no account
	count   int    // the number of logins that it stands for
	// process is set if all lines of this wording and process are about one login.
	process string
}

// readLine classifies an event that reports a failure.
func readLine(e *event.Event, c *Context) line {
	l := line{wording: otherWording, user: accountOf(e), count: c.Repeats}
	pack, text := textOf(e)
	if more := countMoreFailures(text); more > 0 {
		pack, text = "pam", []byte("pam_unix")
		l.count = more
	}
	found := findWording(pack, text)
	if found >= 0 {
		l.role = wordings[found].role
		l.wording = 1 << found
		if wordings[found].phrase == auditLogin {
			l.process = e.Text(event.ProcessPid)
		}
	}
	// Monitoring and ssh-keyscan connect without naming an account. So does guessing, in the log of an old OpenSSH.
	isBareConnection := l.user == "" && (l.role == closing || found < 0 && pack == "sshd")
	if isBareConnection && !(c.IsOutside && bytes.Contains(text, []byte("preauth]"))) {
		l.role = aside
	}
	return l
}

// textOf returns the mapping pack that has read an event, and the text in which to look for a wording.
func textOf(e *event.Event) (pack string, text []byte) {
	if e.Find(event.WinlogEventID) != nil {
		if pack, embedded := windows.EmbeddedLine(e); pack == "sshd" {
			return pack, []byte(embedded)
		}
		return windowsPack, e.AppendText(nil, event.WinlogEventID)
	}
	if text = e.FindRaw(event.EventOriginal); text == nil {
		text = e.FindRaw(event.Message)
	}
	return e.Kind, text
}

// findWording returns the index of the wording that a text has, or -1.
func findWording(pack string, text []byte) int {
	found, earliest := -1, len(text)
	for _, i := range wordingsByPack[pack] {
		if at := bytes.Index(text, []byte(wordings[i].phrase)); at >= 0 && at < earliest {
			found, earliest = i, at
		}
	}
	return found
}

// countMoreFailures returns the number in "PAM 2 more authentication failures", or 0. pam_unix logs the first failure
// of a connection, and sums up the others in that way. PAM allows few tries, so the number has one digit.
func countMoreFailures(text []byte) int {
	before, _, found := bytes.Cut(text, []byte(" more authentication failure"))
	if !found || len(before) == 0 || !bytes.HasSuffix(before[:len(before)-1], []byte("PAM ")) {
		return 0
	}
	if digit := before[len(before)-1]; digit >= '1' && digit <= '9' {
		return int(digit - '0')
	}
	return 0
}

// accountOf returns the account that an event names, or "" in place of a program's word for none.
func accountOf(e *event.Event) string {
	name := e.FindRaw(event.UserName)
	switch string(name) {
	case "<>", "?", "(unknown)", "(unknown user)", "(invalid user)":
		return ""
	}
	return clip(string(name))
}

// workstationOf returns the client's name in a Windows event, or "".
func workstationOf(e *event.Event) string {
	if e.Find(event.WinlogEventID) == nil {
		return ""
	}
	return clip(e.Text(event.SourceDomain))
}

// clip limits a name that is kept in memory.
func clip(name string) string {
	if len(name) > maxNameBytes {
		return strings.ToValidUTF8(strings.Clone(name[:maxNameBytes]), "?")
	}
	return name
}

// IsSuccess reports whether an event shows that a login has succeeded.
func IsSuccess(e *event.Event) bool {
	category := e.FindRaw(event.EventCategory)
	if string(category) == "session" {
		return string(e.FindRaw(event.EventType)) == "start"
	}
	isLogin := string(category) == "authentication" || string(e.FindRaw(event.LoginResult)) == "success"
	return isLogin && string(e.FindRaw(event.EventOutcome)) == "success"
}

// isSameAccount reports whether two names are one account. One of them may lack the domain that the other has.
func isSameAccount(a, b string) bool {
	return strings.EqualFold(a, b) || strings.EqualFold(trimDomain(a), b) || strings.EqualFold(a, trimDomain(b))
}

// mayBeSameAccount is like isSameAccount, but a missing name stands for any.
func mayBeSameAccount(a, b string) bool { return a == "" || b == "" || isSameAccount(a, b) }

func containsAccount(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return isSameAccount(name, other) })
}

func trimDomain(name string) string {
	name, _, _ = strings.Cut(name[strings.LastIndexByte(name, '\\')+1:], "@")
	return name
}
