package privacy

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/infra/privacy/privacytest"
)

// TestSecretsAreHiddenAndNothingElse marks each secret with « and ».
func TestSecretsAreHiddenAndNothingElse(t *testing.T) {
	for line := range strings.Lines(markedLines) {
		var text, want string
		for i, part := range strings.Split(strings.ReplaceAll(strings.TrimSpace(line), "»", "«"), "«") {
			text += part
			if i%2 == 1 {
				part = placeholder
			}
			want += part
		}
		if got := HideSecrets(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

const markedLines = `connect failed mysql://root:«Admin!2026x»@10.0.0.5:3306/db
mysql://root:«Gd#2026pass»@10.0.0.5:3306/db mysql://root:«Zw$2026pass»@db/x mysql://root:«Admin@2026x»@db.example.cn/x
redis://:«p/a?s#s»@cache:6379/0 and socks5://bob@corp:«123#abc»@10.0.0.8:1080
postgres://u:«a b@c d»@10.0.0.5/db?user=li@example.cn
https://u:«pw»@example.cn/@li/x amqp://u:«pw»@mq/vhost?mail=li@example.cn
{"url":"mysql:\/\/root:«a\"b\u0026»@db:3306\/x","mail":"li@example.cn"}
{"url":"http://web:8080","mail":"li@example.cn"}
http://example.cn:8080/users/@li https://web:8443/a?mail=li@example.cn http://10.0.0.1:80?x=a@10.0.0.2
http://[::1]:8080/@x ssh://git@example.cn:22/a@b file://C:/a@b.cn docker://nginx:1.25@sha256:ab12
GET http://web:8080 for root@10.0.0.1
scp -P 22 a.txt root@10.0.0.5:/tmp/x git@example.cn:a/b.git mailto:li@example.cn sip:100@10.0.0.1:5060
user:root@10.0.0.1 uses actions/checkout@v3 as host/web1@EXAMPLE.CN
jdbc:sqlserver://db:1433;user=sa@corp;password=«a&b,c)»;encrypt=true
jdbc:mysql://db:3306/x?user=root&password=«a&b;c»&useSSL=false
Server=db;User Id=sa;Password=«a b;c»;Initial Catalog=x
Driver={x};UID=sa;PWD={«a;b}}c»};Database=x and UID=sa;PWD=«/x*1»;
host=db password=«*a&bcd=e» dbname=x, host=db password='«a\' b»' dbname=x
dsn=root:«p@ss:w/d»@tcp(10.0.0.5:3306)/db
jdbc:oracle:thin:scott/«Ti@ger#1»@10.0.0.5:1521:orcl jdbc:oracle:thin:@10.0.0.5:1521:orcl
sqlplus -S scott/«tiger»@prod @run.sql
expdp userid=system/"«a@b»"@prod directory=d
login scott/«a:b»@//db:1521/x failed
mysql -uroot -p«a;b|c» -P3306 -h db
mysql -u root -p shop
"C:\Program Files\MySQL\bin\mysql.exe" -p"«a b»" shop
sshpass -p '«a'\''b c»' ssh -p 22 root@10.0.0.5
sshpass -f file ssh -p 22 root@10.0.0.5
curl -sku admin:«a:b!» https://example.cn/ --user-agent a:b
net use Z: \\fs\share «Bk2026#fs» /user:GOV\svc
net use \\fs\share /user:GOV\svc «/x1» /persistent:no
net use Z: \\fs\share /persistent:no
net user bob «P@ss» /add
net user bob /domain
tool --password «-x1» --token=«a,» --no-password db --password-file f
docker run --name mongo -p 27017:27017 mongo
docker login -u bob -p «x!y» registry
find /var/lib/mysql -print
echo '«x y»' | passwd --stdin bob
["sshpass","-p","«a \" b»","ssh","-p","22"]
type=EXECVE msg=audit(1.2:3): argc=4 a0="sshpass" a1="-p" a2=«612062» a3="ssh"
type=PROCTITLE msg=audit(1.2:3): proctitle=6D7973716C002D70«612062»006462
<Data Name='CommandLine'>mysql -p&quot;«a &amp; b»&quot; db</Data><Data Name='Password'>«x»</Data>
<password>«a&lt;b»</password><property name="password" value="«a b»"/>
{"name":"DB_PASSWORD","value":"«a b»"} {"password":«1234»,"secret":{"name":"x"}}
spring.datasource.password : «a b #c»
local-user bob password irreversible-cipher «$1a$x»
username bob privilege 15 secret 5 «$1$x»
snmp-agent community read cipher «%^%#x»
CREATE USER bob IDENTIFIED WITH mysql_native_password BY '«a''b»'; ALTER ROLE bob PASSWORD '«x»';
Invalid username or password entered; reset password failed; wrong password 5 times; secret "tls" not found
Access denied for user 'root'@'10.0.0.1' (using password: YES)
bob : TTY=pts/0 ; PWD=/home/bob ; USER=root ; COMMAND=/bin/ls
User(name=bob, password=«a)b») identified by its key
pam_unix(passwd:chauthtok): password changed; cat: /etc/passwd: Permission denied
CREATE LOGIN bob WITH PASSWORD = N'«a b»'; SET PASSWORD = PASSWORD('«a b»');
curl -H 'Authorization: Bearer «e30.x»' http://web/
redis-cli -p 6379 AUTH «R#d1s»
Connect: sa:«Ab!1»@db.example.cn for owner:li@example.cn RCPT:<li@example.cn>
password=<sealed_abc>`

func marshalText(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestNoPartOfAGeneratedPasswordIsStoredOrExported(t *testing.T) {
	random := rand.New(rand.NewPCG(6, 2))
	s := seals(t)
	sealing, exports := s.Sealing(), rules(t, "").Transforms(Exports, nil)
	escapeXML := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;").Replace
	wrappers := []func(string) string{
		func(line string) string { return line },
		func(line string) string { return "Dec 17 09:08:00 web1 app[7]: " + line },
		func(line string) string { return marshalText(t, map[string]string{"msg": line, "z": "1"}) },
		func(line string) string {
			return marshalText(t, map[string]string{"log": marshalText(t, map[string]string{"msg": line})})
		},
		func(line string) string { return "<Data Name='Line'>" + escapeXML(line) + "</Data>" },
	}
	for _, form := range privacytest.Forms() {
		for i := range 100 {
			sample := form.Generate(random)
			wrap := wrappers[i%len(wrappers)]
			line := wrap(sample.Line)
			var e event.Event
			e.Reset("app", time.Time{})
			e.Str(event.EventOriginal, line)
			stored := sealed(sealing, &e)["event.original"]
			if got := s.Open(stored); got != line {
				t.Fatalf("got %s after decryption, want %s", got, line)
			}
			exported := exports.MaskMap(map[string]string{"event.original": line})["event.original"]
			for _, shown := range []string{stored, exported} {
				if part := sample.FindPart(shown, wrap(sample.Frame)); part != "" {
					t.Errorf("%s\n got %s\nwant no %q", line, shown, part)
				}
			}
		}
	}
}

func TestCopiesOfASecretAreHidden(t *testing.T) {
	random := rand.New(rand.NewPCG(6, 3))
	sealing, exports := seals(t).Sealing(), rules(t, "").Transforms(Exports, nil)
	for range 200 {
		password := privacytest.GeneratePassword(random, "")
		for _, args := range [][]string{
			{"sshpass", "-p", password, "ssh"},
			{"/usr/bin/mysql", "-p" + password},
			{"curl", "-u", "bob:" + password},
			{"tool", "--password", password},
			{"tool", "--password=" + password},
			{"net", "user", "bob", password},
		} {
			line := strings.Join(args, " ")
			var e event.Event
			e.Reset("auditd", time.Time{})
			e.Str(event.EventOriginal, fmt.Sprintf("proctitle=%X", strings.Join(args, "\x00")))
			e.Str(event.ProcessCommandLine, line)
			e.Strs(event.ProcessArgs, args)
			e.Str(e.Name("copy"), password)
			e.Str(e.Name("proctitle"), fmt.Sprintf("%X", strings.Join(args, "\x00")))
			row := map[string]string{"process.command_line": line, "process.args": formatList(args), "copy": password}
			shown := fmt.Sprint(sealed(sealing, &e), exports.MaskMap(row))
			frame := strings.Replace(line, password, "", 1) +
				" map[copy: event.original:proctitle= proctitle: process.args:[\"\",\"\"]]"
			part := privacytest.Sample{Password: password}.FindPart(shown, frame)
			if part != "" || strings.Contains(shown, strings.ToUpper(hex.EncodeToString([]byte(password[2:6])))) {
				t.Fatalf("%q\n got %s\nwant no %q and no password in hexadecimal", args, shown, part)
			}
		}
	}
}

func TestAPasswordAndANameDoNotExposeEachOther(t *testing.T) {
	var e event.Event
	e.Reset("app", time.Time{})
	e.Str(event.EventOriginal, "mysql://u:zhang!13812345678#x@db/x mysql -pserver01")
	e.Str(event.UserFullName, "zhang")
	e.Str(event.HostName, "server01")
	NewMasker(rules(t, "").Transforms(Exports, nil)).Event(&e)
	got := e.Text(event.EventOriginal) + " on " + e.Text(event.HostName)
	if want := "mysql://u:***@db/x mysql -p*** on server01"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLinesWithoutSecretsCostNoAllocation(t *testing.T) {
	sealing := seals(t).Sealing()
	for _, line := range []string{
		"sshd[7]: Failed password for root from 203.0.113.9 port 51234 ssh2",
		`{"@timestamp":"x","CommandLine":"curl -s http://web:80/@x","ElevatedToken":"%%1842","args":["net","use"]}`,
		`type=EXECVE msg=audit(1.2:3): argc=3 a0="mysql" a1="-p" a2=612062`,
		"<Data Name='CommandLine'>net user bob /domain</Data> echo a | sqlplus /nolog",
	} {
		var e event.Event
		e.Reset("app", time.Time{})
		e.Str(event.EventOriginal, line)
		text := []byte(line)
		allocations := testing.AllocsPerRun(10, func() {
			sealing.Start(&e)
			if sealing.MayChange(event.EventOriginal, text) {
				t.Errorf("got a change in %s, want none", line)
			}
		})
		if allocations != 0 {
			t.Errorf("got %v allocations for %s, want 0", allocations, line)
		}
	}
}

func checkMatchesAreInText(t *testing.T, f *finder, text string) {
	t.Helper()
	for _, m := range f.findMatches([]byte(text)) {
		if m.from < 0 || m.from >= m.to || m.to > len(text) {
			t.Fatalf("got the match %v in %q, want one within the text", m, text)
		}
	}
}

func TestCutAndSplicedLinesAreRead(t *testing.T) {
	random := rand.New(rand.NewPCG(6, 4))
	text := strings.NewReplacer("«", "", "»", "").Replace(markedLines)
	var f finder
	for line := range strings.Lines(text) {
		for end := range len(line) {
			checkMatchesAreInText(t, &f, line[:end])
			checkMatchesAreInText(t, &f, "password x@y "+line[:end])
			checkMatchesAreInText(t, &f, strings.ReplaceAll(line[:end], " ", "\x00"))
		}
	}
	for range 30_000 {
		var spliced string
		for range 4 {
			from := random.IntN(len(text) - 30)
			spliced += text[from : from+random.IntN(30)]
		}
		checkMatchesAreInText(t, &f, spliced)
	}
}

func FuzzFindSecrets(f *testing.F) {
	for line := range strings.Lines(markedLines) {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, text string) { checkMatchesAreInText(t, new(finder), text) })
}
