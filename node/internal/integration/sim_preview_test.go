package integration

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/soc/directory"
)

func (n *simNode) previewOf(kind, name, body string, targets ...string) api.PolicyChanges {
	r := api.PolicyRequest{Kind: kind, Name: name, Body: []byte(body), Targets: targets}
	if read := sure(n.node.policy.Editor.Unpack(n.s.t.Context(), &r)); read.Refusal != "" {
		n.s.t.Fatal(read.Refusal)
	}
	return sure(n.node.policy.Editor.Preview(n.s.t.Context(), r))
}

func TestAPreviewNamesOwnAssetsAndWhatOtherListsHold(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		sure(county.node.dispatch().Service.Directory.Assets.Save(ctx,
			directory.Asset{Name: "政务服务网", IP: "100.106.8.11"}))
		s.until("the county's asset in the city's preview", func() error {
			c := city.previewOf("blocklist",
				"new", "203.0.113.5，203.0.113.6\n100.106.8.8-100.106.8.15\n10.9.9.9\n").Covers
			return sameText(c,
				"&{2 1 [{100.106.8.8/29 3 1 [{440106 100.106.8.11 政务服务网 }] []} {10.9.9.9 4 0 [] [{home 10.0.0.0/8 440100 }]}]}",
				nil)
		})

		issue := func(kind, name, body string, targets ...string) {
			sure(city.node.policy.Issue(ctx, api.PolicyRequest{
				Kind:    kind,
				Name:    name,
				Body:    []byte(body),
				Targets: targets,
			}))
		}
		issue("blocklist", "mine", "198.51.100.7\n203.0.113.9\n192.0.2.1\n192.0.2.130\n")
		issue("blocklist", "wide", "198.51.100.0/24\n")
		issue("blocklist", "local", "203.0.113.9\n", "440106")
		issue("indicators", "a", "domain evil.example name=\"远控 域名\"\nip 192.0.2.1\n")
		issue("indicators", "b", "# copy\nDOMAIN Evil.example severity=1\n", "440106")
		for _, c := range []struct {
			got  api.PolicyChanges
			want string
		}{
			{city.previewOf("blocklist", "new", "203.0.113.5\n"), "+203.0.113.5[][] "},
			{
				city.previewOf("blocklist", "mine", "192.0.2.128/25\n198.51.100.8\n"),
				"+192.0.2.128/25[][] +198.51.100.8[440100/wide][] -198.51.100.7[440100/wide][] -203.0.113.9[440100/local][440106] -192.0.2.1[][] -192.0.2.130[440100/mine][] ",
			},
			{city.previewOf("indicators", "b", "# none\n", "440106"), "-DOMAIN Evil.example severity=1[440100/a][] "},
		} {
			var got strings.Builder
			for _, l := range c.got.Changes {
				fmt.Fprintf(&got, "%s%s%v%v ", map[bool]string{true: "+", false: "-"}[l.Old == ""], l.Old+l.New,
					l.HeldBy, l.HeldAt)
			}
			if got.String() != c.want || c.got.Covers != nil {
				t.Errorf("got  %s\nwant %s\ncovers %+v", &got, c.want, c.got.Covers)
			}
		}

		for f, want := range map[threatintel.IssuedFilter]string{
			{Skip: 1, Limit: 1}: "{3 3 [{440100 a 2 ip 192.0.2.1 }]}",
			{Text: "EVIL"}:      "{3 2 [{440100 a 1 domain evil.example 远控 域名} {440100 b 2 domain Evil.example }]}",
		} {
			page, err := city.intel().Service.Issued(ctx, f)
			if err := sameText(page, want, err); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestAlertsOfASubtreeAreExportedBeyondOnePage(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		city.detect(7)
		for range 11 { // a page has 5 000 rows
			county.detect(460)
			s.pass(time.Second)
		}
		s.settled()
		request := api.QueryRequest{Expr: "*", Store: "alerts", Scope: "subtree", Deadline: 20 * time.Second}
		var file bytes.Buffer
		sure(0, sure(city.node.search().ExportEvents(s.t.Context(), searchmod.ExportEventsRequest{
			QueryRequest: request,
			Format:       "csv",
			All:          true,
			Excel:        true,
		}))(&file))
		text, marked := strings.CutPrefix(file.String(), "\ufeff")
		rows := sure(csv.NewReader(strings.NewReader(text)).ReadAll())
		distinct := map[string]bool{}
		for _, row := range rows[1:] {
			distinct[strings.Join(row, ",")] = true
		}
		if heading := strings.Join(rows[0], ","); !marked || len(rows) != 5068 || len(distinct) != 5067 ||
			!strings.Contains(heading, "规则编号") || !strings.HasSuffix(rows[1][0], "+08:00") {
			s.t.Errorf("BOM %v, %d rows, %d distinct: %q, %q", marked, len(rows)-1, len(distinct), rows[0], rows[1])
		}
	})
}
