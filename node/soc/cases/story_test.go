package cases

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

// TestStories plays each file of testdata/stories with a county and its city, on a moved clock (see stage.play). At its
// end the export of each case must be judged as the city shows it, and ten random orders of its events must give the
// same.
func TestStories(t *testing.T) {
	for _, file := range must(os.ReadDir("testdata/stories")) {
		t.Run(file.Name(), func(t *testing.T) {
			inTree(t, func(t *testing.T, above, home *site) {
				s := stage{t, map[string]*site{"city": above, "county": home}, map[string]string{}}
				for line := range strings.Lines(string(must(os.ReadFile(filepath.Join("testdata/stories",
					file.Name()))))) {
					if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
						s.play(line)
					}
				}
				for _, number := range s.numbers {
					above.judgesOffline(number)
				}
			})
		})
	}
}

type stage struct {
	t       *testing.T
	sites   map[string]*site
	numbers map[string]string // by what the story calls a case
}

func (s stage) play(line string) {
	head, rest, _ := strings.Cut(line, ": ")
	words := append(strings.Fields(head), "", "")
	at, verb, name := s.sites[words[0]], words[1], words[2]
	switch number := s.numbers[name]; {
	case head == "wait":
		pass(must(time.ParseDuration(rest)))
	case head == "cut":
		s.sites["county"].line.Cut()
	case head == "mend":
		s.sites["county"].mend()
	case verb == "opens":
		s.numbers[name] = at.open(decoded[OpenRequest](rest))
	case verb == "enters":
		at.enter(officer, number, decoded[Entry](rest))
	case verb == "finishes":
		at.finish(number, rest)
	case verb == "counts":
		is(s.t, rest, len(at.list(officer, Filter{})), "live,", len(at.list(officer, Filter{Drill: true})), "drill")
	case verb == "shows":
		shown := statements(at.view(number))
		for want := range strings.SplitSeq(rest, "; ") {
			if !oneOf(want, shown...) {
				s.t.Errorf("%s: not %q, but %s", head, want, strings.Join(shown, "; "))
			}
		}
	default:
		s.t.Fatalf("%q is no line of a story", line)
	}
}

func decoded[T any](text string) (v T) {
	return *must(&v, json.Unmarshal([]byte(text), &v))
}

func statements(v View) []string {
	list := []string{"level " + v.Level.Key, "colour " + v.Colour.EN, fmt.Sprint(len(v.Reports), " papers")}
	for _, k := range v.Clocks {
		list = append(list, k.ID+" "+k.State+map[bool]string{true: ", unproven"}[k.Unproven])
	}
	for _, r := range v.Reports {
		for _, receipt := range r.Receipts {
			list = append(list, "receipt of "+receipt.Site.String())
		}
	}
	for _, r := range v.Receivers {
		list = append(list,
			r.Site.String()+r.Unit.ID+map[bool]string{true: " unconfirmed", false: " confirmed"}[r.Confirmed.IsZero()])
	}
	for _, task := range v.Tasks {
		list = append(list, task.Description.EN+map[bool]string{true: " open", false: " done"}[task.Done.IsZero()])
	}
	return list
}

func (s *site) judgesOffline(number string) {
	want := s.view(number).Clocks
	for i := range want {
		want[i].Offer, want[i].Extend, want[i].Receipts = nil, nil, nil
	}
	x := decoded[Export](string(must(json.Marshal(must(s.Export(s.t.Context(), officer, number))))))
	_, clocks, err := x.Evaluate()
	is(s.t, string(must(json.Marshal(want))), string(must(json.Marshal(must(clocks, err)))))

	c := must(s.load(s.t.Context(), officer, number))
	for round := range uint64(10) {
		rand.New(rand.NewPCG(round, 0)).Shuffle(len(c.allEvents), reflect.Swapper(c.allEvents))
		again := must(s.replayCase(s.t.Context(), number, c.allEvents))
		is(s.t, string(must(json.Marshal(c.row(c.allDeadlines())))),
			string(must(json.Marshal(again.row(again.allDeadlines())))))
	}
}
