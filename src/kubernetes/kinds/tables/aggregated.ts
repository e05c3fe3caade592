/**
 * The resources and printer columns of aggregated APIs, which in Kubernetes come from extension API servers such as
 * metrics-server. Their objects are computed on request and never stored.
 */

/**
 * A line is `group|version|resource|kind|scope|singular|short names|categories|verbs|subresources`. The scope is `C`
 * for the cluster or `N` for a namespace, and each verb is a letter, such as `g` for get and `l` for list.
 */
export const aggregatedResourceTable = `metrics.k8s.io|v1beta1|nodes|NodeMetrics|C||||gl|
metrics.k8s.io|v1beta1|pods|PodMetrics|N||||gl|`;

/** A line is `group|version|resource`, then `name:type:format` for each column. The `scale` subresource is here too. */
export const aggregatedColumnTable = `metrics.k8s.io|v1beta1|nodes|Name:string:name|cpu:string|memory:string|Window:string
metrics.k8s.io|v1beta1|pods|Name:string:name|cpu:string|memory:string|Window:string
autoscaling|v1|scales|Name:string|Desired:integer|Available:integer|Age:string`;
