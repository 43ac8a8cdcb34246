# What harmless pages have. All in lower case.

# A page that stands in for a website says one of these …
closed: [维护, 升级, 暂停, 停机, 停止服务, 停止运行, 停止访问, 停止更新, 关闭, 关停, 下线, 改版, 迁移, 建设中, 正在建设, 检修, 割接, 无法访问, 不可用, 系统繁忙, 服务器繁忙, 没有找到站点, 未备案, 已到期, 已过期,
  maintenance, unavailable, under construction, back soon, be back, coming soon, suspended, bad gateway, gateway timeout, server error, not found, welcome to nginx,
  it works, database connection, 数据库连接]

# … and is otherwise made of these.
notice: [网站, 站点, 本站, 我站, 本网, 门户, 官网, 官方, 系统, 平台, 服务, 服务器, 网络, 机房, 设备, 线路, 电力, 供电, 停电, 数据, 数据库, 页面, 网页, 域名, 网址, 地址, 政务, 云, 集约化, 主机, 空间, 硬件, 软件, 版本, 栏目, 内容, 信息, 公开,
  公告, 通知, 通告, 提示, 温馨, 说明, 关于, 特此, 尊敬, 亲爱, 各位, 广大, 用户, 网民, 网友, 市民, 群众, 公众, 访客, 朋友, 单位, 企业, 您好, 您, 我们, 大家, 人民,
  因, 由于, 为, 为了, 根据, 按照, 接, 上级, 有关, 相关, 部门, 统一, 部署, 安排, 要求, 计划, 工作, 需要, 配合, 决定, 定于, 研究, 原因, 进一步, 更好, 更加, 提升, 提高, 提供, 保障, 确保, 加强, 优化, 改善, 完善, 做好, 落实,
  安全, 防护, 加固, 整改, 检查, 测评, 能力, 水平, 质量, 性能, 体验, 稳定, 优质, 便捷, 高效, 运行, 技术, 功能, 例行, 临时, 紧急, 定期, 全面, 调整, 更新, 改造, 扩容, 搬迁, 切换, 整合, 并入, 建设, 故障, 抢修, 修复, 处理, 异常, 错误, 失败,
  大楼, 办公, 所在, 消防, 设施, 施工, 电源, 切断, 断电, 断网, 光缆, 运营商, 存储, 备份, 证书, 更换, 补丁, 演练, 测试, 验收, 机构改革, 合并, 撤销, 永久, 不再, 转至, 移至, 需, 须, 今天, 明天, 当天, 傍晚, 中午, 早上, 周末, 工作日, 尽量, 缩短, 合理,
  正在, 进行, 开展, 实施, 目前, 当前, 现, 将, 于, 在, 对, 至, 到, 起, 自, 从, 已, 中, 内, 后, 前, 新, 新版, 旧版, 原, 的, 和, 与, 及, 或, 等, 并, 给, 向, 请, 如, 如有, 若, 有, 可, 可能, 会, 不, 未, 无法, 不能, 此, 该, 本, 本次, 其他, 部分, 所有,
  年, 月, 日, 时, 点, 分, 小时, 分钟, 天, 周, 星期, 今日, 今晚, 即日, 次日, 明日, 凌晨, 上午, 下午, 晚, 夜间, 每日, 节日, 假期, 春节, 国庆, 期间, 时间, 时段, 届时, 暂时, 预计, 左右, 持续, 开始, 结束, 完成, 完毕, 提前, 延长, 另行, 具体, 尽快, 马上, 很快, 即将,
  访问, 浏览, 使用, 登录, 查询, 办理, 业务, 事项, 办事, 网上, 在线, 线下, 窗口, 大厅, 前往, 对外, 外网, 互联网, 开放, 开通, 上线, 启用, 恢复, 正常, 中断, 停止, 影响, 范围, 受, 回来, 稍后, 稍候, 再试, 重试, 再来, 刷新, 返回, 首页, 点击, 进入, 跳转, 等待, 耐心,
  带来, 造成, 由此, 不便, 之处, 敬请, 谅解, 理解, 见谅, 支持, 关注, 关心, 期待, 留意, 知悉, 周知, 抱歉, 歉意, 深表, 非常, 十分, 感谢, 谢谢, 一直, 以来, 长期, 对不起,
  联系, 电话, 方式, 热线, 咨询, 拨打, 致电, 值班, 邮箱, 疑问, 问题, 急事, 情况, 帮助, 微信, 公众号, 通过, 获取, 了解, 管理员, 管理, 运维, 主办, 承办, 版权, 备案, 备, 号, 标识码, 公网安备, 绑定, 配置, 请求, 找到, 没有, 续费,
  a, about, administrator, again, all, an, and, any, apologise, apologize, are, at, available, back, be, being, briefly, by, capacity, check, commercial, configuration, contact, copyright,
  currently, documentation, down, downtime, due, error, establishing, few, for, from, further, gateway, hours, http, icp, if, iis, in, inconvenience, installed, internal, is, later, minute,
  minutes, mode, moment, nginx, 'on', online, openresty, org, com, our, page, patience, performing, please, problems, refer, request, required, reserved, rights, scheduled, see, server, service,
  shortly, site, some, soon, sorry, successfully, support, system, temporarily, thank, thanks, the, this, to, try, unable, under, undergoing, upgrade, upgrading, using, we, web, website,
  will, working, you, your, apache, tengine, ll, re]

# No owner writes these.
taunts: [黑客, 入侵, 攻陷, 攻破, 拿下, 接管, 控制, 来过, 路过, 留名, 漏洞太, 太差, 垃圾, 哈哈, 呵呵, 嘿嘿, 打倒, 不作为, 腐败, 无能, 活该, 抗议, 还我, 欠薪, 你们, 赎金, 比特币, 付款, 转账, 加群, 加微信, 扫码, 帮你, 替你, qq, telegram, t.me, btc, usdt, hack, h4ck, lol]

# Domains of share buttons, browsers, platforms and makers of servers.
familiar: [edu.cn, ac.cn, mil.cn, weibo.com, weibo.cn, sina.com.cn, qq.com, douban.com, douyin.com, toutiao.com, kuaishou.com, bilibili.com, zhihu.com, baidu.com, renren.com,
  kaixin001.com, jiathis.com, bshare.cn, addthis.com, cnzz.com, umeng.com, 51.la, facebook.com, twitter.com, x.com, linkedin.com, youtube.com, instagram.com, pinterest.com,
  reddit.com, whatsapp.com, google.com, google.cn, microsoft.com, mozilla.org, firefox.com.cn, apple.com, 360.cn, browsehappy.com, enable-javascript.com, adobe.com, wps.cn,
  alipay.com, dingtalk.com, cctv.com, cnr.cn, china.com.cn, chinanews.com.cn, chinadaily.com.cn, gmw.cn, qstheory.cn, xuexi.cn, 12371.cn, 12306.cn, piyao.org.cn,
  nginx.org, nginx.com, apache.org, openresty.org, bt.cn, aliyun.com, wordpress.org, mediawiki.org, dokuwiki.org]

# In the class, id or role of what is shown on demand.
widgets: [share, modal, dialog, popup, popover, pop-, pop_, tooltip, layer, accordion, panel, fold, toggle, hover, qrcode, ewm, browser, mobile, toolbar, wza, sr-only]

# What links advertise. No menu folds these away.
adverts: [厂家, 价格, 批发, 报价, 多少钱, 哪家好, 加盟, 代理, 代办, 回收, 出售, 租赁, 定制, 直销, 排名, 推广, seo, 贷款, 下载站, 小说, 影院]

# How the names of public bodies and their media end.
bodies: [政府, 政府网, 办公室, 办公厅, 委员会, 局, 厅, 部, 委, 人大, 政协, 法院, 检察院, 大学, 学院, 研究院, 图书馆, 博物馆, 协会, 学会, 联合会, 工会, 妇联, 残联, 日报, 晚报, 新闻网, 电视台,
  融媒体中心, 服务中心, 信息中心, 数据中心, 交易中心, 政务服务网]
