package edit

import (
	"bytes"
	"compress/gzip"
	"errors"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/analyze/sigma"
	"fengsui/node/api"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/blockfile"
	"fengsui/node/site/policy/listfile"
)

func unpacked(t *testing.T, r api.PolicyRequest) ([]byte, error) {
	t.Helper()
	e := &Editor{Formats: map[string]listfile.Format{policy.KindBlocklist: blockfile.Format(time.Now)}}
	read, err := e.Unpack(t.Context(), &r)
	if read.Refusal != "" {
		err = errors.New(read.Refusal)
	}
	return r.Body, err
}

func TestEveryKindIsDecodedBeforeSigning(t *testing.T) {
	const text = "# 封禁清单\n45.33.10.7\n"
	for _, kind := range policy.Kinds() {
		for seed := range uint64(40) {
			file, form := tabletest.Text(seed, text)
			requests := []api.PolicyRequest{
				{Kind: kind, Body: file}, {Kind: kind, Files: []api.PolicyFile{{Name: "f", Content: file}}},
			}
			if kind == policy.KindCatalog || kind == policy.KindOverrides { // their files are parsed too
				requests = requests[:1]
			}
			for _, r := range requests {
				body, err := unpacked(t, r)
				if err != nil {
					t.Fatalf("%s, %s: %v", kind, form, err)
				}
				if got := sigma.Unbundle("f", body)[0].Text; strings.Join(strings.Fields(string(got)), " ") != "# 封禁清单 45.33.10.7" || !bytes.Contains(got, []byte("\n45")) {
					t.Errorf("%s, %s: %q", kind, form, body)
				}
			}
		}
	}
}

func TestCanonicalBodyKeepsItsBytes(t *testing.T) {
	plain := []byte("# 清单\n45.33.10.7")
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write(plain); errors.Join(err, z.Close()) != nil {
		t.Fatal(err)
	}
	for _, kind := range policy.Kinds() {
		for _, body := range [][]byte{plain, packed.Bytes(), nil} {
			if got, err := unpacked(t,
				api.PolicyRequest{Kind: kind, Body: body}); err != nil || !bytes.Equal(got, body) {
				t.Errorf("%s: %q became %q, %v", kind, body, got, err)
			}
		}
	}
}

func TestWorkbookIsNoArchive(t *testing.T) {
	var book bytes.Buffer
	if err := spreadsheet.Write(&book, spreadsheet.XLSX, spreadsheet.Table{
		Name:    "a",
		Columns: []string{"封禁IP"},
		Rows:    [][]string{{"45.33.10.7"}},
	}); err != nil {
		t.Fatal(err)
	}
	if got, err := unpacked(t, api.PolicyRequest{
		Kind: policy.KindBlocklist,
		Body: book.Bytes(),
	}); err != nil || string(got) != "45.33.10.7\n" {
		t.Errorf("%q, %v", got, err)
	}
	for _, c := range []struct{ kind, body, want string }{
		{policy.KindIndicators, book.String(), "intel import"},
		{policy.KindIndicators, "类型,值\nip,45.33.10.7\n", "intel import"},
		{policy.KindPlan, book.String(), "workbook"},
		{policy.KindRuleset, book.String(), "workbook"},
	} {
		if got, err := unpacked(t, api.PolicyRequest{
			Kind:  c.kind,
			Body:  []byte(c.body),
			Force: true,
		}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %.40q, %v; want %s", c.kind, got, err, c.want)
		}
	}
}

func TestADraftIsCheckedByItsKind(t *testing.T) {
	e := &Editor{Checks: map[string]func(string, []byte) error{
		policy.KindIndicators: func(name string, body []byte) error { return errors.New(name + ": " + string(body)) },
	}}
	for kind, want := range map[string]string{policy.KindIndicators: "x: bad[.]top", policy.KindBlocklist: ""} {
		if got := e.CheckBody(api.PolicyRequest{
			Kind:  kind,
			Name:  "x",
			Body:  []byte("bad[.]top"),
			Force: true,
		}); got != want {
			t.Errorf("%s: %q", kind, got)
		}
	}
}
