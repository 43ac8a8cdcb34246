package cmdline

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func parseCmd(line string) Script { return ParseWindowsLine("cmd /c " + line) }

func parsePowerShell(text string) Script { return ParsePowerShell(text, false) }

// listCalls returns the text of each call. That of a loaded call begins with a question mark.
func listCalls(s Script) (calls []string) {
	for _, call := range s.Calls {
		if call.IsLoaded {
			call.Text = "?" + call.Text
		}
		calls = append(calls, call.Text)
	}
	return calls
}

var scriptTests = []struct {
	parse func(string) Script
	text  string
	calls []string
}{
	{ParseShell, `id; # nc -e /bin/sh`, []string{"id"}},
	{ParseShell, `sudo -u www sh -c 'id | wc'`, []string{"sudo -u www sh -c id | wc", "sh -c id | wc", "id", "wc"}},
	{ParseShell, `echo "rm -rf /" >> notes.txt`, []string{"echo"}},
	{ParseShell, `echo 'rm -rf /' | sh`, []string{"echo rm -rf /", "rm -rf /", "sh"}},
	{
		ParseShell, `echo aWQgLXUgLW4gd3d3LWRhdGEK | base64 -d | bash`,
		[]string{"echo aWQgLXUgLW4gd3d3LWRhdGEK", "id -u -n www-data", "base64 -d", "bash"},
	},
	{ParseShell, `echo "$(id)"`, []string{"id", "echo $(id)"}},
	{ParseShell, `grep -r stratum+tcp /etc`, []string{"grep -r /etc"}},
	{ParseShell, `f() { reboot; }; [ -e a ] || date`, []string{"?reboot", "[ -e a ]", "date"}},
	{ParseShell, `f() { reboot; }; f`, []string{"?reboot", "reboot", "f"}},
	{ParseShell, `ssh -i key web1 -t uptime -p`, []string{"ssh -i key web1 -t", "?uptime -p"}},
	{ParseShell, `c=cat; $c /etc/shadow`, []string{"cat /etc/shadow"}},
	{ParseShell, `python3 -c "[print(l) for l in f if re.search('pty.spawn', l)]"`, []string{"python3 -c [print(l) for l in f if , l)]"}},
	{ParseShell, `perl -ne 'print if /dup2/' a.log`, []string{"perl -ne print a.log"}},
	{ParseShell, `python3 -c "print('a'); exec('dup2')"`, []string{"python3 -c print(a); exec(dup2)"}},
	{parsePowerShell, `$b = 'a::b','c d'; Select-String -Path x -SimpleMatch $b`, []string{"select-string -path x -simplematch"}},
	{parseCmd, `vssadmin delete shadows /?`, []string{"cmd /c vssadmin", "vssadmin"}},
	{parseCmd, `who^ami & rem net user`, []string{"cmd /c whoami &", "whoami"}},
	{parseCmd, `echo vssadmin delete shadows`, []string{"cmd /c echo", "echo"}},
	{parseCmd, `if exist a (net -stop b)`, []string{"cmd /c if exist a ()", "?net /stop b"}},
	{parseCmd, `echo ^<a^> > b.asp`, []string{"cmd /c echo <a> > b.asp", "echo <a>"}},
	{parsePowerShell, "<# iex a #> gps # mimikatz", []string{"get-process"}},
	{parsePowerShell, `Write-Host 'net user a /add'`, []string{"write-host"}},
	{parsePowerShell, `iex 'net user a /add'`, []string{"invoke-expression net user a /add", "net user a /add"}},
	{parsePowerShell, `$p = 'HKLM:\a'; gp $p`, []string{`get-itemproperty hklm:\a`}},
	{parsePowerShell, `Set-MpPreference -DisableReal $true`, []string{"set-mppreference -disablerealtimemonitoring $true"}},
	{parsePowerShell, `function A { shutdown }`, []string{"?shutdown", "?a"}},
	{parsePowerShell, `if ($a) { shutdown }`, []string{"?shutdown"}},
}

func TestScriptsAreParsedIntoCalls(t *testing.T) {
	for _, c := range scriptTests {
		if s := c.parse(c.text); !slices.Equal(listCalls(s), c.calls) || s.Unparsed {
			t.Errorf("%s\n got %q, unparsed %t\nwant %q", c.text, listCalls(s), s.Unparsed, c.calls)
		}
	}
}

func TestTermsDoNotDependOnOrderOrSpelling(t *testing.T) {
	for _, c := range []struct {
		script Script
		want   []string
	}{
		{ParseShell("rm -fr /a"), []string{"-r", "-f", "/a"}},
		{ParseShell("rm /a --force --recursive 2>&1"), []string{"-r", "-f", "/a"}},
		{ParseShell("nc -le/bin/sh"), []string{"-l", "-e=/bin/sh"}},
		{ParseWindowsLine(`schtasks -RU "SYSTEM" /create`), []string{"-ru=system", "-create"}},
		{ParseWindowsLine(`wmic /node:pc1 os`), []string{"-node=pc1", "os"}},
	} {
		terms := c.script.Calls[0].AppendTerms(nil)
		for _, term := range c.want {
			if !slices.Contains(terms, term) {
				t.Errorf("%s: %q lacks %q", c.script.Text, terms, term)
			}
		}
	}
}

func TestAFaultInTheSyntaxHidesNothing(t *testing.T) {
	deep := strings.Repeat("(", 2*maxDepth) + " whoami " + strings.Repeat(")", 2*maxDepth)
	var flood strings.Builder
	for i := range maxCalls + 1 {
		fmt.Fprintf(&flood, "a%x;", i)
	}
	for name, s := range map[string]Script{
		"open quote":       ParseShell("whoami; echo 'a"),
		"stray keyword":    ParseShell("done; whoami"),
		"stray bracket":    parsePowerShell("} ; whoami"),
		"open string":      parsePowerShell("'a; whoami"),
		"deep PowerShell":  parsePowerShell(deep),
		"deep shell":       ParseShell(strings.ReplaceAll(deep, "(", "( ")),
		"a flood of calls": ParseShell(flood.String() + "whoami"),
	} {
		if !s.Unparsed || !strings.Contains(s.Text, "whoami") {
			t.Errorf("%s: unparsed %t, text %.80q", name, s.Unparsed, s.Text)
		}
	}
}

func TestAScriptMeansTheSameWhereverItIsSplit(t *testing.T) {
	const script = "<# whoami #>\nfunction A {\n  # whoami\n  Write-Host 'whoami'\n}\n$a = @'\nwhoami\n'@\nhostname\n"
	for at := 1; at < strings.Index(script, "hostname"); at++ {
		first := ParsePowerShell(script[:at], true)
		second := ParsePowerShell(Remainder(script[:at])+script[at:], false)
		both := first.Text + first.LoadedText + second.Text + second.LoadedText
		if strings.Contains(both, "whoami") || !strings.Contains(second.Text, "hostname") {
			t.Errorf("split after %q: %q and %q", script[:at], first.Text, second.Text)
		}
	}
}

func TestMentionsOfRandomCommandsStayMentions(t *testing.T) {
	random := rand.New(rand.NewPCG(63, 1))
	pieces := strings.Fields(`whoami ; | && $( ) { } " # > a.sh iex -c ` + "`")
	for range 2000 {
		command := "whoami"
		for range random.IntN(8) {
			command += " " + pieces[random.IntN(len(pieces))]
		}
		for _, s := range []Script{
			ParseShell("echo '" + command + "'"), ParseShell("date # " + command),
			parsePowerShell("Write-Host '" + command + "'"), parsePowerShell("date # " + command),
		} {
			if strings.Contains(s.Text+s.LoadedText, "whoami") {
				t.Fatalf("%s: %q", command, s.Text)
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range scriptTests {
		f.Add(c.text)
	}
	for _, c := range formTests {
		for _, text := range slices.Concat(c.runs, c.mentions) {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range []Script{
			ParseShell(text), ParseLinuxLine("", text), ParseLinuxProcess("/bin/sh", strings.Split(text, "\x00")),
			parseCmd(text), ParseWindowsLine(text), ParseWindowsProcess("powershell", "", text),
			parsePowerShell(text), ParsePowerShell(Remainder(text)+text, true), ParseText(text),
		} {
			if len(s.Calls) > maxCalls || len(s.Text) > 4*MaxBytes {
				t.Errorf("%d calls and %d bytes", len(s.Calls), len(s.Text))
			}
			s.ResolvePaths("/a")
			for i := range s.Calls {
				s.Calls[i].AppendTerms(nil)
			}
		}
	})
}
