/** The variables of an awk program, which count as memory of its command. */
import { lineBytesMax } from '../../limits.ts';
import type { CommandMemory } from '../../memory.ts';
import { asText, Numeral, type Value } from './values.ts';

/** A value or an array. The first use decides which it is. */
export class Cell {
  value: Value;
  array: Map<string, Value> | null = null;
  /**
   * The variable of the caller, if the parameter has no value yet. If the parameter becomes an array, the caller's
   * variable becomes the same array.
   */
  readonly origin: Cell | null;

  constructor(value: Value, origin: Cell | null = null) {
    this.value = value;
    this.origin = origin;
  }
}

/** The cost of a value in addition to its characters. */
const valueCost = 32;

function sizeOf(value: Value): number {
  return valueCost + 2 * (typeof value === 'string' ? value.length : value instanceof Numeral ? value.text.length : 0);
}

export class Variables {
  readonly #memory: CommandMemory;
  readonly #globals = new Map<string, Cell>();
  /** The local variables of the running function. */
  locals: ReadonlyMap<string, Cell> = new Map();

  constructor(memory: CommandMemory) {
    this.#memory = memory;
  }

  cell(name: string): Cell {
    const known = this.locals.get(name) ?? this.#globals.get(name);
    if (known !== undefined) return known;
    const cell = new Cell(undefined);
    this.#globals.set(name, cell);
    return cell;
  }

  array(name: string): Map<string, Value> {
    return arrayOf(this.cell(name));
  }

  get(name: string): Value {
    const { value, array } = this.cell(name);
    if (array !== null) throw new Error(`${name} is an array`);
    return value;
  }

  text(name: string): string {
    return asText(this.get(name));
  }

  /** Throws if the memory limit is exceeded. */
  set(name: string, value: Value): void {
    const cell = this.cell(name);
    if (cell.array !== null) throw new Error(`${name} is an array`);
    this.#replace(cell.value, value);
    cell.value = value;
  }

  put(array: Map<string, Value>, key: string, value: Value): void {
    if (!array.has(key)) this.#memory.take(valueCost + 2 * key.length);
    this.#replace(array.get(key), value);
    array.set(key, value);
  }

  delete(array: Map<string, Value>, key: string): void {
    const value = array.get(key);
    if (!array.delete(key)) return;
    this.#memory.give(valueCost + 2 * key.length + (value === undefined ? 0 : sizeOf(value)));
  }

  /** Releases the memory of a function's local variables after its end. Arrays of the caller remain. */
  drop(locals: ReadonlyMap<string, Cell>): void {
    for (const { value, array, origin } of locals.values()) {
      if (value !== undefined && array === null) this.#memory.give(sizeOf(value));
      if (array !== null && origin === null) for (const key of array.keys()) this.delete(array, key);
    }
  }

  /** Creates a local variable of a function. */
  local(value: Value, origin: Cell | null): Cell {
    if (value !== undefined) this.#memory.take(sizeOf(value));
    return new Cell(value, origin);
  }

  #replace(former: Value, value: Value): void {
    if (typeof value === 'string' && value.length > lineBytesMax) throw new Error('out of memory');
    if (value !== undefined) this.#memory.take(sizeOf(value));
    if (former !== undefined) this.#memory.give(sizeOf(former));
  }
}

export function arrayOf(cell: Cell): Map<string, Value> {
  if (cell.array === null && cell.value !== undefined) throw new Error('a value is used as an array');
  cell.array ??= cell.origin === null ? new Map() : arrayOf(cell.origin);
  return cell.array;
}
