package personal

import (
	"bytes"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// A label is the text that names a number, such as a column heading. Besides a Kind of personal data, it can indicate
// one of these pseudo-kinds.
const (
	otherLabel Kind = "other" // the number identifies a thing, not a person
	// vagueLabel is like otherLabel, but yields to a more specific word. 编号 (number) alone is not personal, but 身份证编号
	// (ID card number) is.
	vagueLabel     Kind = "vague"
	publishedLabel Kind = "published" // an office's number or an example; overrides all other words
)

type labelWord struct {
	text []byte
	kind Kind
}

// wordsByEnd returns the words that occur in labels, indexed by their last byte. Besides Chinese and English words,
// they include two sorts of database column name. One is pinyin initials, such as sfz for 身份证. The other is the field
// codes of Chinese social insurance systems, such as aac002.
var wordsByEnd = sync.OnceValue(func() *[256][]labelWord {
	var table [256][]labelWord
	for _, list := range []struct {
		kind  Kind
		words string
	}{
		{Identity, "身份证,身份號,身份證,身份号,证件,社会保障号,社保号,id card,idcard,idcardno,id no,idno,id num,idnum,id number,idnumber,identity,national id,citizen id,cert no,certno," +
			"驾驶证,残疾证,残疾人证,sfz,sfzh,sfzhm,sfzjh,gmsfhm,zjh,zjhm,aac002,aac147"},
		{
			Phone,
			"手机,手機,电话,電話,联系方式,联系号码,phone,phones,phoneno,phonenumber,telephone,cellphone,mobile,mobiles,mobilephone,tel,cell,msisdn,contact,sjh,sjhm,lxdh,lxfs,dhhm,aae005",
		},
		{Card, "银行卡,銀行卡,卡号,信用卡,借记卡,储蓄卡,一卡通,账号,帐号,账户,card,cardno,bankcard,bank,account,acct,pan,yhk,yhkh,yhzh,aae010"},
		{Passport, "护照,護照,passport,hzhm"},
		{otherLabel, "订单,单号,流水,运单,快递,序列,批次,条码,条形码,发票,合同,文号,索引号,受理号,办件,税号,注册号,许可证,时间戳,金额,总额,校验,随机,准考证,考号,考生号,学号,工号,报名号,证书号," +
			"order,orderid,orderno,serial,sn,tracking,trace,traceid,transaction,txn,trade,invoice,batch,barcode,imei,iccid,timestamp,time,ts,nonce,seq,amount,size,bytes,random,lsh,ddh"},
		{vagueLabel, "编号,编码,代码,序号,id,ids,no,code,key,ref,uid"},
		{publishedLabel, "示例,例如,样例,格式,热线,咨询电话,举报电话,投诉电话,监督电话,值班,客服,办公电话,服务电话,传真,对公,专户,example,placeholder,hotline,fax"},
	} {
		for text := range strings.SplitSeq(list.words, ",") {
			end := text[len(text)-1]
			if end < utf8.RuneSelf {
				text = " " + text // match only at the start of a word, so that "hotel" does not match "tel"
			}
			table[end] = append(table[end], labelWord{text: []byte(text), kind: list.kind})
		}
	}
	return &table
})

// labelBytesMax is the maximum length of a label, which is enough for twenty Chinese characters.
const labelBytesMax = 60

// AppendWords appends a name in lower case, with a space before each of its words, including the first. For example,
// userIDCard and user_id_card both give the words user, id and card. Printed forms pad short Chinese labels with
// spaces, so 姓 名 counts as one word.
func AppendWords(dst, name []byte) []byte {
	upper := func(i int) bool { return i < len(name) && name[i] >= 'A' && name[i] <= 'Z' }
	lower := func(i int) bool { return i < len(name) && name[i] >= 'a' && name[i] <= 'z' }
	for i := 0; i < len(name); i++ {
		c := name[i]
		// Skip white space after a non-ASCII character. If another non-ASCII character follows, it continues the word.
		followsNonASCII := i > 0 && name[i-1] >= utf8.RuneSelf
		if followsNonASCII && mayBeginSpace(c) {
			if rest := bytes.TrimLeftFunc(name[i:], unicode.IsSpace); len(rest) < len(name)-i {
				i = len(name) - len(rest) - 1 // the last byte of the white space
				if len(rest) > 0 && rest[0] >= utf8.RuneSelf {
					// Copy the character's first byte here, so that it is not taken for the start of a word.
					dst = append(dst, rest[0])
					i++
				}
				continue
			}
		}
		nonASCII := c >= utf8.RuneSelf
		if !nonASCII && !isLetter(c) && !isDigit(c) {
			continue
		}
		switch {
		// Each of these conditions begins a new word.
		case i == 0,
			nonASCII != followsNonASCII,                              // between ASCII and non-ASCII text
			!nonASCII && !isLetter(name[i-1]) && !isDigit(name[i-1]), // after a separator
			upper(i) && (lower(i-1) || lower(i+1)):                   // at a camel-case boundary
			dst = append(dst, ' ')
		}
		if upper(i) {
			c += 'a' - 'A'
		}
		dst = append(dst, c)
	}
	return dst
}

// mayBeginSpace reports whether c is a space, or the first UTF-8 byte of an ideographic or a no-break space.
func mayBeginSpace(c byte) bool { return c == ' ' || c == "\u3000"[0] || c == "\u00a0"[0] }

// labelKind returns the kind that a label names. The last significant word wins: order_phone is a phone, and 手机订单号
// (phone order number) is an order.
func labelKind(label []byte) (kind Kind) {
	var buf [2 * labelBytesMax]byte
	text := AppendWords(buf[:0], label)
	table := wordsByEnd()
	for end := len(text); end > 0; end-- {
		// A word cannot end before an ASCII letter or within a character.
		if end < len(text) && (isLetter(text[end]) || !utf8.RuneStart(text[end])) {
			continue
		}
		for _, w := range table[text[end-1]] {
			// The text is scanned backwards, so the first match is the last word. An earlier word replaces it only if
			// the last word is vague, or if the earlier word marks a published number.
			if (kind == "" || kind == vagueLabel || w.kind == publishedLabel) && bytes.HasSuffix(text[:end], w.text) {
				kind = w.kind
			}
		}
	}
	return kind
}

// lastPhrase returns the last phrase of the text before a number. That phrase serves as the number's label.
func lastPhrase(before []byte) []byte {
	before = bytes.TrimRight(before, " \t\r\n,|\"'")
	before = before[max(0, len(before)-labelBytesMax):]
	lastSeparator := bytes.LastIndexFunc(before, func(r rune) bool {
		switch r {
		case '\n', '\t', ',', ';', '|', '{', '&', '?', '<', '，', '。', '；':
			return true
		}
		return false
	})
	return before[lastSeparator+1:]
}

// hasName reports whether any word of a text may be a person's name.
func hasName(text []byte) bool {
	for w := range bytes.FieldsFuncSeq(text, isNonNameRune) {
		if IsName(w) || IsName(afterRole(w)) {
			return true
		}
	}
	return false
}

// afterRole returns the text after a role such as 当事人 (party to a case), which official documents join to the name
// without a space.
func afterRole(word []byte) []byte {
	for _, role := range []string{
		"当事人", "申请人", "执行人", "代表人", "负责人", "监护人", "权利人", "被告人", "被告", "原告", "经营者", "户主", "村民", "居民", "患者", "姓名",
	} {
		if _, name, ok := bytes.Cut(word, []byte(role)); ok {
			return name
		}
	}
	return nil
}
