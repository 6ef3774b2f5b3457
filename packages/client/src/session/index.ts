/**
 * This is the entry point of the session state machine, which performs no I/O. It is for programs
 * that do their own I/O, such as a simulator, a load generator or a client on another transport.
 */

export * from './chroot.ts';
export * from './connect-string.ts';
export * from './keeper-requests.ts';
export * from './multi-request.ts';
export * from './request.ts';
export * from './requests.ts';
export * from './sasl-login.ts';
export * from './session-grant.ts';
export * from './session-machine.ts';
export * from './session-options.ts';
export * from './session-ready.ts';
export * from './set-watches-request.ts';
export * from './watch-registry.ts';
export * from './watch-requests.ts';
export * from './watcher.ts';
