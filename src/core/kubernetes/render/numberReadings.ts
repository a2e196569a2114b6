import { hexFromBytes } from '../../base/bytes';
import { presentItems } from '../../base/collections';

/** A number is shown as a time only between these, in milliseconds since 1970. */
const earliest = Date.UTC(2010, 0);
const latest = Date.UTC(2050, 0);
const unitsPerSecond = { seconds: 1, milliseconds: 1e3, microseconds: 1e6, nanoseconds: 1e9 };

/**
 * Returns a line for each number or time that a value of 1, 2, 4 or 8 bytes can be. Only its program knows which one it
 * is.
 */
export function numberReadings(bytes: Uint8Array): readonly string[] {
  if (![1, 2, 4, 8].includes(bytes.length)) {
    return [];
  }
  const orders = bytes.length === 1 ? { '': bytes } : { 'big-endian ': bytes, 'little-endian ': bytes.toReversed() };
  return Object.entries(orders).map(([order, ordered]) => {
    const whole = BigInt(`0x${hexFromBytes(ordered)}`);
    const signed = BigInt.asIntN(8 * bytes.length, whole);
    const double = bytes.length === 8 ? Buffer.from(ordered).readDoubleBE() : 0;
    const readings = presentItems([
      String(whole),
      signed < 0n && `${signed} with a sign`,
      Math.abs(double) > 1e-6 && Math.abs(double) < 1e15 && `${double} as a double`,
      ...Object.entries(unitsPerSecond).flatMap(([unit, perSecond]) => {
        const time = Math.round((Number(whole) / perSecond) * 1000);
        return time >= earliest && time < latest ? [`${new Date(time).toISOString()} as ${unit} since 1970`] : [];
      }),
    ]);
    return `If it is a ${order}number: ${readings.join(', or ')}`;
  });
}
