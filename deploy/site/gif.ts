import gifenc from 'gifenc';
import { PNG } from 'pngjs';

/** A screenshot as a PNG, and for how many milliseconds to show it. */
export interface Shot { png: Buffer; delay: number }

const colors = 127;
const keepPreviousFrame = 1;

/** Pixels that are the same as in the previous frame become transparent, which keeps the file small. */
export function encodeGif(shots: Shot[]): Uint8Array {
  const frames = shots.map(({ png, delay }) => ({ image: PNG.sync.read(png), delay }));
  const palette = gifenc.quantize(new Uint8Array(Buffer.concat(frames.map(({ image }) => image.data))), colors);
  const transparentIndex = palette.push([0, 0, 0]) - 1;
  const gif = gifenc.GIFEncoder();
  let previous: Uint8Array | undefined;
  for (const { image, delay } of frames) {
    const pixels = gifenc.applyPalette(new Uint8Array(image.data), palette.slice(0, transparentIndex));
    const changes = pixels.map((color, at) => (color === previous?.[at] ? transparentIndex : color));
    const frame = { delay, transparent: true, transparentIndex, dispose: keepPreviousFrame };
    gif.writeFrame(changes, image.width, image.height, previous ? frame : { ...frame, palette });
    previous = pixels;
  }
  gif.finish();
  return gif.bytes();
}
