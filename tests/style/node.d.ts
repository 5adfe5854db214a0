// SPDX-License-Identifier: Apache-2.0
// The names of Node.js that tests use. Not every Node.js comes with its types.
declare const process: {argv: string[], env: Record<string, string>, exitCode: number,
                        hrtime: {bigint(): bigint}};
declare const __filename: string;
declare module "*";
