package scenarios

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"
)

const calledServer = "203.0.113.9"

// lookUp writes a DNS query and its answer.
func (r *recording) lookUp(resolver, name, address string) {
	question := ""
	for label := range strings.SplitSeq(name, ".") {
		question += string(rune(len(label))) + label
	}
	question += "\x00\x00\x01\x00\x01"
	record := "\xc0\x0c\x00\x01\x00\x01\x00\x00\x0e\x10\x00\x04" + string(netip.MustParseAddr(address).AsSlice())
	r.between("10.1.1.10", resolver).sendUDP(53,
		">\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00"+question,
		"<\x00\x01\x81\x80\x00\x01\x00\x01\x00\x00\x00\x00"+question+record)
}

// callWithJitter calls write 24 times, about once a minute.
func (r *recording) callWithJitter(write func(i int)) {
	r.between("10.1.1.10", calledServer).repeat(24, 45*time.Second, func(i int) {
		write(i)
		r.Now = r.Now.Add(time.Duration(i*7%30) * time.Second)
	})
}

func makeCiphertext(size int) string {
	data := make([]byte, size)
	for i := range data {
		data[i] = byte((i*167 + 13) & 0xff)
	}
	return string(data)
}

// postWithJitter sends the same body to changing paths.
func postWithJitter(r *recording, host, body, answer string) {
	const request = ">POST /mmtls/%08x HTTP/1.1\r\nHost: %s\r\nUpgrade: mmtls\r\nUser-Agent: MicroMessenger Client\r\n" +
		"Content-Length: %d\r\n\r\n%s"
	response := fmt.Sprintf("<HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(answer), answer)
	r.callWithJitter(func(i int) { r.sendTCP(80, fmt.Sprintf(request, i, host, len(body), body), response) })
}

func TestOfficeProtocolsAndTheirImitations(t *testing.T) {
	secret := makeCiphertext(256)
	hello := "\x19\xf1\x04\x01\x05\x00\x00\x01\x01\x01" + secret
	reply := "\x16\xf1\x04\x01\x05\x00\x00\x01\x01\x02" + secret
	overTCP := func(messages ...string) func(*recording) {
		return func(r *recording) { r.callWithJitter(func(int) { r.sendTCP(8080, messages...) }) }
	}
	overUDP := func(messages ...string) func(*recording) {
		return func(r *recording) { r.callWithJitter(func(int) { r.sendUDP(32100, messages...) }) }
	}
	checkTrafficCases(t, []trafficCase{
		{"WeChat's long link", "", overTCP(">"+hello, "<"+reply)},
		{"only its magic bytes", "calling-home", overTCP(">\x16\xf1\x04"+secret, "<\x16\xf1\x04"+secret)},
		{"only its client", "calling-home", overTCP(">"+hello, "<"+secret)},
		{"WeChat's short link", "", func(r *recording) { postWithJitter(r, "short.weixin.qq.com", hello, reply) }},
		{"the same by address", "", func(r *recording) { postWithJitter(r, calledServer, hello, reply) }},
		{"only its headers", "calling-home-named", func(r *recording) { postWithJitter(r, "short.weixin.qq.com", secret, secret) }},
		{"a camera", "", overUDP(">\xf1\x12\x01\x00"+secret, "<\xf1\x13\x00\x00")},
		{"only its first byte", "calling-home", overUDP(">\xf1"+secret, "<\xf1"+secret)},
		{"checks of a port", "calling-home?", overTCP()},
	})
}

func TestServiceNamesCountOnlyWithTheirAddresses(t *testing.T) {
	const resolver = "10.1.1.53"
	secret := makeCiphertext(256)
	post := func(resolver, name, address string) func(*recording) {
		return func(r *recording) {
			r.lookUp(resolver, name, address)
			postWithJitter(r, name, secret, secret)
		}
	}
	connect := func(name string) func(*recording) {
		return func(r *recording) {
			r.lookUp(resolver, name, calledServer)
			r.callWithJitter(func(int) { r.sendTCP(7011, ">"+secret, "<"+secret) })
		}
	}
	checkTrafficCases(t, []trafficCase{
		{"360", "", post(resolver, "qurl.f.360.cn", calledServer)},
		{"WPS", "", post("114.114.114.114", "dw-online.ksosoft.com", calledServer)},
		{"an input method", "", post(resolver, "get.sogou.com", calledServer)},
		{"a forged Host", "calling-home-named", post(resolver, "qurl.f.360.cn", "198.51.100.1")},
		{"the controller as resolver", "calling-home-named", post(calledServer, "qurl.f.360.cn", calledServer)},
		{"a similar name", "calling-home-named", post(resolver, "qq.com.example.cn", calledServer)},
		{"a tenant of a cloud", "calling-home-named", post(resolver, "a-125.cos.ap-beijing.myqcloud.com", calledServer)},
		{"a chat robot", "calling-home-named", post(resolver, "oapi.dingtalk.com", calledServer)},
		{"DingTalk's own protocol", "", connect("lws.dingtalk.com")},
		{"an unknown vendor's protocol", "calling-home?", connect("iot.example.com")},
		{"dynamic DNS", "calling-home", connect("a.f3322.net")},
		{"a listed provider of dynamic DNS", "calling-home", connect("a.duckdns.org")},
		{"a rented server", "calling-home", connect("a.cn-hangzhou.fcapp.run")},
	})
}
