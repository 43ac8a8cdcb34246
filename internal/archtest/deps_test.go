package archtest

import (
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

var (
	databaseDrivers = []string{
		"modernc.org/sqlite", "github.com/jackc/pgx", "github.com/go-sql-driver/mysql", "github.com/microsoft/go-mssqldb",
	}
	logClients  = []string{"github.com/twmb/franz-go", "github.com/cloudsoda/go-smb2", "github.com/pkg/sftp"}
	fileReaders = []string{"github.com/pdfcpu/pdfcpu", "github.com/bodgit/sevenzip"}
)

// A library that these packages reach is linked into the agent, or into the tests of some hundred packages.
func TestWidelyImportedPackagesStayLight(t *testing.T) {
	testenv.EnterRepository(t)
	imports := map[string][]string{}
	for _, p := range packages(t) {
		imports[p.ImportPath] = p.Imports
	}
	for _, folder := range []string{
		"node/cli/fengsui-agent", "node/api", "node/config", "node/module", "node/module/command",
		"analyze/document/usertext", "analyze/sigma", "analyze/scenario",
	} {
		start := module + "/" + folder
		if imports[start] == nil {
			t.Errorf("package %s does not exist", folder)
		}
		for _, libraries := range [][]string{databaseDrivers, logClients, fileReaders} {
			for _, library := range libraries {
				if chain := findImportChain(imports, start, library, map[string]bool{}); chain != nil {
					t.Errorf("%s links %s: %s", folder, library, strings.Join(chain, " → "))
				}
			}
		}
	}
}

func TestHostProgramsLinkNeitherGopacketNorTheSecondSM2(t *testing.T) {
	testenv.EnterRepository(t)
	imports := map[string][]string{}
	for _, p := range packages(t) {
		imports[p.ImportPath] = p.Imports
	}
	for _, folder := range []string{"node/cli/fengsui-agent", "node/cli/fengsui-check"} {
		for _, library := range []string{"github.com/gopacket/gopacket", "github.com/tjfoc/gmsm"} {
			if chain := findImportChain(imports, module+"/"+folder, library, map[string]bool{}); chain != nil {
				t.Errorf("%s links %s: %s", folder, library, strings.Join(chain, " → "))
			}
		}
	}
}

func TestProgramDoesNotLinkTheLimitsOfTheManual(t *testing.T) {
	testenv.EnterRepository(t)
	if listLinkedPackages(t)[module+"/node/infra/limits/limitsdata"] {
		t.Error("the program links node/infra/limits/limitsdata, which is only for the manual and for tests")
	}
}

// findImportChain returns the imports that lead from a package to a library, or nil if none do.
func findImportChain(imports map[string][]string, from, library string, seen map[string]bool) []string {
	if within(from, library) {
		return []string{from}
	}
	if seen[from] {
		return nil
	}
	seen[from] = true
	for _, next := range imports[from] {
		if chain := findImportChain(imports, next, library, seen); chain != nil {
			return append([]string{from}, chain...)
		}
	}
	return nil
}
