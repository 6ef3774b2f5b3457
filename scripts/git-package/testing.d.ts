/** The types of `@zabra/client/testing` in an installation from git. */

export * from 'zabra/testing';
