/** Lets the readers of `dump`, `wchc` and `wchp` tell an incomplete list from an empty one. */

export const PATHS_HIDDEN =
  'Paths that an ACL protects are left out, unless zabra.publicZnodeNames is true';
