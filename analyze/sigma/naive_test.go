package sigma_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/internal/testenv"
)

// judge judges one rule as the specification reads, value by value.
func (c compiled) judge(x *rule.Expr, e *event.Event) bool {
	switch x.Op {
	case rule.And:
		return !slices.ContainsFunc(x.Of, func(y *rule.Expr) bool { return !c.judge(y, e) })
	case rule.Or:
		return slices.ContainsFunc(x.Of, func(y *rule.Expr) bool { return c.judge(y, e) })
	case rule.Not:
		return !c.judge(x.Of[0], e)
	}
	values := valuesOf(e, x.Test.Field)
	if x.Test.Kind == rule.Empty {
		return len(values) == 0
	}
	return slices.ContainsFunc(values, func(v string) bool { return c.test(x.Test, v, e) })
}

// valuesOf lists the values of a field that are not empty; of "" those of all that are not ours.
func valuesOf(e *event.Event, field string) []string {
	var all []string
	fields := e.Fields()
	for i := range fields {
		name := e.NameOf(&fields[i])
		v := string(e.AppendValue(nil, &fields[i]))
		if v != "" && (name == field || field == "" && !strings.HasPrefix(name, "fengsui.")) {
			all = append(all, v)
		}
	}
	return all
}

// compiled remembers regular expressions: the naive way is slow enough.
type compiled map[string]*regexp.Regexp

func (c compiled) match(text, v string) bool {
	re := c[text]
	if re == nil {
		re = regexp.MustCompile(text)
		c[text] = re
	}
	return re.MatchString(v)
}

func (c compiled) test(t *rule.Test, v string, e *event.Event) bool {
	switch t.Kind {
	case rule.Exists:
		return true
	case rule.Like:
		text := "(?s)^"
		if !t.Cased {
			text = "(?is)^"
		}
		for i, piece := range t.Pattern {
			if i > 0 {
				text += ".*"
			}
			for i, p := range strings.Split(piece, string([]byte{rule.AnyOne})) {
				if i > 0 {
					text += "."
				}
				text += regexp.QuoteMeta(p)
			}
		}
		return c.match(text+"$", v)
	case rule.Regex:
		return c.match(t.Regex.Text, v)
	case rule.Network:
		a, err := netip.ParseAddr(v)
		return err == nil && t.Network.Contains(a)
	case rule.Number:
		n, err := strconv.ParseFloat(v, 64)
		return err == nil && t.Order.Holds(n, t.Value.Near)
	case rule.Other:
		return slices.ContainsFunc(valuesOf(e, t.With), func(w string) bool {
			a, b := strings.ToLower(v), strings.ToLower(w)
			if t.Cased {
				a, b = v, w
			}
			switch {
			case t.Before && t.After:
				return strings.Contains(a, b)
			case t.Before:
				return strings.HasSuffix(a, b)
			case t.After:
				return strings.HasPrefix(a, b)
			}
			return a == b
		})
	}
	panic(fmt.Sprintf("no naive reading of kind %d", t.Kind))
}

// words are few, so that random rules and events meet.
var words = []string{
	"cmd", ".exe", `C:\`, "Windows", "-enc", " /c ", "é", "É", "中文",
	"日志", "a", "B", "x86", "%", "{1}", "10.1.2.3", "7", "42", "powershell",
}

func text(r *rand.Rand, pieces []string) string {
	var b strings.Builder
	for range 1 + r.IntN(4) {
		b.WriteString(pieces[r.IntN(len(pieces))])
	}
	return b.String()
}

var expressions = []string{
	"c.d", "(a|b)+", "^7", "exe$", "win[a-z]*s", `\d{2}`, "[^a-z]",
	"(powershell|Windows).*(cmd|42)", "-enc|10.1|中文", "(powershell)?7", "(x86|.)42", "(-enc|Windows){2}",
}

var keys = []string{"a", "b", "c", "process.name"}

func randomRule(r *rand.Rand, id int) string {
	mods := []string{
		"", "|contains", "|startswith", "|endswith", "|contains|all", "|cased",
		"|contains|cased", "|re", "|re|i", "|windash|contains", "|neq", "|gt", "|lte",
		"|exists", "|fieldref", "|fieldref|contains", "|cidr", "|base64offset|contains",
	}
	value := func(mod string) string {
		wild := append([]string{"*", "?", `\*`, `\\`}, words...)
		switch {
		case strings.Contains(mod, "re"):
			if strings.HasPrefix(mod, "|fieldref") {
				return keys[r.IntN(len(keys))]
			}
			return "'" + expressions[r.IntN(len(expressions))] + "'"
		case strings.Contains(mod, "gt"), strings.Contains(mod, "lt"):
			return strconv.Itoa(r.IntN(50))
		case mod == "|exists":
			return []string{"true", "false"}[r.IntN(2)]
		case mod == "|cidr":
			return []string{"10.0.0.0/8", "10.1.2.3/32", "::/0"}[r.IntN(3)]
		case strings.Contains(mod, "base64"):
			return "'" + text(r, words[:5]) + "'"
		}
		if mod == "" || mod == "|neq" {
			switch r.IntN(8) {
			case 0:
				return "null"
			case 1:
				return "''"
			case 2:
				return strconv.Itoa(r.IntN(50))
			}
		}
		return "'" + text(r, wild) + "'"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "title: t\nid: r%d\nlogsource: {product: p}\ndetection:\n", id)
	for s := range 3 {
		fmt.Fprintf(&b, "  s%d:\n", s)
		if r.IntN(6) == 0 {
			fmt.Fprintf(&b, "    - '%s'\n    - '%s'\n", text(r, words), text(r, words))
			continue
		}
		for _, k := range r.Perm(len(keys))[:1+r.IntN(2)] {
			mod := mods[r.IntN(len(mods))]
			fmt.Fprintf(&b, "    %s%s: [%s, %s]\n", keys[k], mod, value(mod), value(mod))
		}
	}
	conditions := []string{
		"s0", "s0 and s1", "s0 or s1 and not s2", "1 of s*",
		"all of them", "s0 and not 1 of s1*", "not s0", "(s0 or s1) and s2",
	}
	fmt.Fprintf(&b, "  condition: %s\n", conditions[r.IntN(len(conditions))])
	return b.String()
}

func randomEvent(r *rand.Rand, e *event.Event) {
	e.Reset("p", e.When())
	e.Class = event.ClassLog
	e.Str(event.LogsourceProduct, "p")
	for _, k := range keys {
		switch name := e.Name(k); r.IntN(7) {
		case 0:
		case 4:
			e.Uint(name, []uint64{7, 42, 71, 427}[r.IntN(4)])
		case 1:
			e.Int(name, int64(r.IntN(50)))
		case 2:
			e.Strs(name, []string{text(r, words), text(r, words)})
		case 3:
			e.Addr(name, netip.MustParseAddr([]string{"10.1.2.3", "10.9.9.9", "192.0.2.1", "2001:db8::1"}[r.IntN(4)]))
		default:
			e.Str(name, text(r, words))
		}
	}
}

// TestMatcherIsNaive holds the matcher against the plain reading of the same rules.
func TestMatcherIsNaive(t *testing.T) {
	testenv.Slow(t)
	total := 0
	plain := compiled{}
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 1))
		var files []sigma.File
		for i := range 60 {
			files = append(files, sigma.File{Name: fmt.Sprint(i), Text: []byte(randomRule(r, i))})
		}
		set, refused := sigma.Compile(files, rule.Options{})
		for _, e := range refused {
			if !strings.Contains(e.Reason, "base64offset") {
				t.Fatal(e, "\n", string(bytes.TrimSpace(files[0].Text)))
			}
		}
		j := set.NewEvaluator()
		var e event.Event
		for range 100 {
			randomEvent(r, &e)
			var got, want []string
			j.Evaluate(&e, func(r *sigma.Rule) { got = append(got, r.ID) })
			for _, r := range set.Rules() {
				if plain.judge(r.Condition, &e) {
					want = append(want, r.ID)
				}
			}
			if total += len(want); !slices.Equal(got, want) {
				for i, f := range files {
					if id := fmt.Sprintf("r%d", i); slices.Contains(got, id) != slices.Contains(want, id) {
						t.Fatalf("seed %d: matcher says %t\n%s%s", seed, slices.Contains(got, id), f.Text,
							e.AppendJSON(nil))
					}
				}
			}
		}
	}
	t.Logf("%d matches", total)
}
