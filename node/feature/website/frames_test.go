package website

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/analyze/personal/personaltest"
)

func TestLeaksInFramesAreFound(t *testing.T) {
	var table strings.Builder
	for i := range 15 {
		fmt.Fprintf(&table, "<tr><td>%s<td>%s", personaltest.Nth(i).Name, personaltest.Nth(i).Identity)
	}
	list := "<html><body><table>" + table.String() + "</table></body></html>"
	frame := func(to string) string { return `<iframe src="` + to + `" width="600" height="400"></iframe>` }
	for name, pages := range map[string]map[string]string{
		"front page":  {"/": home(frame("/list.html")), "/list.html": list},
		"linked page": {"/open": home(frame("/list.html")), "/list.html": list},
		"nested, with a loop": {
			"/":          home(frame("/a.html")),
			"/a.html":    "<html>" + frame("/a.html") + frame("/list.html"),
			"/list.html": list,
		},
		"forwarding": {
			"/open":      `<html><meta http-equiv="refresh" content="0;url=/list.html"><body>正在跳转`,
			"/list.html": list,
		},
		"link in a frame": {
			"/":          home(frame("/a.html")),
			"/a.html":    `<html><a href="/list.html">通知</a>`,
			"/list.html": list,
		},
		"file in a frame": {"/open": home(frame("/s/8812")), "/s/8812": roster(t, "xlsx")},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPortal(t)
			s := watching(t, Entry{URL: p.url})
			s.expect("at first", "", (*monitor).checkSurroundings)
			for path, page := range pages {
				p.show(path, page)
			}
			s.expect(name, "leak", (*monitor).checkSurroundings)
		})
	}
}
