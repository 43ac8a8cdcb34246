package trial

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/business"
	"fengsui/capture/logs/sqltable/sqltest"
)

const description = `system: shop
logs: [{app: shop}, {fengsui.db.name: postgres}]
servers: [%s, %s]
networks: 127.0.0.0/16
hours: 08:00-19:00
roles:
  clerk: {accounts: [li, wu, he, ma]}
  manager: {accounts: chen, hours: always}
  partner: {accounts: bank, program: true, limits: {calls: 150}}
  application: {accounts: shop_app, program: true}
resources:
  cards: {path: /admin/**, roles: manager}
  customers: {table: customers, sensitive: true}
`

// TestShop shows each row of D-6.4.3 about behaviour twice: what must raise nothing, and then what must raise an alert.
func TestShop(t *testing.T) {
	database := sqltest.PostgreSQL(t, "log_statement=all", "log_line_prefix=%m [%p] %q%u@%d ") // as Debian has it
	database.Exec(t, "CREATE USER shop_app SUPERUSER", "CREATE USER chen SUPERUSER",
		"CREATE TABLE notes (); CREATE TABLE orders (); CREATE TABLE colours ()",
		"CREATE TABLE customers AS SELECT id, 0 points, 'card' card FROM generate_series(1, 2000) id",
		"CREATE INDEX ON customers (id)")

	const li = "li@127.0.1.1"
	ask := func(hour int, who, request string, times int, span time.Duration) func(*shop) {
		return func(s *shop) { s.clock(hour); s.ask(who, request, times, span) }
	}
	once := func(hour int, who, request string) func(*shop) { return ask(hour, who, request, 1, 0) }
	sql := func(account, sql string) func(*shop) { return func(s *shop) { s.sql(account, sql) } }
	beside := func(hour, views int) func(*shop) {
		return func(s *shop) {
			for i, peer := range []string{"wu", "he", "ma"} {
				ask(hour, peer+"@127.0.1.2", "GET /customers/7", 5+i, 5*time.Minute)(s)
			}
			s.ask(li, "GET /customers/8", views, 45*time.Minute)
		}
	}
	roaming := func(span time.Duration) func(*shop) {
		return func(s *shop) {
			for i := range 6 {
				s.ask(fmt.Sprintf("li@127.0.%d.1", i), "GET /customers/7", 1, span)
			}
		}
	}
	backdoor := httptest.NewServer(nil)
	defer backdoor.Close()

	for _, c := range []struct {
		name         string
		usual, abuse func(*shop)
		want         string // of the shop's log | the traffic | the database's log
	}{
		{"B-a bulk viewing", beside(9, 35), beside(14, 120), "bulk-viewing||"},
		{
			"B-a sensitive page",
			once(9, "chen@127.0.1.9", "GET /admin/cards/7"),
			once(9, li, "GET /admin/cards/7"),
			"sensitive-page||",
		},
		{
			"B-b 200 repeats a minute",
			ask(9, li, "POST /customers/7", 130, time.Hour),
			ask(14, li, "POST /customers/7", 200, time.Minute),
			"high-frequency||",
		},
		{
			"B-b change at three",
			once(3, "chen@127.0.1.9", "POST /customers/7"),
			once(3, li, "POST /customers/7"),
			"odd-time-change||",
		},
		{
			"B-b mass update",
			sql("chen", "UPDATE customers SET points = 0 WHERE id < 50"),
			sql("chen", "UPDATE customers SET points = 0"),
			"|mass-update|mass-update",
		},
		{
			"B-c odd address",
			once(9, li, "GET /customers/7"),
			once(9, "li@127.9.9.9", "GET /customers/7"),
			"odd-address||",
		},
		{"B-c odd hours", once(18, li, "GET /customers/7"), once(23, li, "GET /customers/7"), "odd-hours||"},
		{"B-c many addresses", roaming(time.Hour), roaming(time.Minute), "many-addresses||"},
		{
			"B-c odd port",
			func(s *shop) { s.dial(s.web.Listener.Addr().String()) },
			func(s *shop) { s.dial(backdoor.Listener.Addr().String()) },
			"|odd-port|",
		},
		{
			"G-b dump",
			sql("shop_app", "SELECT * FROM colours"),
			sql("shop_app", "SELECT * FROM customers"),
			"|table-dump|table-dump",
		},
		{
			"G-b copy",
			sql("chen", "COPY (SELECT * FROM customers LIMIT 9) TO STDOUT"),
			sql("chen", "COPY public.customers TO STDOUT"),
			"|bulk-export|bulk-export",
		},
		{
			"G-b export in slices",
			once(9, li, "GET /customers/export/400"),
			ask(14, li, "GET /customers/export/400", 3, 30*time.Minute),
			"bulk-export||",
		},
		{
			"G-b injected DROP",
			sql("chen", "DROP TABLE notes"),
			once(9, li, "GET /customers/7;DROP%20TABLE%20orders"),
			"|schema-change|schema-change",
		},
		{
			"G-b burst",
			ask(3, "bank@127.0.2.1", "GET /api/customers/7", 130, time.Minute),
			ask(4, "bank@127.0.2.1", "GET /api/customers/7", 160, time.Second),
			"api-burst||",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openShop(t, database)
			list := must(business.Read("shop.yaml",
				fmt.Appendf(nil, description, s.web.Listener.Addr(), database.Address)))
			raised := func() string {
				by := make([]string, 3)
				for i, path := range s.files() {
					// A statement sent straight to the database leaves the shop's log empty, and Try refuses a file
					// without acts.
					result, err := Try(t.Context(), list, business.Site{}, []string{path}, nil)
					if err != nil && !strings.Contains(err.Error(), "events belongs to a described system") {
						t.Fatal(err)
					}
					for _, f := range result.Findings {
						by[i] += f.Scenario
					}
				}
				return strings.Join(by, "|")
			}
			if c.usual(s); raised() != "||" {
				t.Errorf("usual work raised %s", raised())
			}
			if c.abuse(s); raised() != c.want {
				t.Errorf("raised %s, want %s", raised(), c.want)
			}
		})
	}
}
