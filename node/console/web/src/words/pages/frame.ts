import type { Words } from '..'

// Texts of the page frame: the access denied and not found pages, the navigation rail and the command palette.
export default {
  frame: {
    access_denied: ['无权访问此页面', 'You do not have access to this page'],
    roles_required: [
      '需要以下角色之一：{roles}。当前账号的角色：{own}。如需开通，请联系系统管理员。',
      'One of these roles is required: {roles}. Your roles: {own}. Contact your system administrator for access.',
    ],
    not_found: ['页面不存在', 'Page not found'],
    not_found_help: [
      '地址 {path} 没有对应的页面，请检查链接是否完整。',
      'There is no page at {path}. Check that the link is complete.',
    ],
    home: ['返回首页', 'Go to home page'],
    open_case: ['打开此编号', 'Open this case'],
    sections: ['{entry}的栏目', 'Sections of {entry}'],
    read_manual: ['查看手册', 'Read the manual'],
    more: ['更多', 'More'],
    less: ['收起', 'Less'],
  },
} satisfies Words
