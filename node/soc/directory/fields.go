package directory

import (
	"slices"
	"strings"

	"fengsui/analyze/document/table"
)

// heading describes one column of an imported table. example is the value shown in the template. aliases lists,
// separated by spaces and best first, the headings that people use besides the column's English and Chinese names.
type heading struct{ example, aliases string }

const unitHeadings = "所属单位 单位名称 责任单位 主管单位 归属单位 使用单位 管理单位 工作单位 所在单位 单位全称 运营单位 建设单位 填报单位 所属机构 机构名称 机构 所属组织 组织 " +
	"所属部门 责任部门 使用部门 管理部门 归属部门 所在部门 部门名称 部门 organisation organization org company department dept agency unit_name"

// headings is keyed by the kind of directory entry, and then by column name.
//
// For a person, "filed" is the role that is officially registered with the sites above, and "logins" lists the accounts
// in business systems. For an asset, "cii" marks critical information infrastructure, and "data" lists the kinds of
// protected data that it holds.
var headings = map[string]map[string]heading{
	"unit": {
		"name": {"示例单位", "单位名称 单位全称 单位 机构名称 机构全称 组织名称 部门名称 成员单位 成员单位名称 机构 部门 科室名称 " +
			"unit unit_name organisation organization organisation_name organization_name org department agency"},
		"parent": {
			"",
			"上级单位名称 上级机构 上级部门 上级组织 上级主管单位 上级主管部门 主管单位 主管部门 隶属单位 所属单位 父级单位 上级 parent_unit parent_name parent_organisation parent_organization",
		},
		"roles": {"", "应急角色 应急预案角色 预案中的角色 role plan_role plan_roles"},
		"networks": {"192.0.2.0/24", "IP网段 IP地址段 IP段 地址段 网络地址 地址范围 IP范围 IP地址范围 单位网段 所属网段 内网网段 子网 " +
			"network subnet subnets cidr ip_range ip_ranges"},
		"group": {"", "帐号组 用户组 账户组 account_group user_group"},
	},
	"person": {
		"name":  {"示例姓名", "人员姓名 联系人姓名 联络员姓名 员工姓名 名字 联系人 联络员 联络人 人员 负责人姓名 负责人 名称 full_name person contact contact_name"},
		"unit":  {"", "工作单位 所在单位 " + unitHeadings},
		"title": {"科员", "职位 职务职称 职务/职称 现任职务 岗位 职称 job_title position job"},
		"phone": {"13800138000", "手机 手机号 手机号码 移动电话 联系手机 手机电话 联系电话 电话号码 联系方式 联系号码 办公电话 固定电话 座机 值班电话 " +
			"mobile mobile_phone mobile_number cell cellphone phone_number telephone tel"},
		"mail": {
			"name@example.cn",
			"电子邮箱 电子邮件 邮箱地址 邮件地址 电子邮件地址 电子信箱 联系邮箱 工作邮箱 邮件 email email_address mail_address",
		},
		"language": {"", "通知语言 lang"},
		"account":  {"", "帐号 登录账号 登录帐号 平台账号"},
		"roles":    {"", "应急角色 应急预案角色 预案中的角色 plan_role plan_roles"},
		"filed":    {"联络员", "备案身份 备案类型 备案角色 filed_as"},
		"deputy":   {"", "代理 替补 替补人员 B角 备岗 备岗人员 substitute"},
		"logins":   {"", "业务帐号 业务系统账号"},
	},
	"asset": {
		"name": {"示例服务器", "资产名称 设备名称 主机名称 服务器名称 主机名 资产名 设备名 计算机名 机器名 实例名称 虚拟机名称 资产 设备 " +
			"asset_name asset device_name device hostname host_name server_name computer_name"},
		"type": {"服务器", "资产类型 设备类型 资产类别 设备类别 资产分类 设备分类 主机类型 类别 分类 种类 asset_type device_type category kind"},
		"ip": {"192.0.2.10", "资产IP 资产IP地址 设备IP 设备IP地址 主机IP 主机IP地址 服务器IP 服务器IP地址 内网IP 内网IP地址 内网地址 业务IP 私网IP 私有IP IPv4地址 IPv4 " +
			"管理IP 管理地址 网络地址 主机地址 外网IP 公网IP 互联网IP IPv6地址 ip_address ip_addr asset_ip host_ip private_ip ipv4_address"},
		"system": {"门户网站", "所属业务系统 所属系统 业务系统名称 所属信息系统 信息系统名称 信息系统 所属应用系统 应用系统 应用系统名称 系统名称 承载业务 承载系统 所属业务 业务名称 " +
			"所属应用 应用名称 业务 business_system application app system_name"},
		"place": {"一号机房", "部署地点 物理位置 所在位置 存放位置 存放地点 安装位置 安装地点 放置地点 资产位置 设备位置 机房位置 所在机房 所属机房 机房 位置 地点 " +
			"location deployment_location physical_location"},
		"owner": {"示例姓名", "资产负责人 资产责任人 负责人 安全责任人 设备负责人 设备责任人 系统负责人 责任人姓名 负责人姓名 运维负责人 管理员 管理人 保管人 使用人 联系人 " +
			"asset_owner responsible responsible_person person_in_charge administrator contact"},
		"unit": {"", unitHeadings},
		"importance": {"一般", "重要程度 资产重要性 资产重要程度 重要等级 重要级别 重要性等级 资产等级 资产级别 等保级别 等保等级 等保定级 等级保护级别 等级保护等级 安全保护等级 保护等级 " +
			"criticality"},
		"cii":  {"否", "是否关键信息基础设施 是否为关键信息基础设施 是否属于关键信息基础设施 是否关基 是否为关基 关基 关基设施 是否CII critical_infrastructure"},
		"data": {"", "数据标识 data_mark data_marks"},
		"tags": {"", "资产标签 标记 tag label labels"},
	},
}

// ambiguousAliases are aliases that also occur as cell values. If the table reader knew them all, it would mistake a
// data row like "10.0.0.1, 机房, 管理员" for the headings of a second table. An import therefore reads the table without
// them first, and reads it again with those that turn out to be real headings.
var ambiguousAliases = strings.Fields("机房 管理员 业务 设备 资产 联络员 联络人 联系人 负责人 app application device administrator contact")

// fields lists the columns that an import recognizes.
func (l *entryList) fields() (fields []table.Field) {
	for _, c := range tableColumns(l.newEntry()) {
		h := headings[l.kind][c.name]
		f := table.Field{
			Name:     c.name,
			ZH:       c.zh,
			Required: c.required,
			Example:  h.example,
			Aliases:  strings.Fields(h.aliases),
		}
		fields = append(fields, f)
	}
	return fields
}

func (l *entryList) template(zh bool) [][]string {
	return table.Template(slices.DeleteFunc(l.fields(), func(f table.Field) bool { return f.Name == "id" }), zh)
}
