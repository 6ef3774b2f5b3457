/**
 * Validates SBOMs against the CycloneDX 1.5 schema from the official library, and checks that every
 * reference resolves to a component. Prints one line per file, and fails if any is invalid.
 *
 *   check-sbom.mjs FILE...
 */

import { readFileSync } from 'node:fs';
import process from 'node:process';
import { Spec, Validation } from '@cyclonedx/cyclonedx-library';

const files = process.argv.slice(2);
if (files.length === 0) {
  console.error('Cannot check SBOMs: expected at least one file');
  process.exit(2);
}
const validator = new Validation.JsonStrictValidator(Spec.Version.v1dot5);
for (const file of files) {
  const text = readFileSync(file, 'utf8');
  const errors = (await validator.validate(text)) ?? looseEnds(JSON.parse(text));
  if (errors.length === 0) {
    console.log(`${file}: valid, ${JSON.parse(text).components.length} components`);
    continue;
  }
  console.log(`${file}: not valid: ${JSON.stringify(errors)}`);
  process.exitCode = 1;
}

/** Finds dangling references and duplicate components. */
function looseEnds({ metadata, components, dependencies }) {
  const refs = [metadata.component, ...components].map((component) => component['bom-ref']);
  const known = new Set(refs);
  const used = dependencies.flatMap(({ ref, dependsOn }) => [ref, ...dependsOn]);
  return [
    ...refs.filter((ref, index) => refs.indexOf(ref) !== index),
    ...used.filter((ref) => !known.has(ref)),
  ];
}
