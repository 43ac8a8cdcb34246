package claim

import (
	"strings"

	"fengsui/internal/lazyregexp"
)

// Other is the threat type that applies if none of the types in classes matches.
const Other = "malware"

type class struct {
	name     string
	keywords *lazyregexp.Regexp
}

// newClass returns a threat type with its keywords. latin and chinese are regular expressions that list alternatives.
// A Latin keyword must not be part of a longer word, whereas a Chinese keyword matches anywhere.
func newClass(name, latin, chinese string) class {
	return class{name, lazyregexp.New(`(^|[^a-z])(` + latin + `)($|[^a-z])|` + chinese)}
}

// classes are the threat types of the Chinese industry standard LD/T 04-2022 §5.3. Each has the keywords and the
// best-known malware families by which intelligence feeds refer to it. The first match wins.
var classes = []class{
	newClass("apt", `apt|nation.state|espionage|oceanlotus|lazarus|sofacy|turla`, "高级持续|海莲花|蔓灵花"),
	newClass("ransomware", `ransom(ware)?|lockbit|wannacry|locky|phobos|mallox|tellyouthepass`, "勒索"),
	newClass("stealer", `[a-z]*stealer|spyware|keylogger|banker|redline|lumma|agent.?tesla|formbook|vidar`, "窃密|盗号"),
	newClass("rat", `(nj|async|dc|quasar)?rat|remote.access(.trojan)?|backdoor|remcos|gh0st|plugx|poison.?ivy`,
		"远控|远程控制|后门|银狐"),
	newClass("hacktool", `hack.?tool|exploit.kit|web.?shell|cobalt.?strike|mimikatz|metasploit|sqlmap|sliver`,
		"黑客工具|冰蝎|蚁剑"),
	newClass("botnet", `bot(net)?|ddos|mirai|mozi|gafgyt|emotet|qakbot`, "僵尸"),
	newClass("worm", `worm|conficker|ramnit`, "蠕虫"),
	newClass("rogueware", `rogue(ware)?|adware|pu[ap]|riskware`, "流氓|广告软件"),
}

// Types lists the nine threat types.
func Types() (names []string) {
	for _, c := range classes {
		names = append(names, c.name)
	}
	return append(names, Other)
}

// Classify returns the threat type of the first text that contains a keyword, or Other if none does.
func Classify(texts ...string) string {
	for _, text := range texts {
		text = strings.ToLower(text)
		for _, c := range classes {
			if c.keywords.MatchString(text) {
				return c.name
			}
		}
	}
	return Other
}
