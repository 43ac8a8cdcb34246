package victorialogs_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// earlierRow encodes a row as earlier releases did: without a list of words, and with a shorter stream tag or none.
func earlierRow(b []byte, part string, at time.Time, fields ...string) []byte {
	texts := func(b []byte, pairs []string) []byte {
		b = binary.AppendUvarint(b, uint64(len(pairs)/2))
		for _, s := range pairs {
			b = append(binary.AppendUvarint(b, uint64(len(s))), s...)
		}
		return b
	}
	tags := []string{"event.dataset", "syslog", "fengsui.node", node}
	if part != "" {
		tags = append([]string{"_stream_part", part}, tags...)
	}
	stream := texts(nil, tags)
	b = append(binary.AppendUvarint(append(b, make([]byte, 8)...), uint64(len(stream))), stream...)
	return texts(binary.BigEndian.AppendUint64(b, uint64(at.UnixNano())), append(tags, fields...))
}

func answer(t *testing.T, s *victorialogs.Store, q victorialogs.Query) (rows []string) {
	t.Helper()
	err := s.Query(t.Context(), event.ClassLog, q, func(r victorialogs.Row) error {
		slices.SortFunc(r, func(a, b victorialogs.Value) int { return strings.Compare(a.Name, b.Name) })
		rows = append(rows, fmt.Sprint(r))
		return nil
	})
	if err != nil {
		t.Fatalf("%s: %v", q.Query, err)
	}
	slices.Sort(rows)
	return rows
}

// phrases makes text of a few words, in every kind of spelling and neighbourhood.
type phrases struct{ *rand.Rand }

func (r phrases) pick(from ...string) string { return from[r.IntN(len(from))] }

func (r phrases) word() string {
	w := r.pick("admin", "task", "ssh2", "2fa", "_x_y", "a", "mimikatz", "404", "café", "ошибка", "失败", "sudo")
	switch r.IntN(5) {
	case 0:
		return strings.ToUpper(w)
	case 1:
		letters := []rune(w)
		i := r.IntN(len(letters))
		return string(letters[:i]) + strings.ToUpper(string(letters[i])) + string(letters[i+1:])
	case 2:
		if r.IntN(4) == 0 {
			return strings.NewReplacer("k", "\u212a", "s", "\u017f").Replace(w)
		}
	}
	return w
}

func (r phrases) text(words int) string {
	s := r.word()
	for range words - 1 {
		s += r.pick(" ", " ", " ", "", "-", "，", "用户", "\ufffd", "\n") + r.word()
	}
	return s
}

// mixedStore holds random rows: inserted, copied, and of two earlier releases.
func mixedStore(t *testing.T, r phrases) *victorialogs.Store {
	s, at := searchStore(t, t.TempDir(), 0), began()
	var batch event.Batch
	var copied []victorialogs.Row
	var earlier []byte
	var e event.Event
	for i := range 600 {
		line, own, id := r.text(1+r.IntN(5)), r.word(), strconv.Itoa(i)
		if i%50 == 0 { // more words than a row lists
			for j := range 200 {
				line = "xY" + strconv.Itoa(j) + " " + line
			}
		}
		switch i % 6 {
		case 1, 3:
			earlier = earlierRow(earlier, r.pick("", "------------"), at, "_msg", line, "own", own, "id", id)
		case 5:
			copied = append(copied, victorialogs.Row{
				{Name: "_time", Text: at.Format(time.RFC3339Nano)},
				{Name: "event.dataset", Text: "syslog"},
				{Name: "fengsui.node", Text: node},
				{Name: "_msg", Text: line},
				{Name: "id", Text: id},
			})
		default:
			e.Reset("syslog", at)
			e.Str(event.Message, line)
			if e.Strs(event.Tags, []string{r.word()}); i%4 == 0 {
				e.Str(e.Name("own"), own)
			}
			batch.Add(&e)
		}
	}
	batch.Number(1)
	ctx := t.Context()
	for _, err := range []error{
		s.Insert(ctx, event.ClassLog, &batch),
		s.Copy(ctx, event.ClassLog, copied),
		s.RawRequest(ctx, event.ClassLog, "/internal/insert", nil, earlier),
		s.Flush(ctx, event.ClassLog),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if n, err := s.Count(ctx, event.ClassLog, victorialogs.Query{Query: "*"}); n != 600 {
		t.Fatalf("%d rows: %v", n, err)
	}
	return s
}

func TestIndexedWordsFindExactlyWhatTheScanFinds(t *testing.T) {
	r := phrases{rand.New(rand.NewPCG(9, 10))}
	s := mixedStore(t, r)
	term := func() string {
		text := strconv.Quote(r.text(1 + r.IntN(4)/3*(1+r.IntN(2))))
		return r.pick(text, text, text, text, text, text+"*", "!"+text, "!(!"+text+")", "message:"+text, "="+text,
			`~"[^ -~]"`, `!" "`)
	}
	indexed := 0
	for range 400 {
		typed := term() + r.pick("", "", " "+term(), " or "+term()) + r.pick("", "", "", " | stats by (own) count()")
		fast, scan := searchQuery(t, typed), scanQuery(t, typed)
		if !fast.Indexed {
			continue
		}
		if r.IntN(4) == 0 {
			fast.HiddenFields, scan.HiddenFields = []string{"tags", "own"}, []string{"tags", "own"}
		}
		got, want := answer(t, s, fast), answer(t, s, scan)
		if !slices.Equal(got, want) {
			t.Fatalf("%s finds %d rows, the scan %d, as %s", typed, len(got), len(want), fast.Query)
		}
		if len(want) > 0 {
			indexed++
		}
	}
	if indexed < 100 {
		t.Errorf("only %d queries used the index and found something", indexed)
	}
}

func TestTheListOfWordsNeverShows(t *testing.T) {
	s := mixedStore(t, phrases{rand.New(rand.NewPCG(11, 12))})
	const listed = `~"\\p{Tangut}"`
	if len(answer(t, s, victorialogs.Query{Query: "*:" + listed, Indexed: true})) == 0 {
		t.Fatal("no row lists its words")
	}
	for _, typed := range []string{
		"*", "admin", "admin;", "admin # remark", "admin | limit 600",
		"admin | field_names", "admin | pack_json", "admin | facets", "admin | block_stats", "admin | union (*)",
	} {
		rows := answer(t, s, searchQuery(t, typed))
		if len(rows) == 0 || strings.Contains(strings.Join(rows, ""), logsql.WordsField) {
			t.Errorf("%s: %d rows, or they show the list", typed, len(rows))
		}
	}
	for _, filter := range []string{
		listed,
		"*:" + listed,
		"_s*:*",
		"_stream_words:*",
		`"\x5fstream_words":*`,
		"\U00017000",
		"_time:[2020-01-01,2040-01-01) own:in(_s*:x | fields own)",
		"_msg:in(" + listed + " | fields _msg)",
	} {
		if q := searchQuery(t, "admin "+filter); q.Indexed {
			t.Errorf("%s can read the list: %s", filter, q.Query)
		}
	}
}

func TestAWordIsFoundWithoutReadingOtherRows(t *testing.T) {
	s := searchStore(t, t.TempDir(), 70) // before the first rare line
	read := func(q victorialogs.Query) (values string) {
		q.Query += "\n| query_stats"
		if err := s.Query(t.Context(), event.ClassLog, q, func(r victorialogs.Row) error {
			values = r.Get("ValuesRead")
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		return values
	}
	if fast, scan := read(searchQuery(t, "mimikatz")), read(scanQuery(t, "mimikatz")); fast != "0" || scan == "0" {
		t.Errorf("%s values were read, %s by the scan", fast, scan)
	}
}

func TestEveryHiddenFieldIsHidden(t *testing.T) {
	s := searchStore(t, t.TempDir(), 8)
	rows := strings.Join(answer(t, s, victorialogs.Query{
		Query:        "*",
		HiddenFields: []string{"source.port", "source.ip", "host.*"},
	}), "")
	if !strings.Contains(rows, "_msg") || strings.Contains(rows, "source.") || strings.Contains(rows, "host.name") {
		t.Error(rows)
	}
}
