/** Reads the tables of a small invented release, which has one kind of its own and one of the core group. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Row } from '../../../scripts/kubernetes/rows.ts';
import { readRelease } from '../../../scripts/kubernetes/source/release.ts';
import type { Tables } from '../../../scripts/kubernetes/tables.ts';

const boatTypes = `package v1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	paint "k8s.io/api/colour/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Rope is a colour.
// +k8s:enum
type Rope string

const (
	HempRope Rope = "hemp"
)

type Sails []Sail

// +k8s:deepcopy-gen=true
type Boat struct {
	metav1.TypeMeta \`json:",inline"\`
	// +optional
	metav1.ObjectMeta \`json:"metadata,omitempty" protobuf:"bytes,1,opt,name=metadata"\`
	hidden int

	// The masts from bow to stern.
	// +required
	// +listType=map
	// +listMapKey=name
	// +listMapKey=side
	// +k8s:alpha(since: "1.99")=+k8s:maxItems=3 # as many as fit
	// +k8s:optional
	Masts []Mast \`json:"masts" protobuf:"bytes,4,rep,name=masts" patchStrategy:"merge" patchMergeKey:"name"\` // tall
	Coats map[string][]paint.Coat \`json:"coats"\`
	Length *resource.Quantity \`json:"length"\`
	// +default=ref(HempRope)
	Rope *Rope \`json:"rope,omitempty" protobuf:"bytes,5,opt,name=rope"\`
}

type Anchor struct{}
`;

const printers = `package internalversion

func AddHandlers(h printers.PrintHandler) {
	boatColumns := []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: "a {name}"},
	}
	boatColumns = append(boatColumns, []metav1.TableColumnDefinition{
		{Name: "Masts", Type: "integer", Priority: 1, Description: "how many"},
	}...)
	_ = h.TableHandler(boatColumns, printOneBoat)
}

func printOneBoat(obj *harbour.Boat, options printers.GenerateOptions) ([]metav1.TableRow, error) {
}
`;

const validation = `package validation

// A comment with func in it.
var maxMasts = 3

func ValidateBoat(boat *harbour.Boat) field.ErrorList {
	return nil // none
}
`;

const aggregated = {
  items: [
    {
      metadata: { name: 'harbour.example' },
      versions: [
        {
          version: 'v1',
          resources: [
            {
              resource: 'boats',
              responseKind: { group: '', kind: 'Boat', version: '' },
              scope: 'Cluster',
              singularResource: 'boat',
              shortNames: ['bo'],
              verbs: ['get', 'list'],
              subresources: [
                { subresource: 'scale', responseKind: { group: 'autoscaling', kind: 'Scale' }, verbs: ['get'] },
              ],
            },
          ],
        },
      ],
    },
  ],
};

const core = {
  groupVersion: 'v1',
  resources: [
    { name: 'buoys', singularName: 'buoy', namespaced: true, kind: 'Buoy', verbs: ['list'], categories: ['all'] },
    { name: 'buoys/status', singularName: '', namespaced: true, kind: 'Buoy', verbs: ['get', 'update'] },
  ],
};

const gates = `
- name: NightSailing
  versionedSpecs:
  - { default: false, lockToDefault: false, preRelease: Alpha, version: "1.97" }
  - { default: true, lockToDefault: true, preRelease: GA, version: "1.98" }
`;

const staging = 'staging/src/k8s.io';
const files: Readonly<Record<string, string>> = {
  'api/discovery/aggregated_v2.json': JSON.stringify(aggregated),
  'api/discovery/api__v1.json': JSON.stringify(core),
  'pkg/api/boat/util.go': 'package boat\n\nfunc dropDisabledMasts() {}\n',
  'pkg/apis/harbour/validation/validation.go': validation,
  'pkg/apis/harbour/validation/validation_test.go': 'package validation\n\nfunc TestBoat() {}\n',
  'pkg/printers/internalversion/printers.go': printers,
  'pkg/registry/core/buoy/storage.go': 'var x = rest.NewDefaultTableConvertor(api.Resource("buoys"))\n',
  [`${staging}/api/harbour/v1/types.go`]: boatTypes,
  [`${staging}/api/harbour/v1/generated.pb.go`]: 'package v1\n\ntype Generated struct {\n\tA int `json:"a"`\n}\n',
  [`${staging}/component-base/version/base.go`]: '\tDefaultKubeBinaryVersion = "1.99"\n',
  [`${staging}/kube-aggregator/pkg/registry/apiservice/etcd/etcd.go`]: '',
  'test/compatibility_lifecycle/reference/versioned_feature_list.yaml': gates,
};
const emptyFolders = [
  'apimachinery/pkg/apis/meta/v1/validation',
  'apimachinery/pkg/api/validation',
  'apimachinery/pkg/util/validation',
  'apiextensions-apiserver/pkg/apis/apiextensions/v1',
  'kube-aggregator/pkg/apis/apiregistration/v1',
  'metrics/pkg/apis/metrics/v1beta1',
];

const folder = mkdtempSync(join(tmpdir(), 'release-'));
let tables: Tables;

beforeAll(() => {
  for (const path of emptyFolders) mkdirSync(join(folder, staging, path), { recursive: true });
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  tables = readRelease(folder);
});

afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the cells that are not empty, without those of the given columns. */
function filled(row: Row | undefined, ...without: readonly string[]): Row {
  return Object.fromEntries(
    Object.entries(row ?? {}).filter(([column, cell]) => cell !== '' && !without.includes(column)),
  );
}

test('resources come from both discovery documents', () => {
  expect(tables.release).toBe('1.99');
  expect(tables.resources.map((row) => filled(row))).toEqual([
    {
      group: 'harbour.example',
      version: 'v1',
      resource: 'boats',
      kind: 'Boat',
      scope: 'Cluster',
      singular: 'boat',
      shortNames: 'bo',
      verbs: 'get,list',
      subresources: 'scale=autoscaling/Scale[get]',
    },
    {
      group: '(core)',
      version: 'v1',
      resource: 'buoys',
      kind: 'Buoy',
      scope: 'Namespaced',
      singular: 'buoy',
      categories: 'all',
      verbs: 'list',
      subresources: 'status=Buoy[get,update]',
    },
  ]);
});

test('fields have the facts of their tags and markers', () => {
  expect(tables.fields.map((row) => filled(row, 'package'))).toEqual([
    { struct: 'Boat', json: '(inline)', goType: 'meta.v1.TypeMeta' },
    { struct: 'Boat', json: 'metadata', goType: 'meta.v1.ObjectMeta', omitempty: '1', protoNumber: '1', optional: '1' },
    {
      struct: 'Boat',
      json: 'masts',
      goType: '[]Mast',
      protoNumber: '4',
      listType: 'map',
      listMapKeys: 'name,side',
      patchStrategy: 'merge',
      patchMergeKey: 'name',
      optional: '0',
    },
    { struct: 'Boat', json: 'coats', goType: 'map[string][]colour.v1.Coat' },
    { struct: 'Boat', json: 'length', goType: '*resource.Quantity', pointer: '1' },
    {
      struct: 'Boat',
      json: 'rope',
      goType: '*Rope',
      pointer: '1',
      omitempty: '1',
      protoNumber: '5',
      default: '"hemp"',
    },
    { struct: 'Anchor' },
    { struct: 'Sails', json: '(type)', goType: '[]Sail' },
  ]);
});

test('columns come from the printer of the kind, or are the usual ones', () => {
  expect(tables.columns.map(({ resource, columns }) => `${resource}: ${columns}`)).toEqual([
    'boats: Name:string:name | Masts:integer*1',
    'buoys: Name:string:name | Created At:date',
  ]);
});

test('feature gates have their last stage', () => {
  expect(tables.featureGates).toEqual([
    {
      name: 'NightSailing',
      stage: 'GA',
      default: 'on',
      locked: 'locked',
      since: '1.98',
      earlier: '-,Alpha off,GA on locked',
    },
  ]);
});

test('rules are functions, variables and markers, but not tests', () => {
  expect(tables.rules.map(({ place, name }) => `${place} ${name}`)).toEqual([
    'pkg/api/boat/util.go dropDisabledMasts',
    'pkg/apis/harbour/validation/validation.go maxMasts',
    'pkg/apis/harbour/validation/validation.go ValidateBoat',
    'api.harbour.v1 Rope',
    'api.harbour.v1 Boat.masts',
  ]);
  expect(tables.rules.at(-1)?.['rule']).toBe('maxItems=3');
});

test('a folder that is not a release is refused', () => {
  expect(() => readRelease(join(folder, 'pkg'))).toThrow(/is not a source tree of Kubernetes: no api\/discovery/);
});
