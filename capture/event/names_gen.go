// Code generated from dictionary.yaml by generate; DO NOT EDIT.

package event

// Names of fields; docs/fields.md says what they mean.
const (
	_ Name = iota
	AgentName
	AgentID
	ClientIP
	CloudProvider
	CloudRegion
	ContainerID
	ContainerName
	DestinationIP
	DestinationPort
	DestinationBytes
	DestinationPackets
	DestinationMAC
	DestinationDomain
	DestinationNATIP
	DestinationNATPort
	DestinationGeoCountryName
	DestinationGeoRegionName
	DestinationGeoCityName
	DestinationASOrganizationName
	DNSType
	DNSID
	DNSOpCode
	DNSHeaderFlags
	DNSQuestionName
	DNSQuestionType
	DNSQuestionClass
	DNSAnswersName
	DNSAnswersType
	DNSAnswersData
	DNSAnswersTTL
	DNSResolvedIP
	DNSResponseCode
	EmailFromAddress
	EmailToAddress
	EmailCcAddress
	EmailReplyToAddress
	EmailSubject
	EmailMessageID
	EmailXMailer
	EmailOriginationTimestamp
	EmailAttachmentsFileName
	EmailDate
	EmailURL
	EmailBodyMD5
	EmailStatus
	EmailBytes
	ErrorMessage
	ErrorCode
	ErrorType
	ErrorStackTrace
	EventID
	EventKind
	EventCategory
	EventStart
	EventEnd
	EventDuration
	EventOutcome
	EventReason
	EventCode
	EventAction
	EventType
	EventProvider
	EventModule
	EventOriginal
	EventCount
	EventTruncated
	EventRest
	EventURL
	EventSeverityName
	FilePath
	FileName
	FileSize
	FileMIMEType
	FileMagic
	FileDirection
	FileState
	FileGaps
	FileStored
	FileHashMD5
	FileHashSHA1
	FileHashSHA256
	FileHashSM3
	FileStart
	FileWhole
	FileExtension
	FileDirectory
	FileOwner
	FileMode
	GroupName
	GroupID
	HostName
	HostHostname
	HostIP
	HostMAC
	HostOSName
	HostOSVersion
	HTTPVersion
	HTTPRequestMethod
	HTTPRequestReferrer
	HTTPRequestBodyBytes
	HTTPRequestMIMEType
	HTTPResponseStatusCode
	HTTPResponseBodyBytes
	HTTPResponseMIMEType
	HTTPResponseServer
	HTTPResponseLocation
	HTTPRequestID
	HTTPRequestBytes
	HTTPResponseBytes
	HTTPRequestBodyContent
	LogLevel
	LogCharset
	LogFilePath
	LogOffset
	LogLogger
	LogSyslogPriority
	LogSyslogFacilityCode
	LogSyslogSeverityCode
	LogSyslogAppname
	LogSyslogProcid
	LogSyslogMsgid
	LogSyslogStructuredData
	Message
	NetworkType
	NetworkTransport
	NetworkIANANumber
	NetworkProtocol
	NetworkBytes
	NetworkPackets
	NetworkCommunityID
	NetworkVLANID
	NetworkInnerVLANID
	NetworkDirection
	NetworkVNI
	NetworkApplication
	NetworkName
	ObserverIngressInterfaceName
	ObserverIngressZone
	ObserverEgressZone
	ObserverVendor
	ObserverProduct
	ObserverType
	ObserverVersion
	ObserverHostname
	ObserverName
	ObserverIP
	ObserverSerialNumber
	ObserverEgressInterfaceName
	OrganizationName
	PackageName
	PackageVersion
	ProcessCommandLine
	ProcessPid
	ProcessName
	ProcessExecutable
	ProcessArgs
	ProcessWorkingDirectory
	ProcessEntityID
	ProcessExitCode
	ProcessTitle
	ProcessParentPid
	ProcessParentName
	ProcessParentExecutable
	ProcessParentCommandLine
	ProcessHashMD5
	ProcessHashSHA1
	ProcessHashSHA256
	RegistryKey
	RegistryPath
	RegistryValue
	RegistryDataStrings
	RuleID
	RuleName
	RuleCategory
	RuleRuleset
	RuleVersion
	RuleReference
	ServerIP
	ServiceName
	ServiceType
	ServiceState
	SourceIP
	SourcePort
	SourceBytes
	SourcePackets
	SourceMAC
	SourceDomain
	SourceNATIP
	SourceNATPort
	SourceGeoCountryName
	SourceGeoRegionName
	SourceGeoCityName
	SourceASOrganizationName
	Tags
	SpanID
	ThreatTacticName
	ThreatTechniqueID
	ThreatIndicatorType
	ThreatIndicatorName
	TLSVersion
	TLSVersionProtocol
	TLSCipher
	TLSEstablished
	TLSResumed
	TLSAlert
	TLSNextProtocol
	TLSClientServerName
	TLSClientALPN
	TLSClientJA3
	TLSClientJA3String
	TLSClientJA4
	TLSServerJA3S
	TLSServerJA3SString
	TLSServerSubject
	TLSServerIssuer
	TLSServerX509SerialNumber
	TLSServerHashSHA1
	TLSServerNotBefore
	TLSServerNotAfter
	TLSServerX509AlternativeNames
	TLSClientSubject
	TLSClientIssuer
	TraceID
	URLOriginal
	URLPath
	URLQuery
	URLDomain
	URLFull
	URLScheme
	URLPort
	URLFragment
	URLUsername
	URLExtension
	UserID
	UserName
	UserDomain
	UserEmail
	UserFullName
	UserGroupName
	UserRoles
	UserTargetName
	UserTargetDomain
	UserTargetID
	UserEffectiveName
	UserAgentOriginal
	UserAgentName
	VulnerabilityID
	VulnerabilitySeverity
	WinlogEventID
	WinlogChannel
	WinlogProviderName
	WinlogProviderGUID
	WinlogComputerName
	WinlogRecordID
	WinlogTask
	WinlogOpcode
	WinlogKeywords
	WinlogLogonType
	WinlogActivityID
	BittorrentDHTTransactionID
	BittorrentDHTType
	BittorrentDHTRequestType
	BittorrentDHTID
	BittorrentDHTTarget
	BittorrentDHTInfoHash
	BittorrentDHTPort
	BittorrentDHTPeers
	BittorrentDHTNodes
	BittorrentDHTClientVersion
	BittorrentDHTErrorCode
	BittorrentDHTError
	Collector
	Sender
	Site
	Node
	SourceAsset
	SourceUnit
	SourceOwner
	SourceFirstSeen
	DestinationAsset
	DestinationUnit
	DestinationOwner
	DestinationFirstSeen
	DBUser
	DBName
	DBStatement
	DBStatementCut
	DBOperation
	DBObject
	DBOutcome
	DBErrorCode
	DBError
	DBRows
	DBServerVersion
	DBClient
	DBClientHost
	DBAuthMethod
	DBEncrypted
	DBService
	DBCompressed
	DCERPCRPCVersion
	DCERPCReqOpnum
	DCERPCRequest
	DCERPCResponse
	DCERPCCallID
	DCERPCOpnum
	DCERPCReqFragCnt
	DCERPCReqStubDataSize
	DCERPCResFragCnt
	DCERPCResStubDataSize
	DCERPCObject
	DCERPCInterfacesUUID
	DCERPCInterfacesVersion
	DCERPCInterfacesACKResult
	DCERPCEndpoint
	DCERPCStatus
	DCERPCAuthType
	DCERPCAuthLevel
	DCERPCActivityuuid
	DHCPType
	DHCPID
	DHCPClientMAC
	DHCPAssignedIP
	DHCPClientIP
	DHCPRelayIP
	DHCPNextServerIP
	DHCPDHCPType
	DHCPClientID
	DHCPHostname
	DHCPDomain
	DHCPRequestedIP
	DHCPServerID
	DHCPLeaseTime
	DHCPRenewalTime
	DHCPRebindingTime
	DHCPSubnetMask
	DHCPRouters
	DHCPDNSServers
	DHCPVendorClassIdentifier
	DHCPParams
	DHCPMessage
	DHCPBootFile
	DNP3Src
	DNP3Dst
	DNP3RequestFunctionCode
	DNP3RequestFunction
	DNP3RequestObjects
	DNP3ResponseFunctionCode
	DNP3ResponseFunction
	DNP3IinIndicators
	DNP3ResponseObjects
	ENIPCommand
	ENIPSession
	ENIPStatus
	ENIPProtocolVersion
	ENIPCipService
	ENIPCipClass
	ENIPCipInstance
	ENIPCipAttribute
	ENIPCipSymbol
	ENIPCipStatus
	ENIPIdentityProductName
	ENIPIdentityVendorID
	ENIPIdentityDeviceType
	ENIPIdentityProductCode
	ENIPIdentityRevision
	ENIPIdentitySerial
	ENIPIdentityState
	ENIPServiceName
	FlowID
	FlowState
	FlowEndReason
	FlowTCPFlagsClient
	FlowTCPFlagsServer
	FlowTCPState
	FlowGapBytes
	FlowMidstream
	FTPCommand
	FTPCommandData
	FTPCommandTruncated
	FTPCompletionCode
	FTPReply
	FTPReplyReceived
	FTPReplyTruncated
	FTPMode
	FTPDynamicPort
	FTPBounce
	FTPDataCommand
	FTPDataFilename
	FTPDataBytes
	FTPDataListing
	HTTP2StreamID
	HTTP2ErrorCode
	HTTP2Settings
	ICMPType
	ICMPCode
	IKEVersion
	IKEInitSPI
	IKERespSPI
	IKEExchangeType
	IKEExchangeTypeNumber
	IKEMessageID
	IKERole
	IKEEncrypted
	IKEPayload
	IKEVendorIDs
	IKEAlgEnc
	IKEAlgHash
	IKEAlgAuth
	IKEAlgPRF
	IKEAlgDh
	IKESaKeyLength
	IKESaLifeDuration
	IKENotify
	IKEIdentity
	IKEProposals
	IMAPTag
	IMAPCommand
	IMAPRequests
	IMAPResponses
	IMAPStatus
	IMAPMailbox
	IMAPEmailCount
	IMAPEmailDirection
	IRCDirection
	IRCCommand
	IRCNick
	IRCChannel
	IRCParams
	IRCDccType
	IRCDccFile
	IRCDccAddress
	IRCDccSize
	KRB5MsgType
	KRB5FailedRequest
	KRB5ErrorCode
	KRB5ErrorText
	KRB5Cname
	KRB5Realm
	KRB5Sname
	KRB5OfferedEncryption
	KRB5Encryption
	KRB5WeakEncryption
	KRB5TicketEncryption
	KRB5TicketWeakEncryption
	LDAPRequestMessageID
	LDAPRequestOperation
	LDAPRequestBindRequestVersion
	LDAPRequestBindRequestName
	LDAPRequestBindRequestSaslMechanism
	LDAPRequestBindRequestPasswordSent
	LDAPRequestSearchRequestBaseObject
	LDAPRequestSearchRequestScope
	LDAPRequestSearchRequestDerefAlias
	LDAPRequestSearchRequestSizeLimit
	LDAPRequestSearchRequestTimeLimit
	LDAPRequestSearchRequestTypesOnly
	LDAPRequestSearchRequestFilter
	LDAPRequestSearchRequestAttributes
	LDAPRequestModifyRequestObject
	LDAPRequestModifyRequestAttributes
	LDAPRequestAddRequestEntry
	LDAPRequestAddRequestAttributes
	LDAPRequestDelRequestDn
	LDAPRequestModDnRequestEntry
	LDAPRequestModDnRequestNewRdn
	LDAPRequestModDnRequestDeleteOldRdn
	LDAPRequestModDnRequestNewSuperior
	LDAPRequestCompareRequestEntry
	LDAPRequestCompareRequestAttribute
	LDAPRequestExtendedRequestName
	LDAPRequestAbandonRequestMessageID
	LDAPResponseCount
	LDAPResponsesOperation
	LDAPResponsesDn
	LDAPResponsesResultCode
	LDAPResponsesMessage
	LDAPResponsesName
	LDAPStartTLS
	ModbusTransactionID
	ModbusUnitID
	ModbusFunctionCode
	ModbusFunction
	ModbusCategory
	ModbusAccessType
	ModbusSubfunction
	ModbusReadAddress
	ModbusReadQuantity
	ModbusWriteAddress
	ModbusWriteQuantity
	ModbusWriteValues
	ModbusExceptionCode
	MQTTVersion
	MQTTMessages
	MQTTMessageID
	MQTTQOS
	MQTTDup
	MQTTRetain
	MQTTClientID
	MQTTProtocolString
	MQTTConnectFlags
	MQTTKeepAlive
	MQTTPasswordSet
	MQTTWillTopic
	MQTTWillMessage
	MQTTSessionPresent
	MQTTReasonCodes
	MQTTTopics
	MQTTPayload
	MQTTPayloadBytes
	MQTTUserProperties
	MQTTReasonString
	MQTTServerReference
	MQTTAuthMethod
	NFSVersion
	NFSProcedure
	NFSXID
	NFSFilename
	NFSRenameTo
	NFSStatus
	NFSCredsUid
	NFSCredsGid
	NFSCredsMachineName
	NTPVersion
	NTPMode
	NTPLeap
	NTPStratum
	NTPPoll
	NTPPrecision
	NTPReferenceID
	NTPTransmitTime
	NTPKeyID
	NTPOpCode
	NTPRequestCode
	NTPResponse
	NTPData
	POP3RequestCommand
	POP3RequestArgs
	POP3ResponseStatus
	POP3ResponseHeader
	POP3ResponseData
	QUICVersion
	QUICSNI
	QUICUa
	QUICCYUString
	QUICCYUHash
	Raw
	RDPCookie
	RDPRoutingToken
	RDPRequestedProtocols
	RDPProtocol
	RDPErrorCode
	RDPServerSupports
	RDPClientVersion
	RDPClientClientName
	RDPClientBuild
	RDPClientProductID
	RDPClientDesktopWidth
	RDPClientDesktopHeight
	RDPClientColorDepth
	RDPClientKeyboardLayout
	RDPClientKeyboardType
	RDPChannels
	RDPServerVersion
	RDPServerEncryptionMethod
	RDPServerEncryptionLevel
	RFBClientProtocolVersionMajor
	RFBClientProtocolVersionMinor
	RFBServerProtocolVersionMajor
	RFBServerProtocolVersionMinor
	RFBAuthenticationSecurityType
	RFBAuthenticationSecurityResult
	RFBScreenShared
	RFBFramebufferWidth
	RFBFramebufferHeight
	RFBFramebufferPixelFormatBitsPerPixel
	RFBFramebufferPixelFormatDepth
	RFBFramebufferName
	SIPMethod
	SIPURI
	SIPVersion
	SIPRequestLine
	SIPCode
	SIPReason
	SIPResponseLine
	SIPFrom
	SIPTo
	SIPCallID
	SIPContact
	SIPSdpOrigin
	SIPSdpSessionName
	SIPSdpConnectionData
	SIPSdpMedia
	SMBDCERPCRequest
	SMBDCERPCResponse
	SMBDCERPCCallID
	SMBDCERPCOpnum
	SMBDCERPCReqFragCnt
	SMBDCERPCReqStubDataSize
	SMBDCERPCResFragCnt
	SMBDCERPCResStubDataSize
	SMBDCERPCObject
	SMBDCERPCInterfacesUUID
	SMBDCERPCInterfacesVersion
	SMBDCERPCInterfacesACKResult
	SMBDCERPCEndpoint
	SMBDCERPCStatus
	SMBDCERPCAuthType
	SMBDCERPCAuthLevel
	SMBDCERPCActivityuuid
	SMBID
	SMBDialect
	SMBCommand
	SMBStatus
	SMBStatusCode
	SMBSessionID
	SMBTreeID
	SMBEncrypted
	SMBClientDialects
	SMBClientGUID
	SMBServerGUID
	SMBMaxReadSize
	SMBMaxWriteSize
	SMBNtlmsspUser
	SMBNtlmsspDomain
	SMBNtlmsspHost
	SMBNtlmsspVersion
	SMBKerberosRealm
	SMBKerberosSnames
	SMBRequestNativeOS
	SMBRequestNativeLm
	SMBResponseNativeOS
	SMBResponseNativeLm
	SMBShare
	SMBNamedPipe
	SMBShareType
	SMBServiceRequest
	SMBServiceResponse
	SMBFilename
	SMBDirectory
	SMBDisposition
	SMBAccess
	SMBCreated
	SMBAccessed
	SMBModified
	SMBChanged
	SMBSize
	SMBDelete
	SMBRenameFrom
	SMBRenameTo
	SMBFuid
	SMBFunction
	SMTPHelo
	SMTPMailFrom
	SMTPRcptTo
	SMTPReplyCode
	SMTPTLS
	SNMPVersion
	SNMPCommunity
	SNMPUSM
	SNMPEngineID
	SNMPContextName
	SNMPEncrypted
	SNMPPDUType
	SNMPRequestID
	SNMPError
	SNMPErrorIndex
	SNMPVars
	SNMPValues
	SNMPTrapType
	SNMPTrapOid
	SNMPTrapAddress
	SSHClientProtoVersion
	SSHClientSoftwareVersion
	SSHClientComments
	SSHClientHASSHHash
	SSHClientHASSHString
	SSHServerProtoVersion
	SSHServerSoftwareVersion
	SSHServerComments
	SSHServerHASSHHash
	SSHServerHASSHString
	SSHServerHostKeyAlgorithms
	SSHEstablished
	TelnetPrompt
	TelnetLine
	TelnetOutput
	TelnetTerminal
	TelnetEnviron
	TFTPPacket
	TFTPFile
	TFTPMode
	TFTPOptions
	TFTPErrorCode
	TFTPErrorMessage
	TFTPBlocks
	TimeClaimed
	TLCPClientSupportedCiphers
	TLCPCipher
	TLCPClientSignSubject
	TLCPClientSignSerial
	TLCPClientEncryptSubject
	TLCPClientEncryptSerial
	TLCPClientSM2
	TLCPServerSignSubject
	TLCPServerSignSerial
	TLCPServerEncryptSubject
	TLCPServerEncryptSerial
	TLCPServerSM2
	TNSOSUser
	TNSRedirect
	TXID
	TXAnomalies
	WebSocketOpcode
	WebSocketFin
	WebSocketMask
	WebSocketLength
	ZoneClass
	ZoneDirection
	DllPath
	ProcessPeOriginalFileName
	ProcessPeDescription
	ProcessPeProduct
	ProcessPeCompany
	PowershellFileScriptBlockText
	WinlogLevel
	WinlogVersion
	WinlogProcessPid
	WinlogProcessThreadID
	WinlogUserIdentifier
	AlertEntity
	AlertEvents
	LogsourceProduct
	LogsourceCategory
	LogsourceService
	AlertAttacker
	AlertVictim
	AlertOutcome
	FlowSamplingRate
	NetworkForwardedIP
	EventCreated
	SMBNtlmsspServer
	RPCOperation
	SMBNtlmsspChallenge
	TunnelSign
	TunnelCarrier
	TunnelInner
	HTTPRequestOpaque
	DNSQueryRepeated
	LoginResult
	LoginAutoRetry
	LoginDelegated
	ProcessOrigin
	ProcessAncestors
	ProcessAncestorPids
	ProcessElevatedBy
	ProcessWrittenBy
	ProcessRunBy
	SessionAccount
	SessionKind
	SessionSource
	Chain
	HostRole
	PowershellPrecedingText
	FilePreviousPath
	ProcessPipeline
	TimeUncorrected
)

// names are the texts by number. Never written.
var names = [...]string{
	AgentName:                             "agent.name",
	AgentID:                               "agent.id",
	ClientIP:                              "client.ip",
	CloudProvider:                         "cloud.provider",
	CloudRegion:                           "cloud.region",
	ContainerID:                           "container.id",
	ContainerName:                         "container.name",
	DestinationIP:                         "destination.ip",
	DestinationPort:                       "destination.port",
	DestinationBytes:                      "destination.bytes",
	DestinationPackets:                    "destination.packets",
	DestinationMAC:                        "destination.mac",
	DestinationDomain:                     "destination.domain",
	DestinationNATIP:                      "destination.nat.ip",
	DestinationNATPort:                    "destination.nat.port",
	DestinationGeoCountryName:             "destination.geo.country_name",
	DestinationGeoRegionName:              "destination.geo.region_name",
	DestinationGeoCityName:                "destination.geo.city_name",
	DestinationASOrganizationName:         "destination.as.organization.name",
	DNSType:                               "dns.type",
	DNSID:                                 "dns.id",
	DNSOpCode:                             "dns.op_code",
	DNSHeaderFlags:                        "dns.header_flags",
	DNSQuestionName:                       "dns.question.name",
	DNSQuestionType:                       "dns.question.type",
	DNSQuestionClass:                      "dns.question.class",
	DNSAnswersName:                        "dns.answers.name",
	DNSAnswersType:                        "dns.answers.type",
	DNSAnswersData:                        "dns.answers.data",
	DNSAnswersTTL:                         "dns.answers.ttl",
	DNSResolvedIP:                         "dns.resolved_ip",
	DNSResponseCode:                       "dns.response_code",
	EmailFromAddress:                      "email.from.address",
	EmailToAddress:                        "email.to.address",
	EmailCcAddress:                        "email.cc.address",
	EmailReplyToAddress:                   "email.reply_to.address",
	EmailSubject:                          "email.subject",
	EmailMessageID:                        "email.message_id",
	EmailXMailer:                          "email.x_mailer",
	EmailOriginationTimestamp:             "email.origination_timestamp",
	EmailAttachmentsFileName:              "email.attachments.file.name",
	EmailDate:                             "fengsui.email.date",
	EmailURL:                              "fengsui.email.url",
	EmailBodyMD5:                          "fengsui.email.body_md5",
	EmailStatus:                           "fengsui.email.status",
	EmailBytes:                            "fengsui.email.bytes",
	ErrorMessage:                          "error.message",
	ErrorCode:                             "error.code",
	ErrorType:                             "error.type",
	ErrorStackTrace:                       "error.stack_trace",
	EventID:                               "event.id",
	EventKind:                             "event.kind",
	EventCategory:                         "event.category",
	EventStart:                            "event.start",
	EventEnd:                              "event.end",
	EventDuration:                         "event.duration",
	EventOutcome:                          "event.outcome",
	EventReason:                           "event.reason",
	EventCode:                             "event.code",
	EventAction:                           "event.action",
	EventType:                             "event.type",
	EventProvider:                         "event.provider",
	EventModule:                           "event.module",
	EventOriginal:                         "event.original",
	EventCount:                            "event.count",
	EventTruncated:                        "event.truncated",
	EventRest:                             "event.rest",
	EventURL:                              "event.url",
	EventSeverityName:                     "event.severity_name",
	FilePath:                              "file.path",
	FileName:                              "file.name",
	FileSize:                              "file.size",
	FileMIMEType:                          "file.mime_type",
	FileMagic:                             "fengsui.file.magic",
	FileDirection:                         "fengsui.file.direction",
	FileState:                             "fengsui.file.state",
	FileGaps:                              "fengsui.file.gaps",
	FileStored:                            "fengsui.file.stored",
	FileHashMD5:                           "file.hash.md5",
	FileHashSHA1:                          "file.hash.sha1",
	FileHashSHA256:                        "file.hash.sha256",
	FileHashSM3:                           "fengsui.file.hash.sm3",
	FileStart:                             "fengsui.file.start",
	FileWhole:                             "fengsui.file.whole",
	FileExtension:                         "file.extension",
	FileDirectory:                         "file.directory",
	FileOwner:                             "file.owner",
	FileMode:                              "file.mode",
	GroupName:                             "group.name",
	GroupID:                               "group.id",
	HostName:                              "host.name",
	HostHostname:                          "host.hostname",
	HostIP:                                "host.ip",
	HostMAC:                               "host.mac",
	HostOSName:                            "host.os.name",
	HostOSVersion:                         "host.os.version",
	HTTPVersion:                           "http.version",
	HTTPRequestMethod:                     "http.request.method",
	HTTPRequestReferrer:                   "http.request.referrer",
	HTTPRequestBodyBytes:                  "http.request.body.bytes",
	HTTPRequestMIMEType:                   "http.request.mime_type",
	HTTPResponseStatusCode:                "http.response.status_code",
	HTTPResponseBodyBytes:                 "http.response.body.bytes",
	HTTPResponseMIMEType:                  "http.response.mime_type",
	HTTPResponseServer:                    "fengsui.http.response.server",
	HTTPResponseLocation:                  "fengsui.http.response.location",
	HTTPRequestID:                         "http.request.id",
	HTTPRequestBytes:                      "http.request.bytes",
	HTTPResponseBytes:                     "http.response.bytes",
	HTTPRequestBodyContent:                "http.request.body.content",
	LogLevel:                              "log.level",
	LogCharset:                            "log.charset",
	LogFilePath:                           "log.file.path",
	LogOffset:                             "log.offset",
	LogLogger:                             "log.logger",
	LogSyslogPriority:                     "log.syslog.priority",
	LogSyslogFacilityCode:                 "log.syslog.facility.code",
	LogSyslogSeverityCode:                 "log.syslog.severity.code",
	LogSyslogAppname:                      "log.syslog.appname",
	LogSyslogProcid:                       "log.syslog.procid",
	LogSyslogMsgid:                        "log.syslog.msgid",
	LogSyslogStructuredData:               "log.syslog.structured_data",
	Message:                               "message",
	NetworkType:                           "network.type",
	NetworkTransport:                      "network.transport",
	NetworkIANANumber:                     "network.iana_number",
	NetworkProtocol:                       "network.protocol",
	NetworkBytes:                          "network.bytes",
	NetworkPackets:                        "network.packets",
	NetworkCommunityID:                    "network.community_id",
	NetworkVLANID:                         "network.vlan.id",
	NetworkInnerVLANID:                    "network.inner.vlan.id",
	NetworkDirection:                      "network.direction",
	NetworkVNI:                            "fengsui.network.vni",
	NetworkApplication:                    "network.application",
	NetworkName:                           "network.name",
	ObserverIngressInterfaceName:          "observer.ingress.interface.name",
	ObserverIngressZone:                   "observer.ingress.zone",
	ObserverEgressZone:                    "observer.egress.zone",
	ObserverVendor:                        "observer.vendor",
	ObserverProduct:                       "observer.product",
	ObserverType:                          "observer.type",
	ObserverVersion:                       "observer.version",
	ObserverHostname:                      "observer.hostname",
	ObserverName:                          "observer.name",
	ObserverIP:                            "observer.ip",
	ObserverSerialNumber:                  "observer.serial_number",
	ObserverEgressInterfaceName:           "observer.egress.interface.name",
	OrganizationName:                      "organization.name",
	PackageName:                           "package.name",
	PackageVersion:                        "package.version",
	ProcessCommandLine:                    "process.command_line",
	ProcessPid:                            "process.pid",
	ProcessName:                           "process.name",
	ProcessExecutable:                     "process.executable",
	ProcessArgs:                           "process.args",
	ProcessWorkingDirectory:               "process.working_directory",
	ProcessEntityID:                       "process.entity_id",
	ProcessExitCode:                       "process.exit_code",
	ProcessTitle:                          "process.title",
	ProcessParentPid:                      "process.parent.pid",
	ProcessParentName:                     "process.parent.name",
	ProcessParentExecutable:               "process.parent.executable",
	ProcessParentCommandLine:              "process.parent.command_line",
	ProcessHashMD5:                        "process.hash.md5",
	ProcessHashSHA1:                       "process.hash.sha1",
	ProcessHashSHA256:                     "process.hash.sha256",
	RegistryKey:                           "registry.key",
	RegistryPath:                          "registry.path",
	RegistryValue:                         "registry.value",
	RegistryDataStrings:                   "registry.data.strings",
	RuleID:                                "rule.id",
	RuleName:                              "rule.name",
	RuleCategory:                          "rule.category",
	RuleRuleset:                           "rule.ruleset",
	RuleVersion:                           "rule.version",
	RuleReference:                         "rule.reference",
	ServerIP:                              "server.ip",
	ServiceName:                           "service.name",
	ServiceType:                           "service.type",
	ServiceState:                          "service.state",
	SourceIP:                              "source.ip",
	SourcePort:                            "source.port",
	SourceBytes:                           "source.bytes",
	SourcePackets:                         "source.packets",
	SourceMAC:                             "source.mac",
	SourceDomain:                          "source.domain",
	SourceNATIP:                           "source.nat.ip",
	SourceNATPort:                         "source.nat.port",
	SourceGeoCountryName:                  "source.geo.country_name",
	SourceGeoRegionName:                   "source.geo.region_name",
	SourceGeoCityName:                     "source.geo.city_name",
	SourceASOrganizationName:              "source.as.organization.name",
	Tags:                                  "tags",
	SpanID:                                "span.id",
	ThreatTacticName:                      "threat.tactic.name",
	ThreatTechniqueID:                     "threat.technique.id",
	ThreatIndicatorType:                   "threat.indicator.type",
	ThreatIndicatorName:                   "threat.indicator.name",
	TLSVersion:                            "tls.version",
	TLSVersionProtocol:                    "tls.version_protocol",
	TLSCipher:                             "tls.cipher",
	TLSEstablished:                        "tls.established",
	TLSResumed:                            "tls.resumed",
	TLSAlert:                              "fengsui.tls.alert",
	TLSNextProtocol:                       "tls.next_protocol",
	TLSClientServerName:                   "tls.client.server_name",
	TLSClientALPN:                         "fengsui.tls.client.alpn",
	TLSClientJA3:                          "tls.client.ja3",
	TLSClientJA3String:                    "fengsui.tls.client.ja3_string",
	TLSClientJA4:                          "fengsui.tls.client.ja4",
	TLSServerJA3S:                         "tls.server.ja3s",
	TLSServerJA3SString:                   "fengsui.tls.server.ja3s_string",
	TLSServerSubject:                      "tls.server.subject",
	TLSServerIssuer:                       "tls.server.issuer",
	TLSServerX509SerialNumber:             "tls.server.x509.serial_number",
	TLSServerHashSHA1:                     "tls.server.hash.sha1",
	TLSServerNotBefore:                    "tls.server.not_before",
	TLSServerNotAfter:                     "tls.server.not_after",
	TLSServerX509AlternativeNames:         "tls.server.x509.alternative_names",
	TLSClientSubject:                      "tls.client.subject",
	TLSClientIssuer:                       "tls.client.issuer",
	TraceID:                               "trace.id",
	URLOriginal:                           "url.original",
	URLPath:                               "url.path",
	URLQuery:                              "url.query",
	URLDomain:                             "url.domain",
	URLFull:                               "url.full",
	URLScheme:                             "url.scheme",
	URLPort:                               "url.port",
	URLFragment:                           "url.fragment",
	URLUsername:                           "url.username",
	URLExtension:                          "url.extension",
	UserID:                                "user.id",
	UserName:                              "user.name",
	UserDomain:                            "user.domain",
	UserEmail:                             "user.email",
	UserFullName:                          "user.full_name",
	UserGroupName:                         "user.group.name",
	UserRoles:                             "user.roles",
	UserTargetName:                        "user.target.name",
	UserTargetDomain:                      "user.target.domain",
	UserTargetID:                          "user.target.id",
	UserEffectiveName:                     "user.effective.name",
	UserAgentOriginal:                     "user_agent.original",
	UserAgentName:                         "user_agent.name",
	VulnerabilityID:                       "vulnerability.id",
	VulnerabilitySeverity:                 "vulnerability.severity",
	WinlogEventID:                         "winlog.event_id",
	WinlogChannel:                         "winlog.channel",
	WinlogProviderName:                    "winlog.provider_name",
	WinlogProviderGUID:                    "winlog.provider_guid",
	WinlogComputerName:                    "winlog.computer_name",
	WinlogRecordID:                        "winlog.record_id",
	WinlogTask:                            "winlog.task",
	WinlogOpcode:                          "winlog.opcode",
	WinlogKeywords:                        "winlog.keywords",
	WinlogLogonType:                       "winlog.logon.type",
	WinlogActivityID:                      "winlog.activity_id",
	BittorrentDHTTransactionID:            "fengsui.bittorrent_dht.transaction_id",
	BittorrentDHTType:                     "fengsui.bittorrent_dht.type",
	BittorrentDHTRequestType:              "fengsui.bittorrent_dht.request_type",
	BittorrentDHTID:                       "fengsui.bittorrent_dht.id",
	BittorrentDHTTarget:                   "fengsui.bittorrent_dht.target",
	BittorrentDHTInfoHash:                 "fengsui.bittorrent_dht.info_hash",
	BittorrentDHTPort:                     "fengsui.bittorrent_dht.port",
	BittorrentDHTPeers:                    "fengsui.bittorrent_dht.peers",
	BittorrentDHTNodes:                    "fengsui.bittorrent_dht.nodes",
	BittorrentDHTClientVersion:            "fengsui.bittorrent_dht.client_version",
	BittorrentDHTErrorCode:                "fengsui.bittorrent_dht.error_code",
	BittorrentDHTError:                    "fengsui.bittorrent_dht.error",
	Collector:                             "fengsui.collector",
	Sender:                                "fengsui.sender",
	Site:                                  "fengsui.site",
	Node:                                  "fengsui.node",
	SourceAsset:                           "fengsui.source.asset",
	SourceUnit:                            "fengsui.source.unit",
	SourceOwner:                           "fengsui.source.owner",
	SourceFirstSeen:                       "fengsui.source.first_seen",
	DestinationAsset:                      "fengsui.destination.asset",
	DestinationUnit:                       "fengsui.destination.unit",
	DestinationOwner:                      "fengsui.destination.owner",
	DestinationFirstSeen:                  "fengsui.destination.first_seen",
	DBUser:                                "fengsui.db.user",
	DBName:                                "fengsui.db.name",
	DBStatement:                           "fengsui.db.statement",
	DBStatementCut:                        "fengsui.db.statement_cut",
	DBOperation:                           "fengsui.db.operation",
	DBObject:                              "fengsui.db.object",
	DBOutcome:                             "fengsui.db.outcome",
	DBErrorCode:                           "fengsui.db.error_code",
	DBError:                               "fengsui.db.error",
	DBRows:                                "fengsui.db.rows",
	DBServerVersion:                       "fengsui.db.server_version",
	DBClient:                              "fengsui.db.client",
	DBClientHost:                          "fengsui.db.client_host",
	DBAuthMethod:                          "fengsui.db.auth_method",
	DBEncrypted:                           "fengsui.db.encrypted",
	DBService:                             "fengsui.db.service",
	DBCompressed:                          "fengsui.db.compressed",
	DCERPCRPCVersion:                      "fengsui.dcerpc.rpc_version",
	DCERPCReqOpnum:                        "fengsui.dcerpc.req.opnum",
	DCERPCRequest:                         "fengsui.dcerpc.request",
	DCERPCResponse:                        "fengsui.dcerpc.response",
	DCERPCCallID:                          "fengsui.dcerpc.call_id",
	DCERPCOpnum:                           "fengsui.dcerpc.opnum",
	DCERPCReqFragCnt:                      "fengsui.dcerpc.req.frag_cnt",
	DCERPCReqStubDataSize:                 "fengsui.dcerpc.req.stub_data_size",
	DCERPCResFragCnt:                      "fengsui.dcerpc.res.frag_cnt",
	DCERPCResStubDataSize:                 "fengsui.dcerpc.res.stub_data_size",
	DCERPCObject:                          "fengsui.dcerpc.object",
	DCERPCInterfacesUUID:                  "fengsui.dcerpc.interfaces.uuid",
	DCERPCInterfacesVersion:               "fengsui.dcerpc.interfaces.version",
	DCERPCInterfacesACKResult:             "fengsui.dcerpc.interfaces.ack_result",
	DCERPCEndpoint:                        "fengsui.dcerpc.endpoint",
	DCERPCStatus:                          "fengsui.dcerpc.status",
	DCERPCAuthType:                        "fengsui.dcerpc.auth_type",
	DCERPCAuthLevel:                       "fengsui.dcerpc.auth_level",
	DCERPCActivityuuid:                    "fengsui.dcerpc.activityuuid",
	DHCPType:                              "fengsui.dhcp.type",
	DHCPID:                                "fengsui.dhcp.id",
	DHCPClientMAC:                         "fengsui.dhcp.client_mac",
	DHCPAssignedIP:                        "fengsui.dhcp.assigned_ip",
	DHCPClientIP:                          "fengsui.dhcp.client_ip",
	DHCPRelayIP:                           "fengsui.dhcp.relay_ip",
	DHCPNextServerIP:                      "fengsui.dhcp.next_server_ip",
	DHCPDHCPType:                          "fengsui.dhcp.dhcp_type",
	DHCPClientID:                          "fengsui.dhcp.client_id",
	DHCPHostname:                          "fengsui.dhcp.hostname",
	DHCPDomain:                            "fengsui.dhcp.domain",
	DHCPRequestedIP:                       "fengsui.dhcp.requested_ip",
	DHCPServerID:                          "fengsui.dhcp.server_id",
	DHCPLeaseTime:                         "fengsui.dhcp.lease_time",
	DHCPRenewalTime:                       "fengsui.dhcp.renewal_time",
	DHCPRebindingTime:                     "fengsui.dhcp.rebinding_time",
	DHCPSubnetMask:                        "fengsui.dhcp.subnet_mask",
	DHCPRouters:                           "fengsui.dhcp.routers",
	DHCPDNSServers:                        "fengsui.dhcp.dns_servers",
	DHCPVendorClassIdentifier:             "fengsui.dhcp.vendor_class_identifier",
	DHCPParams:                            "fengsui.dhcp.params",
	DHCPMessage:                           "fengsui.dhcp.message",
	DHCPBootFile:                          "fengsui.dhcp.boot_file",
	DNP3Src:                               "fengsui.dnp3.src",
	DNP3Dst:                               "fengsui.dnp3.dst",
	DNP3RequestFunctionCode:               "fengsui.dnp3.request.function_code",
	DNP3RequestFunction:                   "fengsui.dnp3.request.function",
	DNP3RequestObjects:                    "fengsui.dnp3.request.objects",
	DNP3ResponseFunctionCode:              "fengsui.dnp3.response.function_code",
	DNP3ResponseFunction:                  "fengsui.dnp3.response.function",
	DNP3IinIndicators:                     "fengsui.dnp3.iin.indicators",
	DNP3ResponseObjects:                   "fengsui.dnp3.response.objects",
	ENIPCommand:                           "fengsui.enip.command",
	ENIPSession:                           "fengsui.enip.session",
	ENIPStatus:                            "fengsui.enip.status",
	ENIPProtocolVersion:                   "fengsui.enip.protocol_version",
	ENIPCipService:                        "fengsui.enip.cip.service",
	ENIPCipClass:                          "fengsui.enip.cip.class",
	ENIPCipInstance:                       "fengsui.enip.cip.instance",
	ENIPCipAttribute:                      "fengsui.enip.cip.attribute",
	ENIPCipSymbol:                         "fengsui.enip.cip.symbol",
	ENIPCipStatus:                         "fengsui.enip.cip.status",
	ENIPIdentityProductName:               "fengsui.enip.identity.product_name",
	ENIPIdentityVendorID:                  "fengsui.enip.identity.vendor_id",
	ENIPIdentityDeviceType:                "fengsui.enip.identity.device_type",
	ENIPIdentityProductCode:               "fengsui.enip.identity.product_code",
	ENIPIdentityRevision:                  "fengsui.enip.identity.revision",
	ENIPIdentitySerial:                    "fengsui.enip.identity.serial",
	ENIPIdentityState:                     "fengsui.enip.identity.state",
	ENIPServiceName:                       "fengsui.enip.service_name",
	FlowID:                                "fengsui.flow.id",
	FlowState:                             "fengsui.flow.state",
	FlowEndReason:                         "fengsui.flow.end_reason",
	FlowTCPFlagsClient:                    "fengsui.flow.tcp_flags_client",
	FlowTCPFlagsServer:                    "fengsui.flow.tcp_flags_server",
	FlowTCPState:                          "fengsui.flow.tcp_state",
	FlowGapBytes:                          "fengsui.flow.gap_bytes",
	FlowMidstream:                         "fengsui.flow.midstream",
	FTPCommand:                            "fengsui.ftp.command",
	FTPCommandData:                        "fengsui.ftp.command_data",
	FTPCommandTruncated:                   "fengsui.ftp.command_truncated",
	FTPCompletionCode:                     "fengsui.ftp.completion_code",
	FTPReply:                              "fengsui.ftp.reply",
	FTPReplyReceived:                      "fengsui.ftp.reply_received",
	FTPReplyTruncated:                     "fengsui.ftp.reply_truncated",
	FTPMode:                               "fengsui.ftp.mode",
	FTPDynamicPort:                        "fengsui.ftp.dynamic_port",
	FTPBounce:                             "fengsui.ftp.bounce",
	FTPDataCommand:                        "fengsui.ftp_data.command",
	FTPDataFilename:                       "fengsui.ftp_data.filename",
	FTPDataBytes:                          "fengsui.ftp_data.bytes",
	FTPDataListing:                        "fengsui.ftp_data.listing",
	HTTP2StreamID:                         "fengsui.http2.stream_id",
	HTTP2ErrorCode:                        "fengsui.http2.error_code",
	HTTP2Settings:                         "fengsui.http2.settings",
	ICMPType:                              "fengsui.icmp.type",
	ICMPCode:                              "fengsui.icmp.code",
	IKEVersion:                            "fengsui.ike.version",
	IKEInitSPI:                            "fengsui.ike.init_spi",
	IKERespSPI:                            "fengsui.ike.resp_spi",
	IKEExchangeType:                       "fengsui.ike.exchange_type",
	IKEExchangeTypeNumber:                 "fengsui.ike.exchange_type_number",
	IKEMessageID:                          "fengsui.ike.message_id",
	IKERole:                               "fengsui.ike.role",
	IKEEncrypted:                          "fengsui.ike.encrypted",
	IKEPayload:                            "fengsui.ike.payload",
	IKEVendorIDs:                          "fengsui.ike.vendor_ids",
	IKEAlgEnc:                             "fengsui.ike.alg_enc",
	IKEAlgHash:                            "fengsui.ike.alg_hash",
	IKEAlgAuth:                            "fengsui.ike.alg_auth",
	IKEAlgPRF:                             "fengsui.ike.alg_prf",
	IKEAlgDh:                              "fengsui.ike.alg_dh",
	IKESaKeyLength:                        "fengsui.ike.sa_key_length",
	IKESaLifeDuration:                     "fengsui.ike.sa_life_duration",
	IKENotify:                             "fengsui.ike.notify",
	IKEIdentity:                           "fengsui.ike.identity",
	IKEProposals:                          "fengsui.ike.proposals",
	IMAPTag:                               "fengsui.imap.tag",
	IMAPCommand:                           "fengsui.imap.command",
	IMAPRequests:                          "fengsui.imap.requests",
	IMAPResponses:                         "fengsui.imap.responses",
	IMAPStatus:                            "fengsui.imap.status",
	IMAPMailbox:                           "fengsui.imap.mailbox",
	IMAPEmailCount:                        "fengsui.imap.email.count",
	IMAPEmailDirection:                    "fengsui.imap.email.direction",
	IRCDirection:                          "fengsui.irc.direction",
	IRCCommand:                            "fengsui.irc.command",
	IRCNick:                               "fengsui.irc.nick",
	IRCChannel:                            "fengsui.irc.channel",
	IRCParams:                             "fengsui.irc.params",
	IRCDccType:                            "fengsui.irc.dcc.type",
	IRCDccFile:                            "fengsui.irc.dcc.file",
	IRCDccAddress:                         "fengsui.irc.dcc.address",
	IRCDccSize:                            "fengsui.irc.dcc.size",
	KRB5MsgType:                           "fengsui.krb5.msg_type",
	KRB5FailedRequest:                     "fengsui.krb5.failed_request",
	KRB5ErrorCode:                         "fengsui.krb5.error_code",
	KRB5ErrorText:                         "fengsui.krb5.error_text",
	KRB5Cname:                             "fengsui.krb5.cname",
	KRB5Realm:                             "fengsui.krb5.realm",
	KRB5Sname:                             "fengsui.krb5.sname",
	KRB5OfferedEncryption:                 "fengsui.krb5.offered_encryption",
	KRB5Encryption:                        "fengsui.krb5.encryption",
	KRB5WeakEncryption:                    "fengsui.krb5.weak_encryption",
	KRB5TicketEncryption:                  "fengsui.krb5.ticket_encryption",
	KRB5TicketWeakEncryption:              "fengsui.krb5.ticket_weak_encryption",
	LDAPRequestMessageID:                  "fengsui.ldap.request.message_id",
	LDAPRequestOperation:                  "fengsui.ldap.request.operation",
	LDAPRequestBindRequestVersion:         "fengsui.ldap.request.bind_request.version",
	LDAPRequestBindRequestName:            "fengsui.ldap.request.bind_request.name",
	LDAPRequestBindRequestSaslMechanism:   "fengsui.ldap.request.bind_request.sasl.mechanism",
	LDAPRequestBindRequestPasswordSent:    "fengsui.ldap.request.bind_request.password_sent",
	LDAPRequestSearchRequestBaseObject:    "fengsui.ldap.request.search_request.base_object",
	LDAPRequestSearchRequestScope:         "fengsui.ldap.request.search_request.scope",
	LDAPRequestSearchRequestDerefAlias:    "fengsui.ldap.request.search_request.deref_alias",
	LDAPRequestSearchRequestSizeLimit:     "fengsui.ldap.request.search_request.size_limit",
	LDAPRequestSearchRequestTimeLimit:     "fengsui.ldap.request.search_request.time_limit",
	LDAPRequestSearchRequestTypesOnly:     "fengsui.ldap.request.search_request.types_only",
	LDAPRequestSearchRequestFilter:        "fengsui.ldap.request.search_request.filter",
	LDAPRequestSearchRequestAttributes:    "fengsui.ldap.request.search_request.attributes",
	LDAPRequestModifyRequestObject:        "fengsui.ldap.request.modify_request.object",
	LDAPRequestModifyRequestAttributes:    "fengsui.ldap.request.modify_request.attributes",
	LDAPRequestAddRequestEntry:            "fengsui.ldap.request.add_request.entry",
	LDAPRequestAddRequestAttributes:       "fengsui.ldap.request.add_request.attributes",
	LDAPRequestDelRequestDn:               "fengsui.ldap.request.del_request.dn",
	LDAPRequestModDnRequestEntry:          "fengsui.ldap.request.mod_dn_request.entry",
	LDAPRequestModDnRequestNewRdn:         "fengsui.ldap.request.mod_dn_request.new_rdn",
	LDAPRequestModDnRequestDeleteOldRdn:   "fengsui.ldap.request.mod_dn_request.delete_old_rdn",
	LDAPRequestModDnRequestNewSuperior:    "fengsui.ldap.request.mod_dn_request.new_superior",
	LDAPRequestCompareRequestEntry:        "fengsui.ldap.request.compare_request.entry",
	LDAPRequestCompareRequestAttribute:    "fengsui.ldap.request.compare_request.attribute",
	LDAPRequestExtendedRequestName:        "fengsui.ldap.request.extended_request.name",
	LDAPRequestAbandonRequestMessageID:    "fengsui.ldap.request.abandon_request.message_id",
	LDAPResponseCount:                     "fengsui.ldap.response_count",
	LDAPResponsesOperation:                "fengsui.ldap.responses.operation",
	LDAPResponsesDn:                       "fengsui.ldap.responses.dn",
	LDAPResponsesResultCode:               "fengsui.ldap.responses.result_code",
	LDAPResponsesMessage:                  "fengsui.ldap.responses.message",
	LDAPResponsesName:                     "fengsui.ldap.responses.name",
	LDAPStartTLS:                          "fengsui.ldap.start_tls",
	ModbusTransactionID:                   "fengsui.modbus.transaction_id",
	ModbusUnitID:                          "fengsui.modbus.unit_id",
	ModbusFunctionCode:                    "fengsui.modbus.function_code",
	ModbusFunction:                        "fengsui.modbus.function",
	ModbusCategory:                        "fengsui.modbus.category",
	ModbusAccessType:                      "fengsui.modbus.access_type",
	ModbusSubfunction:                     "fengsui.modbus.subfunction",
	ModbusReadAddress:                     "fengsui.modbus.read.address",
	ModbusReadQuantity:                    "fengsui.modbus.read.quantity",
	ModbusWriteAddress:                    "fengsui.modbus.write.address",
	ModbusWriteQuantity:                   "fengsui.modbus.write.quantity",
	ModbusWriteValues:                     "fengsui.modbus.write.values",
	ModbusExceptionCode:                   "fengsui.modbus.exception_code",
	MQTTVersion:                           "fengsui.mqtt.version",
	MQTTMessages:                          "fengsui.mqtt.messages",
	MQTTMessageID:                         "fengsui.mqtt.message_id",
	MQTTQOS:                               "fengsui.mqtt.qos",
	MQTTDup:                               "fengsui.mqtt.dup",
	MQTTRetain:                            "fengsui.mqtt.retain",
	MQTTClientID:                          "fengsui.mqtt.client_id",
	MQTTProtocolString:                    "fengsui.mqtt.protocol_string",
	MQTTConnectFlags:                      "fengsui.mqtt.connect_flags",
	MQTTKeepAlive:                         "fengsui.mqtt.keep_alive",
	MQTTPasswordSet:                       "fengsui.mqtt.password_set",
	MQTTWillTopic:                         "fengsui.mqtt.will.topic",
	MQTTWillMessage:                       "fengsui.mqtt.will.message",
	MQTTSessionPresent:                    "fengsui.mqtt.session_present",
	MQTTReasonCodes:                       "fengsui.mqtt.reason_codes",
	MQTTTopics:                            "fengsui.mqtt.topics",
	MQTTPayload:                           "fengsui.mqtt.payload",
	MQTTPayloadBytes:                      "fengsui.mqtt.payload_bytes",
	MQTTUserProperties:                    "fengsui.mqtt.user_properties",
	MQTTReasonString:                      "fengsui.mqtt.reason_string",
	MQTTServerReference:                   "fengsui.mqtt.server_reference",
	MQTTAuthMethod:                        "fengsui.mqtt.auth_method",
	NFSVersion:                            "fengsui.nfs.version",
	NFSProcedure:                          "fengsui.nfs.procedure",
	NFSXID:                                "fengsui.nfs.xid",
	NFSFilename:                           "fengsui.nfs.filename",
	NFSRenameTo:                           "fengsui.nfs.rename.to",
	NFSStatus:                             "fengsui.nfs.status",
	NFSCredsUid:                           "fengsui.nfs.creds.uid",
	NFSCredsGid:                           "fengsui.nfs.creds.gid",
	NFSCredsMachineName:                   "fengsui.nfs.creds.machine_name",
	NTPVersion:                            "fengsui.ntp.version",
	NTPMode:                               "fengsui.ntp.mode",
	NTPLeap:                               "fengsui.ntp.leap",
	NTPStratum:                            "fengsui.ntp.stratum",
	NTPPoll:                               "fengsui.ntp.poll",
	NTPPrecision:                          "fengsui.ntp.precision",
	NTPReferenceID:                        "fengsui.ntp.reference_id",
	NTPTransmitTime:                       "fengsui.ntp.transmit_time",
	NTPKeyID:                              "fengsui.ntp.key_id",
	NTPOpCode:                             "fengsui.ntp.op_code",
	NTPRequestCode:                        "fengsui.ntp.request_code",
	NTPResponse:                           "fengsui.ntp.response",
	NTPData:                               "fengsui.ntp.data",
	POP3RequestCommand:                    "fengsui.pop3.request.command",
	POP3RequestArgs:                       "fengsui.pop3.request.args",
	POP3ResponseStatus:                    "fengsui.pop3.response.status",
	POP3ResponseHeader:                    "fengsui.pop3.response.header",
	POP3ResponseData:                      "fengsui.pop3.response.data",
	QUICVersion:                           "fengsui.quic.version",
	QUICSNI:                               "fengsui.quic.sni",
	QUICUa:                                "fengsui.quic.ua",
	QUICCYUString:                         "fengsui.quic.cyu.string",
	QUICCYUHash:                           "fengsui.quic.cyu.hash",
	Raw:                                   "fengsui.raw",
	RDPCookie:                             "fengsui.rdp.cookie",
	RDPRoutingToken:                       "fengsui.rdp.routing_token",
	RDPRequestedProtocols:                 "fengsui.rdp.requested_protocols",
	RDPProtocol:                           "fengsui.rdp.protocol",
	RDPErrorCode:                          "fengsui.rdp.error_code",
	RDPServerSupports:                     "fengsui.rdp.server_supports",
	RDPClientVersion:                      "fengsui.rdp.client.version",
	RDPClientClientName:                   "fengsui.rdp.client.client_name",
	RDPClientBuild:                        "fengsui.rdp.client.build",
	RDPClientProductID:                    "fengsui.rdp.client.product_id",
	RDPClientDesktopWidth:                 "fengsui.rdp.client.desktop_width",
	RDPClientDesktopHeight:                "fengsui.rdp.client.desktop_height",
	RDPClientColorDepth:                   "fengsui.rdp.client.color_depth",
	RDPClientKeyboardLayout:               "fengsui.rdp.client.keyboard_layout",
	RDPClientKeyboardType:                 "fengsui.rdp.client.keyboard_type",
	RDPChannels:                           "fengsui.rdp.channels",
	RDPServerVersion:                      "fengsui.rdp.server.version",
	RDPServerEncryptionMethod:             "fengsui.rdp.server.encryption_method",
	RDPServerEncryptionLevel:              "fengsui.rdp.server.encryption_level",
	RFBClientProtocolVersionMajor:         "fengsui.rfb.client_protocol_version.major",
	RFBClientProtocolVersionMinor:         "fengsui.rfb.client_protocol_version.minor",
	RFBServerProtocolVersionMajor:         "fengsui.rfb.server_protocol_version.major",
	RFBServerProtocolVersionMinor:         "fengsui.rfb.server_protocol_version.minor",
	RFBAuthenticationSecurityType:         "fengsui.rfb.authentication.security_type",
	RFBAuthenticationSecurityResult:       "fengsui.rfb.authentication.security_result",
	RFBScreenShared:                       "fengsui.rfb.screen_shared",
	RFBFramebufferWidth:                   "fengsui.rfb.framebuffer.width",
	RFBFramebufferHeight:                  "fengsui.rfb.framebuffer.height",
	RFBFramebufferPixelFormatBitsPerPixel: "fengsui.rfb.framebuffer.pixel_format.bits_per_pixel",
	RFBFramebufferPixelFormatDepth:        "fengsui.rfb.framebuffer.pixel_format.depth",
	RFBFramebufferName:                    "fengsui.rfb.framebuffer.name",
	SIPMethod:                             "fengsui.sip.method",
	SIPURI:                                "fengsui.sip.uri",
	SIPVersion:                            "fengsui.sip.version",
	SIPRequestLine:                        "fengsui.sip.request_line",
	SIPCode:                               "fengsui.sip.code",
	SIPReason:                             "fengsui.sip.reason",
	SIPResponseLine:                       "fengsui.sip.response_line",
	SIPFrom:                               "fengsui.sip.from",
	SIPTo:                                 "fengsui.sip.to",
	SIPCallID:                             "fengsui.sip.call_id",
	SIPContact:                            "fengsui.sip.contact",
	SIPSdpOrigin:                          "fengsui.sip.sdp.origin",
	SIPSdpSessionName:                     "fengsui.sip.sdp.session_name",
	SIPSdpConnectionData:                  "fengsui.sip.sdp.connection_data",
	SIPSdpMedia:                           "fengsui.sip.sdp.media",
	SMBDCERPCRequest:                      "fengsui.smb.dcerpc.request",
	SMBDCERPCResponse:                     "fengsui.smb.dcerpc.response",
	SMBDCERPCCallID:                       "fengsui.smb.dcerpc.call_id",
	SMBDCERPCOpnum:                        "fengsui.smb.dcerpc.opnum",
	SMBDCERPCReqFragCnt:                   "fengsui.smb.dcerpc.req.frag_cnt",
	SMBDCERPCReqStubDataSize:              "fengsui.smb.dcerpc.req.stub_data_size",
	SMBDCERPCResFragCnt:                   "fengsui.smb.dcerpc.res.frag_cnt",
	SMBDCERPCResStubDataSize:              "fengsui.smb.dcerpc.res.stub_data_size",
	SMBDCERPCObject:                       "fengsui.smb.dcerpc.object",
	SMBDCERPCInterfacesUUID:               "fengsui.smb.dcerpc.interfaces.uuid",
	SMBDCERPCInterfacesVersion:            "fengsui.smb.dcerpc.interfaces.version",
	SMBDCERPCInterfacesACKResult:          "fengsui.smb.dcerpc.interfaces.ack_result",
	SMBDCERPCEndpoint:                     "fengsui.smb.dcerpc.endpoint",
	SMBDCERPCStatus:                       "fengsui.smb.dcerpc.status",
	SMBDCERPCAuthType:                     "fengsui.smb.dcerpc.auth_type",
	SMBDCERPCAuthLevel:                    "fengsui.smb.dcerpc.auth_level",
	SMBDCERPCActivityuuid:                 "fengsui.smb.dcerpc.activityuuid",
	SMBID:                                 "fengsui.smb.id",
	SMBDialect:                            "fengsui.smb.dialect",
	SMBCommand:                            "fengsui.smb.command",
	SMBStatus:                             "fengsui.smb.status",
	SMBStatusCode:                         "fengsui.smb.status_code",
	SMBSessionID:                          "fengsui.smb.session_id",
	SMBTreeID:                             "fengsui.smb.tree_id",
	SMBEncrypted:                          "fengsui.smb.encrypted",
	SMBClientDialects:                     "fengsui.smb.client_dialects",
	SMBClientGUID:                         "fengsui.smb.client_guid",
	SMBServerGUID:                         "fengsui.smb.server_guid",
	SMBMaxReadSize:                        "fengsui.smb.max_read_size",
	SMBMaxWriteSize:                       "fengsui.smb.max_write_size",
	SMBNtlmsspUser:                        "fengsui.smb.ntlmssp.user",
	SMBNtlmsspDomain:                      "fengsui.smb.ntlmssp.domain",
	SMBNtlmsspHost:                        "fengsui.smb.ntlmssp.host",
	SMBNtlmsspVersion:                     "fengsui.smb.ntlmssp.version",
	SMBKerberosRealm:                      "fengsui.smb.kerberos.realm",
	SMBKerberosSnames:                     "fengsui.smb.kerberos.snames",
	SMBRequestNativeOS:                    "fengsui.smb.request.native_os",
	SMBRequestNativeLm:                    "fengsui.smb.request.native_lm",
	SMBResponseNativeOS:                   "fengsui.smb.response.native_os",
	SMBResponseNativeLm:                   "fengsui.smb.response.native_lm",
	SMBShare:                              "fengsui.smb.share",
	SMBNamedPipe:                          "fengsui.smb.named_pipe",
	SMBShareType:                          "fengsui.smb.share_type",
	SMBServiceRequest:                     "fengsui.smb.service.request",
	SMBServiceResponse:                    "fengsui.smb.service.response",
	SMBFilename:                           "fengsui.smb.filename",
	SMBDirectory:                          "fengsui.smb.directory",
	SMBDisposition:                        "fengsui.smb.disposition",
	SMBAccess:                             "fengsui.smb.access",
	SMBCreated:                            "fengsui.smb.created",
	SMBAccessed:                           "fengsui.smb.accessed",
	SMBModified:                           "fengsui.smb.modified",
	SMBChanged:                            "fengsui.smb.changed",
	SMBSize:                               "fengsui.smb.size",
	SMBDelete:                             "fengsui.smb.delete",
	SMBRenameFrom:                         "fengsui.smb.rename.from",
	SMBRenameTo:                           "fengsui.smb.rename.to",
	SMBFuid:                               "fengsui.smb.fuid",
	SMBFunction:                           "fengsui.smb.function",
	SMTPHelo:                              "fengsui.smtp.helo",
	SMTPMailFrom:                          "fengsui.smtp.mail_from",
	SMTPRcptTo:                            "fengsui.smtp.rcpt_to",
	SMTPReplyCode:                         "fengsui.smtp.reply_code",
	SMTPTLS:                               "fengsui.smtp.tls",
	SNMPVersion:                           "fengsui.snmp.version",
	SNMPCommunity:                         "fengsui.snmp.community",
	SNMPUSM:                               "fengsui.snmp.usm",
	SNMPEngineID:                          "fengsui.snmp.engine_id",
	SNMPContextName:                       "fengsui.snmp.context_name",
	SNMPEncrypted:                         "fengsui.snmp.encrypted",
	SNMPPDUType:                           "fengsui.snmp.pdu_type",
	SNMPRequestID:                         "fengsui.snmp.request_id",
	SNMPError:                             "fengsui.snmp.error",
	SNMPErrorIndex:                        "fengsui.snmp.error_index",
	SNMPVars:                              "fengsui.snmp.vars",
	SNMPValues:                            "fengsui.snmp.values",
	SNMPTrapType:                          "fengsui.snmp.trap_type",
	SNMPTrapOid:                           "fengsui.snmp.trap_oid",
	SNMPTrapAddress:                       "fengsui.snmp.trap_address",
	SSHClientProtoVersion:                 "fengsui.ssh.client.proto_version",
	SSHClientSoftwareVersion:              "fengsui.ssh.client.software_version",
	SSHClientComments:                     "fengsui.ssh.client.comments",
	SSHClientHASSHHash:                    "fengsui.ssh.client.hassh.hash",
	SSHClientHASSHString:                  "fengsui.ssh.client.hassh.string",
	SSHServerProtoVersion:                 "fengsui.ssh.server.proto_version",
	SSHServerSoftwareVersion:              "fengsui.ssh.server.software_version",
	SSHServerComments:                     "fengsui.ssh.server.comments",
	SSHServerHASSHHash:                    "fengsui.ssh.server.hassh.hash",
	SSHServerHASSHString:                  "fengsui.ssh.server.hassh.string",
	SSHServerHostKeyAlgorithms:            "fengsui.ssh.server.host_key_algorithms",
	SSHEstablished:                        "fengsui.ssh.established",
	TelnetPrompt:                          "fengsui.telnet.prompt",
	TelnetLine:                            "fengsui.telnet.line",
	TelnetOutput:                          "fengsui.telnet.output",
	TelnetTerminal:                        "fengsui.telnet.terminal",
	TelnetEnviron:                         "fengsui.telnet.environ",
	TFTPPacket:                            "fengsui.tftp.packet",
	TFTPFile:                              "fengsui.tftp.file",
	TFTPMode:                              "fengsui.tftp.mode",
	TFTPOptions:                           "fengsui.tftp.options",
	TFTPErrorCode:                         "fengsui.tftp.error_code",
	TFTPErrorMessage:                      "fengsui.tftp.error_message",
	TFTPBlocks:                            "fengsui.tftp.blocks",
	TimeClaimed:                           "fengsui.time.claimed",
	TLCPClientSupportedCiphers:            "fengsui.tlcp.client.supported_ciphers",
	TLCPCipher:                            "fengsui.tlcp.cipher",
	TLCPClientSignSubject:                 "fengsui.tlcp.client.sign.subject",
	TLCPClientSignSerial:                  "fengsui.tlcp.client.sign.serial",
	TLCPClientEncryptSubject:              "fengsui.tlcp.client.encrypt.subject",
	TLCPClientEncryptSerial:               "fengsui.tlcp.client.encrypt.serial",
	TLCPClientSM2:                         "fengsui.tlcp.client.sm2",
	TLCPServerSignSubject:                 "fengsui.tlcp.server.sign.subject",
	TLCPServerSignSerial:                  "fengsui.tlcp.server.sign.serial",
	TLCPServerEncryptSubject:              "fengsui.tlcp.server.encrypt.subject",
	TLCPServerEncryptSerial:               "fengsui.tlcp.server.encrypt.serial",
	TLCPServerSM2:                         "fengsui.tlcp.server.sm2",
	TNSOSUser:                             "fengsui.tns.os_user",
	TNSRedirect:                           "fengsui.tns.redirect",
	TXID:                                  "fengsui.tx.id",
	TXAnomalies:                           "fengsui.tx.anomalies",
	WebSocketOpcode:                       "fengsui.websocket.opcode",
	WebSocketFin:                          "fengsui.websocket.fin",
	WebSocketMask:                         "fengsui.websocket.mask",
	WebSocketLength:                       "fengsui.websocket.length",
	ZoneClass:                             "fengsui.zone.class",
	ZoneDirection:                         "fengsui.zone.direction",
	DllPath:                               "dll.path",
	ProcessPeOriginalFileName:             "process.pe.original_file_name",
	ProcessPeDescription:                  "process.pe.description",
	ProcessPeProduct:                      "process.pe.product",
	ProcessPeCompany:                      "process.pe.company",
	PowershellFileScriptBlockText:         "powershell.file.script_block_text",
	WinlogLevel:                           "winlog.level",
	WinlogVersion:                         "winlog.version",
	WinlogProcessPid:                      "winlog.process.pid",
	WinlogProcessThreadID:                 "winlog.process.thread.id",
	WinlogUserIdentifier:                  "winlog.user.identifier",
	AlertEntity:                           "fengsui.alert.entity",
	AlertEvents:                           "fengsui.alert.events",
	LogsourceProduct:                      "fengsui.logsource.product",
	LogsourceCategory:                     "fengsui.logsource.category",
	LogsourceService:                      "fengsui.logsource.service",
	AlertAttacker:                         "fengsui.alert.attacker",
	AlertVictim:                           "fengsui.alert.victim",
	AlertOutcome:                          "fengsui.alert.outcome",
	FlowSamplingRate:                      "fengsui.flow.sampling_rate",
	NetworkForwardedIP:                    "network.forwarded_ip",
	EventCreated:                          "event.created",
	SMBNtlmsspServer:                      "fengsui.smb.ntlmssp.server",
	RPCOperation:                          "fengsui.rpc.operation",
	SMBNtlmsspChallenge:                   "fengsui.smb.ntlmssp.challenge",
	TunnelSign:                            "fengsui.tunnel.sign",
	TunnelCarrier:                         "fengsui.tunnel.carrier",
	TunnelInner:                           "fengsui.tunnel.inner",
	HTTPRequestOpaque:                     "fengsui.http.request.opaque",
	DNSQueryRepeated:                      "fengsui.dns.query_repeated",
	LoginResult:                           "fengsui.login.result",
	LoginAutoRetry:                        "fengsui.login.auto_retry",
	LoginDelegated:                        "fengsui.login.delegated",
	ProcessOrigin:                         "fengsui.process.origin",
	ProcessAncestors:                      "fengsui.process.ancestors",
	ProcessAncestorPids:                   "fengsui.process.ancestor_pids",
	ProcessElevatedBy:                     "fengsui.process.elevated_by",
	ProcessWrittenBy:                      "fengsui.process.written_by",
	ProcessRunBy:                          "fengsui.process.run_by",
	SessionAccount:                        "fengsui.session.account",
	SessionKind:                           "fengsui.session.kind",
	SessionSource:                         "fengsui.session.source",
	Chain:                                 "fengsui.chain",
	HostRole:                              "fengsui.host.role",
	PowershellPrecedingText:               "fengsui.powershell.preceding_text",
	FilePreviousPath:                      "fengsui.file.previous_path",
	ProcessPipeline:                       "fengsui.process.pipeline",
	TimeUncorrected:                       "fengsui.time.uncorrected",
}

// kinds are the types of values by number, where they are not one text. Never written.
var kinds = [len(names)]kind{
	ClientIP:                              {TypeIP, false},
	DestinationIP:                         {TypeIP, false},
	DestinationPort:                       {TypeUint, false},
	DestinationBytes:                      {TypeUint, false},
	DestinationPackets:                    {TypeUint, false},
	DestinationMAC:                        {TypeMAC, false},
	DestinationNATIP:                      {TypeIP, false},
	DestinationNATPort:                    {TypeUint, false},
	DNSHeaderFlags:                        {TypeText, true},
	DNSAnswersName:                        {TypeText, true},
	DNSAnswersType:                        {TypeText, true},
	DNSAnswersData:                        {TypeText, true},
	DNSAnswersTTL:                         {TypeInt, true},
	DNSResolvedIP:                         {TypeText, true},
	EmailFromAddress:                      {TypeText, true},
	EmailToAddress:                        {TypeText, true},
	EmailCcAddress:                        {TypeText, true},
	EmailReplyToAddress:                   {TypeText, true},
	EmailOriginationTimestamp:             {TypeTime, false},
	EmailAttachmentsFileName:              {TypeText, true},
	EmailURL:                              {TypeText, true},
	EmailBytes:                            {TypeUint, false},
	EventStart:                            {TypeTime, false},
	EventEnd:                              {TypeTime, false},
	EventDuration:                         {TypeInt, false},
	EventType:                             {TypeText, true},
	EventCount:                            {TypeUint, false},
	EventTruncated:                        {TypeBool, false},
	FileSize:                              {TypeUint, false},
	FileGaps:                              {TypeBool, false},
	FileStored:                            {TypeBool, false},
	FileStart:                             {TypeUint, false},
	FileWhole:                             {TypeUint, false},
	HostIP:                                {TypeIP, true},
	HostMAC:                               {TypeMAC, true},
	HTTPRequestBodyBytes:                  {TypeUint, false},
	HTTPResponseStatusCode:                {TypeUint, false},
	HTTPResponseBodyBytes:                 {TypeUint, false},
	HTTPRequestBytes:                      {TypeUint, false},
	HTTPResponseBytes:                     {TypeUint, false},
	LogOffset:                             {TypeUint, false},
	LogSyslogPriority:                     {TypeUint, false},
	LogSyslogFacilityCode:                 {TypeUint, false},
	LogSyslogSeverityCode:                 {TypeUint, false},
	NetworkIANANumber:                     {TypeUint, false},
	NetworkBytes:                          {TypeUint, false},
	NetworkPackets:                        {TypeUint, false},
	NetworkVLANID:                         {TypeUint, false},
	NetworkInnerVLANID:                    {TypeUint, false},
	NetworkVNI:                            {TypeUint, false},
	ObserverIP:                            {TypeIP, false},
	ProcessPid:                            {TypeUint, false},
	ProcessArgs:                           {TypeText, true},
	ProcessExitCode:                       {TypeInt, false},
	ProcessParentPid:                      {TypeUint, false},
	RegistryDataStrings:                   {TypeText, true},
	ServerIP:                              {TypeIP, false},
	SourceIP:                              {TypeIP, false},
	SourcePort:                            {TypeUint, false},
	SourceBytes:                           {TypeUint, false},
	SourcePackets:                         {TypeUint, false},
	SourceMAC:                             {TypeMAC, false},
	SourceNATIP:                           {TypeIP, false},
	SourceNATPort:                         {TypeUint, false},
	Tags:                                  {TypeText, true},
	ThreatTacticName:                      {TypeText, true},
	ThreatTechniqueID:                     {TypeText, true},
	TLSEstablished:                        {TypeBool, false},
	TLSResumed:                            {TypeBool, false},
	TLSClientALPN:                         {TypeText, true},
	TLSServerNotBefore:                    {TypeTime, false},
	TLSServerNotAfter:                     {TypeTime, false},
	TLSServerX509AlternativeNames:         {TypeText, true},
	URLPort:                               {TypeUint, false},
	UserRoles:                             {TypeText, true},
	VulnerabilityID:                       {TypeText, true},
	WinlogEventID:                         {TypeUint, false},
	WinlogRecordID:                        {TypeUint, false},
	WinlogKeywords:                        {TypeText, true},
	BittorrentDHTPort:                     {TypeInt, false},
	BittorrentDHTPeers:                    {TypeText, true},
	BittorrentDHTNodes:                    {TypeText, true},
	SourceFirstSeen:                       {TypeTime, false},
	DestinationFirstSeen:                  {TypeTime, false},
	DBStatementCut:                        {TypeBool, false},
	DBObject:                              {TypeText, true},
	DBRows:                                {TypeUint, false},
	DBEncrypted:                           {TypeBool, false},
	DBCompressed:                          {TypeBool, false},
	DCERPCReqOpnum:                        {TypeUint, false},
	DCERPCCallID:                          {TypeUint, false},
	DCERPCOpnum:                           {TypeUint, false},
	DCERPCReqFragCnt:                      {TypeUint, false},
	DCERPCReqStubDataSize:                 {TypeUint, false},
	DCERPCResFragCnt:                      {TypeUint, false},
	DCERPCResStubDataSize:                 {TypeUint, false},
	DCERPCInterfacesUUID:                  {TypeText, true},
	DCERPCInterfacesVersion:               {TypeText, true},
	DCERPCInterfacesACKResult:             {TypeInt, true},
	DCERPCStatus:                          {TypeUint, false},
	DCERPCAuthType:                        {TypeUint, false},
	DCERPCAuthLevel:                       {TypeUint, false},
	DHCPID:                                {TypeUint, false},
	DHCPAssignedIP:                        {TypeIP, false},
	DHCPClientIP:                          {TypeIP, false},
	DHCPRelayIP:                           {TypeIP, false},
	DHCPNextServerIP:                      {TypeIP, false},
	DHCPRequestedIP:                       {TypeIP, false},
	DHCPServerID:                          {TypeIP, false},
	DHCPLeaseTime:                         {TypeUint, false},
	DHCPRenewalTime:                       {TypeUint, false},
	DHCPRebindingTime:                     {TypeUint, false},
	DHCPSubnetMask:                        {TypeIP, false},
	DHCPRouters:                           {TypeText, true},
	DHCPDNSServers:                        {TypeText, true},
	DHCPParams:                            {TypeInt, true},
	DNP3Src:                               {TypeUint, false},
	DNP3Dst:                               {TypeUint, false},
	DNP3RequestFunctionCode:               {TypeUint, false},
	DNP3RequestObjects:                    {TypeText, true},
	DNP3ResponseFunctionCode:              {TypeUint, false},
	DNP3IinIndicators:                     {TypeText, true},
	DNP3ResponseObjects:                   {TypeText, true},
	ENIPSession:                           {TypeUint, false},
	ENIPProtocolVersion:                   {TypeUint, false},
	ENIPCipService:                        {TypeInt, true},
	ENIPCipClass:                          {TypeInt, true},
	ENIPCipInstance:                       {TypeInt, true},
	ENIPCipAttribute:                      {TypeInt, true},
	ENIPCipSymbol:                         {TypeText, true},
	ENIPCipStatus:                         {TypeInt, true},
	ENIPIdentityVendorID:                  {TypeUint, false},
	ENIPIdentityDeviceType:                {TypeUint, false},
	ENIPIdentityProductCode:               {TypeUint, false},
	ENIPIdentitySerial:                    {TypeUint, false},
	ENIPIdentityState:                     {TypeUint, false},
	FlowID:                                {TypeUint, false},
	FlowGapBytes:                          {TypeUint, false},
	FlowMidstream:                         {TypeBool, false},
	FTPCommandTruncated:                   {TypeBool, false},
	FTPCompletionCode:                     {TypeText, true},
	FTPReply:                              {TypeText, true},
	FTPReplyTruncated:                     {TypeBool, false},
	FTPDynamicPort:                        {TypeUint, false},
	FTPBounce:                             {TypeBool, false},
	FTPDataBytes:                          {TypeUint, false},
	HTTP2StreamID:                         {TypeUint, false},
	HTTP2ErrorCode:                        {TypeUint, false},
	HTTP2Settings:                         {TypeText, true},
	ICMPType:                              {TypeUint, false},
	ICMPCode:                              {TypeUint, false},
	IKEVersion:                            {TypeUint, false},
	IKEExchangeTypeNumber:                 {TypeUint, false},
	IKEMessageID:                          {TypeUint, false},
	IKEEncrypted:                          {TypeBool, false},
	IKEPayload:                            {TypeText, true},
	IKEVendorIDs:                          {TypeText, true},
	IKEAlgEnc:                             {TypeUint, false},
	IKEAlgHash:                            {TypeUint, false},
	IKEAlgAuth:                            {TypeUint, false},
	IKEAlgPRF:                             {TypeUint, false},
	IKEAlgDh:                              {TypeUint, false},
	IKESaKeyLength:                        {TypeUint, false},
	IKESaLifeDuration:                     {TypeUint, false},
	IKENotify:                             {TypeInt, true},
	IKEProposals:                          {TypeText, true},
	IMAPRequests:                          {TypeText, true},
	IMAPResponses:                         {TypeText, true},
	IMAPEmailCount:                        {TypeUint, false},
	IRCParams:                             {TypeText, true},
	IRCDccSize:                            {TypeUint, false},
	KRB5OfferedEncryption:                 {TypeText, true},
	KRB5WeakEncryption:                    {TypeBool, false},
	KRB5TicketWeakEncryption:              {TypeBool, false},
	LDAPRequestMessageID:                  {TypeUint, false},
	LDAPRequestBindRequestVersion:         {TypeUint, false},
	LDAPRequestBindRequestPasswordSent:    {TypeBool, false},
	LDAPRequestSearchRequestScope:         {TypeUint, false},
	LDAPRequestSearchRequestDerefAlias:    {TypeUint, false},
	LDAPRequestSearchRequestSizeLimit:     {TypeUint, false},
	LDAPRequestSearchRequestTimeLimit:     {TypeUint, false},
	LDAPRequestSearchRequestTypesOnly:     {TypeBool, false},
	LDAPRequestSearchRequestAttributes:    {TypeText, true},
	LDAPRequestModifyRequestAttributes:    {TypeText, true},
	LDAPRequestAddRequestAttributes:       {TypeText, true},
	LDAPRequestModDnRequestDeleteOldRdn:   {TypeBool, false},
	LDAPRequestCompareRequestAttribute:    {TypeText, true},
	LDAPRequestAbandonRequestMessageID:    {TypeUint, false},
	LDAPResponseCount:                     {TypeUint, false},
	LDAPResponsesOperation:                {TypeText, true},
	LDAPResponsesDn:                       {TypeText, true},
	LDAPStartTLS:                          {TypeBool, false},
	ModbusTransactionID:                   {TypeUint, false},
	ModbusUnitID:                          {TypeUint, false},
	ModbusFunctionCode:                    {TypeUint, false},
	ModbusAccessType:                      {TypeText, true},
	ModbusSubfunction:                     {TypeUint, false},
	ModbusReadAddress:                     {TypeUint, false},
	ModbusReadQuantity:                    {TypeUint, false},
	ModbusWriteAddress:                    {TypeUint, false},
	ModbusWriteQuantity:                   {TypeUint, false},
	ModbusWriteValues:                     {TypeInt, true},
	ModbusExceptionCode:                   {TypeUint, false},
	MQTTVersion:                           {TypeUint, false},
	MQTTMessages:                          {TypeText, true},
	MQTTQOS:                               {TypeUint, false},
	MQTTDup:                               {TypeBool, false},
	MQTTRetain:                            {TypeBool, false},
	MQTTConnectFlags:                      {TypeText, true},
	MQTTKeepAlive:                         {TypeUint, false},
	MQTTPasswordSet:                       {TypeBool, false},
	MQTTSessionPresent:                    {TypeBool, false},
	MQTTReasonCodes:                       {TypeInt, true},
	MQTTTopics:                            {TypeText, true},
	MQTTPayloadBytes:                      {TypeInt, false},
	MQTTUserProperties:                    {TypeText, true},
	NFSVersion:                            {TypeUint, false},
	NFSXID:                                {TypeUint, false},
	NFSCredsUid:                           {TypeUint, false},
	NFSCredsGid:                           {TypeUint, false},
	NTPVersion:                            {TypeUint, false},
	NTPLeap:                               {TypeUint, false},
	NTPStratum:                            {TypeUint, false},
	NTPPoll:                               {TypeInt, false},
	NTPPrecision:                          {TypeInt, false},
	NTPTransmitTime:                       {TypeTime, false},
	NTPKeyID:                              {TypeUint, false},
	NTPRequestCode:                        {TypeUint, false},
	NTPResponse:                           {TypeBool, false},
	POP3RequestArgs:                       {TypeText, true},
	POP3ResponseData:                      {TypeText, true},
	RDPRequestedProtocols:                 {TypeText, true},
	RDPServerSupports:                     {TypeText, true},
	RDPClientBuild:                        {TypeUint, false},
	RDPClientDesktopWidth:                 {TypeUint, false},
	RDPClientDesktopHeight:                {TypeUint, false},
	RDPClientColorDepth:                   {TypeUint, false},
	RDPClientKeyboardLayout:               {TypeUint, false},
	RDPClientKeyboardType:                 {TypeUint, false},
	RDPChannels:                           {TypeText, true},
	RDPServerEncryptionMethod:             {TypeUint, false},
	RDPServerEncryptionLevel:              {TypeUint, false},
	RFBClientProtocolVersionMajor:         {TypeUint, false},
	RFBClientProtocolVersionMinor:         {TypeUint, false},
	RFBServerProtocolVersionMajor:         {TypeUint, false},
	RFBServerProtocolVersionMinor:         {TypeUint, false},
	RFBAuthenticationSecurityType:         {TypeUint, false},
	RFBScreenShared:                       {TypeBool, false},
	RFBFramebufferWidth:                   {TypeUint, false},
	RFBFramebufferHeight:                  {TypeUint, false},
	RFBFramebufferPixelFormatBitsPerPixel: {TypeUint, false},
	RFBFramebufferPixelFormatDepth:        {TypeUint, false},
	SIPSdpMedia:                           {TypeText, true},
	SMBDCERPCCallID:                       {TypeUint, false},
	SMBDCERPCOpnum:                        {TypeUint, false},
	SMBDCERPCReqFragCnt:                   {TypeUint, false},
	SMBDCERPCReqStubDataSize:              {TypeUint, false},
	SMBDCERPCResFragCnt:                   {TypeUint, false},
	SMBDCERPCResStubDataSize:              {TypeUint, false},
	SMBDCERPCInterfacesUUID:               {TypeText, true},
	SMBDCERPCInterfacesVersion:            {TypeText, true},
	SMBDCERPCInterfacesACKResult:          {TypeInt, true},
	SMBDCERPCStatus:                       {TypeUint, false},
	SMBDCERPCAuthType:                     {TypeUint, false},
	SMBDCERPCAuthLevel:                    {TypeUint, false},
	SMBID:                                 {TypeUint, false},
	SMBSessionID:                          {TypeUint, false},
	SMBTreeID:                             {TypeUint, false},
	SMBEncrypted:                          {TypeBool, false},
	SMBClientDialects:                     {TypeText, true},
	SMBMaxReadSize:                        {TypeUint, false},
	SMBMaxWriteSize:                       {TypeUint, false},
	SMBKerberosSnames:                     {TypeText, true},
	SMBCreated:                            {TypeInt, false},
	SMBAccessed:                           {TypeInt, false},
	SMBModified:                           {TypeInt, false},
	SMBChanged:                            {TypeInt, false},
	SMBSize:                               {TypeUint, false},
	SMBDelete:                             {TypeBool, false},
	SMTPRcptTo:                            {TypeText, true},
	SMTPReplyCode:                         {TypeUint, false},
	SMTPTLS:                               {TypeBool, false},
	SNMPVersion:                           {TypeUint, false},
	SNMPEncrypted:                         {TypeBool, false},
	SNMPRequestID:                         {TypeInt, false},
	SNMPErrorIndex:                        {TypeInt, false},
	SNMPVars:                              {TypeText, true},
	SNMPValues:                            {TypeText, true},
	SNMPTrapAddress:                       {TypeIP, false},
	SSHEstablished:                        {TypeBool, false},
	TelnetEnviron:                         {TypeText, true},
	TFTPOptions:                           {TypeText, true},
	TFTPErrorCode:                         {TypeUint, false},
	TFTPBlocks:                            {TypeUint, false},
	TLCPClientSupportedCiphers:            {TypeText, true},
	TLCPClientSM2:                         {TypeBool, false},
	TLCPServerSM2:                         {TypeBool, false},
	TXID:                                  {TypeUint, false},
	TXAnomalies:                           {TypeText, true},
	WebSocketFin:                          {TypeBool, false},
	WebSocketMask:                         {TypeUint, false},
	WebSocketLength:                       {TypeUint, false},
	WinlogLevel:                           {TypeUint, false},
	WinlogVersion:                         {TypeUint, false},
	WinlogProcessPid:                      {TypeUint, false},
	WinlogProcessThreadID:                 {TypeUint, false},
	AlertEvents:                           {TypeUint, true},
	AlertAttacker:                         {TypeIP, false},
	AlertVictim:                           {TypeIP, false},
	FlowSamplingRate:                      {TypeUint, false},
	NetworkForwardedIP:                    {TypeIP, true},
	EventCreated:                          {TypeTime, false},
	HTTPRequestOpaque:                     {TypeText, true},
	DNSQueryRepeated:                      {TypeBool, false},
	LoginAutoRetry:                        {TypeBool, false},
	LoginDelegated:                        {TypeBool, false},
	ProcessAncestors:                      {TypeText, true},
	ProcessAncestorPids:                   {TypeInt, true},
	SessionSource:                         {TypeIP, false},
	Chain:                                 {TypeText, true},
}

// secrets are what fields tell of people, by number. Never written.
var secrets = [len(names)]Secret{
	HTTPRequestBodyContent: SecretExcerpt,
	URLUsername:            SecretAccount,
	UserName:               SecretAccount,
	UserFullName:           SecretPerson,
	UserTargetName:         SecretAccount,
	UserEffectiveName:      SecretAccount,
	SourceOwner:            SecretPerson,
	DestinationOwner:       SecretPerson,
	DBUser:                 SecretAccount,
	MQTTPayload:            SecretExcerpt,
	Raw:                    SecretExcerpt,
	RDPCookie:              SecretAccount,
	SMBNtlmsspUser:         SecretAccount,
	SNMPCommunity:          SecretCredential,
	SessionAccount:         SecretAccount,
}

// aliases are the numbers by what Windows and Sigma rules call a field. Never written.
var aliases = map[string]Name{
	"DestinationIp":          DestinationIP,
	"DestinationPort":        DestinationPort,
	"DestinationHostname":    DestinationDomain,
	"QueryName":              DNSQuestionName,
	"TargetFilename":         FilePath,
	"CommandLine":            ProcessCommandLine,
	"ProcessId":              ProcessPid,
	"Image":                  ProcessExecutable,
	"CurrentDirectory":       ProcessWorkingDirectory,
	"ProcessGuid":            ProcessEntityID,
	"ParentProcessId":        ProcessParentPid,
	"ParentImage":            ProcessParentExecutable,
	"ParentCommandLine":      ProcessParentCommandLine,
	"TargetObject":           RegistryPath,
	"Details":                RegistryDataStrings,
	"SourceIp":               SourceIP,
	"SourcePort":             SourcePort,
	"SourceHostname":         SourceDomain,
	"EventID":                WinlogEventID,
	"Channel":                WinlogChannel,
	"Provider_Name":          WinlogProviderName,
	"Provider_Guid":          WinlogProviderGUID,
	"Computer":               WinlogComputerName,
	"EventRecordID":          WinlogRecordID,
	"Task":                   WinlogTask,
	"Opcode":                 WinlogOpcode,
	"Keywords":               WinlogKeywords,
	"Correlation_ActivityID": WinlogActivityID,
	"ImageLoaded":            DllPath,
	"OriginalFileName":       ProcessPeOriginalFileName,
	"Description":            ProcessPeDescription,
	"Product":                ProcessPeProduct,
	"Company":                ProcessPeCompany,
	"ScriptBlockText":        PowershellFileScriptBlockText,
	"Level":                  WinlogLevel,
	"Version":                WinlogVersion,
	"Execution_ProcessID":    WinlogProcessPid,
	"Execution_ThreadID":     WinlogProcessThreadID,
	"Security_UserID":        WinlogUserIdentifier,
}
