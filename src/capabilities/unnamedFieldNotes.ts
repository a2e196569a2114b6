/** Says which fields the objects of an answer lack, because a newer Kubernetes has written them. That is no gap. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { UnnamedField } from '#core/values/unnamedFields';
import { quoted } from '#report/keyInput';
import { nameText, numberText, shortened } from '#report/messageText';

/** The number of places that a sentence names, and that a stream reports one by one. */
const maxPlaces = 10;
/** The number of keys that are counted. */
const maxKeys = 10_000;

/** Collects the unnamed fields of the objects in one answer. */
export class UnnamedFieldNotes {
  /** By the kind, the path without its indexes, and the number. */
  private readonly places = new Map<string, string>();
  private readonly keys = new Set<string>();
  private hasOtherPlaces = false;
  private reportedPlaces = 0;

  /** @param key Empty if it is unknown. */
  add(key: Uint8Array, fields: readonly UnnamedField[]): void {
    if (fields.length > 0 && this.keys.size <= maxKeys) {
      this.keys.add(key.length > 0 ? quoted(key) : '');
    }
    for (const field of fields) {
      const id = `${field.kind} ${field.path.replaceAll(/\[\d+\]/g, '')} ${field.number}`;
      if (this.places.has(id)) {
        continue;
      }
      if (this.places.size < maxPlaces) {
        this.places.set(id, describePlace(field));
      } else {
        this.hasOtherPlaces = true;
      }
    }
  }

  /** Returns one sentence about the places that no earlier call has named; undefined if there are none. */
  takeSentence(): string | undefined {
    const places = [...this.places.values()].slice(this.reportedPlaces);
    this.reportedPlaces = this.places.size;
    if (places.length === 0) {
      return undefined;
    }
    return l10n.t(
      'Some fields of {objects} cannot be named, so they are not decoded: {places}. A newer Kubernetes has probably written them.',
      {
        objects: this.describeObjects(),
        places: presentItems([...places, this.hasOtherPlaces && l10n.t('and others')]).join(', '),
      },
    );
  }

  private describeObjects(): string {
    const [first] = this.keys;
    const { size } = this.keys;
    if (size === 1) {
      return first || l10n.t('the object');
    }
    return size > maxKeys
      ? l10n.t('more than {0} objects', numberText(maxKeys))
      : l10n.t('{0} objects', numberText(size));
  }
}

function describePlace({ kind, path, number }: UnnamedField): string {
  const words = { number: String(number), path: shortened(path), kind: nameText(kind) };
  return path === ''
    ? l10n.t('field {number} of the {kind}', words)
    : l10n.t('field {number} in {path} of the {kind}', words);
}
