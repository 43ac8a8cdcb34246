package personal

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Kind is the type of a personal identifier.
type Kind string

// Kinds.
const (
	Identity Kind = "identity" // a resident's identity card, GB 11643
	Phone    Kind = "phone"    // a mobile number of the mainland
	Card     Kind = "card"     // a bank card
	Passport Kind = "passport"
)

func isDigit(c byte) bool { return c-'0' < 10 }

// isLetter reports whether c is an ASCII letter. OR-ing 0x20 converts to lower case, and the subtraction wraps around.
func isLetter(c byte) bool { return c|0x20-'a' < 26 }

func twoDigits(n []byte) int { return int(n[0]-'0')*10 + int(n[1]-'0') }

// IsPhone reports whether the digits have the format of a mobile number.
func IsPhone(n []byte) bool { return len(n) == 11 && n[0] == '1' && n[1] >= '3' }

// IsIdentity reports whether n is an identity card number with a valid date of birth and check character.
func IsIdentity(n []byte) bool {
	// The number is a 6-digit region, the date of birth as YYYYMMDD, a 3-digit serial and a check character (ISO 7064
	// MOD 11-2).
	if len(n) != 18 || n[0] == '0' {
		return false
	}
	century := twoDigits(n[6:])
	if century < 18 || century > 20 || !isMonthAndDay(n[10:]) {
		return false
	}
	// The weights are the powers of 2 modulo 11, counted from the right.
	sum, weight := 0, 1
	for i := 16; i >= 0; i-- {
		weight = weight * 2 % 11
		sum += int(n[i]-'0') * weight
	}
	const checkChars = "10x98765432" // indexed by the remainder
	lastInLowerCase := n[17] | 0x20
	return checkChars[sum%11] == lastInLowerCase
}

func isMonthAndDay(n []byte) bool {
	return twoDigits(n) >= 1 && twoDigits(n) <= 12 && twoDigits(n[2:]) >= 1 && twoDigits(n[2:]) <= 31
}

// hasProvinceCode reports whether a number begins with the code of a province (GB/T 2260) or of a residence permit.
func hasProvinceCode(n []byte) bool {
	const maxSecondDigit = "0537645130" // highest second digit, indexed by the first
	const chongqing = 50                // the only code that ends in 0
	inRange := n[1] >= '1' && n[1] <= maxSecondDigit[n[0]-'0']
	return inRange || twoDigits(n) == chongqing
}

// IsCard reports whether n is a UnionPay, Visa or Mastercard number, by its prefix and check digit (ISO/IEC 7812).
func IsCard(n []byte) bool {
	if len(n) < 16 || len(n) > 19 {
		return false
	}
	prefix := twoDigits(n)
	isUnionPay := prefix == 62
	isVisa := len(n) == 16 && n[0] == '4'
	isMastercard := len(n) == 16 && prefix >= 51 && prefix <= 55
	return (isUnionPay || isVisa || isMastercard) && luhn(n)
}

// luhn reports whether the digits pass the Luhn check.
func luhn(n []byte) bool {
	sum := 0
	for i := range n {
		d := int(n[len(n)-1-i] - '0')
		if i%2 == 1 {
			d *= 2
			if d > 9 {
				d -= 9
			}
		}
		sum += d
	}
	return sum%10 == 0
}

// kindByFormat returns the kind whose format the number n has, or "". weak means that the format is too common to
// identify the kind alone. Such a number counts only if a label near it, such as a column heading, names the kind.
func kindByFormat(n []byte) (k Kind, weak bool) {
	switch {
	case isLetter(n[0]):
		return Passport, true
	case IsIdentity(n) && hasProvinceCode(n):
		return Identity, false
	// The number ends in X, and none of the remaining formats does.
	case !isDigit(n[len(n)-1]):
		return "", false
	case IsPhone(n) && !isExamplePhone(n):
		return Phone, false
	case IsCard(n):
		return Card, false
	case len(n) >= 16 && len(n) <= 19 && n[0] >= '3' && luhn(n): // debit cards from before UnionPay
		return Card, true
	case len(n) == 20 && IsIdentity(n[:18]) && hasProvinceCode(n):
		// a disability card: an identity number and two more digits
		return Identity, true
	case len(n) == 15 && hasProvinceCode(n) && isMonthAndDay(n[8:]): // an old identity number, without a check digit
		return Identity, true
	}
	return "", false
}

// isExamplePhone reports whether n is one of the phone numbers that forms show as examples.
func isExamplePhone(n []byte) bool {
	// The second test matches numbers whose last eight digits are the same.
	return string(n) == "13800138000" || bytes.Count(n[3:], n[3:4]) == 8
}

// Form returns the kind whose format a standalone value, such as a cell, has. It returns "" if there is none. weak
// reports that the format is too common to mean anything without a label.
func Form(value string) (k Kind, weak bool) {
	// Remove the apostrophe that marks a cell as text in a spreadsheet, and China's country code +86.
	text := []byte(strings.TrimLeft(strings.TrimSpace(value), "'+"))
	for _, country := range []string{"86 ", "86-"} {
		text = bytes.TrimPrefix(text, []byte(country))
	}
	if n, ok := nextNumber(text, 0); ok && n.from == 0 && n.to == len(text) {
		return kindByFormat(n.bytes())
	}
	return "", false
}

// surnames lists common Chinese surnames, which cover about 95 percent of the population.
const surnames = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何林高罗郑梁谢宋唐许邓韩冯曹彭曾肖田董潘袁蔡蒋余于杜叶程魏苏吕丁任卢姚沈钟姜崔谭陆范汪廖石金韦贾夏付方邹熊白孟秦邱侯江尹薛闫段雷龙黎史陶贺毛郝顾龚邵万" +
	"覃武钱戴严欧莫孔向常汤康易乔赖文施洪牛樊葛邢安齐伍庞颜倪庄聂章鲁岳翟殷詹申耿关兰焦俞左柳甘祝包宁尚符舒阮柯纪梅童凌毕季裴霍涂苗谷盛曲翁冉骆蓝游辛靳柴蒙鲍喻祁蒲滕屈饶牟艾尤穆卓傅萧阎司诸"

// notNames are words that begin with a surname and are common in tables, but are not names.
const notNames = " 金额 方式 方法 方案 方向 文件 文号 文章 文档 任务 安全 安装 高级 程序 范围 余额 付款 许可 申请 申报 关于 关闭 关联 常规 常用 周期 万元 符合 包裹 施工 毕业 季度 严重 司法 江苏 江西 安徽 甘肃 宁夏 武汉 "

// IsName reports whether a word may be a Chinese personal name, possibly partly masked.
func IsName(word []byte) bool {
	first, size := utf8.DecodeRune(word)
	last, _ := utf8.DecodeLastRune(word)
	// A name has two or three characters. It may have four if its first character can begin a compound surname.
	n := utf8.RuneCount(word)
	hasNameLength := n == 2 || n == 3 || (n == 4 && strings.ContainsRune("欧司诸", first))
	if !hasNameLength || !strings.ContainsRune(surnames, first) {
		return false
	}
	if bytes.ContainsFunc(word[size:], isNonNameRune) {
		return false
	}
	// The last character must not be a suffix of places and offices, such as 省 (province) or 局 (bureau).
	if strings.ContainsRune("省市区县镇乡村局部厅处所号费州路街", last) {
		return false
	}
	firstTwoChars := word[:min(len(word), 2*size)]
	return !strings.Contains(notNames, " "+string(firstTwoChars)+" ")
}

// isNonNameRune reports whether r is neither a Han character nor the masking character '*'.
func isNonNameRune(r rune) bool {
	return r != '*' && (r < utf8.RuneSelf || !unicode.Is(unicode.Han, r))
}

// Mask replaces the middle of a number with asterisks. It leaves enough to recognise the number in its source, but too
// little to use it.
func Mask(value string) string {
	before, after := 3, 4
	// A value that is shorter than a phone number, such as a passport number, keeps fewer characters.
	if len(value) < 11 {
		before = min(1, len(value))
		after = len(value) / 4
	}
	return value[:before] + strings.Repeat("*", len(value)-before-after) + value[len(value)-after:]
}
