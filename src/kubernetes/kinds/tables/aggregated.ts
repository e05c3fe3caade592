/**
 * The resources and printer columns of aggregated APIs, which in Kubernetes come from extension API servers such as
 * metrics-server, in the syntax of resources.ts and columns.ts. Their objects are computed on request and never stored.
 * The columns of the `scale` subresource are here too.
 */
export const aggregatedResourceTable = `metrics.k8s.io|v1beta1|nodes|NodeMetrics|C||||gl|
metrics.k8s.io|v1beta1|pods|PodMetrics|N||||gl|`;

export const aggregatedColumnTable = `metrics.k8s.io|v1beta1|nodes|Name:string:name|cpu:string|memory:string|Window:string
metrics.k8s.io|v1beta1|pods|Name:string:name|cpu:string|memory:string|Window:string
autoscaling|v1|scales|Name:string|Desired:integer|Available:integer|Age:string`;
