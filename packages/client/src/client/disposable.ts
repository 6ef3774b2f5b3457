/**
 * Declares the types that `await using` needs, for compilers and libraries that do not declare them
 * yet.
 */

declare global {
  interface SymbolConstructor {
    readonly asyncDispose: unique symbol;
  }
  interface AsyncDisposable {
    [Symbol.asyncDispose](): PromiseLike<void>;
  }
}

/** An object that `await using` disposes of at the end of its block. */
export type Returnable = AsyncDisposable;
