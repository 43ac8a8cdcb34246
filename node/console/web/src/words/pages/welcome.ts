import type { Words } from '..'

// Texts of the Welcome page, where a user sets a password and two-factor authentication at first login.
export default {
  // Some keys are built in code: the heading from the number of steps left, and each step's title from its name.
  welcome: {
    left0: ['账号已就绪', 'Your account is ready'],
    left1: ['还需一步', 'One step left'],
    left2: ['还需两步', 'Two steps left'],
    account: ['账号：', 'Account: '],
    password: ['设置口令', 'Set a password'],
    password_rule: [
      '至少 {length} 位，大写、小写、数字、符号里占 {classes} 种；不要有用户名和常见词',
      'At least {length} characters, with {classes} of: uppercase, lowercase, digits, symbols. Avoid your username and common words',
    ],
    old: ['当前口令', 'Current password'],
    fresh: ['新口令', 'New password'],
    again: ['确认口令', 'Confirm password'],
    mismatch: ['两次输入不一致', 'Passwords do not match'],
    set: ['已设置，每 {days} 天更换', 'Set; expires every {days} days'],
    save: ['设置口令', 'Set password'],
    weak: {
      short: ['只有 {0} 位，至少要 {1} 位', 'Must be at least {1} characters (currently {0})'],
      classes: ['只有 {0} 类字符，要 {1} 类', 'Must use {1} character types (currently {0})'],
      name: ['口令里不能有用户名', 'Must not contain your username'],
      common: ['其中的 {0} 过于常见，易被猜解', '{0} is too common and easy to guess'],
      run: ['不能有五个相同或连续的字符', 'Must not contain five repeated or sequential characters'],
      past: ['不能和最近 {0} 个口令一样', 'Must differ from your last {0} passwords'],
    },
    factor: ['绑定双因素认证', 'Set up two-factor authentication'],
    qr_code: ['给验证器扫的二维码', 'QR code for your authenticator app'],
    help: {
      code: [
        '用手机上的验证器扫码，再填它显示的 6 位数字。',
        'Scan this with the authenticator app on your phone, then enter the 6-digit code.',
      ],
      certificate: [
        '插上 UKey，用国密浏览器打开本页，绑定这次连接出示的证书。',
        'Insert your USB key and open this page in a browser that supports TLCP. The certificate it presents will be registered.',
      ],
      passkey: [
        '用安全密钥、指纹或人脸。它只认这个地址，仿冒的登录页骗不走。',
        'Use a security key, fingerprint or face recognition. A passkey works only at this address, so it cannot be phished.',
      ],
    },
    register: {
      certificate: ['绑定证书', 'Register certificate'],
      passkey: ['绑定通行密钥', 'Register passkey'],
    },
    cannot_scan: ['不能扫码，显示密钥', 'Can’t scan? Show the key'],
    sm3: ['验证器用国密 SM3', 'My authenticator uses SM3'],
    recovery_help: [
      '抄下恢复码：每个能代替一次双因素认证，只显示这一次。',
      'Save these recovery codes. Each can be used once in place of your second factor. They will not be shown again.',
    ],
    copy: ['复制', 'Copy'],
    go: ['进入查看', 'Get started'],
    start_setup: ['开始初始设置', 'Start setup'],
    open_console: ['进入控制台', 'Open console'],
    view_sensors: ['查看探针', 'View sensors'],
    step_locked: ['绑定后可用', 'available after two-factor setup'],
    storage_note: [
      '口令只存摘要，密钥加密后只留在本站',
      'Passwords are stored as hashes; secrets are encrypted and stay at this site',
    ],
    link_expired: ['该链接已使用或已过期', 'This link has expired or has already been used'],
    link_help: [
      '用口令登录；没有口令，就在节点上执行 fengsui user reset 名字。',
      'Log in with your password. If you do not have one, run fengsui user reset NAME on the node.',
    ],
    sites_running: ['各级站点已运行', 'Your sites are running'],
    sites: ['{site}和 {n} 个下级站点，此刻的样子', 'Live view of {site} and its child sites ({n})'],
    detected_at: ['{at} 发现', 'detected {at}'],
    cut: ['失联', 'offline'],
    alerts_received: ['条告警已到本级', 'alerts received'],
    median_latency: ['从发现到本级，中位', 'median latency'],
    ms: ['{n} 毫秒', '{n} ms'],
    dropped: ['条丢弃', 'dropped'],
    applied: ['个节点用上了 {at} 的策略', 'nodes applied the {at} policy'],
  },
} satisfies Words
