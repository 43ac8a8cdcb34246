// Package directorytest gives tests a small directory of units (organizations) and persons, under the default emergency
// plan.
package directorytest

import (
	"log/slog"
	"strings"
	"sync"
	"testing"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

var defaultPlan = sync.OnceValues(func() (*plan.Plan, error) { return plan.Load("default") })

// Empty returns the directory of a site that has the accounts chen, zheng, luo and lin.
func Empty(s *docstore.Store, site identity.Site) *directory.Service {
	accounts := func() ([]string, error) { return []string{"chen", "zheng", "luo", "lin"}, nil }
	return directory.New(directory.Config{
		Site:     site,
		Docs:     s,
		Plan:     defaultPlan,
		Accounts: accounts,
		Logger:   slog.New(slog.DiscardHandler),
	})
}

// Rows makes a CSV file of lines.
func Rows(lines ...string) directory.Upload {
	return directory.Upload{Content: []byte(strings.Join(lines, "\n") + "\n")}
}

// County returns a directory with two units and five persons.
func County(t testing.TB, s *docstore.Store) *directory.Service {
	t.Helper()
	mustImport := func(done directory.Imported, err error) {
		if err != nil || done.Bad > 0 {
			t.Fatal(done.Faults, err)
		}
	}
	svc := Empty(s, "440106")
	const dryRun = false
	mustImport(svc.Units.Import(t.Context(),
		Rows("id,name,roles,group,networks", "office,网信办,县委网信办", "school,教育局,成员单位,teachers,10.1.0.0/16"), dryRun))
	// The column "filed" is the function in which a person is registered for the unit: leader or incident responder.
	mustImport(svc.Persons.Import(t.Context(), Rows(
		"id,name,unit,account,phone,mail,filed,deputy,roles,language",
		"chen,陈志远,网信办,chen,10000000001,chen@example.cn,responder,郑凯",
		"zheng,郑凯,网信办,zheng,10000000002,,,陈志远,,en",
		"luo,罗文斌,网信办,luo,10000000003,,leader,郑凯,县政府",
		"lin,林楚珊,教育局,lin,10000000004,,responder",
		"zhou,周建民,教育局,,10000000005,,leader,,县委",
	), dryRun))
	return svc
}
