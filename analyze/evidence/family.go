package evidence

import (
	"slices"
	"strings"
	"sync"
	"unicode"
)

// knownFamilies lists malware families, tools and vulnerabilities as rule titles name them. Entries are separated by
// "|". Each is an English name, optionally followed by "=" and the Chinese one. Names that are ordinary words are left
// out.
var knownFamilies = map[Kind]string{
	Ransomware: "LockBit|Phobos|Mallox|TellYouThePass|GandCrab|Ryuk|Conti|REvil|BlackCat|Makop|GlobeImposter",
	Worm:       "WannaCry|Conficker|Ramnit|Sality|Phorpiex",
	WebShell:   "China Chopper=菜刀|AntSword=蚁剑|Behinder=冰蝎|Godzilla=哥斯拉|Weevely",
	Trojan: "Cobalt Strike|Meterpreter|Metasploit|Empire|Covenant|PoshC2|Havoc|Caldera|Sliver|Brute Ratel|AsyncRAT|" +
		"Quasar|DcRat|VenomRAT|STRRAT|njRAT|Gh0st|Remcos|NetSupport|DarkComet|WSHRAT|Vjw0rm|PlugX|Warzone|XWorm|" +
		"NanoCore|ValleyRAT|Silver Fox=银狐|OceanLotus=海莲花|Emotet|TrickBot|IcedID|Hancitor|Ursnif|Qakbot|Dridex|Amadey",
	Stealer: "AgentTesla|Snake Keylogger|HawkEye|LokiBot|FormBook|RedLine|Raccoon|Stealc|Vidar|Lumma|AZORult|Pony",
	Botnet:  "Mirai|Gafgyt|Mozi|BillGates|MrBlack|XorDDoS",
	Mining:  "XMRig|Monero=门罗币|Kinsing|LemonDuck",
	Tunnel:  "frp|nps|reGeorg|suo5|chisel|EarthWorm|iodine|dnscat2|ptunnel|ngrok",

	Backdoor:        "DoublePulsar|Pingback",
	CredentialTheft: "Mimikatz|DCSync|Kerberoasting",
	Exploit: "Log4Shell|JNDI|Struts2|Shiro|Fastjson|WebLogic|ThinkPHP|Redis|EternalBlue=永恒之蓝|Zerologon|" +
		"PrintNightmare|Shellshock|Heartbleed=心脏滴血|OMIGOD",
}

// familyIndex holds the known families by their English names, in lower case without spaces, and lists those that have
// a Chinese name.
type familyIndex struct {
	byName  map[string]Threat
	chinese []Threat
}

var families = sync.OnceValue(func() familyIndex {
	index := familyIndex{byName: map[string]Threat{}}
	for kind, list := range knownFamilies {
		for entry := range strings.SplitSeq(list, "|") {
			en, zh, hasChinese := strings.Cut(entry, "=")
			if !hasChinese {
				zh = en
			}
			threat := Threat{Kind: kind, Family: Text{ZH: zh, EN: en}}
			index.byName[strings.Join(splitWords(en), "")] = threat
			if hasChinese {
				index.chinese = append(index.chinese, threat)
			}
		}
	}
	slices.SortFunc(index.chinese, func(a, b Threat) int { return strings.Compare(a.Family.EN, b.Family.EN) })
	return index
})

// splitWords returns the runs of Latin letters and digits in text, in lower case.
func splitWords(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool {
		return !isASCII(r) || !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}

// findFamily returns the first known family that a title names.
func findFamily(title string) (Threat, bool) {
	index := families()
	words := splitWords(title)
	for i, word := range words {
		// Names such as "Cobalt Strike" are written both as one word and as two.
		if i+1 < len(words) {
			if threat, ok := index.byName[word+words[i+1]]; ok {
				return threat, true
			}
		}
		if threat, ok := index.byName[word]; ok {
			return threat, true
		}
	}
	for _, threat := range index.chinese {
		if strings.Contains(title, threat.Family.ZH) {
			return threat, true
		}
	}
	return Threat{}, false
}

// NameThreat adds a family name to a threat of the given kind. title is the title of the rule that matched. family is
// the malware family that the rule or device declares, and may be empty. If either names a known family, the result
// normally takes that family's kind too.
func NameThreat(kind Kind, title, family string) Threat {
	known, ok := findFamily(family + " " + title)
	switch {
	// Give no family to an attacking host, because it uses the tool and is not infected with it. Also do not use the
	// name of a vulnerability as the family of any kind of threat other than Exploit.
	case kind == Attacking, ok && known.Kind == Exploit && kind != Exploit:
		return Threat{Kind: kind}
	case ok:
		return known
	}
	return Threat{Kind: kind, Family: Text{ZH: family, EN: family}}
}
