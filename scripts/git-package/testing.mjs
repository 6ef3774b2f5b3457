/**
 * `@zabra/client/testing` in an installation from git. There `zabra` is a bundled dependency, which
 * a program cannot import, and the `exports` of a package cannot point into its `node_modules`.
 */

export * from 'zabra/testing';
