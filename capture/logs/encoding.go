package logs

import (
	"fmt"
	"strings"
)

// Encodings that can be configured for a sender.
const (
	UTF8    = "utf-8"
	GB18030 = "gb18030" // which contains GBK and GB 2312
	Big5    = "big5"
	Latin1  = "latin1"
	UTF16   = "utf-16" // for files only; the file reader detects it
)

// ParseEncoding returns the constant for a name as people write it; "" for "" and "auto".
func ParseEncoding(name string) (string, error) {
	switch strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name)) {
	case "", "auto":
		return "", nil
	case "utf8":
		return UTF8, nil
	case "gb18030", "gbk", "gb2312", "cp936":
		return GB18030, nil
	case "big5", "cp950":
		return Big5, nil
	case "latin1", "iso88591":
		return Latin1, nil
	case "utf16", "utf16le", "utf16be":
		return UTF16, nil
	}
	return "", fmt.Errorf("%q is not one of auto, utf-8, gb18030, gbk, big5, latin1, utf-16", name)
}
