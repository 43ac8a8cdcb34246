import type { Words } from '..'

export default {
  frame: {
    denied: ['无权访问此页面', 'You may not open this page'],
    needs: [
      '需要以下角色之一：{roles}。当前账号的角色：{own}。如需开通，请联系系统管理员。',
      'It needs one of these roles: {roles}. Your account has: {own}. The system administrator assigns roles.',
    ],
    unknown: ['页面不存在', 'There is no such page'],
    no_page: [
      '地址 {path} 没有对应的页面，请检查链接是否完整。',
      'No page has the address {path}. Check that the link is complete.',
    ],
    home: ['返回首页', 'Go to the home page'],
    case: ['打开此编号', 'Open this case'],
    more: ['更多', 'More'],
    less: ['收起', 'Less'],
  },
} satisfies Words
