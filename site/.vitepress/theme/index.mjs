/** The default theme of VitePress, in the colors of the web console. */

import DefaultTheme from 'vitepress/theme';
import './style.css';

export default DefaultTheme;
