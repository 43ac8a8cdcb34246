package website

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"fengsui/analyze/personal/personaltest"
	"fengsui/analyze/webpage"
	"fengsui/internal/testenv"
	"fengsui/node/feature/website/browser"
	"fengsui/node/feature/website/checks"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/spreadsheet"
)

func roster(t *testing.T, format string) string {
	columns, rows := []string{"姓名", "身份证号"}, [][]string{}
	for i := range 15 {
		rows = append(rows, []string{personaltest.Nth(i).Name, personaltest.Nth(i).Identity})
	}
	if format == "xlsx" {
		var file bytes.Buffer
		check(t, spreadsheet.Write(&file, spreadsheet.XLSX, spreadsheet.Table{Name: "a", Columns: columns, Rows: rows}))
		return file.String()
	}
	d := printdoc.Document{
		Title:  "名单",
		Blocks: []printdoc.Block{{Table: &printdoc.Table{Columns: columns, Rows: rows}}},
	}
	file, err := d.Print(format)
	check(t, err)
	return string(file)
}

func zipOf(t *testing.T, flags uint16, file string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	member, err := z.CreateHeader(&zip.FileHeader{Name: "list", Flags: flags})
	check(t, err)
	_, _ = io.WriteString(member, file)
	check(t, z.Close())
	return b.String()
}

func (p *portal) serve(path, contentType, file string) {
	p.handle(path, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		_, _ = io.WriteString(w, file)
	})
}

func leakIsFoundAndClosed(t *testing.T, page, link, text, contentType, file string) {
	t.Helper()
	p := newPortal(t)
	s := watching(t, Entry{URL: p.url})
	s.expect("at first", "", (*monitor).checkSurroundings)
	path, _, _ := strings.Cut(link, "?")
	p.serve(path, contentType, file)
	p.show(page, home(`<a href="`+link+`">`+text+`</a>`))
	s.expect(link, "leak", (*monitor).checkSurroundings)
	p.show(page, home(""))
	if s.expect("unlinked", "", (*monitor).checkSurroundings); !s.post.has(webpage.Leak) || s.post.UnreadCount > 0 {
		t.Errorf("%s, while it is still served: %v, unread %v", link, s.post.Findings, s.post.UnreadAttachments)
	}
	p.handle(path, http.NotFound)
	if s.expect("deleted", "", (*monitor).checkSurroundings); s.post.has(webpage.Leak) {
		t.Errorf("%s, once it is deleted: %v", link, s.post.Findings)
	}
}

func TestAttachmentsAreReadByTheirContent(t *testing.T) {
	const octets = "application/octet-stream"
	xls, err := os.ReadFile("../../infra/textextract/testdata/old.xls")
	check(t, err)
	doc, err := os.ReadFile("../../infra/textextract/testdata/office.7z")
	check(t, err)
	for _, c := range [][5]string{
		{
			"/",
			"/module/download/downfile.jsp?classid=0&filename=8f3a21.xlsx",
			"附件：补贴发放名单.xlsx",
			octets,
			roster(t, "xlsx"),
		},
		{"/", "/module/download?fileId=8812", "查看", octets, roster(t, "xlsx")},
		{"/", "/s/8812", "查看", "text/html", roster(t, "docx")},
		{"/open", "/index.php?action=download&id=3", "点击", octets, zipOf(t, 0, roster(t, "docx"))},
		{"/open", "/r/77ab", "此处", octets, roster(t, "xlsx")},
		{"/open", "/s/8812", "附件1", "image/png", roster(t, "xlsx")},
		{"/open", "/upload/P020261225.xls", "1", "application/vnd.ms-excel", string(xls)},
		{"/", "/upload/P020261225.7z", "1", octets, string(doc)},
	} {
		leakIsFoundAndClosed(t, c[0], c[1], c[2], c[3], c[4])
	}
}

func TestFilesOfViewersAndScripts(t *testing.T) {
	for _, page := range []string{
		`<iframe src="/pdfjs/viewer.html?file=%2Fu%2F3.xlsx"></iframe>`,
		`<script>document.write('<a href="./u/3.xlsx">a</a>')</script>`,
	} {
		p := newPortal(t)
		p.show("/open", home(page))
		p.show("/u/3.xlsx", roster(t, "xlsx"))
		watching(t, Entry{URL: p.url}).expect(page, "leak", (*monitor).checkSurroundings)
	}
}

func TestAnAttachedPDFIsRead(t *testing.T) {
	testenv.Programs(t, "pdftotext")
	leakIsFoundAndClosed(t, "/open", "/upload/a.pdf", "公示", "application/pdf", roster(t, "pdf"))
}

func TestUnreadAttachmentsAreListed(t *testing.T) {
	p, links := newPortal(t), ""
	why := map[string]string{
		"/a.zip":                "encrypted",
		"/b.docx":               "truncated",
		"/c.xls":                "format",
		"/d.pdf":                "16 MiB",
		"/e.doc":                "login",
		"/f.doc":                "status 403",
		"//files.example/g.xls": "another domain",
	}
	for link := range why {
		links += `<a href="` + link + `">附件</a>`
	}
	p.show("/open", home(links+`<a href="/clean.csv">a</a><a href="/gone.xls">a</a>`))
	p.show("/a.zip", zipOf(t, 1, "x"))
	p.show("/b.docx", roster(t, "docx")[:600])
	p.show("/c.xls", strings.Repeat("\x02\x9c\x00\xe7", 200))
	p.show("/d.pdf", strings.Repeat("\x00", 16<<20+1))
	p.show("/e.doc", "<html>请先登录")
	p.handle("/f.doc", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	p.show("/clean.csv", "项目,金额\n修路,300\n")
	s := watching(t, Entry{URL: p.url})
	for range 2 {
		s.expect("unread files", "", (*monitor).checkSurroundings)
		if row, err := s.Website(Key{ID: portalID}); err != nil || row.UnreadAttachments != len(why) {
			t.Fatalf("%v, %v", s.post.UnreadAttachments, err)
		}
		for link, want := range why {
			for _, file := range s.post.UnreadAttachments {
				if strings.HasSuffix(file.URL, link) && !strings.Contains(file.Why, want) {
					t.Errorf("%v, want %q", file, want)
				}
			}
		}
	}
	p.show("/open", home(""))
	if s.expect("without them", "", (*monitor).checkSurroundings); s.post.UnreadCount != 0 {
		t.Error(s.post.UnreadAttachments)
	}
}

func TestAttachmentsBeyondOnePassWaitInSight(t *testing.T) {
	p, links := newPortal(t), ""
	for i := range 30 {
		links += fmt.Sprintf(`<a href="/%d.csv">a</a>`, i)
		p.show(fmt.Sprintf("/%d.csv", i), "项目,金额\n")
	}
	p.show("/open", home(links))
	p.show("/29.csv", roster(t, "xlsx"))
	s := watching(t, Entry{URL: p.url})
	if s.expect("the first pass", "", (*monitor).checkSurroundings); s.post.UnreadCount != 6 {
		t.Errorf("%v", s.post.UnreadAttachments)
	}
	if s.expect("the second", "leak", (*monitor).checkSurroundings); s.post.UnreadCount != 0 {
		t.Errorf("%v", s.post.UnreadAttachments)
	}
}

func oldLinkIsReportedOnce(t *testing.T, more string, looks ...job) {
	p := newPortal(t)
	p.show("/", home(more))
	s := watching(t, Entry{URL: p.url})
	s.Browser = browser.Find
	s.expect("at first", "hidden-link", looks...)
	s.expect("again", "")
	seen, err := s.Website(Key{ID: portalID})
	check(t, err)
	check(t, s.Accept(t.Context(), portalID, seen.AcceptableFindings()))
	if s.expect("accepted", "", looks...); s.post.has(webpage.HiddenLink) {
		t.Error(s.post.Findings)
	}
}

func TestAHiddenLinkAtTheFirstLook(t *testing.T) {
	oldLinkIsReportedOnce(t,
		`<div style="position:absolute;left:-9999px"><a href="http://www.hbjx.example/">不锈钢水箱厂家</a></div>`,
		(*monitor).checkSurroundings)
}

func TestAHiddenLinkAtTheFirstLookOfTheBrowser(t *testing.T) {
	testenv.System(t, "Chromium")
	testenv.Programs(t, "chromium")
	oldLinkIsReportedOnce(t,
		`<p id=k><a href="http://www.hbjx.example/">水箱</a></p><script>k.style.cssText='position:absolute;left:-9999px'</script>`,
		(*monitor).runBrowserCheck)
}

func TestAMaintenancePageIsAnOutage(t *testing.T) {
	const notice = `<title>网站维护中</title><h1>系统维护公告</h1><p>因系统升级，青川县人民政府网站于12月25日20:00至26日8:00暂停访问，给您带来不便敬请谅解。`
	p := newPortal(t)
	s := watching(t, Entry{URL: p.url})
	for _, when := range []string{"at the first look", "later"} {
		p.show("/", notice)
		if s.expect(when, "down", (*monitor).checkSurroundings); s.kept().Source != notice {
			t.Errorf("%s, the evidence is %+v", when, s.kept())
		}
		p.show("/", home(""))
		if s.expect("the website is back", "", (*monitor).checkSurroundings); s.post.has(checks.Down) {
			t.Error(s.post.Findings)
		}
	}
	p.show("/", `<title>网站维护中</title><h1>维护个啥，今天不上班</h1>`)
	s.expect("a defacement that speaks of maintenance", "defaced")
}
