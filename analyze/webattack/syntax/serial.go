package syntax

import (
	"strconv"
	"strings"

	"fengsui/internal/strutil"
)

var (
	formJavaObject = Form{"a serialized Java object with a class that exploits use", "含利用链类的 Java 序列化对象"}
	formNETObject  = Form{"a serialized .NET object with a class that exploits use", "含利用链类的 .NET 序列化对象"}
	formPHPObject  = Form{"a serialized PHP object", "PHP 序列化对象"}
	formXMLObject  = Form{"XML that builds objects which run code", "可构造代码执行对象的 XML"}
	formCallOnLoad = Form{"serialized data that calls a function when it is read", "读取时即调用函数的序列化数据"}
	formAutoType   = Form{"a JSON type hint that names a class which exploits use", "指向利用链类的 JSON 类型标记（autoType）"}
)

var (
	// javaGadgets are name fragments of Java classes whose deserialization has side effects. Applications that exchange
	// objects have no reason to send them. netGadgets and xmlGadgets are the equivalents for .NET and for objects in
	// XML.
	javaGadgets = []string{
		"functors.", "collections.map.lazymap", "collections4.map.lazymap", "tiedmapentry",
		"transformingcomparator", "beancomparator", "templatesimpl", "jdbcrowsetimpl",
		"badattributevalueexpexception", "annotationinvocationhandler", "unicastref",
		"remoteobjectinvocationhandler", "methodclosure", "convertedclosure", "bsh.xthis",
		"org.python.core", "mchange.v2", "syndication.feed", "rometools",
		"javassist.", "mozilla.javascript", "tangosol.", "jtatransactionmanager", "methodinvoketypeprovider",
		"diskfileitem", "pojonode", "signedobject", "java.lang.runtime",
		"processbuilder", "scriptenginemanager", "urlclassloader", "javax.naming.", "com.sun.jndi",
		"xmlapplicationcontext",
		"bcel.",
		"hibernate.engine.spi.typedvalue",
		"clojure.",
		"aspectj.weaver",
		"swinglazyvalue",
		"beanfactorypointcutadvisor",
		"xbean.",
	}
	netGadgets = []string{
		"objectdataprovider", "textformattingrunproperties", "system.diagnostics.process",
		"delegateserializationholder", "activitysurrogateselector", "windowsidentity",
		"assemblyinstaller", "psobject", "claimsidentity", "axhost+state", "sessionsecuritytoken", "xamlreader",
	}
	// typeHints are fragments of class names that are suspicious only in a JSON type hint such as @type. There they
	// make the server resolve a name, open a connection or skip its own check of the class.
	typeHints = []string{
		"java.net.", "java.lang.class", "java.lang.autocloseable", "java.lang.exception", "java.io.",
		"datasource", "jndi", "com.sun.", "sun.rmi", "javax.", "ch.qos.logback",
		"hikariconfig", "org.apache.", "com.mysql.", "org.h2.",
		"oracle.jdbc", "ehcache", "groovy", "jodd.", "br.com.anteros",
	}
	xmlGadgets = []string{
		"java.beans.xmldecoder", "java.lang.processbuilder", "java.lang.runtime", "java.beans.eventhandler",
		"jdk.nashorn", "templatesimpl", "jdbcrowsetimpl", "imageio$containsfilter",
		"unitofworkchangeset", "xmlapplicationcontext", "objectdataprovider",
		"system.diagnostics.process", "java.io.printwriter", "sun.rmi.", "javax.naming.ldap",
	}
	// callOnLoadMarkers are YAML tags, a node-serialize marker and pickle opcodes that call a function on loading.
	callOnLoadMarkers = []string{
		"!!python/object/apply", "!!python/object/new", "!!javax.script", "!!com.sun.",
		"!!java.net.url", "!!org.springframework", "!ruby/object:gem::", "_$$nd_func$$_",
		"cos\nsystem\n", "cposix\nsystem\n", "cnt\nsystem\n", "cos\npopen\n",
		"csubprocess\n", "c__builtin__\neval\n", "cbuiltins\neval\n", "cbuiltins\nexec\n", "c__builtin__\nexec\n",
	}
)

const (
	javaMagic = "\xac\xed\x00\x05"
	netMagic  = "\x00\x01\x00\x00\x00\xff\xff\xff\xff"
)

// IsSerializedObject reports whether b begins like a serialized Java, Hessian, .NET or Python object.
func IsSerializedObject(b string) bool {
	// "\xff\x01" begins a .NET ViewState, "\x80" and a protocol version a Python pickle, and the last three prefixes a
	// Hessian message.
	return strutil.HasAnyPrefix(b, javaMagic, netMagic, "\xff\x01", "\x80\x02", "\x80\x03", "\x80\x04", "\x80\x05",
		"c\x02\x00", "c\x01\x00", "H\x02\x00")
}

// CheckBinary checks binary data for a deserialization attack.
func (c *Checker) CheckBinary(b string) (h Hit, found bool) {
	if !IsSerializedObject(b) && !strings.Contains(b, javaMagic) {
		return Hit{}, false
	}
	c.reset(Value{Text: b})
	h = c.checkBinaryObject()
	h.Class = Deserialization
	return h, h.found()
}

// checkBinaryObject looks for exploit classes in a serialized .NET, Python or Java object.
func (c *Checker) checkBinaryObject() Hit {
	s := c.lower
	switch {
	case strings.Contains(s, netMagic) || strings.HasPrefix(s, "\xff\x01"):
		if i := indexAny(s, netGadgets); i >= 0 {
			return Hit{Form: formNETObject, At: i}
		}
	// A Python pickle begins with 0x80.
	case byteAt(s, 0) == 0x80:
		// The name of a dangerous function must come early, after the name of its module.
		//
		// "subprocess" is a special case, because it is itself a module and no other name precedes it. The search for a
		// module therefore extends four bytes into the match, where it finds "subp".
		const callOffsetLimit = 64
		i := indexAny(s, []string{"system", "popen", "subprocess", "eval", "exec"})
		if i >= 0 && i < callOffsetLimit && strutil.ContainsAny(s[:i+4], "posix", "os", "nt", "builtin", "subp") {
			return Hit{Form: formCallOnLoad, At: i}
		}
	// The remaining formats, Java serialization and Hessian, both name Java classes.
	case strings.Contains(s, javaMagic) || IsSerializedObject(c.Text):
		if i := indexAny(s, javaGadgets); i >= 0 {
			return Hit{Form: formJavaObject, At: i}
		}
		// A URL used as a map key triggers a DNS lookup when it is deserialized.
		const urlOffsetLimit = 160
		i := strings.Index(s, "\x0cjava.net.url") // the first byte is the length of the class name
		if i >= 0 && i < urlOffsetLimit && strings.Contains(s[:i], "java.util.hashmap") {
			return Hit{Form: formJavaObject, At: i + 1}
		}
	}
	return Hit{}
}

// checkDeserialization detects dangerous serialized objects in binary, PHP, XML, YAML and pickle form.
func (c *Checker) checkDeserialization() Hit {
	s := c.lower
	// c.Marks is the set of character classes in the value. Each check runs only if the characters that it needs are
	// present.
	if c.Marks&Control != 0 {
		if h := c.checkBinaryObject(); h.found() {
			return h
		}
	}
	if c.Marks&Brace != 0 && c.Marks&Colon != 0 {
		if i := indexPHPObject(s); i >= 0 {
			return Hit{Form: formPHPObject, At: i}
		}
	}
	if c.Marks&Angle != 0 &&
		strutil.ContainsAny(s, "java", "sun.", "jdk.", "system.", "provider", "oracle.", "springframework") {
		// The class counts only inside a tag.
		if i := indexAny(s, xmlGadgets); i >= 0 &&
			strings.LastIndexByte(s[:i], '<') > strings.LastIndexByte(s[:i], '>') {
			return Hit{Form: formXMLObject, At: strings.LastIndexByte(s[:i], '<')}
		}
	}
	// These are cheap tests for a YAML tag, a node-serialize function and a text pickle.
	if strutil.ContainsAny(s, "!!", "!ruby", "_$$") || (s[0] == 'c' && strings.Contains(substring(s, 0, 16), "\n")) {
		if i := indexAny(s, callOnLoadMarkers); i >= 0 {
			return Hit{Form: formCallOnLoad, At: i}
		}
	}
	return Hit{}
}

const maxPHPClassNameBytes = 999

// indexPHPObject returns the index of an object such as O:4:"Name":1:{ whose name has the stated length, or -1. It
// ignores stdClass, which has no methods that could run.
func indexPHPObject(s string) int {
	for i := 0; i+8 < len(s); i++ {
		// An object begins with "O:" or "C:" at the start of a word. s is in lower case.
		beginsObject := s[i+1] == ':' && (s[i] == 'o' || s[i] == 'c')
		if !beginsObject || isWordByte(byteAt(s, i-1)) {
			continue
		}
		// The length of the name follows. It may have leading zeros, and a plus sign or a space in its place.
		from := i + 2
		if s[from] == '+' || s[from] == ' ' {
			from++
		}
		end := skipWhile(s, from, isDigit)
		if substring(s, end, 2) != `:"` {
			continue
		}
		n, err := strconv.Atoi(s[from:end])
		if err != nil || n > maxPHPClassNameBytes {
			continue
		}
		nameStart := end + len(`:"`)
		afterName := substring(s, nameStart+n, 10)
		opensFields := strings.HasPrefix(afterName, `":`) && strings.Contains(afterName, ":{")
		if opensFields && substring(s, nameStart, n) != "stdclass" {
			return i
		}
	}
	return -1
}

// CheckTypeHint checks the class that a JSON document names for one of its objects. hinted is true if a key such as
// @type names the class, and false if an array element does.
func (c *Checker) CheckTypeHint(class string, hinted bool) (h Hit, found bool) {
	// Skip values that cannot be a qualified class name.
	if len(class) > 512 || !strings.Contains(class, ".") || strings.Contains(class, "/") {
		return Hit{}, false
	}
	c.reset(Value{Text: class})
	s := c.lower
	switch {
	case indexAny(s, javaGadgets) >= 0, indexAny(s, netGadgets) >= 0:
		found = true
	case hinted && indexAny(s, typeHints) >= 0:
		found = true
	// A fully qualified name counts with these fragments even without a hint.
	case strings.Count(s, ".") > 1:
		found = strutil.ContainsAny(s, "jndi", "connectionsource", "hikariconfig", "managerlookup")
	}
	return Hit{Class: Deserialization, Form: formAutoType}, found
}
