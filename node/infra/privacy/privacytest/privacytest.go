// Package privacytest generates log lines with passwords, for the tests of masking.
package privacytest

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
)

// Form is one way of writing a password into a line.
type Form struct {
	template string // PASSWORD stands for the password
	// quote writes the password as the form requires. Without it, the password stands as it is, and has no space.
	quote func(string) string
}

func quoteWith(opening, closing string, replacements ...string) func(string) string {
	replacer := strings.NewReplacer(replacements...)
	return func(password string) string { return opening + replacer.Replace(password) + closing }
}

// Forms returns the forms of URLs, connection strings, command lines and configurations.
func Forms() (forms []Form) {
	add := func(quote func(string) string, templates ...string) {
		for _, template := range templates {
			forms = append(forms, Form{template, quote})
		}
	}
	commands := []string{
		"mysql -uroot -pPASSWORD shop", "sshpass -p PASSWORD ssh web", "curl -u bob:PASSWORD http://web/",
		`net use Z: \\fs\share PASSWORD /user:bob`, "net user bob PASSWORD /add", "tool --password PASSWORD run",
		"tool --password=PASSWORD run", "redis-cli -a PASSWORD ping", "sqlcmd -U sa -P PASSWORD",
		"smbclient -U bob%PASSWORD //fs/share", "PGPASSWORD=PASSWORD psql",
	}
	add(nil, commands...)
	add(quoteWith("'", "'", "'", `'\''`), commands...)
	add(strconv.Quote, commands...)
	add(quoteWith("", ""), "connect failed mysql://root:PASSWORD@10.0.0.5:3306/db", "https://bob:PASSWORD@example.cn/x",
		"Server=db;User Id=sa;Password=PASSWORD;Database=shop")
	add(nil, "redis://:PASSWORD@cache", "jdbc:mysql://db:3306/shop?user=root&password=PASSWORD&useSSL=false",
		"host=db password=PASSWORD dbname=shop", "open root:PASSWORD@tcp(db:3306)/shop", "sqlplus scott/PASSWORD@prod",
		"jdbc:oracle:thin:scott/PASSWORD@db:1521:prod", "login scott/PASSWORD@db:1521/prod",
		"proxy bob:PASSWORD@10.0.0.8:3128",
		"db.password: PASSWORD", "password = PASSWORD", "requirepass PASSWORD", "local-user bob password cipher PASSWORD")
	add(quoteWith("{", "}", "}", "}}"), "UID=sa;PWD=PASSWORD;Database=shop")
	add(quoteWith(`"`, `"`, `"`, `""`), "User Id=sa;Password=PASSWORD;Database=shop")
	add(quoteWith("'", "'", "'", `\'`, `\`, `\\`), "host=db password=PASSWORD dbname=shop")
	add(quoteWith("'", "'", "'", "''"), "CREATE USER bob IDENTIFIED BY PASSWORD;", "password: PASSWORD")
	add(strconv.Quote, `{"password":PASSWORD,"user":"bob"}`, `["sshpass","-p",PASSWORD,"ssh"]`)
	add(quoteWith("", "", "&", "&amp;", "<", "&lt;", ">", "&gt;"), "<password>PASSWORD</password>")
	return forms
}

// GeneratePassword returns 8 to 23 printable ASCII characters, none of which is in excluded.
func GeneratePassword(random *rand.Rand, excluded string) string {
	var password []byte
	for length := 8 + random.IntN(16); len(password) < length; {
		if c := byte(' ' + random.IntN('~'-' '+1)); strings.IndexByte(excluded, c) < 0 {
			password = append(password, c)
		}
	}
	return string(password)
}

// Sample is a line with a password.
type Sample struct {
	Line, Password string
	Frame          string // the line without the password's characters
}

// Generate returns the form with a new password.
func (f Form) Generate(random *rand.Rand) Sample {
	quote, excluded := f.quote, ""
	if quote == nil {
		quote, excluded = quoteWith("", ""), " "
	}
	password := GeneratePassword(random, excluded)
	at := strings.LastIndex(f.template, "PASSWORD")
	before, after := f.template[:at], f.template[at+len("PASSWORD"):]
	return Sample{Line: before + quote(password) + after, Password: password, Frame: before + quote("") + after}
}

var hiddenValue = regexp.MustCompile(`<sealed_[a-z2-7]+>|\*\*\*`)

// FindPart returns three successive characters of the password that are in shown but not in frame, or "".
func (s Sample) FindPart(shown, frame string) string {
	const partBytes = 3
	shown = hiddenValue.ReplaceAllString(shown, "\x00")
	for i := range len(s.Password) - partBytes + 1 {
		if part := s.Password[i : i+partBytes]; strings.Contains(shown, part) && !strings.Contains(frame, part) {
			return part
		}
	}
	return ""
}
