package blocking

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

func TestEntriesAreReadAsPeopleTypeThem(t *testing.T) {
	for _, c := range []struct{ text, want, refused string }{
		{"203.0.113.9，198.51.100.7；2001:DB8::1", "198.51.100.7,203.0.113.9,2001:db8::1", ""},
		{"203.0.113.9 198.51.100.7\r\n203.0.113.9", "198.51.100.7,203.0.113.9", ""},
		{"198.51.100.0 255.255.255.0", "198.51.100.0/24", ""},
		{"198.51.100.0 0.0.0.255", "198.51.100.0/24", ""},
		{"198.51.100.4 - 198.51.100.7、198.51.100.5", "198.51.100.4/30", ""},
		{"::ffff:203.0.113.9,203.0.113[.]8", "203.0.113.8,203.0.113.9", ""},
		{"203.0.113.9,evil.example", "203.0.113.9", "entry 2: "},
		{"203.0.113.9 evil 203.0.113.8", "203.0.113.8,203.0.113.9", "entry 2: "},
		{"203.0.113.*,203.0.113.9", "203.0.113.9", "entry 1: "},
		{"203.0.113.9,198.51.100.9-198.51.100.1", "203.0.113.9", "entry 2: "},
		{"203.0.113.9,198.51.100.7 255.255.255.0", "203.0.113.9", "entry 2: 198.51.100.7/24 has host bits"},
	} {
		read, err := readEntries(&OrderRequest{Targets: []string{c.text}})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		targets, _ := read.listTargets(time.Time{})
		for _, t := range targets {
			got = append(got, t.target)
		}
		refused := strings.Join(read.refused, "\n")
		if strings.Join(got, " ") != c.want || !strings.HasPrefix(refused, c.refused) || (refused == "") != (c.refused == "") {
			t.Errorf("%q gives %v and refuses %q, want %s and %q", c.text, got, refused, c.want, c.refused)
		}
	}
}

func TestEachRowOfATableIsOrderedUntilItsOwnEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := newBlockingSite(t, "n1")
		give := func(rows string) (ends []string, refused string) {
			t.Helper()
			file := api.PolicyFile{Name: "ends.csv", Content: []byte("封禁IP,解封时间\n" + rows)}
			request := OrderRequest{Action: blockstate.Block, Files: []api.PolicyFile{file}, Duration: time.Hour, Reason: "test"}
			result, err := n.Give(t.Context(), blockstate.Person{Name: "duty"}, request)
			if err != nil {
				t.Fatal(err)
			}
			for _, o := range result.Orders {
				ends = append(ends, o.Target+" "+beijing.Format(o.Until, time.DateTime))
			}
			return ends, strings.Join(result.Refused, "\n")
		}
		ends, refused := give("45.33.10.1,永久\n45.33.10.2,已解封\n45.33.10.3,2001.12.31前\n45.33.10.4,02.01.2001\n45.33.10.5,\n")
		if want := []string{"45.33.10.5 2000-01-01 09:00:00", "45.33.10.3 2002-01-01 00:00:00"}; !slices.Equal(ends, want) {
			t.Errorf("got the orders %q, want %q", ends, want)
		}
		if !strings.Contains(refused, `"45.33.10.1" is not blocked`) || !strings.Contains(refused, `row 5: "45.33.10.4" is left out`) {
			t.Errorf("got the refusals %q, want the permanent row and the ambiguous date", refused)
		}
		ends, _ = give("45.33.10.3,2002-03-01 12:00\n")
		if want := []string{"45.33.10.3 2002-03-01 12:00:00"}; !slices.Equal(ends, want) || n.ask(t, "").Total != 2 {
			t.Errorf("got the orders %q, want the first one extended to %q", ends, want)
		}
	})
}

func FuzzEntries(f *testing.F) {
	f.Add("203.0.113.9, 198.51.100.1-99 2001:db8::/64", []byte("地址,备注\n203.0.113.8,c2\n"))
	f.Fuzz(func(t *testing.T, text string, file []byte) {
		read, err := readEntries(&OrderRequest{Target: text, Files: []api.PolicyFile{{Name: "list", Content: file}}})
		if err != nil {
			return
		}
		read.refuseProtected(&Protection{}, false /* isConfirmed */)
		targets, _ := read.listTargets(time.Time{})
		for _, timed := range targets {
			target := timed.target
			order := orders.Order{Terms: orders.Terms{Target: target}}
			if got := orders.JoinTargets(order.Prefixes()); got != target {
				t.Errorf("an order reads the target %q as %q", target, got)
			}
		}
	})
}
