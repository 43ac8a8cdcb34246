package driver

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/ssh"

	"fengsui/node/feature/response/driver/testdata/shellmodel"
)

// serveModel starts a model, and returns a device that drives it with a built-in profile.
func serveModel(t *testing.T, m *shellmodel.Model, profile string) *Device {
	t.Helper()
	access := Access{User: "fengsui", Secret: shellmodel.Password}
	access.Address, access.Fingerprint = m.Serve(t)
	return &Device{Profile: must(Read([]byte(BuiltinProfiles()[profile]))), Access: access}
}

func openSession(t *testing.T, d *Device) *Session {
	t.Helper()
	s, err := d.Open(t.Context(), func(Exchange) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close(t.Context()) })
	return s
}

func blockJob(address string) Job {
	return Job{Act: "block", Target: netip.MustParseAddr(address), Until: time.Now().Add(time.Hour)}
}

// wantBlocked checks both the device's real state and what the session reads from it.
func wantBlocked(t *testing.T, m *shellmodel.Model, s *Session, j Job, want bool) {
	t.Helper()
	inForce, err := s.IsInForce(t.Context(), j)
	if err != nil || inForce != want || m.Blocks(j.Target) != want {
		t.Fatalf("%s: read %v (%v), the device has %v, want %v", j.Target, inForce, err, m.Blocks(j.Target), want)
	}
}

func blockAndLift(t *testing.T, m *shellmodel.Model, s *Session, j Job) {
	t.Helper()
	wantBlocked(t, m, s, j, false)
	if err := s.Do(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	wantBlocked(t, m, s, j, true)
	if err := s.Undo(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	wantBlocked(t, m, s, j, false)
}

// refuseCommands makes a model print response for the commands that match pattern.
func refuseCommands(pattern, response string) func(*shellmodel.Session, string) bool {
	return func(s *shellmodel.Session, command string) bool {
		_, matches := shellmodel.MatchCommand(pattern, command)
		if matches {
			s.Print(response + "\n")
		}
		return matches
	}
}

func TestShellProfilesBlockListAndLift(t *testing.T) {
	t.Parallel()
	neighbours := []string{"103.0.113.9", "203.0.113.90", "203.0.113.19", "2001:db8::9:1", "2001:db8::90"}
	for name, dialect := range shellmodel.Dialects() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// The account may not turn paging off.
			m := &shellmodel.Model{Dialect: dialect, Intercept: refuseCommands(dialect.NoPaging, dialect.UnknownCommand)}
			d := serveModel(t, m, name)
			for _, address := range neighbours {
				m.Entries[address] = true
			}
			s := openSession(t, d)
			blockAndLift(t, m, s, blockJob("203.0.113.9"))
			for _, address := range []string{"2001:db8::9", "2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff"} {
				if d.Profile.Acts["block"].IPv4Only {
					_, err := s.Find(t.Context(), blockJob(address))
					wantError(t, err, "only IPv4")
					continue
				}
				blockAndLift(t, m, s, blockJob(address))
			}
			for _, address := range neighbours {
				if !m.Blocks(netip.MustParseAddr(address)) {
					t.Errorf("the entry of %s is gone", address)
				}
			}
		})
	}
}

func TestARefusedCommandNeverCountsAsBlocked(t *testing.T) {
	t.Parallel()
	refusals := map[string][]string{
		"huawei-switch": {shellmodel.VRPError, "Error: You do not have permission to run the command.", "错误：路由数量已达上限。"},
		"huawei-ce":     {"Error: The system is busy, 203.0.113.9/32 Static NULL0 was not added."},
		"huawei-usg":    {"Error: The device is in HRP standby state, so this command can not be executed."},
		"h3c-switch":    {shellmodel.ComwareError, "Permission denied."},
		"h3c-secpath":   {" % Too many parameters found at '^' position."},
		"ruijie":        {"% User doesn't have sufficient privilege to execute this command."},
		"hillstone":     {"         ^-----incomplete command", "Error: 203.0.113.9 is in the allowlist"},
		"fortigate":     {"Command fail. Return code -37"},
	}
	j := blockJob("203.0.113.9")
	for name, dialect := range shellmodel.Dialects() {
		// The last refusal is a silent one, which only the check can notice.
		for _, refusal := range append(refusals[name], "") {
			m := &shellmodel.Model{Dialect: dialect, Intercept: refuseCommands(dialect.Add, refusal)}
			s := openSession(t, serveModel(t, m, name))
			err := s.Do(t.Context(), j)
			if refusal != "" {
				wantError(t, err, "refused: "+strings.TrimSpace(refusal[strings.LastIndex(refusal, "\n")+1:]))
			}
			if err := s.Undo(t.Context(), j); err != nil {
				t.Errorf("%s: cleaning up after %q: %v", name, refusal, err)
			}
			wantBlocked(t, m, s, j, false)
		}
	}
}

func TestARefusedRemovalNeverCountsAsLifted(t *testing.T) {
	t.Parallel()
	j := blockJob("203.0.113.9")
	for name, dialect := range shellmodel.Dialects() {
		m := &shellmodel.Model{Dialect: dialect, Intercept: refuseCommands(dialect.Remove, dialect.UnknownCommand)}
		s := openSession(t, serveModel(t, m, name))
		if err := errors.Join(s.Do(t.Context(), j), s.Undo(t.Context(), j)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		wantBlocked(t, m, s, j, true)
	}
}

func TestARefusedCheckIsNoAnswer(t *testing.T) {
	t.Parallel()
	for name, dialect := range shellmodel.Dialects() {
		refusal := "本命令未获授权" // in words that no profile knows
		if name == "huawei-usg" || name == "hillstone" {
			refusal = dialect.UnknownCommand // the form of their empty lists is not known
		}
		m := &shellmodel.Model{Dialect: dialect, Intercept: refuseCommands(dialect.Show, refusal)}
		_, err := openSession(t, serveModel(t, m, name)).IsInForce(t.Context(), blockJob("203.0.113.9"))
		if !errors.Is(err, ErrRefused) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestEntriesThatBlockSomethingElseDoNotCount(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]string{
		"huawei-switch": "%s/32  Static  60   0          RD   10.0.0.2        Vlanif10",
		"ruijie":        "S     %s/32 [1/0] via 10.0.0.2\nS     198.51.100.0/24 is directly connected, Null 0",
		"huawei-usg":    " %s /80 (src) /tcp/     Manual     2026/03/02 07:19:10    Permanent 0",
		"h3c-secpath":   "%s     finance        --                   Manual  Never    0",
	} {
		m := &shellmodel.Model{Dialect: shellmodel.Dialects()[name], Entries: map[string]bool{"203.0.113.9": true}}
		m.Row = row
		inForce, err := openSession(t, serveModel(t, m, name)).IsInForce(t.Context(), blockJob("203.0.113.9"))
		if inForce || err != nil {
			t.Errorf("%s: %v, %v", name, inForce, err)
		}
	}
}

func TestAChangeThatIsNotCommittedIsDiscarded(t *testing.T) {
	t.Parallel()
	j := blockJob("203.0.113.9")
	for profile, want := range map[string]string{
		"huawei-ce":     "locked by another user",
		"huawei-switch": "Uncommitted configurations found", // the wrong profile for this device
	} {
		m := &shellmodel.Model{
			Dialect:   shellmodel.Dialects()["huawei-ce"],
			Intercept: refuseCommands("commit", "Error: The configuration is locked by another user."),
		}
		s := openSession(t, serveModel(t, m, profile))
		wantError(t, s.Do(t.Context(), j), want)
		if err := s.Undo(t.Context(), j); err != nil {
			t.Error(err)
		}
		wantBlocked(t, m, s, j, false)
	}
}

func TestQuestionsAreDeclinedUnlessTheProfileAnswersThem(t *testing.T) {
	t.Parallel()
	m := &shellmodel.Model{Dialect: shellmodel.Dialects()["h3c-switch"]}
	m.Intercept = func(s *shellmodel.Session, command string) bool {
		if _, adds := shellmodel.MatchCommand(s.Add, command); !adds {
			return false
		}
		answer, _ := s.Ask("此操作可能中断业务，是否继续？[Y/N]:")
		return answer != "Y"
	}
	d := serveModel(t, m, "h3c-switch")
	j := blockJob("203.0.113.9")
	s := openSession(t, d)
	wantError(t, s.Do(t.Context(), j), "此操作可能中断业务")
	wantBlocked(t, m, s, j, false)

	own := strings.Replace(BuiltinProfiles()["h3c-switch"], "answers:", "answers:\n  - {question: 是否继续, keys: \"Y\\n\"}", 1)
	d.Profile = must(Read([]byte(own)))
	blockAndLift(t, m, openSession(t, d), j)
}

func TestDialoguesAtLogin(t *testing.T) {
	t.Parallel()
	wantAnswer := func(question, want string) func(*shellmodel.Session) bool {
		return func(s *shellmodel.Session) bool {
			answer, _ := s.Ask(question)
			return strings.EqualFold(answer, want)
		}
	}
	for name, login := range map[string]func(*shellmodel.Session) bool{
		"huawei-switch": wantAnswer("The password needs to be changed. Change now? [Y/N]: ", "N"),
		"huawei-usg": func(s *shellmodel.Session) bool {
			for _, part := range []string{"[注意]", "\n<仅限授权人员>", "\n"} {
				s.Print(part)
			}
			return wantAnswer("Change now? [Y/N]:", "N")(s)
		},
		"huawei-ce":  wantAnswer("Please choose 'YES' or 'NO' [Y/N]:", "N"),
		"h3c-switch": wantAnswer("Press Y or ENTER to continue, N to exit.", ""),
		"fortigate": func(s *shellmodel.Session) bool {
			s.Print("(Press 'a' to accept):")
			key, _ := s.Keyboard.ReadByte()
			s.Print("\n")
			return key == 'a'
		},
	} {
		m := &shellmodel.Model{Dialect: shellmodel.Dialects()[name], Login: login}
		blockAndLift(t, m, openSession(t, serveModel(t, m, name)), blockJob("203.0.113.9"))
	}
	for question, want := range map[string]string{
		"Please enter old password: ":                           "change the password",
		"请输入新密码：":                                               "change the password",
		"The password needs to be changed. Change now? [Y/N]: ": "needs to be changed", // and it hangs up after a no
	} {
		m := &shellmodel.Model{Dialect: shellmodel.Dialects()["huawei-usg"], Login: wantAnswer(question, "Y")}
		_, err := serveModel(t, m, "huawei-usg").Open(t.Context(), func(Exchange) {})
		wantError(t, err, want)
	}
}

func TestAnOldSwitchNeedsLegacyAlgorithms(t *testing.T) {
	t.Parallel()
	m := &shellmodel.Model{Dialect: shellmodel.Dialects()["huawei-switch"], Algorithms: ssh.Config{
		KeyExchanges: []string{ssh.InsecureKeyExchangeDH1SHA1},
		Ciphers:      []string{ssh.InsecureCipherAES128CBC},
	}}
	d := serveModel(t, m, "huawei-switch")
	_, err := d.Open(t.Context(), func(Exchange) {})
	wantError(t, err, "--legacy-algorithms")
	d.LegacyAlgorithms = true
	blockAndLift(t, m, openSession(t, d), blockJob("203.0.113.9"))

	d.Profile = must(Read([]byte(appliance)))
	wantError(t, d.Check(), "only to a device that is reached by SSH")
}

func TestMistakesInAnswersAndExpectAreFound(t *testing.T) {
	for _, c := range [][3]string{
		{"Press Y", "Press (Y", "answers: "},
		{`keys: "\n"`, `keys: ""`, "requires keys"},
		{"question: '", "question: '|", "empty line"},
		{"expect: '", "expect: '(", "expect: "},
	} {
		_, err := Read([]byte(strings.Replace(BuiltinProfiles()["h3c-switch"], c[0], c[1], 1)))
		wantError(t, err, c[2])
	}
}

func TestABannerThatLooksLikeAPromptDoesNotShiftResponses(t *testing.T) {
	var parts []io.Reader
	for _, part := range []string{"[Notice]", "\r\nstaff only\r\n<sw>", "first\r\none\r\n<sw>", "second\r\ntwo\r\n<sw>"} {
		parts = append(parts, strings.NewReader(part))
	}
	profile := must(Read([]byte(BuiltinProfiles()["huawei-switch"])))
	term := &terminal{profile: profile, keyboard: io.Discard, screen: io.MultiReader(parts...)}
	must(term.readUntilPrompt(0))
	must(term.runCommand("first"))
	if got := strings.TrimSpace(must(term.runCommand("second"))); got != "two" {
		t.Errorf("the response is %q", got)
	}
}

// A response reads the same, wherever the network splits it.
func TestResponsesSurviveAnySplit(t *testing.T) {
	const erase = "\x1b[42D      \x1b[42D"
	// The last byte of the second GBK character is that of "]".
	pages := []string{"display x\r\n[\xd6\xd0\x81]\r\n  ---- More ----", erase + "row 1\r\n  ---- More ----", erase + "<\xd6\xd0>"}
	profile := must(Read([]byte(BuiltinProfiles()["huawei-switch"])))
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var parts []io.Reader
		for _, page := range pages {
			for page != "" {
				n := 1 + random.IntN(len(page))
				parts = append(parts, strings.NewReader(page[:n]))
				page = page[n:]
			}
		}
		var typed strings.Builder
		term := &terminal{profile: profile, keyboard: &typed, screen: io.MultiReader(parts...)}
		got, err := term.runCommand("display x")
		if err != nil || removeSpaces(got) != "[中乚row1" || typed.String() != "display x\n  " {
			t.Fatalf("read %q after typing %q: %v", got, typed.String(), err)
		}
	}
}

func FuzzTerminal(f *testing.F) {
	f.Add([]byte("x\r\n---- More ----\x1b[16Drow\r\nContinue? [Y/N]:n\r\n<\xd6\xd0>"))
	f.Add(bytes.Repeat([]byte("\n[Y/N]:"), 2*maxQuestions))
	profile := must(Read([]byte(BuiltinProfiles()["h3c-switch"])))
	f.Fuzz(func(t *testing.T, screen []byte) {
		var typed strings.Builder
		term := &terminal{profile: profile, keyboard: &typed, screen: iotest.HalfReader(bytes.NewReader(screen))}
		response, _ := term.runCommand("x")
		if !utf8.ValidString(response) || strings.Trim(typed.String(), "xn \n") != "" {
			t.Errorf("read %q after typing %q", response, typed.String())
		}
	})
}
