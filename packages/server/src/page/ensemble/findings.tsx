/** Shows each finding with its evidence and the next step. */

import type { Finding } from '../../console/api/shapes.ts';
import { Notice } from '../parts/states.tsx';
import { memberLink } from './member-parts.tsx';

const TITLES: Readonly<Record<Finding['cause'], string>> = {
  'flooding-client': 'Flooding client',
  'starved-process': 'Starved process',
  'saturated-thread': 'Saturated thread',
  'slow-disk': 'Slow disk',
  'lagging-member': 'Lagging member',
  'slow-link': 'Slow or lossy link',
  'low-memory': 'Memory is running out',
  'low-disk': 'Disk space is running out',
};

export function Findings({ findings }: { findings: readonly Finding[] }) {
  if (findings.length === 0) return null;
  return (
    <section class="stack findings" aria-label="Findings">
      {findings.map(({ cause, member, isFault, evidence, nextStep }) => (
        <Notice key={`${cause} ${member}`} tone={isFault ? 'bad' : 'warn'}>
          <a href={memberLink(member)}>{TITLES[cause]}</a>
          <p>{evidence}.</p>
          <p>
            <b>Next step:</b> {nextStep}.
          </p>
        </Notice>
      ))}
    </section>
  );
}
