package webpage

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"
)

func site() *url.URL { return &url.URL{Scheme: "https", Host: "www.qingshan.gov.cn", Path: "/"} }

func judge(t *testing.T, b *Baseline, source string) (first Kind) {
	t.Helper()
	p, err := Parse(site(), source)
	if err != nil {
		t.Fatal(err)
	}
	return append(b.Evaluate(p.Outline(), Builtin().Signs(site(), p)), Sign{})[0].Kind
}

const frame = `<title>青山区</title><header><h1>青山区人民政府门户网站</h1></header><footer><p>主办单位：区政府办公室，承办单位：区政务数据局</p></footer>`

func TestBadgesAndOldTricks(t *testing.T) {
	for addition, want := range map[string]Kind{
		`<script>document.write(unescape("%3Cscript src='//dcs.conac.cn/1.js'%3E"))</script>`:      "",
		`<script>document.write(unescape("%3Cscript%20src%3D%22//a.example/1.js%22%3E"))</script>`: Injected,
		`<script>document.write(unescape("%3Cscript src='%2f%2f%61.example'%3E"))</script>`:        Injected,
		`<script>document.write(unescape("%3Cscript"+rest))</script>`:                              Injected,
		`<script>if(navigator.userAgent.indexOf("baidu")<0)document.title="青山区"</script>`:          Injected,
		`<p style="font:0/0 a"><a href="//a.example">a</a>`:                                        HiddenLink,
		`<p style="position:fixed;left:9999px"><a href="//a.example">a</a>`:                        HiddenLink,
		`<a href="//a.example">国产精品一区二区</a>`:                                                       HiddenLink,
		`<a href="//a.example">幸福家园一区二区停水</a>`:                                                     "",
	} {
		var b Baseline
		judge(t, &b, frame)
		if got := judge(t, &b, frame+addition); got != want {
			t.Errorf("%s: got %q, want %q", addition, got, want)
		}
	}
}

func additions() map[string]Kind {
	return map[string]Kind{
		`<p>Our specialist has free slots on Monday`:                                                        "",
		`<p>警方提醒：远离博彩、百家乐`:                                                                                  "",
		`<p>展览内容广博，彩灯真美，钱币馆开放`:                                                                              "",
		`<ul class="dropdown" style="display:none"><li><a href="//paper.example">报</a></ul>`:                "",
		`<a hidden href="//www.gd.gov.cn">省</a>`:                                                            "",
		`<iframe src="//video.example/1" width=640 height=360></iframe>`:                                    "",
		`<script src="//static.qingshan.gov.cn/a.js"></script>`:                                             "",
		`<style>@media print{.a{color:red}.b{display:none}}</style><a class=b href="//paper.example">报</a>`: "",
		`<p>Ｈ4ck3d&#8203; by someone`:                                                                       Defaced,
		`<p>百*家*乐 六 合 彩`:                                                                                    Defaced,
		`<meta name=keywords content="&#21338;&#24425;">`:                                                   Defaced,
		`<meta http-equiv=refresh content="0;url=//away.example">`:                                          Defaced,
		`<style>#x{display:/**/NONE !important}</style><p id=x><a href="//a.example">a</a>`:                 HiddenLink,
		`<a hidden href="//gov.cn.a.example">a</a>`:                                                         HiddenLink,
		`<img src=x onerror="eval (atob('YQ=='))">`:                                                         Injected,
		`<form action="//a.example"></form>`:                                                                Injected,
		`<iframe src="/a.exe"></iframe>`:                                                                    Trojan,
	}
}

func TestAdditions(t *testing.T) {
	for more, want := range additions() {
		var b Baseline
		if first, got := judge(t, &b, frame), judge(t, &b, frame+more); first != "" || got != want {
			t.Errorf("%s: %q, want %q", more, got, want)
		}
	}
}

func TestAtFirstSightOnlySureSignsCount(t *testing.T) {
	for more, want := range map[string]Kind{
		`<script src="//cdn.example/a.js"></script>`: "",
		`<a hidden href="//a.example">博彩</a>`:        HiddenLink,
	} {
		var b Baseline
		if first, second := judge(t, &b, frame+more), judge(t, &b, frame+more); first != want || second != want {
			t.Errorf("%s: %q, then %q, want %q", more, first, second, want)
		}
	}
}

func TestHiddenLinksAtFirstSight(t *testing.T) {
	const link = `<a href="http://www.tank.example/">宏达水箱</a>`
	for more, want := range map[string]Kind{
		`<div><b>媒体网站</b><ul style="display:none"><li>` + link:                        "",
		`<div><b>友情链接</b><ul style="display:none"><li><a href="//a.example">水箱厂家</a>`: HiddenLink,
		`<div style="position:absolute;left:-9999px">` + link:                         HiddenLink,
		`<div class=links style="display:none">` + link:                               HiddenLink,
		`<div class=share style="font-size:0"><p style="font-size:1px">` + link:       HiddenLink,
		`<marquee width=1 height=1>` + link +
			`</marquee>`: HiddenLink,
		`<div id=a style="display:none">` + link +
			`</div><script>document.getElementById('a').style.display='none'</script>`: HiddenLink,
		`<div id=a style="display:none">` + link +
			`</div><b onclick="document.getElementById('a').style.display='block'">更多</b>`: "",
		`<div class=modal hidden>` + link:                                                 "",
		`<nav><ul hidden><li>` + link:                                                     "",
		`<a style="position:absolute;left:-9999px" href="#main">跳到正文</a>`:                 "",
		`<p hidden><a href="//service.weibo.com/share">微博</a>`:                            "",
		`<p hidden><a href="//paper.example">青山日报</a>`:                                    "",
		`<p hidden><a href="//www.gd.gov.cn">省</a><a href="//www.gz.gov.cn">市</a>` + link: "",
	} {
		var b Baseline
		if first, second := judge(t, &b, frame+more), judge(t, &b, frame+more); first != want || second != want {
			t.Errorf("%s: %q, then %q, want %q", more, first, second, want)
		}
	}
}

func TestStandIns(t *testing.T) {
	const notice = `<title>网站维护中</title><h1>系统维护公告</h1><p>因系统升级，青川县人民政府网站于12月25日20:00至26日8:00暂停访问，给您带来不便敬请谅解。`
	for source, want := range map[string]bool{
		notice: true,
		`<title>青山区</title><p>为进一步提升服务质量，本站正在改版，预计明日恢复。联系电话：020-38622000`:                                  true,
		`<title>Maintenance</title>Briefly unavailable for scheduled maintenance. Check back in a minute.`: true,
		`<title>提示</title>抱歉！该站点已经被管理员停止运行，请联系管理员了解详情！`:                                                    true,
		`<title>维护</title>维护世界和平`:                          false,
		notice + `<p>今天不上班，都回家种地去`:                         false,
		notice + `<p>Hacked by N1ght`:                      false,
		notice + `<p>by N1ght`:                             false,
		notice + `<a href="//new.example">点击进入</a>`:        false,
		notice + `<img src="//pictures.example/flag.jpg">`: false,
		`<title>网站维护中</title>你们的网站需要维护了`:                   false,
		frame + `<p>系统维护公告`:                                false,
	} {
		var b Baseline
		judge(t, &b, frame)
		p, err := Parse(site(), source)
		if _, got := b.DetectPlaceholder(Builtin(), site(), p); err != nil || got != want {
			t.Errorf("%s: %v, %v", source, got, err)
		}
	}
}

func TestGB18030(t *testing.T) {
	old, _ := simplifiedchinese.GB18030.NewEncoder().String(frame)
	for _, header := range []string{"text/html", "text/html; charset=gb2312"} {
		if got := Decode([]byte(old), header); got != frame {
			t.Errorf("%s: %s", header, got)
		}
	}
}

func TestBombs(t *testing.T) {
	var reopened strings.Builder // the parser makes each of these anew in every paragraph
	for i := range 400 {
		reopened.WriteString("<b id=" + strings.Repeat("x", i) + ">")
	}
	for name, source := range map[string]string{
		"copying":     "<p><a href=" + strings.Repeat("x", 20_000) + ">" + strings.Repeat("<p>x", 5000),
		"wide":        strings.Repeat("<br>", tagsMax+1),
		"deep":        strings.Repeat("<div>", 10_000),
		"multiplying": "<p>" + reopened.String() + strings.Repeat("<p>x", 5000),
	} {
		if _, err := Parse(site(), source); err == nil {
			t.Errorf("a %s page was read", name)
		}
	}
	if GridOf([]byte("GIF89a\xff\xff\xff\xff\x00\x00\x00")) != nil {
		t.Error("a picture of four gigapixels was read")
	}
}

func FuzzParse(f *testing.F) {
	for more := range additions() {
		f.Add([]byte(frame + more))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		p, err := Parse(site(), Decode(body, ""))
		if err != nil {
			return
		}
		var b Baseline
		first := b.Evaluate(p.Outline(), Builtin().Signs(site(), p))
		if second := b.Evaluate(p.Outline(), Builtin().Signs(site(), p)); len(first) != len(second) {
			t.Errorf("the same page gave %v, then %v", first, second)
		}
	})
}

func TestAddressesAreReadAsBrowsersDo(t *testing.T) {
	for _, address := range []string{
		"//evil.example/%zz", "//evil.example/#%", `\\evil.example\a`,
		"//ev\til.exam\nple/", "\x01//evil.example/\x7f", "https:////evil.example", "HTTP:evil.example",
		"//%65vil.example", "//a b@evil.example/", `//evil.example\@www.qingshan.gov.cn/`,
	} {
		p, err := Parse(site(), `<script src="`+address+`"></script>`)
		if err != nil || len(p.Refs) != 1 || p.Refs[0].URL.Host != "evil.example" {
			t.Errorf("%q gives %v, %v", address, p, err)
		}
	}
	for address, want := range map[string]string{
		"https:a.js":     "/a.js",
		`img\a%20b?c=\%`: `/img/a%20b?c=\%`,
		"a//b":           "/a//b",
	} {
		p, err := Parse(site(), `<img src="`+address+`">`)
		if err != nil || len(p.Refs) != 1 || p.Refs[0].URL.String() != "https://"+site().Host+want {
			t.Errorf("%q gives %v, %v", address, p, err)
		}
	}
}

func TestAPictureOfEndlessScansIsNotUnpacked(t *testing.T) {
	var b bytes.Buffer
	if err := jpeg.Encode(&b, image.NewGray(image.Rect(0, 0, 200, 8)), nil); err != nil {
		t.Fatal(err)
	}
	file := b.Bytes()
	scan, end := bytes.Index(file, []byte("\xff\xda")), len(file)-2
	if GridOf(file) == nil || GridOf(slices.Concat(file[:scan], bytes.Repeat(file[scan:end], 200), file[end:])) != nil {
		t.Error("want a grid of one scan, and none of 200")
	}
}

func TestPagesThatEscapeTheEstimateEndWithTheirBudget(t *testing.T) {
	var attributes, tags []byte
	for i := range 400 {
		attributes, tags = fmt.Appendf(attributes, " a%d", i), fmt.Appendf(tags, "<b a=%d>", i)
	}
	for _, source := range []string{
		"<body" + string(attributes) + ">" + strings.Repeat("<body x>", 4000),
		"<p><a" + string(attributes) + ">" + strings.Repeat("<p>x", 4000),
		"<script><!--</script><p>" + string(tags) + strings.Repeat("<p>x", 4000),
	} {
		if _, err := parse(site(), source, false,
			budget{cpu: time.Hour, bytes: 4 << 20}); !errors.Is(err, errTooComplex) {
			t.Errorf("%.40s: %v", source, err)
		}
	}
}
