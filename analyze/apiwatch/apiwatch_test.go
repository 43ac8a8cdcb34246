package apiwatch

import (
	"strings"
	"sync/atomic"
	"testing"

	"fengsui/analyze/dataclass"
)

// What is found in the traffic of a real server is tested in node/feature/datasec.

func TestPathsNameNobody(t *testing.T) {
	for uri, want := range map[string]string{
		"/api/v2/people/11010519491231002X/files?x=1": "/api/v2/people/{id}/files",
		"/u/%E5%BC%A0%E4%BC%9F/li@example.cn":         "/u/{id}/{id}",
		"http://other//a/../list.do;jsessionid=A1":    "/list.do",
		strings.Repeat("/a", 50):                      strings.Repeat("/a", 9) + "/{id}",
	} {
		if got, _ := (&Call{uri: uri}).route(); got != want {
			t.Errorf("%s: %s", uri, got)
		}
	}
}

func TestALoginFormCountsOnlyWhenItLetsIn(t *testing.T) {
	for _, c := range []struct {
		status         int
		location, page string
		flaws          int
	}{
		{302, "/home", "", 2},
		{200, "", "<p>欢迎", 2},
		{302, "/login?error", "", 0},
		{200, "", `<input type="password">`, 0},
		{200, "", "<script>alert('密码错误')</script>", 0},
		{404, "", "", 0},
	} {
		v := new(Evaluator).Call(dataclass.Builtin(), &Call{
			method: "POST", uri: "/login", status: c.status,
			request:  message{map[string]string{"content-type": "multipart/form-data; boundary=b"}, []byte(form)},
			response: message{map[string]string{"location": c.location, "set-cookie": "s=1"}, []byte(c.page)},
		})
		if len(v.Flaws) != c.flaws {
			t.Errorf("%+v: %v", c, v.Flaws)
		}
	}
}

const form = "--b\r\nContent-Disposition: form-data; name=\"j_password\"\r\n\r\n123456\r\n--b--\r\n"

func TestAFullQueueCountsAndDoesNotWait(t *testing.T) {
	var missed atomic.Uint64
	tap, call := NewTap(nil, &missed), &Call{response: message{body: make([]byte, bodyMax)}}
	for range queueBytesMax/bodyMax + 3 {
		tap.enqueue(call)
	}
	tap.Done(<-tap.Calls())
	if tap.enqueue(call); missed.Load() != 3 {
		t.Errorf("missed %d", missed.Load())
	}
}

func FuzzCall(f *testing.F) {
	f.Add("/a/1?pwd=123", "application/json", `{"a":[{"name":"张伟","mobile":"13922174605"}],"code":0}`)
	f.Add("http://a/b;c=d", "text/xml", `<a><password>123456</password></a>`)
	f.Add("*", "multipart/form-data; boundary=b", form)
	f.Fuzz(func(t *testing.T, uri, header, body string) {
		m := message{map[string]string{"content-type": header, "authorization": header, "cookie": header}, []byte(body)}
		for _, request := range []message{m, {}} {
			if v := new(Evaluator).Call(dataclass.Builtin(), &Call{
				method:   "PUT",
				uri:      uri,
				status:   200,
				request:  request,
				response: m,
			}); len(v.Endpoint) > 512 {
				t.Errorf("an endpoint of %d bytes", len(v.Endpoint))
			}
		}
	})
}
