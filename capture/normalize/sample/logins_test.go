package sample

import (
	"bufio"
	"encoding/json"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
	"fengsui/internal/chinatime"
	"fengsui/internal/testenv"
)

// read makes an event of a line.
func read(r *normalize.Reader, line, program string, e *event.Event) bool {
	var h logs.Header
	h.Read([]byte(line), received, chinatime.Zone())
	e.Reset("", received)
	return r.Line([]byte(line), &h, normalize.Hints{Program: program, Received: received}, e) != normalize.Unread
}

// lines returns the lines of a file that say something.
func lines(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for in := bufio.NewScanner(strings.NewReader(string(text))); in.Scan(); {
		if strings.TrimSpace(in.Text()) != "" {
			list = append(list, in.Text())
		}
	}
	return list
}

var verdict = regexp.MustCompile(`^# ?failJSON: ?`)

// withoutPack are the services among fail2ban's samples that only the reader of sentences knows, and not in every line.
const withoutPack = "dante guacamole kerio lighttpd-auth monitorix portsentry qmail scanlogd slapd solid-pop3d stunnel suhosin tine20 zoneminder"

// served are lines in which nothing was refused. fail2ban counts them for what was asked, or for lines before them:
// here that is a rule's business.
var served = regexp.MustCompile(`" [23]\d\d \d+ "|Accepted password for|delaying request|: from=<.*nrcpts=0`)

// difference says why a line may be read otherwise than by fail2ban, "" when it may not.
func difference(service, line, host string, failed bool, from string) string {
	_, malformed := netip.ParseAddr(host)
	switch {
	case slices.Contains(strings.Fields(withoutPack), service):
		return "no pack for the service"
	case !failed && from == host && served.MatchString(line):
		return "nothing was refused"
	case failed && from == "" && !strings.Contains(line, host):
		return "the address stands in an earlier line"
	case failed && from == "" && malformed != nil && strings.Trim(host, "0123456789.") == "":
		return "the address is none"
	}
	return ""
}

// Logs of services, each line with the word of fail2ban whether somebody was refused, and from where.
func TestFailedLogins(t *testing.T) {
	dir := testenv.Data(t, "logs/fail2ban")
	r := reader(t)
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	right, all, others := 0, 0, map[string]int{}
	for _, file := range files {
		name := filepath.Base(file)
		program := map[string]string{"sshd": "sshd", "mysqld-auth": "mysqld"}[name] // whose lines do not all say it
		var said struct {
			Match bool
			Host  string
		}
		for _, line := range lines(t, file) {
			if at := verdict.FindString(line); at != "" {
				said.Match, said.Host = false, ""
				if err := json.Unmarshal([]byte(line[len(at):]), &said); err != nil {
					t.Fatalf("%s: %v: %s", name, err, line)
				}
				continue
			}
			if !said.Match || strings.HasPrefix(line, "#") {
				continue // also of lines that fail2ban counts by another of the same login
			}
			var e event.Event
			read(r, line, program, &e)
			failed := e.Text(event.EventOutcome) == "failure" || e.Text(event.EventType) == "denied"
			from := e.Text(event.SourceIP)
			if _, err := netip.ParseAddr(said.Host); err != nil {
				from = e.Text(event.SourceDomain)
			}
			all++
			if failed && (said.Host == "" || strings.EqualFold(from, said.Host)) {
				right++
			} else if why := difference(name, line, said.Host, failed, from); why != "" {
				others[why]++
			} else {
				t.Errorf("%s: failed %v from %q, expected it from %q: %s", name, failed, from, said.Host, line)
			}
		}
	}
	t.Logf("%d of %d lines as fail2ban reads them; the others: %v", right, all, others)
	if right < 612 {
		t.Errorf("%d of %d lines as fail2ban reads them", right, all)
	}
}

// What a client puts into its name or greeting does not pass for its address: whoever is blocked for it would be
// somebody else.
func TestClientsCannotNameAnotherAddress(t *testing.T) {
	r := reader(t)
	for _, line := range []string{
		"sshd[7]: Failed password for invalid user a from 10.6.6.6 port 1 ssh2 from 192.0.2.1 port 40000 ssh2",
		"sshd[7]: Failed publickey for root from 192.0.2.1 port 40000 ssh2: RSA-CERT ID a from 10.6.6.6 port 1 ssh2: b",
		"sshd[7]: Failed publickey for invalid user a from 10.6.6.6 port 1 from 192.0.2.1 port 40000 ssh2: RSA SHA256:x",
		"sshd[7]: Accepted publickey for root from 192.0.2.1 port 40000 ssh2: RSA-CERT ID a from 10.6.6.6 port 1",
		"sshd[7]: Connection closed by invalid user a exceeded for b from 10.6.6.6 port 1 192.0.2.1 port 40000 [preauth]",
		"sshd[7]: Received disconnect from 192.0.2.1 port 40000:11: a exceeded for b from 10.6.6.6 port 1 [preauth]",
		"ftpd[7]: pam_unix(ftp:auth): authentication failure; logname= uid=0 euid=0 tty=ftp ruser=a rhost=10.6.6.6 rhost=192.0.2.1",
		"ftpd[7]: pam_unix(ftp:auth): authentication failure; logname= uid=0 euid=0 tty=ftp ruser= rhost=192.0.2.1  user=a rhost=10.6.6.6",
		"exim[7]: H=([10.6.6.6]) [192.0.2.1] F=<a@example.cn> rejected RCPT <b@example.cn>: relay not permitted",
		"roundcube: IMAP Error: Login failed for a from 10.6.6.6 from 192.0.2.1. AUTHENTICATE PLAIN: no",
	} {
		var e event.Event
		read(r, "Dec  7 10:11:12 host "+line, "", &e)
		if from := e.Text(event.SourceIP); from != "192.0.2.1" {
			t.Errorf("from %q: %s", from, line)
		}
	}
}

var meta = regexp.MustCompile(`^results\["s01-parse"\]\["[^"]+"\]\[(\d+)\]\.(?:Evt\.Meta\["(source_ip|user|username|target_user)"\] == "(.*)"|Success == (true))$`)

// Logs of services with the address and the user that crowdsec finds in them.
func TestWhoAndWhence(t *testing.T) {
	dir := testenv.Data(t, "logs/crowdsec")
	r := reader(t)
	right, all := 0, 0
	for _, test := range []struct{ name, program string }{
		{"sshd-logs", ""},
		{"sshd-success-logs", ""},
		{"dovecot-logs", ""},
		{"postfix-logs", ""},
		{"postfix-sasl-bf", ""},
		{"mysql-logs", "mysqld"},
		{"mariadb-logs", "mysqld"},
		{"mysql-bf", ""},
		{"vsftpd-bf", "vsftpd"},
		{"proftpd-user-enum", "proftpd"},
		{"pureftpd-logs", ""},
		{"pgsql-logs", "postgres"},
		{"pgsql-user-enum", "postgres"},
		{"nginx_http-logs", "nginx"},
		{"apache2-http-sensitive-files", "apache2"},
		{"apache2-malformed", "apache2"},
		{"haproxy-nextcloud-whitelist", ""},
		{"windows-logs", ""},
		{"windows-bf", ""},
		{"mssql-text-logs", ""},
		{"pam-logs", ""},
		{"auditd-logs", ""},
		{"iptables-scan-multi-port", ""},
		{"bind9-refused", ""},
		{"bind9-syslog", ""},
	} {
		files, _ := filepath.Glob(filepath.Join(dir, test.name, "*.log"))
		if len(files) != 1 {
			t.Errorf("%s: %d logs", test.name, len(files))
			continue
		}
		text := lines(t, files[0])
		for _, line := range lines(t, filepath.Join(dir, test.name, "parser.assert")) {
			m := meta.FindStringSubmatch(line)
			if m == nil || m[2] == "" {
				continue
			}
			i, _ := strconv.Atoi(m[1])
			if i >= len(text) {
				continue
			}
			var e event.Event
			read(r, text[i], test.program, &e)
			got := e.Text(event.UserName)
			if m[2] == "source_ip" {
				got = e.Text(event.SourceIP)
			}
			all++
			if got == m[3] {
				right++
			} else {
				t.Logf("%s: %s %q, expected %q: %s", test.name, m[2], got, m[3], text[i])
			}
		}
	}
	t.Logf("%d of %d as crowdsec reads them", right, all)
	if right < all || all < 158 {
		t.Errorf("%d of %d as crowdsec reads them", right, all)
	}
}
