package charset

import "testing"

func TestTheSameWordsComeOutOfEachEncoding(t *testing.T) {
	for _, c := range []struct{ name, raw, declared, want string }{
		{"UTF-8 with a mark", "\ufeff用户", "", "用户"},
		{"GBK", "\xd3\xc3\xbb\xa7", "", "用户"},
		{"GBK that is valid UTF-8", "user=\xd6\xa3\xce\xb0", "", "user=郑伟"},
		{"GBK that is called UTF-8", "\xd3\xc3\xbb\xa7", "utf-8", "用户"},
		{"UTF-8 that is called GBK", "用户", "gb2312", "用户"},
		{"declared Big5", "\xa5\xce\xa4\xe1", "big5", "用戶"},
		{"UTF-8 with a stray byte", "用户=郑伟 \xff ok", "", "用户=郑伟 \ufffd ok"},
		{"UTF-8 that ends within a character", "用户\xe9\x83", "", "用户\ufffd"},
		{"UTF-16 with a mark", "\xff\xfeu\x00=\x00\xd1\x90\x1f\x4f", "", "u=郑伟"},
		{"UTF-16 without one", "u\x00s\x00e\x00r\x00=\x00\xd1\x90\x1f\x4f", "", "user=郑伟"},
	} {
		if got, _, _ := Decode([]byte(c.raw), c.declared); string(got) != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
