/** Finding: a violation that the fuzzer observed in a server. The message describes it. */

export class Finding extends Error {}

export function expectThat(isSo: boolean, message: () => string): asserts isSo {
  if (!isSo) throw new Finding(message());
}
