package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestBeaconsThroughAProxy(t *testing.T) {
	const accepted, refused = "<HTTP/1.1 200 Connection established\r\n\r\n", "<HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"
	request, answer := ">"+strings.Repeat("\x91\x07", 150), "<"+strings.Repeat("\xc4\x02", 60)
	connect := func(target string) string { return ">CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n\r\n" }
	get := func(target string) string {
		return ">GET http://" + target + "/a HTTP/1.1\r\nHost: " + target + "\r\n\r\n"
	}
	// call writes 14 sessions with a proxy, at jittered intervals of about a minute.
	call := func(port uint16, messages func(i int) []string) func(*recording) {
		return func(r *recording) {
			r.repeat(14, 45*time.Second, func(i int) {
				r.sendTCP(port, messages(i)...)
				r.Now = r.Now.Add(time.Duration(i*7%30) * time.Second)
			})
		}
	}
	same := func(messages ...string) func(int) []string { return func(int) []string { return messages } }
	manyServers := func(i int) []string {
		return []string{connect(fmt.Sprintf("203.0.113.%d:8443", i+1)), accepted, request, answer}
	}
	checkTrafficCases(t, []trafficCase{
		{"a tunnel", "calling-home", call(3128, same(connect("203.0.113.9:8443"), accepted, request, answer))},
		{"a tunnel to a usual port", "calling-home", call(3128, same(connect("203.0.113.9:443"), accepted, request, answer))},
		{"a whole URL", "calling-home", call(3128, same(get("203.0.113.9"), "<HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"))},
		{"many servers", "", call(3128, manyServers)},
		{"an inside server", "", call(3128, same(connect("10.3.3.3:8443"), accepted, request, answer))},
		{"an updater and a proxy on an unusual port", "", func(r *recording) {
			r.repeat(30, time.Minute, func(int) { r.sendTCP(7890, connect("update.example.com:443"), refused) })
		}},
		{"a service's name on an unusual port", "", func(r *recording) {
			r.repeat(30, time.Minute, func(int) { r.sendTCP(3128, connect("long.weixin.qq.com:5000"), accepted, request, answer) })
		}},
		{"a server that is down", "calling-home?", func(r *recording) {
			const unavailable = "<HTTP/1.1 503 Unavailable\r\nContent-Length: 0\r\n\r\n"
			r.repeat(30, time.Minute, func(int) { r.sendTCP(3128, connect("203.0.113.9:8443"), unavailable) })
		}},
		{"a name on an unusual port", "calling-home-named?", func(r *recording) {
			r.repeat(30, time.Minute, func(int) { r.sendTCP(3128, connect("a.example.com:8848"), accepted, request, answer) })
		}},
	})
}
