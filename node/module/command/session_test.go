package command

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/node/infra/terminal"
)

// execute runs do as the command of that name, after declare and the reading of line.
func execute(
	ctx context.Context, e Env, name, line string, declare func(*Flags), do func(*Flags) error,
) (stdout, stderr string, err error) {
	var out, errs bytes.Buffer
	e.Stdout, e.Stderr = &out, &errs
	e = e.Begin(ctx, name)
	f := NewFlags(e)
	if declare != nil {
		declare(f)
	}
	if err = f.ParseArgs(strings.Fields(line), 0, -1, ""); err == nil && do != nil {
		err = do(f)
	}
	err = e.End(err)
	return out.String(), errs.String(), err
}

func printing(text string) func(*Flags) error {
	return func(f *Flags) error {
		_, err := io.WriteString(f.Env.Stdout, text)
		return err
	}
}

func TestEveryListHasOneShape(t *testing.T) {
	const a, b = `{"id":1}`, `{"id":2}`
	for _, c := range []struct {
		name, member string
		printed      [3]string // for no, one and two rows
	}{
		{"x list", "", [3]string{"", a + "\n", a + "\n" + b + "\n"}},
		{"x sources", "", [3]string{"null\n", "[" + a + "]\n", "[\n " + a + ",\n " + b + "\n]\n"}},
		{
			"x shared",
			"rows",
			[3]string{
				`{"total":0}` + "\n",
				`{"rows":[` + a + "]}\n",
				`{"rows":[` + a + "]}\n" + `{"rows":[` + b + "]}\n",
			},
		},
	} {
		for line, want := range map[string][3]string{
			"-o json":         {"[]\n", "[\n" + a + "\n]\n", "[\n" + a + ",\n" + b + "\n]\n"},
			"--output=jsonl":  {"", a + "\n", a + "\n" + b + "\n"},
			"-o csv --json":   {"", "id\n1\n", "id\n1\n2\n"},
			"--json -lang zh": c.printed,
		} {
			for n, text := range c.printed {
				got, _, err := execute(t.Context(), Env{}, c.name, line, func(f *Flags) {
					if c.member != "" {
						f.Rows(c.member)
					}
				}, printing(text))
				if err != nil || got != want[n] {
					t.Errorf("%s %s, %d rows: %q, want %q: %v", c.name, line, n, got, want[n], err)
				}
			}
		}
	}
}

func TestOutputThatIsNoList(t *testing.T) {
	watch := func(f *Flags) {
		if !f.Env.session.shape.stream {
			f.Bool("watch", false, "")
			f.Stream("watch")
		}
	}
	for _, c := range []struct{ name, line, printed, want string }{
		{"x show", "-o json", `{"a":[1]}` + "\n", `{"a":[1]}` + "\n"},
		{
			"x show",
			"-o csv",
			`{"a":{"b":-1,"c":"=1+1"},"d":["x","y"],"e":[{"f":1}],"g":null,"h":["x;y"]}` + "\n",
			"a.b,a.c,d,e,g,h\n-1,'=1+1,x;y,\"[{\"\"f\"\":1}]\",,\"[\"\"x;y\"\"]\"\n",
		},
		{"x export", "-o json", "name,{\n{}\n", "name,{\n{}\n"},
		{"x export", "-o csv", "{unfinished", "{unfinished"},
		{"x remove", "-o json", "", ""},
		{"x tail", "-o json", "{}\n{}\n", "{}\n{}\n"},
		{"x show", "-o json --watch", "{}\n{}\n", "{}\n{}\n"},
		{"x show", "-o json --watch=false", "{}\n{}\n", "[\n{},\n{}\n]\n"},
	} {
		if got, _, err := execute(t.Context(), Env{}, c.name, c.line, watch,
			printing(c.printed)); err != nil || got != c.want {
			t.Errorf("%s %s: %q, want %q: %v", c.name, c.line, got, c.want, err)
		}
	}
	for name, line := range map[string]string{"x tail": "-o csv", "x show": "-o csv --watch", "x list": "-o yaml"} {
		if _, _, err := execute(t.Context(), Env{}, name, line, watch, nil); !errors.As(err, new(*UsageError)) {
			t.Errorf("%s %s: %v", name, line, err)
		}
	}
	if got, _, err := execute(t.Context(), Env{}, "x list", "-o json", nil, func(*Flags) error {
		return io.EOF
	}); got != "" || !errors.Is(err, io.EOF) {
		t.Errorf("a failed list printed %q: %v", got, err)
	}
}

func TestRowsSurviveEveryFormat(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pieces := []string{`"`, ",", "\n", "=", "-", "@", "张", "}", "]", `\`, "a"}
	for range 300 {
		rows, printed := make([]map[string]string, 1+r.IntN(4)), new(bytes.Buffer)
		for i := range rows {
			rows[i] = map[string]string{
				"id":                       fmt.Sprint(i),
				fmt.Sprint("k", r.IntN(3)): pieces[r.IntN(len(pieces))] + pieces[r.IntN(len(pieces))],
			}
			if err := PrintJSON(printed, rows[i]); err != nil {
				t.Fatal(err)
			}
		}
		inPieces := func(f *Flags) (err error) {
			for piece := range slices.Chunk(printed.Bytes(), 1+r.IntN(20)) {
				err = errors.Join(err, printing(string(piece))(f))
			}
			return err
		}
		var back []map[string]string
		text, _, err := execute(t.Context(), Env{}, "x list", "-o json", nil, inPieces)
		if err = errors.Join(err,
			json.Unmarshal([]byte(text), &back)); err != nil || fmt.Sprint(back) != fmt.Sprint(rows) {
			t.Fatalf("%v became %s: %v", rows, text, err)
		}
		text, _, _ = execute(t.Context(), Env{}, "x list", "-o csv", nil, inPieces)
		lines, err := csv.NewReader(strings.NewReader(text)).ReadAll()
		if err != nil || len(lines) != 1+len(rows) {
			t.Fatalf("%v became %s: %v", rows, text, err)
		}
		for i, row := range rows {
			for name, value := range row {
				if cell := lines[i+1][slices.Index(lines[0], name)]; cell != usertext.EscapeFormula(value) {
					t.Fatalf("%q became %q", value, cell)
				}
			}
		}
	}
}

func FuzzOutputFormats(f *testing.F) {
	f.Add(`{"rows":[{"a":{"b":["c"]}},1]}` + "\nnull\n[[]] text")
	f.Fuzz(func(t *testing.T, printed string) {
		for _, format := range Formats {
			got, _, err := execute(t.Context(), Env{}, "x list", "-o "+format, nil, printing(printed))
			if err == nil && format == FormatJSON && json.Valid([]byte(printed)) && !json.Valid([]byte(got)) {
				t.Fatalf("%q became %q", printed, got)
			}
		}
	})
}

func TestLanguageIsChosen(t *testing.T) {
	for _, c := range []struct {
		line, environ string
		terminal      bool
		want          string
	}{
		{"", "LANG=zh_CN.UTF-8", false, "en"},
		{"", "LANG=zh_CN.UTF-8", true, "zh"},
		{"", "LANG=zh_CN.UTF-8 LC_ALL=C", true, "en"},
		{"", "LANG=en_US LC_MESSAGES=zh_CN", true, "zh"},
		{"", "FENGSUI_LANG=zh", false, "zh"},
		{"", "FENGSUI_LANG=en LANG=zh_CN", true, "en"},
		{"--lang en", "FENGSUI_LANG=zh", true, "en"},
		{"word -lang=zh", "", false, "zh"},
		{"-- --lang zh", "", false, "en"},
		{"--text --lang zh", "", false, "en"},
		{"--lang zh --json", "", true, "en"},
		{"--lang zh -o csv", "", true, "en"},
		{"--lang zh --json -o table", "", false, "zh"},
	} {
		var got string
		_, _, err := execute(t.Context(), Env{Environ: strings.Fields(c.environ), Terminal: c.terminal}, "x", c.line,
			func(f *Flags) { f.String("text", "", "") }, func(f *Flags) error {
				got = f.Env.Lang()
				return nil
			})
		if err != nil || got != c.want {
			t.Errorf("%+v: %s: %v", c, got, err)
		}
	}
}

func TestTablesAreTranslatedButNotTheirData(t *testing.T) {
	got, _, err := execute(t.Context(), Env{}, "x list", "--lang zh", nil, func(f *Flags) error {
		return errors.Join(PrintAll(f, []string{"yes"}, []string{"name…", "state>"}, func(s string) []any {
			return []any{s, YesNo(true)}
		}),
			PrintPairs(f.Env.Stdout, "name", "no", "state", YesNo(false)))
	})
	if want := "名称  状态\nyes     是\n名称  no\n状态  否\n"; err != nil || got != want {
		t.Errorf("%q, want %q: %v", got, want, err)
	}
}

func TestNotesAreForATerminalOnly(t *testing.T) {
	for onTerminal, want := range map[bool]string{false: "", true: "\r\x1b[Kalerts 1/4 (25%)\r\x1b[Kno results\n"} {
		out, errs, err := execute(t.Context(), Env{Terminal: onTerminal}, "x list", "", nil, func(f *Flags) error {
			p := f.Env.Progress()
			p.Count("alerts", 1, 4)
			p.Done()
			return terminal.NewTable("name").Print(f.Env.Stdout)
		})
		if err != nil || out != "" || errs != want {
			t.Errorf("terminal %v: %q %q %v", onTerminal, out, errs, err)
		}
	}
}

func TestConfirmAsksOnlyOnATerminal(t *testing.T) {
	ask := func(f *Flags) error { return f.Confirm("%s goes.", "a\x1b[2Jb") }
	for _, c := range []struct {
		line, answer    string
		terminal, asked bool
		want            error
	}{
		{"", "n\n", false, false, nil},
		{"--yes", "n\n", true, false, nil},
		{"", " Y\n", true, true, nil},
		{"", "是\n", true, true, nil},
		{"", "\ny\n", true, true, ErrDeclined},
		{"", "", true, true, ErrDeclined},
	} {
		_, errs, err := execute(t.Context(), Env{Stdin: strings.NewReader(c.answer), Terminal: c.terminal},
			"x", c.line, nil, ask)
		if !errors.Is(err, c.want) || c.asked && errs != "a [2Jb goes.\nContinue? [y/N] " || !c.asked && errs != "" {
			t.Errorf("%+v: %q: %v", c, errs, err)
		}
	}
	silent, w := io.Pipe()
	defer func() { _ = w.Close() }()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := execute(ctx, Env{Stdin: silent, Terminal: true}, "x", "", nil,
		ask); !errors.Is(err, context.Canceled) {
		t.Errorf("Ctrl-C: %v", err)
	}
}

func TestADurationTakesDays(t *testing.T) {
	for line, want := range map[string]time.Duration{
		"--duration 30d":  720 * time.Hour,
		"--duration=1d x": 24 * time.Hour,
		"--duration 90m":  90 * time.Minute,
	} {
		var got *time.Duration
		declare := func(f *Flags) { got = f.Duration("duration", 0, "") }
		if _, _, err := execute(t.Context(), Env{}, "x add", line, declare, nil); err != nil || *got != want {
			t.Errorf("%s: %v, %v", line, *got, err)
		}
	}
}

func TestAQuestionIsInChineseThoughTheResultIsJSON(t *testing.T) {
	e := Env{Terminal: true, Stdin: strings.NewReader("y\n")}
	stdout, stderr, err := execute(t.Context(), e, "x remove", "--lang zh --json", nil, func(f *Flags) error {
		err := f.Confirm("x")
		f.Printf("no results\n")
		return err
	})
	if err != nil || strings.Contains(stderr, "Continue") || stdout != "no results\n" {
		t.Errorf("%q, %q, %v", stdout, stderr, err)
	}
}
