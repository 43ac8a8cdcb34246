package dcerpc

// knownInterface names the functions of an interface that matter to security monitoring. The names and numbers are
// those of Microsoft's protocol documents.
type knownInterface struct {
	name      string
	uuids     []string
	functions map[uint16]string
}

// knownInterfaces is read-only.
var knownInterfaces = []knownInterface{
	{"svcctl", []string{"367abb81-9844-35f1-ad32-98f038001003"}, map[uint16]string{ // [MS-SCMR]
		1: "RControlService", 2: "RDeleteService", 4: "RSetServiceObjectSecurity",
		11: "RChangeServiceConfigW", 12: "RCreateServiceW", 15: "ROpenSCManagerW", 19: "RStartServiceW",
		23: "RChangeServiceConfigA", 24: "RCreateServiceA", 27: "ROpenSCManagerA", 31: "RStartServiceA",
		36: "RChangeServiceConfig2A", 37: "RChangeServiceConfig2W",
		44: "RCreateServiceWOW64A", 45: "RCreateServiceWOW64W",
		50: "RControlServiceExA", 51: "RControlServiceExW", 60: "RCreateWowService", 64: "ROpenSCManager2",
	}},
	{"ITaskSchedulerService", []string{"86d35949-83c9-4044-b424-db363231fd0c"}, map[uint16]string{ // [MS-TSCH]
		1: "SchRpcRegisterTask", 12: "SchRpcRun", 13: "SchRpcDelete", 19: "SchRpcEnableTask",
	}},
	{"atsvc", []string{"1ff70682-0a51-30e8-076d-740be8cee98b"}, map[uint16]string{ // [MS-TSCH]
		0: "NetrJobAdd", 1: "NetrJobDel",
	}},
	{"IWbemServices", []string{"9556dc99-828c-11cf-a37e-00aa003240c7"}, map[uint16]string{ // [MS-WMI]
		6: "GetObject", 8: "PutClass", 9: "PutClassAsync", 14: "PutInstance", 15: "PutInstanceAsync",
		20: "ExecQuery", 21: "ExecQueryAsync", 24: "ExecMethod", 25: "ExecMethodAsync",
	}},
	{"IDispatch", []string{"00020400-0000-0000-c000-000000000046"}, map[uint16]string{ // [MS-OAUT]
		5: "GetIDsOfNames", 6: "Invoke",
	}},
	{"winreg", []string{"338cd001-2244-31f1-aaaa-900038001003"}, map[uint16]string{ // [MS-RRP]
		4: "OpenUsers", 6: "BaseRegCreateKey", 7: "BaseRegDeleteKey", 8: "BaseRegDeleteValue",
		9: "BaseRegEnumKey", 10: "BaseRegEnumValue",
		15: "BaseRegOpenKey", 17: "BaseRegQueryValue", 19: "BaseRegRestoreKey", 20: "BaseRegSaveKey",
		21: "BaseRegSetKeySecurity", 22: "BaseRegSetValue", 31: "BaseRegSaveKeyEx", 35: "BaseRegDeleteKeyEx",
	}},
	{"SessEnvPublicRpc", []string{"1257b580-ce2f-4109-82d6-a9459d0bf6bc"}, map[uint16]string{ // [MS-TSTS]
		0: "RpcShadow2",
	}},
	{"TermSrvEnumeration", []string{"88143fd0-c28d-4b2b-8fef-8d882f6a9390"}, map[uint16]string{ // [MS-TSTS]
		5: "RpcGetEnumResult", 9: "RpcGetEnumResultEx",
	}},
	{"samr", []string{"12345778-1234-abcd-ef00-0123456789ac"}, map[uint16]string{ // [MS-SAMR]
		11: "SamrEnumerateGroupsInDomain", 12: "SamrCreateUserInDomain", 13: "SamrEnumerateUsersInDomain",
		15: "SamrEnumerateAliasesInDomain", 16: "SamrGetAliasMembership", 17: "SamrLookupNamesInDomain",
		22: "SamrAddMemberToGroup", 25: "SamrGetMembersInGroup",
		31: "SamrAddMemberToAlias", 33: "SamrGetMembersInAlias", 39: "SamrGetGroupsForUser",
		37: "SamrSetInformationUser", 38: "SamrChangePasswordUser", 58: "SamrSetInformationUser2", 66: "SamrSetDSRMPassword",
		40: "SamrQueryDisplayInformation", 48: "SamrQueryDisplayInformation2", 50: "SamrCreateUser2InDomain",
		51: "SamrQueryDisplayInformation3", 52: "SamrAddMultipleMembersToAlias",
	}},
	{"lsarpc", []string{"12345778-1234-abcd-ef00-0123456789ab"}, map[uint16]string{ // [MS-LSAD], [MS-LSAT]
		11: "LsarEnumerateAccounts", 14: "LsarLookupNames", 15: "LsarLookupSids",
		35: "LsarEnumerateAccountsWithUserRight", 37: "LsarAddAccountRights", 43: "LsarRetrievePrivateData",
	}},
	{"srvsvc", []string{"4b324fc8-1670-01d3-1278-5a47bf6ee188"}, map[uint16]string{ // [MS-SRVS]
		8: "NetrConnectionEnum", 12: "NetrSessionEnum", 14: "NetrShareAdd", 15: "NetrShareEnum",
		16: "NetrShareGetInfo", 36: "NetrShareEnumSticky",
	}},
	{"wkssvc", []string{"6bffd098-a112-3610-9833-46c3f87e345a"}, map[uint16]string{ // [MS-WKST]
		0: "NetrWkstaGetInfo", 2: "NetrWkstaUserEnum",
	}},
	{"netlogon", []string{"12345678-1234-abcd-ef00-01234567cffb"}, map[uint16]string{ // [MS-NRPC]
		4: "NetrServerReqChallenge", 5: "NetrServerAuthenticate", 15: "NetrServerAuthenticate2",
		26: "NetrServerAuthenticate3", 30: "NetrServerPasswordSet2", 45: "NetrLogonSamLogonWithFlags",
	}},
	{"drsuapi", []string{"e3514235-4b06-11d1-ab04-00c04fc2dcd2"}, map[uint16]string{ // [MS-DRSR]
		3: "DRSGetNCChanges", 5: "DRSReplicaAdd", 12: "DRSCrackNames", 17: "DRSAddEntry",
	}},
	{"efsrpc", []string{"c681d488-d850-11d0-8c52-00c04fd90f7e", "df1941c5-fe89-4e79-bf10-463657acf44d"}, map[uint16]string{ // [MS-EFSR]
		0: "EfsRpcOpenFileRaw", 4: "EfsRpcEncryptFileSrv", 5: "EfsRpcDecryptFileSrv", 6: "EfsRpcQueryUsersOnFile",
		7: "EfsRpcQueryRecoveryAgents", 8: "EfsRpcRemoveUsersFromFile", 9: "EfsRpcAddUsersToFile",
		12: "EfsRpcFileKeyInfo", 13: "EfsRpcDuplicateEncryptionInfoFile", 15: "EfsRpcAddUsersToFileEx",
		16: "EfsRpcFileKeyInfoEx", 18: "EfsRpcGetEncryptedFileMetadata", 21: "EfsRpcEncryptFileExSrv",
	}},
	{"spoolss", []string{"12345678-1234-abcd-ef00-0123456789ab"}, map[uint16]string{ // [MS-RPRN]
		62: "RpcRemoteFindFirstPrinterChangeNotification", 65: "RpcRemoteFindFirstPrinterChangeNotificationEx",
		69: "RpcOpenPrinterEx", 89: "RpcAddPrinterDriverEx",
	}},
	{"netdfs", []string{"4fc742e0-4a10-11cf-8273-00aa004ae673"}, map[uint16]string{ // [MS-DFSNM]
		12: "NetrDfsAddStdRoot", 13: "NetrDfsRemoveStdRoot",
	}},
	{"FileServerVssAgent", []string{"a8e0653c-2744-4389-a61d-7373df8b2292"}, map[uint16]string{ // [MS-FSRVP]
		8: "IsPathSupported", 9: "IsPathShadowCopied",
	}},
	{"epmapper", []string{"e1af8308-5d1f-11c9-91a4-08002b14a0fa"}, map[uint16]string{ // C706, appendix O
		2: "ept_lookup",
	}},
	{"mgmt", []string{"afa8bd80-7d8a-11c9-bef4-08002b102989"}, map[uint16]string{ // C706, appendix Q
		0: "inq_if_ids",
	}},
	{"eventlog", []string{"82273fdc-e32a-18c3-3f78-827929dc23ea"}, map[uint16]string{ // [MS-EVEN]
		0: "ElfrClearELFW", 9: "ElfrOpenBELW",
	}},
}

type operationKey struct {
	uuid  UUID
	opnum uint16
}

// operationNames is read-only.
var operationNames = indexOperations()

func indexOperations() map[operationKey]string {
	names := map[operationKey]string{}
	for _, known := range knownInterfaces {
		for _, text := range known.uuids {
			uuid, ok := ParseUUID(text)
			if !ok {
				panic("dcerpc: invalid UUID of interface " + known.name)
			}
			for opnum, function := range known.functions {
				names[operationKey{uuid, opnum}] = known.name + "." + function
			}
		}
	}
	return names
}

// operationName returns a name such as "svcctl.RStartServiceW". It returns "" for a bind, for a function that is not
// listed, and for a call whose request or bind was not seen.
func (c *Call) operationName() string {
	if !c.IsRequest() || len(c.Interfaces) == 0 {
		return ""
	}
	return operationNames[operationKey{c.Interfaces[0].UUID, c.Opnum}]
}
