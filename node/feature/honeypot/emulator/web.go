package emulator

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
)

const loginPage = `<!doctype html><html lang="zh-CN"><meta charset="utf-8"><title>运维管理平台 - %s</title>
<body style="background:#1d4f91;font-family:sans-serif"><form method="post" action="/login" style="display:grid;gap:16px;width:300px;margin:20vh auto;padding:32px;background:#fff">
<h2>运维管理平台</h2><input name="username" placeholder="用户名"><input name="password" type="password" placeholder="密码"><button>登录</button><p style="color:#c00">%s</p></form></html>
`

var webExploit = lazyregexp.New(`(?i)\.\.[/\\;]|\$\{|%\{|<\?php|<script|<!entity|union\s+(all\s+)?select|` +
	`'\s*(or|and)\s|(eval|exec|system|sleep)\(|/etc/passwd|"@type"|invokefunction`)

// serveWeb emulates the login page of an administration system behind nginx, and refuses every login. s.record adds a
// line to the session's transcript, with the kind of action, the client's input and the honeypot's answer.
func serveWeb(s *session) {
	for {
		r, err := http.ReadRequest(s.in)
		if err != nil {
			return
		}
		body, err := io.ReadAll(r.Body)
		action, status, page := route(r, html.EscapeString(s.Host))
		text := requestText(r, string(body))
		// Search for exploits in both the raw and the URL-decoded request. An attempt to use the honeypot as a proxy
		// keeps its classification, Bridge.
		unescaped, _ := url.QueryUnescape(text)
		if action != Bridge && webExploit.MatchString(text+unescaped) {
			action = Exploit
		}
		answer := fmt.Sprint(status, " ", http.StatusText(status))
		if user, password, ok := credentials(r, string(body)); ok {
			s.record(Login, user+" / "+maskPassword(password), "denied")
		}
		s.record(action, withoutSecrets(text), answer)
		if page == "" {
			page = "<html><head><title>" + answer + "</title></head><body><center><h1>" + answer +
				"</h1></center><hr><center>nginx</center></body></html>\n"
		}
		s.respond(fmt.Appendf(nil,
			"HTTP/1.1 %s\r\nServer: nginx\r\nDate: %s\r\nContent-Type: text/html\r\nContent-Length: %d\r\n\r\n",
			answer, time.Now().UTC().Format(http.TimeFormat), len(page)))
		if r.Method != http.MethodHead {
			s.respond([]byte(page))
		}
		if err != nil || r.Close {
			return
		}
	}
}

// route returns the classification of a request for the transcript, and the status and page of the response. Opening
// the login page or its icon counts as Connect, and asking for any other path as Command. An empty page selects an
// error page in the style of nginx.
func route(r *http.Request, host string) (action Action, status int, page string) {
	switch isLoginPage := r.URL.Path == "/" || r.URL.Path == "/login"; {
	case r.Method == http.MethodConnect || r.URL.IsAbs():
		return Bridge, http.StatusBadRequest, ""
	case isLoginPage && r.Method == http.MethodPost:
		return Connect, http.StatusOK, fmt.Sprintf(loginPage, host, "用户名或密码错误")
	case isLoginPage:
		return Connect, http.StatusOK, fmt.Sprintf(loginPage, host, "")
	case r.URL.Path == "/favicon.ico":
		return Connect, http.StatusNotFound, ""
	}
	return Command, http.StatusNotFound, ""
}

func credentials(r *http.Request, body string) (user, password string, ok bool) {
	if form, _ := url.ParseQuery(body); form.Has("password") {
		return form.Get("username"), form.Get("password"), true
	}
	return r.BasicAuth()
}

// requestText formats a request for the transcript. It omits cookies, because a browser sends the console's cookies to
// every port of the node.
func requestText(r *http.Request, body string) string {
	var text strings.Builder
	text.WriteString(r.Method + " " + r.RequestURI + "\n")
	_ = r.Header.WriteSubset(&text, map[string]bool{
		"Authorization":       true,
		"Proxy-Authorization": true,
		"Cookie":              true,
		"Accept":              true,
		"Accept-Encoding":     true,
		"Connection":          true,
		"Content-Length":      true,
	})
	return text.String() + "\n" + body
}
