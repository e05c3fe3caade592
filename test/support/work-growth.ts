/** Shows how work grows with its input by counting it, which gives the same result on any machine. */
import { vi } from 'vitest';

/** Returns a view of an object that counts each read of its members as work. */
export type Counted = <Value extends object>(value: Value) => Value;

/** The most that linear work can grow for ten times the input. */
export const linear = 11;

/** Returns by which factor the reads of counted objects grow if the size is ten times as large. */
export function growthOfReads(size: number, work: (size: number, counted: Counted) => void): number {
  return growthOf(size, (each) => {
    let reads = 0;
    const get = (target: object, key: PropertyKey): unknown => {
      reads += 1;
      return Reflect.get(target, key);
    };
    work(each, (value) => new Proxy<typeof value>(value, { get }));
    return reads;
  });
}

/** Does the same for the calls of a method. */
export function growthOfCalls(size: number, holder: object, method: string, work: (size: number) => void): number {
  return growthOf(size, (each) => {
    const spy = vi.spyOn(holder as Record<string, () => unknown>, method);
    try {
      work(each);
      return spy.mock.calls.length;
    } finally {
      spy.mockRestore();
    }
  });
}

/** It is NaN if nothing was counted, which fails each comparison. */
function growthOf(size: number, count: (size: number) => number): number {
  return count(10 * size) / count(size);
}

export function numbersBelow(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index);
}
