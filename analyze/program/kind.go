// Package program classifies the programs and folders of Windows and Linux, so that each such idea is defined once.
//
// Intruders choose the names of their files. A kind that exempts from a rule is therefore granted only to a program in
// a protected folder. All functions are pure.
package program

import (
	"slices"
	"strings"
)

// Kind is what a program is for. The values are stored in events and written in rules: do not change them.
type Kind string

// These kinds run the commands or scripts that they are given.
const (
	Shell       Kind = "shell"
	ScriptHost  Kind = "script_host" // the script engines that come with Windows
	Interpreter Kind = "interpreter"
)

// These kinds can be the origin of a process, which is its nearest ancestor that matters.
const (
	WebServer       Kind = "web_server"
	Database        Kind = "database"
	Application     Kind = "application" // a Java program that is not known to be a web server or a build tool
	Office          Kind = "office"
	Mail            Kind = "mail"
	Browser         Kind = "browser"
	Chat            Kind = "chat"
	RemoteExecution Kind = "remote_execution"
	Scheduler       Kind = "scheduler"
	Installer       Kind = "installer"
	Management      Kind = "management"
	Person          Kind = "person" // a desktop, a terminal or a login
)

// Service is the origin of the commands that a background program of unknown purpose runs on Linux. That may be a
// server's worker or a monitoring agent, so it does not count as exposed.
const Service Kind = "service"

// Supervisor is the kind of the programs that start unrelated services, such as systemd.
const Supervisor Kind = "supervisor"

var kindsByName = indexNames(map[Kind]string{
	Shell:       "cmd powershell pwsh powershell_ise sh bash dash ash zsh ksh mksh csh tcsh fish rbash",
	ScriptHost:  "wscript cscript mshta",
	Interpreter: "python pythonw py perl ruby php node nodejs lua luajit tclsh",
	WebServer: "w3wp umworkerprocess umservice httpd apache nginx openresty tengine lighttpd caddy php-cgi php-fpm " +
		"lsphp uwsgi gunicorn uvicorn daphne tomcat ws_tomcatservice jsvc",
	Database: "sqlservr mysqld mariadbd postgres postmaster oracle redis-server valkey-server mongod dmserver kingbase " +
		"gaussdb",
	Office: "winword excel powerpnt msaccess mspub visio onenote wordpad eqnedt wps et wpp wpspdf acrord acrobat " +
		"foxitreader foxitpdfreader soffice.bin",
	Mail:            "outlook foxmail thunderbird mailmaster",
	Browser:         "iexplore chrome chromium msedge microsoftedgecp firefox 360se 360chrome qqbrowser sogouexplorer",
	Chat:            "wechat weixin wxwork dingtalk qq feishu lanxin",
	RemoteExecution: "wmiprvse wsmprovhost winrshost psexesvc remcomsvc csexecsvc winexesvc",
	Scheduler:       "taskeng taskhostw cron crond anacron atd",
	Installer: "msiexec tiworker trustedinstaller poqexec setuphost iissetup drvinst dpkg apt apt-get aptitude rpm " +
		"yum dnf zypper unattended-upgr packagekitd",
	Management: "ccmexec monitoringhost salt-minion puppet chef-client zabbix_agentd zabbix_agent cloud-init",
	Person: "explorer windowsterminal sshd sshd-session dropbear login tmux screen xterm konsole gnome-terminal-server " +
		"mate-terminal deepin-terminal",
	Supervisor: "system smss csrss wininit winlogon services svchost systemd init supervisord containerd-shim " +
		"containerd-shim-runc-v dockerd containerd runc crun conmon",
})

func indexNames(lists map[Kind]string) map[string]Kind {
	kinds := map[string]Kind{}
	for kind, names := range lists {
		for name := range strings.FieldsSeq(names) {
			kinds[name] = kind
		}
	}
	return kinds
}

// These words in the command line of Java, Node.js or Python show what it runs.
var (
	webFrameworks = []string{
		"catalina", "tomcat", "weblogic", "jboss", "wildfly", "websphere", "tongweb", "resin", "jetty", "apusic",
		"glassfish", "springframework.boot", "start-server.js", "next-server", "gunicorn", "uvicorn", "runserver",
		"flask run",
	}
	developerTools = []string{"jenkins", "hudson", "gradle", "maven", "teamcity", "intellij", "jetbrains", "eclipse"}
)

// Name returns the file name in a path, in lower case and without ".exe".
func Name(path string) string {
	start := max(strings.LastIndexByte(path, '\\'), strings.LastIndexByte(path, '/')) + 1
	name := strings.ToLower(path[start:])
	return strings.TrimSuffix(name, ".exe")
}

// KindOf returns the kind of the program at path, or "". commandLine may be empty.
func KindOf(path, commandLine string) Kind {
	name := Name(path)
	kind, ok := kindsByName[name]
	if !ok {
		// Many names end in a version, as in php-fpm8.2 and tomcat9.
		kind = kindsByName[strings.TrimRight(name, "0123456789.")]
	}
	switch {
	case name == "java" || name == "javaw":
		return classifyRuntime(Application, commandLine)
	case name == "busybox":
		applet, _, _ := strings.Cut(strings.TrimPrefix(commandLine, "-"), " ")
		if kindsByName[Name(applet)] == Shell {
			return Shell
		}
	case kind == Interpreter && strings.HasPrefix(name, "php") && strings.Contains(commandLine, " -S "):
		return WebServer
	case kind == Interpreter:
		return classifyRuntime(Interpreter, commandLine)
	case name == "svchost" && strings.HasSuffix(strings.ToLower(commandLine), " -s schedule"):
		return Scheduler
	case kind == "" && isNamedLikeInstaller(name):
		kind = Installer
	}
	if (kind == Installer || kind == Management) && !FolderOf(path).IsProtected() {
		return ""
	}
	if kind == Supervisor {
		if folder := FolderOf(path); folder != "" && !folder.IsProtected() {
			return ""
		}
	}
	return kind
}

func isNamedLikeInstaller(name string) bool {
	return strings.Contains(name, "setup") || strings.Contains(name, "installer") || strings.HasPrefix(name, "unins")
}

// classifyRuntime returns the kind of a language runtime by what it runs, or else usual.
func classifyRuntime(usual Kind, commandLine string) Kind {
	commandLine = strings.ToLower(commandLine)
	mentions := func(word string) bool { return strings.Contains(commandLine, word) }
	switch {
	case usual == Interpreter && mentions(" install "): // as in "pip install gunicorn"
		return usual
	case slices.ContainsFunc(webFrameworks, mentions):
		return WebServer
	case slices.ContainsFunc(developerTools, mentions):
		return Interpreter
	}
	return usual
}

// IsExposed reports whether programs of the kind act on what strangers send them.
func (k Kind) IsExposed() bool {
	switch k {
	case WebServer, Database, Application, Office, Mail, Browser, Chat, RemoteExecution:
		return true
	}
	return false
}

// OriginOfChild returns the origin of a process, given the kind and the origin of its parent. An intruder below an
// exposed program can start an installer or a terminal, so these do not replace such an origin.
func OriginOfChild(parent, parentOrigin Kind) Kind {
	switch parent {
	case "", Shell, ScriptHost, Interpreter:
		return parentOrigin
	case Supervisor:
		if parentOrigin == WebServer || parentOrigin == Database {
			return parentOrigin
		}
		return ""
	}
	if parentOrigin.IsExposed() && (!parent.IsExposed() || parent == Application) {
		return parentOrigin
	}
	return parent
}

var originsByAccount = indexNames(map[Kind]string{
	// Debian gives www-data the ID 33, and Red Hat and Kylin give apache the ID 48.
	WebServer: "33 48 www-data www apache httpd nginx wwwrun tomcat weblogic jboss wildfly",
	Database:  "mysql postgres redis mongodb mongod dmdba kingbase",
})

// OriginOfAccount returns the kind of server that runs under a Linux account, given by name or ID, or "".
func OriginOfAccount(account string) Kind { return originsByAccount[account] }
