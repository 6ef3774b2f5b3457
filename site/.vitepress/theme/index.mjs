/** The default theme of VitePress, with the web console's colors and a picture of it. */

import DefaultTheme from 'vitepress/theme';
import { h } from 'vue';
import picture from '../../../docs/images/console-ensemble.png';
import './style.css';

const heroImage = () => h('img', { class: 'console', src: picture, alt: 'The web console' });

export default {
  extends: DefaultTheme,
  Layout: () => h(DefaultTheme.Layout, null, { 'home-hero-image': heroImage }),
};
