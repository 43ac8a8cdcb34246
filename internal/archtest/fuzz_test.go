package archtest

import (
	"go/ast"
	"path"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// foreign are the readers of bytes that others made, beside the protocol parsers, which are found by themselves.
var foreign = []string{
	"analyze/asset", "analyze/hostmap", "node/feature/assets/portscan", "node/feature/cloud/provider",
	"analyze/dnswatch", "analyze/personal", "analyze/scenario", "analyze/activity", "analyze/cmdline",
	"analyze/document", "analyze/intel/feed", "analyze/intel/guard",
	"analyze/intel/pattern", "analyze/vuln/catalog", "analyze/vuln/scan",
	"analyze/intel", "analyze/intel/claim", "analyze/intel/index", "analyze/intel/notice",
	"analyze/signature", "analyze/signature/address", "analyze/signature/pcre", "analyze/signature/rule",
	"capture/event", "capture/file", "capture/packet", "capture/proxyproto",
	"capture/pipeline", "capture/source", "capture/stream", "capture/yamltext",
	"cascade/wire", "deploy/bundle", "federation/archive", "federation/archive/fetch", "federation/topology",
	"gmcrypto/channel", "gmcrypto/identity", "gmcrypto/tlcp",
	"node/site/backup", "node/site/backup/keptcopy", "node/config", "node/soc/plan", "node/soc/plan/examples",
	"node/feature/honeypot/emulator", "node/feature/response/driver",
	"analyze/document/content", "analyze/document/pdf", "analyze/document/unpack",
	"node/soc/cases/casefile", "node/soc/report",
	"analyze/webattack", "analyze/apiwatch", "analyze/dataclass", "node/infra/textextract",
	"analyze/override", "node/site/policy/rulefile", "node/feature/threatintel/sharing",
	"node/siem/forensics/transcript", "gmcrypto/crosscheck",
	"node/feature/website/crawl",
}

// unparsed are the packages below capture/proto that read no bytes themselves.
var unparsed = []string{"prototest", "registry", "replay"}

// TestEveryReaderOfForeignBytesIsFuzzed lists parsers without a fuzz target: every package below capture/proto, and
// those named above.
func TestEveryReaderOfForeignBytesIsFuzzed(t *testing.T) {
	testenv.EnterRepository(t)
	fuzzed := map[string]bool{}
	readers := map[string]bool{}
	for _, dir := range foreign {
		readers[dir] = true
	}
	for _, s := range sources(t) {
		dir := path.Dir(s.path)
		if name, ok := strings.CutPrefix(dir, "capture/proto/"); ok && !s.test && !slices.Contains(unparsed, name) {
			readers[dir] = true
		}
		for _, d := range s.file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && s.test && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Fuzz") &&
				calls(f, "Fuzz") {
				fuzzed[dir] = true
			}
		}
	}
	for dir := range readers {
		if !fuzzed[dir] {
			t.Errorf("%s reads foreign bytes and has no fuzz target: add FuzzXxx with a small corpus", dir)
		}
	}
}

// calls reports whether a function calls a method of that name.
func calls(f *ast.FuncDecl, method string) bool {
	found := false
	ast.Inspect(f, func(n ast.Node) bool {
		if c, ok := n.(*ast.CallExpr); ok {
			if sel, ok := c.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == method {
				found = true
			}
		}
		return !found
	})
	return found
}
