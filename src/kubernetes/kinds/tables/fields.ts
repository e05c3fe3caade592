/** Generated from scripts/kubernetes/tables by `npm run docs`; do not edit. One struct a line, reachable from a served kind; read by decoding/schema.ts. */
export const fieldTable = `admission.v1.AdmissionRequest|uid s ?;kind @meta.v1.GroupVersionKind ?;resource @meta.v1.GroupVersionResource ?;subResource s o ?;requestKind @meta.v1.GroupVersionKind #13 p o ?;requestResource @meta.v1.GroupVersionResource p o ?;requestSubResource s o ?;name s #5 o ?;namespace s o ?;operation s ?;userInfo @authentication.v1.UserInfo ?;object j o ?;oldObject j o ?;dryRun b p o ?;options j o ?
admission.v1.AdmissionResponse|uid s ?;allowed b ?;status @meta.v1.Status p o ?;patch y o ?;patchType s p o ?;auditAnnotations {}s o ?;warnings []s o ? Latomic
admission.v1.AdmissionReview|kind s #- o ?;apiVersion s #- o ?;request @AdmissionRequest p o ?;response @AdmissionResponse p o ?
admissionregistration.v1.ApplyConfiguration|expression s o
admissionregistration.v1.AuditAnnotation|key s;valueExpression s
admissionregistration.v1.ExpressionWarning|fieldRef s #2;warning s
admissionregistration.v1.JSONPatch|expression s o
admissionregistration.v1.MatchCondition|name s;expression s
admissionregistration.v1.MatchResources|namespaceSelector @meta.v1.LabelSelector p o ?;objectSelector @meta.v1.LabelSelector p o ?;resourceRules []@NamedRuleWithOperations o ? Latomic;excludeResourceRules []@NamedRuleWithOperations o ? Latomic;matchPolicy s #7 p o ?
admissionregistration.v1.MutatingAdmissionPolicyBindingSpec|policyName s o;paramRef @ParamRef p o ?;matchResources @MatchResources p o ?
admissionregistration.v1.MutatingAdmissionPolicyBinding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @MutatingAdmissionPolicyBindingSpec o
admissionregistration.v1.MutatingAdmissionPolicySpec|paramKind @ParamKind p o ?;matchConstraints @MatchResources p o;variables []@Variable o ? Latomic;mutations []@Mutation o ? Latomic;failurePolicy s p o ?;matchConditions []@MatchCondition o ? Lmap Kname Smerge kname;reinvocationPolicy s o
admissionregistration.v1.MutatingAdmissionPolicy|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @MutatingAdmissionPolicySpec o
admissionregistration.v1.MutatingWebhookConfiguration|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;webhooks []@MutatingWebhook o ? Lmap Kname Smerge kname
admissionregistration.v1.MutatingWebhook|name s;clientConfig @WebhookClientConfig;rules []@RuleWithOperations o Latomic;failurePolicy s p o ?;matchPolicy s #9 p o ?;namespaceSelector @meta.v1.LabelSelector #5 p o ?;objectSelector @meta.v1.LabelSelector #11 p o ?;sideEffects s #6 p;timeoutSeconds i p o ?;admissionReviewVersions []s Latomic;reinvocationPolicy s #10 p o ?;matchConditions []@MatchCondition #12 o ? Lmap Kname Smerge kname
admissionregistration.v1.Mutation|patchType s #2;applyConfiguration @ApplyConfiguration p o;jsonPatch @JSONPatch p o
admissionregistration.v1.NamedRuleWithOperations|resourceNames []s o ? Latomic;operations []s #2/1 o Latomic;apiGroups []s #2/2/1 o Latomic;apiVersions []s o Latomic;resources []s o Latomic;scope s p o ?
admissionregistration.v1.ParamKind|apiVersion s o;kind s o
admissionregistration.v1.ParamRef|name s o;namespace s o ?;selector @meta.v1.LabelSelector p o ?;parameterNotFoundAction s p o
admissionregistration.v1.RuleWithOperations|operations []s o Latomic;apiGroups []s #2/1 o Latomic;apiVersions []s o Latomic;resources []s o Latomic;scope s p o ?
admissionregistration.v1.ServiceReference|namespace s;name s;path s p o ?;port i p o ?
admissionregistration.v1.TypeChecking|expressionWarnings []@ExpressionWarning o ? Latomic
admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec|policyName s o !;paramRef @ParamRef p o ?;matchResources @MatchResources p o ?;validationActions []s o ! Lset
admissionregistration.v1.ValidatingAdmissionPolicyBinding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ValidatingAdmissionPolicyBindingSpec o !
admissionregistration.v1.ValidatingAdmissionPolicySpec|paramKind @ParamKind p o ?;matchConstraints @MatchResources p o;validations []@Validation o ? Latomic;failurePolicy s p o ?;auditAnnotations []@AuditAnnotation o ? Latomic;matchConditions []@MatchCondition o ? Lmap Kname Smerge kname;variables []@Variable o ? Lmap Kname Smerge kname
admissionregistration.v1.ValidatingAdmissionPolicyStatus|observedGeneration l o ?;typeChecking @TypeChecking p o ?;conditions []@meta.v1.Condition o ? Lmap Ktype
admissionregistration.v1.ValidatingAdmissionPolicy|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ValidatingAdmissionPolicySpec o;status @ValidatingAdmissionPolicyStatus o ?
admissionregistration.v1.ValidatingWebhookConfiguration|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;webhooks []@ValidatingWebhook o ? Lmap Kname Smerge kname
admissionregistration.v1.ValidatingWebhook|name s;clientConfig @WebhookClientConfig;rules []@RuleWithOperations o Latomic;failurePolicy s p o ?;matchPolicy s #9 p o ?;namespaceSelector @meta.v1.LabelSelector #5 p o ?;objectSelector @meta.v1.LabelSelector #10 p o ?;sideEffects s #6 p;timeoutSeconds i p o ?;admissionReviewVersions []s Latomic;matchConditions []@MatchCondition #11 o ? Lmap Kname Smerge kname
admissionregistration.v1.Validation|expression s;message s o ?;reason s p o ?;messageExpression s o ?
admissionregistration.v1.Variable|name s;expression s
admissionregistration.v1.WebhookClientConfig|url s #3 p o ?;service @ServiceReference #1 p o ?;caBundle y o ?
admissionregistration.v1alpha1.ApplyConfiguration|expression s o
admissionregistration.v1alpha1.JSONPatch|expression s o
admissionregistration.v1alpha1.MatchResources|namespaceSelector @meta.v1.LabelSelector p o ?;objectSelector @meta.v1.LabelSelector p o ?;resourceRules []@NamedRuleWithOperations o ? Latomic;excludeResourceRules []@NamedRuleWithOperations o ? Latomic;matchPolicy s #7 p o ?
admissionregistration.v1alpha1.MutatingAdmissionPolicyBindingSpec|policyName s o;paramRef @ParamRef p o ?;matchResources @MatchResources p o ?
admissionregistration.v1alpha1.MutatingAdmissionPolicyBinding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @MutatingAdmissionPolicyBindingSpec o
admissionregistration.v1alpha1.MutatingAdmissionPolicySpec|paramKind @ParamKind p o ?;matchConstraints @MatchResources p o;variables []@Variable o ? Latomic;mutations []@Mutation o ? Latomic;failurePolicy s p o ?;matchConditions []@admissionregistration.v1.MatchCondition o ? Lmap Kname Smerge kname;reinvocationPolicy s o
admissionregistration.v1alpha1.MutatingAdmissionPolicy|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @MutatingAdmissionPolicySpec o
admissionregistration.v1alpha1.Mutation|patchType s #2;applyConfiguration @ApplyConfiguration p o;jsonPatch @JSONPatch p o
admissionregistration.v1alpha1.NamedRuleWithOperations|resourceNames []s o ? Latomic;operations []s #2/1 o Latomic;apiGroups []s #2/2/1 o Latomic;apiVersions []s o Latomic;resources []s o Latomic;scope s p o ?
admissionregistration.v1alpha1.ParamKind|apiVersion s o;kind s o
admissionregistration.v1alpha1.ParamRef|name s o ?;namespace s o ?;selector @meta.v1.LabelSelector p o ?;parameterNotFoundAction s p o ?
admissionregistration.v1alpha1.Variable|name s;expression s
admissionregistration.v1beta1.ApplyConfiguration|expression s o
admissionregistration.v1beta1.AuditAnnotation|key s;valueExpression s
admissionregistration.v1beta1.ExpressionWarning|fieldRef s #2;warning s
admissionregistration.v1beta1.JSONPatch|expression s o
admissionregistration.v1beta1.MatchCondition|name s;expression s
admissionregistration.v1beta1.MatchResources|namespaceSelector @meta.v1.LabelSelector p o ?;objectSelector @meta.v1.LabelSelector p o ?;resourceRules []@NamedRuleWithOperations o ? Latomic;excludeResourceRules []@NamedRuleWithOperations o ? Latomic;matchPolicy s #7 p o ?
admissionregistration.v1beta1.MutatingAdmissionPolicyBindingSpec|policyName s o;paramRef @ParamRef p o ?;matchResources @MatchResources p o ?
admissionregistration.v1beta1.MutatingAdmissionPolicyBinding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @MutatingAdmissionPolicyBindingSpec o
admissionregistration.v1beta1.MutatingAdmissionPolicySpec|paramKind @ParamKind p o ?;matchConstraints @MatchResources p o;variables []@Variable o ? Latomic;mutations []@Mutation o ? Latomic;failurePolicy s p o ?;matchConditions []@MatchCondition o ? Lmap Kname Smerge kname;reinvocationPolicy s o
admissionregistration.v1beta1.MutatingAdmissionPolicy|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @MutatingAdmissionPolicySpec o
admissionregistration.v1beta1.Mutation|patchType s #2;applyConfiguration @ApplyConfiguration p o;jsonPatch @JSONPatch p o
admissionregistration.v1beta1.NamedRuleWithOperations|resourceNames []s o ? Latomic;operations []s #2/1 o Latomic;apiGroups []s #2/2/1 o Latomic;apiVersions []s o Latomic;resources []s o Latomic;scope s p o ?
admissionregistration.v1beta1.ParamKind|apiVersion s o;kind s o
admissionregistration.v1beta1.ParamRef|name s o;namespace s o ?;selector @meta.v1.LabelSelector p o ?;parameterNotFoundAction s p o
admissionregistration.v1beta1.TypeChecking|expressionWarnings []@ExpressionWarning o ? Latomic
admissionregistration.v1beta1.ValidatingAdmissionPolicyBindingSpec|policyName s o !;paramRef @ParamRef p o ?;matchResources @MatchResources p o ?;validationActions []s o ! Lset
admissionregistration.v1beta1.ValidatingAdmissionPolicyBinding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ValidatingAdmissionPolicyBindingSpec o !
admissionregistration.v1beta1.ValidatingAdmissionPolicySpec|paramKind @ParamKind p o ?;matchConstraints @MatchResources p o;validations []@Validation o ? Latomic;failurePolicy s p o ?;auditAnnotations []@AuditAnnotation o ? Latomic;matchConditions []@MatchCondition o ? Lmap Kname Smerge kname;variables []@Variable o ? Lmap Kname Smerge kname
admissionregistration.v1beta1.ValidatingAdmissionPolicyStatus|observedGeneration l o ?;typeChecking @TypeChecking p o ?;conditions []@meta.v1.Condition o ? Lmap Ktype
admissionregistration.v1beta1.ValidatingAdmissionPolicy|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ValidatingAdmissionPolicySpec o;status @ValidatingAdmissionPolicyStatus o ?
admissionregistration.v1beta1.Validation|expression s;message s o ?;reason s p o ?;messageExpression s o ?
admissionregistration.v1beta1.Variable|name s;expression s
apiextensions.v1.CustomResourceColumnDefinition|name s;type s;format s o ?;description s o ?;priority i o ?;jsonPath s
apiextensions.v1.CustomResourceConversion|strategy s;webhook @WebhookConversion p o ?
apiextensions.v1.CustomResourceDefinitionCondition|type s;status s;lastTransitionTime t o ?;reason s o ?;message s o ?;observedGeneration l o ?
apiextensions.v1.CustomResourceDefinitionNames|plural s;singular s o ?;shortNames []s o ? Latomic;kind s;listKind s o ?;categories []s o ? Latomic
apiextensions.v1.CustomResourceDefinitionSpec|group s;names @CustomResourceDefinitionNames #3;scope s;versions []@CustomResourceDefinitionVersion #7 Latomic;conversion @CustomResourceConversion #9 p o ?;preserveUnknownFields b o ?
apiextensions.v1.CustomResourceDefinitionStatus|conditions []@CustomResourceDefinitionCondition ? Lmap Ktype;acceptedNames @CustomResourceDefinitionNames ?;storedVersions []s ? Latomic;observedGeneration l o ?
apiextensions.v1.CustomResourceDefinitionVersion|name s;served b;storage b;deprecated b #7 o ?;deprecationWarning s p o ?;schema @CustomResourceValidation #4 p o ?;subresources @CustomResourceSubresources p o ?;additionalPrinterColumns []@CustomResourceColumnDefinition o ? Latomic;selectableFields []@SelectableField #9 o ? Latomic
apiextensions.v1.CustomResourceDefinition|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @CustomResourceDefinitionSpec;status @CustomResourceDefinitionStatus o ?
apiextensions.v1.CustomResourceSubresourceScale|specReplicasPath s;statusReplicasPath s;labelSelectorPath s p o ?
apiextensions.v1.CustomResourceSubresourceStatus|
apiextensions.v1.CustomResourceSubresources|status @CustomResourceSubresourceStatus p o ?;scale @CustomResourceSubresourceScale p o ?
apiextensions.v1.CustomResourceValidation|openAPIV3Schema @JSONSchemaProps p o ?
apiextensions.v1.ExternalDocumentation|description s o;url s o
apiextensions.v1.JSONSchemaProps|id s o;$schema s o;$ref s p o;description s o;type s o;format s o;title s o;default j p o;maximum f p o;exclusiveMaximum b o;minimum f p o;exclusiveMinimum b o;maxLength l p o;minLength l p o;pattern s o;maxItems l p o;minItems l p o;uniqueItems b o;multipleOf f p o;enum []j o Latomic;maxProperties l p o;minProperties l p o;required []s o Latomic;items []@JSONSchemaProps|@JSONSchemaProps p o;allOf []@JSONSchemaProps o Latomic;oneOf []@JSONSchemaProps o Latomic;anyOf []@JSONSchemaProps o Latomic;not @JSONSchemaProps p o;properties {}@JSONSchemaProps o;additionalProperties b|@JSONSchemaProps p o;patternProperties {}@JSONSchemaProps o;dependencies {}[]s|@JSONSchemaProps o;additionalItems b|@JSONSchemaProps p o;definitions {}@JSONSchemaProps o;externalDocs @ExternalDocumentation p o;example j p o;nullable b o;x-kubernetes-preserve-unknown-fields b p o;x-kubernetes-embedded-resource b o;x-kubernetes-int-or-string b o;x-kubernetes-list-map-keys []s o ? Latomic;x-kubernetes-list-type s p o ?;x-kubernetes-map-type s p o ?;x-kubernetes-validations []@ValidationRule o Lmap Krule Smerge krule
apiextensions.v1.SelectableField|jsonPath s
apiextensions.v1.ServiceReference|namespace s;name s;path s p o ?;port i p o ?
apiextensions.v1.ValidationRule|rule s;message s o;messageExpression s o ?;reason s p o ?;fieldPath s o ?;optionalOldSelf b p o ?
apiextensions.v1.WebhookClientConfig|url s #3 p o ?;service @ServiceReference #1 p o ?;caBundle y o ?
apiextensions.v1.WebhookConversion|clientConfig @WebhookClientConfig #2 p o ?;conversionReviewVersions []s Latomic
apiregistration.v1.APIServiceCondition|type s;status s;lastTransitionTime t o ?;reason s o ?;message s o ?
apiregistration.v1.APIServiceSpec|service @ServiceReference p o ?;group s o;version s o;insecureSkipTLSVerify b o;caBundle y o ? Latomic;groupPriorityMinimum i #7;versionPriority i
apiregistration.v1.APIServiceStatus|conditions []@APIServiceCondition o ? Lmap Ktype Smerge ktype
apiregistration.v1.APIService|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @APIServiceSpec o;status @APIServiceStatus o
apiregistration.v1.ServiceReference|namespace s o;name s o;port i p o ?
apiserverinternal.v1alpha1.ServerStorageVersion|apiServerID s o !;encodingVersion s o !;decodableVersions []s o ! Lset;servedVersions []s o ? Lset
apiserverinternal.v1alpha1.StorageVersionCondition|type s !;status s !;observedGeneration l o ?;lastTransitionTime t o ?;reason s !;message s o !
apiserverinternal.v1alpha1.StorageVersionStatus|storageVersions []@ServerStorageVersion o ? Lmap KapiServerID;commonEncodingVersion s p o ?;conditions []@StorageVersionCondition o ? Lmap Ktype
apiserverinternal.v1alpha1.StorageVersion|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o !;spec j ?;status @StorageVersionStatus ?
apps.v1.ControllerRevision|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;data j o;revision l
apps.v1.DaemonSetCondition|type s;status s;lastTransitionTime t o ?;reason s o ?;message s o ?
apps.v1.DaemonSetSpec|selector @meta.v1.LabelSelector p;template @core.v1.PodTemplateSpec;updateStrategy @DaemonSetUpdateStrategy o ?;minReadySeconds i o ?;revisionHistoryLimit i #6 p o ?
apps.v1.DaemonSetStatus|currentNumberScheduled i;numberMisscheduled i;desiredNumberScheduled i;numberReady i;observedGeneration l o ?;updatedNumberScheduled i o ?;numberAvailable i o ?;numberUnavailable i o ?;collisionCount i p o ?;conditions []@DaemonSetCondition o ? Lmap Ktype Smerge ktype
apps.v1.DaemonSetUpdateStrategy|type s o ?;rollingUpdate @RollingUpdateDaemonSet p o ?
apps.v1.DaemonSet|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @DaemonSetSpec o ?;status @DaemonSetStatus o ?
apps.v1.DeploymentCondition|type s;status s;lastUpdateTime t #6 o;lastTransitionTime t o;reason s #4 o;message s o
apps.v1.DeploymentSpec|replicas i p o ?;selector @meta.v1.LabelSelector p;template @core.v1.PodTemplateSpec;strategy @DeploymentStrategy o ? SretainKeys;minReadySeconds i o ?;revisionHistoryLimit i p o ?;paused b o ?;progressDeadlineSeconds i #9 p o
apps.v1.DeploymentStatus|observedGeneration l o ?;replicas i o ?;updatedReplicas i o ?;readyReplicas i #7 o ?;availableReplicas i #4 o ?;unavailableReplicas i o ?;terminatingReplicas i #9 p o ?;conditions []@DeploymentCondition #6 o Lmap Ktype Smerge ktype;collisionCount i #8 p o ?
apps.v1.DeploymentStrategy|type s o ?;rollingUpdate @RollingUpdateDeployment p o ?
apps.v1.Deployment|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @DeploymentSpec o ?;status @DeploymentStatus o ?
apps.v1.ReplicaSetCondition|type s;status s;lastTransitionTime t o ?;reason s o ?;message s o ?
apps.v1.ReplicaSetSpec|replicas i p o ?;minReadySeconds i #4 o ?;selector @meta.v1.LabelSelector #2 p;template @core.v1.PodTemplateSpec o ?
apps.v1.ReplicaSetStatus|replicas i;fullyLabeledReplicas i o ?;readyReplicas i #4 o ?;availableReplicas i o ?;terminatingReplicas i #7 p o ?;observedGeneration l #3 o ?;conditions []@ReplicaSetCondition #6 o ? Lmap Ktype Smerge ktype
apps.v1.ReplicaSet|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ReplicaSetSpec o ?;status @ReplicaSetStatus o ?
apps.v1.RollingUpdateDaemonSet|maxUnavailable x p o ?;maxSurge x p o ?
apps.v1.RollingUpdateDeployment|maxUnavailable x p o ?;maxSurge x p o ?
apps.v1.RollingUpdateStatefulSetStrategy|partition i p o ?;maxUnavailable x p o ?
apps.v1.StatefulSetCondition|type s;status s;lastTransitionTime t o ?;reason s o ?;message s o ?
apps.v1.StatefulSetOrdinals|start i ?
apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy|whenDeleted s o;whenScaled s o
apps.v1.StatefulSetSpec|replicas i p o ?;selector @meta.v1.LabelSelector p;template @core.v1.PodTemplateSpec;volumeClaimTemplates []@core.v1.PersistentVolumeClaim o ? Latomic;serviceName s ?;podManagementPolicy s o ?;updateStrategy @StatefulSetUpdateStrategy o;revisionHistoryLimit i p o;minReadySeconds i o ?;persistentVolumeClaimRetentionPolicy @StatefulSetPersistentVolumeClaimRetentionPolicy p o ?;ordinals @StatefulSetOrdinals p o ?
apps.v1.StatefulSetStatus|observedGeneration l o ?;replicas i;readyReplicas i o;currentReplicas i o;updatedReplicas i o;currentRevision s o;updateRevision s o;collisionCount i #9 p o ?;conditions []@StatefulSetCondition o ? Lmap Ktype Smerge ktype;availableReplicas i ?
apps.v1.StatefulSetUpdateStrategy|type s o ?;rollingUpdate @RollingUpdateStatefulSetStrategy p o ?
apps.v1.StatefulSet|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @StatefulSetSpec o ?;status @StatefulSetStatus o ?
authentication.v1.BoundObjectReference|kind s o ?;apiVersion s o ?;name s o ?;uid s o ?
authentication.v1.SelfSubjectReviewStatus|userInfo @UserInfo o ?
authentication.v1.SelfSubjectReview|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;status @SelfSubjectReviewStatus o ?
authentication.v1.TokenRequestSpec|audiences []s ? Latomic;expirationSeconds l #4 p ?;boundObjectRef @BoundObjectReference #3 p ?
authentication.v1.TokenRequestStatus|token s ?;expirationTimestamp t ?
authentication.v1.TokenRequest|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @TokenRequestSpec ?;status @TokenRequestStatus o ?
authentication.v1.TokenReviewSpec|token s o !;audiences []s o ? Latomic
authentication.v1.TokenReviewStatus|authenticated b o ?;user @UserInfo o ?;audiences []s #4 o ? Latomic;error s #3 o ?
authentication.v1.TokenReview|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @TokenReviewSpec !;status @TokenReviewStatus o ?
authentication.v1.UserInfo|username s o ?;uid s o ?;groups []s o ? Latomic;extra {}[]s o ?
authorization.v1.FieldSelectorAttributes|rawSelector s o ?;requirements []@meta.v1.FieldSelectorRequirement o ? Latomic
authorization.v1.LabelSelectorAttributes|rawSelector s o ?;requirements []@meta.v1.LabelSelectorRequirement o ? Latomic
authorization.v1.LocalSubjectAccessReview|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @SubjectAccessReviewSpec;status @SubjectAccessReviewStatus o ?
authorization.v1.NonResourceAttributes|path s o ?;verb s o ?
authorization.v1.NonResourceRule|verbs []s Latomic;nonResourceURLs []s o ? Latomic
authorization.v1.ResourceAttributes|namespace s o ?;verb s o ?;group s o ?;version s o ?;resource s o ?;subresource s o ?;name s o ?;fieldSelector @FieldSelectorAttributes p o ?;labelSelector @LabelSelectorAttributes p o ?
authorization.v1.ResourceRule|verbs []s Latomic;apiGroups []s o ? Latomic;resources []s o ? Latomic;resourceNames []s o ? Latomic
authorization.v1.SelfSubjectAccessReviewSpec|resourceAttributes @ResourceAttributes p o ?;nonResourceAttributes @NonResourceAttributes p o ?
authorization.v1.SelfSubjectAccessReview|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @SelfSubjectAccessReviewSpec;status @SubjectAccessReviewStatus o ?
authorization.v1.SelfSubjectRulesReviewSpec|namespace s o
authorization.v1.SelfSubjectRulesReview|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @SelfSubjectRulesReviewSpec;status @SubjectRulesReviewStatus o ?
authorization.v1.SubjectAccessReviewSpec|resourceAttributes @ResourceAttributes p o ?;nonResourceAttributes @NonResourceAttributes p o ?;user s o ?;groups []s o ? Latomic;extra {}[]s o ?;uid s o ?
authorization.v1.SubjectAccessReviewStatus|allowed b;denied b #4 o ?;reason s #2 o ?;evaluationError s o ?
authorization.v1.SubjectAccessReview|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @SubjectAccessReviewSpec;status @SubjectAccessReviewStatus o ?
authorization.v1.SubjectRulesReviewStatus|resourceRules []@ResourceRule Latomic;nonResourceRules []@NonResourceRule Latomic;incomplete b;evaluationError s o ?
autoscaling.v1.CrossVersionObjectReference|kind s;name s;apiVersion s o ?
autoscaling.v1.HorizontalPodAutoscalerSpec|scaleTargetRef @CrossVersionObjectReference;minReplicas i p o ?;maxReplicas i !;targetCPUUtilizationPercentage i p o ?
autoscaling.v1.HorizontalPodAutoscalerStatus|observedGeneration l p o ?;lastScaleTime t p o ?;currentReplicas i;desiredReplicas i;currentCPUUtilizationPercentage i p o ?
autoscaling.v1.HorizontalPodAutoscaler|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @HorizontalPodAutoscalerSpec o !;status @HorizontalPodAutoscalerStatus o ?
autoscaling.v1.ScaleSpec|replicas i o ? =0
autoscaling.v1.ScaleStatus|replicas i;selector s o ?
autoscaling.v1.Scale|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ScaleSpec o ?;status @ScaleStatus o ?
autoscaling.v2.ContainerResourceMetricSource|name s;target @MetricTarget;container s
autoscaling.v2.ContainerResourceMetricStatus|name s;current @MetricValueStatus;container s
autoscaling.v2.CrossVersionObjectReference|kind s;name s;apiVersion s o ?
autoscaling.v2.ExternalMetricSource|metric @MetricIdentifier;target @MetricTarget
autoscaling.v2.ExternalMetricStatus|metric @MetricIdentifier;current @MetricValueStatus
autoscaling.v2.HPAScalingPolicy|type s;value i;periodSeconds i
autoscaling.v2.HPAScalingRules|stabilizationWindowSeconds i #3 p o ?;selectPolicy s #1 p o ?;policies []@HPAScalingPolicy o ? Latomic;tolerance q #4 p o ?
autoscaling.v2.HorizontalPodAutoscalerBehavior|scaleUp @HPAScalingRules p o ?;scaleDown @HPAScalingRules p o ?
autoscaling.v2.HorizontalPodAutoscalerCondition|type s;status s;lastTransitionTime t o ?;reason s o ?;message s o ?
autoscaling.v2.HorizontalPodAutoscalerSpec|scaleTargetRef @CrossVersionObjectReference;minReplicas i p o ?;maxReplicas i !;metrics []@MetricSpec o ? Latomic;behavior @HorizontalPodAutoscalerBehavior p o ?
autoscaling.v2.HorizontalPodAutoscalerStatus|observedGeneration l p o ?;lastScaleTime t p o ?;currentReplicas i o ?;desiredReplicas i;currentMetrics []@MetricStatus ? Latomic;conditions []@HorizontalPodAutoscalerCondition o ? Lmap Ktype Smerge ktype
autoscaling.v2.HorizontalPodAutoscaler|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @HorizontalPodAutoscalerSpec o !;status @HorizontalPodAutoscalerStatus o ?
autoscaling.v2.MetricIdentifier|name s;selector @meta.v1.LabelSelector p o ?
autoscaling.v2.MetricSpec|type s;object @ObjectMetricSource p o ?;pods @PodsMetricSource p o ?;resource @ResourceMetricSource p o ?;containerResource @ContainerResourceMetricSource #7 p o ?;external @ExternalMetricSource #5 p o ?
autoscaling.v2.MetricStatus|type s;object @ObjectMetricStatus p o ?;pods @PodsMetricStatus p o ?;resource @ResourceMetricStatus p o ?;containerResource @ContainerResourceMetricStatus #7 p o ?;external @ExternalMetricStatus #5 p o ?
autoscaling.v2.MetricTarget|type s;value q p o ?;averageValue q p o ?;averageUtilization i p o ?
autoscaling.v2.MetricValueStatus|value q p o ?;averageValue q p o ?;averageUtilization i p o ?
autoscaling.v2.ObjectMetricSource|describedObject @CrossVersionObjectReference;target @MetricTarget;metric @MetricIdentifier
autoscaling.v2.ObjectMetricStatus|metric @MetricIdentifier;current @MetricValueStatus;describedObject @CrossVersionObjectReference
autoscaling.v2.PodsMetricSource|metric @MetricIdentifier;target @MetricTarget
autoscaling.v2.PodsMetricStatus|metric @MetricIdentifier;current @MetricValueStatus
autoscaling.v2.ResourceMetricSource|name s;target @MetricTarget
autoscaling.v2.ResourceMetricStatus|name s;current @MetricValueStatus
batch.v1.CronJobSpec|schedule s !;timeZone s #8 p o ?;startingDeadlineSeconds l #2 p o ?;concurrencyPolicy s o ?;suspend b p o ?;jobTemplate @JobTemplateSpec;successfulJobsHistoryLimit i p o ?;failedJobsHistoryLimit i p o ?
batch.v1.CronJobStatus|active []@core.v1.ObjectReference o ? Latomic;lastScheduleTime t #4 p o ?;lastSuccessfulTime t p o ?
batch.v1.CronJob|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @CronJobSpec o !;status @CronJobStatus o ?
batch.v1.JobCondition|type s;status s;lastProbeTime t o ?;lastTransitionTime t o ?;reason s o ?;message s o ?
batch.v1.JobSpec|parallelism i p o ?;completions i p o ?;activeDeadlineSeconds l p o ?;podFailurePolicy @PodFailurePolicy #11 p o ?;successPolicy @SuccessPolicy #16 p o ?;backoffLimit i #7 p o ?;backoffLimitPerIndex i #12 p o ?;maxFailedIndexes i p o ?;selector @meta.v1.LabelSelector #4 p o ?;manualSelector b p o ?;template @core.v1.PodTemplateSpec;ttlSecondsAfterFinished i #8 p o ?;completionMode s p o ?;suspend b p o ?;podReplacementPolicy s #14 p o ?;managedBy s p o ?
batch.v1.JobStatus|conditions []@JobCondition o ? Latomic Smerge ktype;startTime t p o ?;completionTime t p o ?;active i o ?;succeeded i o ?;failed i o ?;terminating i #11 p o ?;completedIndexes s #7 o ?;failedIndexes s #10 p o ?;uncountedTerminatedPods @UncountedTerminatedPods #8 p o ?;ready i p o
batch.v1.JobTemplateSpec|metadata @meta.v1.ObjectMeta o ?;spec @JobSpec o ?
batch.v1.Job|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @JobSpec o ?;status @JobStatus o ?
batch.v1.PodFailurePolicyOnExitCodesRequirement|containerName s p o ?;operator s;values []i Lset
batch.v1.PodFailurePolicyOnPodConditionsPattern|type s;status s ?
batch.v1.PodFailurePolicyRule|action s;onExitCodes @PodFailurePolicyOnExitCodesRequirement p o ?;onPodConditions []@PodFailurePolicyOnPodConditionsPattern o ? Latomic
batch.v1.PodFailurePolicy|rules []@PodFailurePolicyRule Latomic
batch.v1.SuccessPolicyRule|succeededIndexes s p o ?;succeededCount i p o ?
batch.v1.SuccessPolicy|rules []@SuccessPolicyRule Latomic
batch.v1.UncountedTerminatedPods|succeeded []s o ? Lset;failed []s o ? Lset
certificates.v1.CertificateSigningRequestCondition|type s;status s #6;reason s #2 o ?;message s o ?;lastUpdateTime t o ?;lastTransitionTime t o ?
certificates.v1.CertificateSigningRequestSpec|request y;signerName s #7;expirationSeconds i p o ?;usages []s #5 o Latomic;username s #2 o ?;uid s o ?;groups []s o ? Latomic;extra {}[]s #6 o ?
certificates.v1.CertificateSigningRequestStatus|conditions []@CertificateSigningRequestCondition o ? Lmap Ktype;certificate y o ?
certificates.v1.CertificateSigningRequest|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @CertificateSigningRequestSpec;status @CertificateSigningRequestStatus o ?
certificates.v1alpha1.ClusterTrustBundleSpec|signerName s o ?;trustBundle s
certificates.v1alpha1.ClusterTrustBundle|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ClusterTrustBundleSpec
certificates.v1beta1.ClusterTrustBundleSpec|signerName s o ?;trustBundle s
certificates.v1beta1.ClusterTrustBundle|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ClusterTrustBundleSpec
certificates.v1beta1.PodCertificateRequestSpec|signerName s !;podName s !;podUID s !;serviceAccountName s !;serviceAccountUID s !;nodeName s !;nodeUID s !;maxExpirationSeconds i p o ? =86400;pkixPublicKey y ?;proofOfPossession y ?;stubPKCS10Request y #12;unverifiedUserAnnotations {}s #11 o
certificates.v1beta1.PodCertificateRequestStatus|conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype;certificateChain s o ?;notBefore t #4 p o ?;beginRefreshAt t p o ?;notAfter t p o ?
certificates.v1beta1.PodCertificateRequest|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @PodCertificateRequestSpec !;status @PodCertificateRequestStatus o ?
coordination.v1.LeaseSpec|holderIdentity s p o ?;leaseDurationSeconds i p o ?;acquireTime u p o ?;renewTime u p o ?;leaseTransitions i p o ?;strategy s p o ?;preferredHolder s p o ?
coordination.v1.Lease|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @LeaseSpec o ?
coordination.v1alpha2.LeaseCandidateSpec|leaseName s !;pingTime u p o ?;renewTime u p o ?;binaryVersion s !;emulationVersion s o ?;strategy s o !
coordination.v1alpha2.LeaseCandidate|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @LeaseCandidateSpec o !
coordination.v1beta1.LeaseCandidateSpec|leaseName s !;pingTime u p o ?;renewTime u p o ?;binaryVersion s !;emulationVersion s o ?;strategy s o !
coordination.v1beta1.LeaseCandidate|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @LeaseCandidateSpec o !
core.v1.AWSElasticBlockStoreVolumeSource|volumeID s;fsType s o ?;partition i o ?;readOnly b o ?
core.v1.Affinity|nodeAffinity @NodeAffinity p o ?;podAffinity @PodAffinity p o ?;podAntiAffinity @PodAntiAffinity p o ?
core.v1.AppArmorProfile|type s;localhostProfile s p o ?
core.v1.AttachedVolume|name s;devicePath s
core.v1.AzureDiskVolumeSource|diskName s;diskURI s;cachingMode s p o ? ="ReadWrite";fsType s p o ? ="ext4";readOnly b p o ? =false;kind s p o ="Shared"
core.v1.AzureFilePersistentVolumeSource|secretName s;shareName s;readOnly b o ?;secretNamespace s p ?
core.v1.AzureFileVolumeSource|secretName s;shareName s;readOnly b o ?
core.v1.Binding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;target @ObjectReference
core.v1.CSIPersistentVolumeSource|driver s;volumeHandle s;readOnly b o ?;fsType s o ?;volumeAttributes {}s o ?;controllerPublishSecretRef @SecretReference p o ?;nodeStageSecretRef @SecretReference p o ?;nodePublishSecretRef @SecretReference p o ?;controllerExpandSecretRef @SecretReference p o ?;nodeExpandSecretRef @SecretReference p o ?
core.v1.CSIVolumeSource|driver s;readOnly b p o ?;fsType s p o ?;volumeAttributes {}s o ?;nodePublishSecretRef @LocalObjectReference p o ?
core.v1.Capabilities|add []s o ? Latomic;drop []s o ? Latomic
core.v1.CephFSPersistentVolumeSource|monitors []s Latomic;path s o ?;user s o ?;secretFile s o ?;secretRef @SecretReference p o ?;readOnly b o ?
core.v1.CephFSVolumeSource|monitors []s Latomic;path s o ?;user s o ?;secretFile s o ?;secretRef @LocalObjectReference p o ?;readOnly b o ?
core.v1.CinderPersistentVolumeSource|volumeID s;fsType s o ?;readOnly b o ?;secretRef @SecretReference p o ?
core.v1.CinderVolumeSource|volumeID s;fsType s o ?;readOnly b o ?;secretRef @LocalObjectReference p o ?
core.v1.ClientIPConfig|timeoutSeconds i p o ?
core.v1.ClusterTrustBundleProjection|name s p o ?;signerName s p o ?;labelSelector @meta.v1.LabelSelector p o ?;optional b #5 p o ?;path s #4
core.v1.ComponentCondition|type s;status s;message s o ?;error s o ?
core.v1.ComponentStatus|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;conditions []@ComponentCondition o ? Lmap Ktype Smerge ktype
core.v1.ConfigMapEnvSource|name s #1/1 o ? ="";optional b #2 p o ?
core.v1.ConfigMapKeySelector|name s #1/1 o ? ="";key s #2;optional b p o ?
core.v1.ConfigMapNodeConfigSource|namespace s;name s;uid s o ?;resourceVersion s o ?;kubeletConfigKey s
core.v1.ConfigMapProjection|name s #1/1 o ? ="";items []@KeyToPath #2 o ? Latomic;optional b #4 p o ?
core.v1.ConfigMapVolumeSource|name s #1/1 o ? ="";items []@KeyToPath #2 o ? Latomic;defaultMode i p o ?;optional b p o ?
core.v1.ConfigMap|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;immutable b #4 p o ?;data {}s #2 o ?;binaryData {}y o ?
core.v1.ContainerExtendedResourceRequest|containerName s;resourceName s;requestName s
core.v1.ContainerImage|names []s ? Latomic;sizeBytes l o ?
core.v1.ContainerPort|name s o ?;hostPort i o ?;containerPort i;protocol s o ? ="TCP";hostIP s o ?
core.v1.ContainerResizePolicy|resourceName s;restartPolicy s
core.v1.ContainerRestartRuleOnExitCodes|operator s o !;values []i o ? Lset
core.v1.ContainerRestartRule|action s o !;exitCodes @ContainerRestartRuleOnExitCodes p o ?
core.v1.ContainerStateRunning|startedAt t o ?
core.v1.ContainerStateTerminated|exitCode i;signal i o ?;reason s o ?;message s o ?;startedAt t o ?;finishedAt t o ?;containerID s o ?
core.v1.ContainerStateWaiting|reason s o ?;message s o ?
core.v1.ContainerState|waiting @ContainerStateWaiting p o ?;running @ContainerStateRunning p o ?;terminated @ContainerStateTerminated p o ?
core.v1.ContainerStatus|name s;state @ContainerState o ?;lastState @ContainerState o ?;ready b;restartCount i;image s;imageID s;containerID s o ?;started b p o ?;allocatedResources {}q o ?;resources @ResourceRequirements p o ?;volumeMounts []@VolumeMountStatus o ? Lmap KmountPath Smerge kmountPath;user @ContainerUser p o ?;allocatedResourcesStatus []@ResourceStatus o ? Lmap Kname Smerge kname;stopSignal s p o ?
core.v1.ContainerUser|linux @LinuxContainerUser p o ?
core.v1.Container|name s;image s o ?;command []s o ? Latomic;args []s o ? Latomic;workingDir s o ?;ports []@ContainerPort o ? Lmap KcontainerPort,protocol Smerge kcontainerPort;envFrom []@EnvFromSource #19 o ? Latomic;env []@EnvVar #7 o ? Lmap Kname Smerge kname;resources @ResourceRequirements o ?;resizePolicy []@ContainerResizePolicy #23 o ? Latomic;restartPolicy s p o ?;restartPolicyRules []@ContainerRestartRule o ? Latomic;volumeMounts []@VolumeMount #9 o ? Lmap KmountPath Smerge kmountPath;volumeDevices []@VolumeDevice #21 o ? Lmap KdevicePath Smerge kdevicePath;livenessProbe @Probe #10 p o ?;readinessProbe @Probe p o ?;startupProbe @Probe #22 p o ?;lifecycle @Lifecycle #12 p o ?;terminationMessagePath s o ?;terminationMessagePolicy s #20 o ?;imagePullPolicy s #14 o ?;securityContext @SecurityContext p o ?;stdin b o ?;stdinOnce b o ?;tty b o ?
core.v1.DaemonEndpoint|Port i
core.v1.DownwardAPIProjection|items []@DownwardAPIVolumeFile o ? Latomic
core.v1.DownwardAPIVolumeFile|path s;fieldRef @ObjectFieldSelector p o ?;resourceFieldRef @ResourceFieldSelector p o ?;mode i p o ?
core.v1.DownwardAPIVolumeSource|items []@DownwardAPIVolumeFile o ? Latomic;defaultMode i p o ?
core.v1.EmptyDirVolumeSource|medium s o ?;sizeLimit q p o ?
core.v1.EndpointAddress|ip s;hostname s #3 o ?;nodeName s p o ?;targetRef @ObjectReference #2 p o ?
core.v1.EndpointPort|name s o ?;port i;protocol s o ?;appProtocol s p o ?
core.v1.EndpointSubset|addresses []@EndpointAddress o ? Latomic;notReadyAddresses []@EndpointAddress o ? Latomic;ports []@EndpointPort o ? Latomic
core.v1.Endpoints|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;subsets []@EndpointSubset o ? Latomic
core.v1.EnvFromSource|prefix s o ?;configMapRef @ConfigMapEnvSource p o ?;secretRef @SecretEnvSource p o ?
core.v1.EnvVarSource|fieldRef @ObjectFieldSelector p o ?;resourceFieldRef @ResourceFieldSelector p o ?;configMapKeyRef @ConfigMapKeySelector p o ?;secretKeyRef @SecretKeySelector p o ?;fileKeyRef @FileKeySelector p o ?
core.v1.EnvVar|name s;value s o ?;valueFrom @EnvVarSource p o ?
core.v1.EphemeralContainer|name s #1/1;image s o;command []s o ? Latomic;args []s o ? Latomic;workingDir s o ?;ports []@ContainerPort o ? Lmap KcontainerPort,protocol Smerge kcontainerPort;envFrom []@EnvFromSource #1/19 o ? Latomic;env []@EnvVar #1/7 o ? Lmap Kname Smerge kname;resources @ResourceRequirements o ?;resizePolicy []@ContainerResizePolicy #1/23 o ? Latomic;restartPolicy s p o ?;restartPolicyRules []@ContainerRestartRule o ? Latomic;volumeMounts []@VolumeMount #1/9 o ? Lmap KmountPath Smerge kmountPath;volumeDevices []@VolumeDevice #1/21 o ? Lmap KdevicePath Smerge kdevicePath;livenessProbe @Probe #1/10 p o ?;readinessProbe @Probe p o ?;startupProbe @Probe #1/22 p o ?;lifecycle @Lifecycle #1/12 p o ?;terminationMessagePath s o ?;terminationMessagePolicy s #1/20 o ?;imagePullPolicy s #1/14 o ?;securityContext @SecurityContext p o ?;stdin b o ?;stdinOnce b o ?;tty b o ?;targetContainerName s #2 o ?
core.v1.EphemeralVolumeSource|volumeClaimTemplate @PersistentVolumeClaimTemplate p o
core.v1.EventSeries|count i o;lastObservedTime u o
core.v1.EventSource|component s o ?;host s o ?
core.v1.Event|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta;involvedObject @ObjectReference;reason s o ?;message s o ?;source @EventSource o ?;firstTimestamp t o ?;lastTimestamp t o ?;count i o ?;type s o ?;eventTime u o ?;series @EventSeries p o ?;action s o ?;related @ObjectReference p o ?;reportingComponent s ?;reportingInstance s ?
core.v1.ExecAction|command []s o ? Latomic
core.v1.FCVolumeSource|targetWWNs []s o ? Latomic;lun i p o ?;fsType s o ?;readOnly b o ?;wwids []s o ? Latomic
core.v1.FileKeySelector|volumeName s !;path s !;key s !;optional b p o ? =false
core.v1.FlexPersistentVolumeSource|driver s;fsType s o ?;secretRef @SecretReference p o ?;readOnly b o ?;options {}s o ?
core.v1.FlexVolumeSource|driver s;fsType s o ?;secretRef @LocalObjectReference p o ?;readOnly b o ?;options {}s o ?
core.v1.FlockerVolumeSource|datasetName s o ?;datasetUUID s o ?
core.v1.GCEPersistentDiskVolumeSource|pdName s;fsType s o ?;partition i o ?;readOnly b o ?
core.v1.GRPCAction|port i;service s p ? =""
core.v1.GitRepoVolumeSource|repository s;revision s o ?;directory s o ?
core.v1.GlusterfsPersistentVolumeSource|endpoints s;path s;readOnly b o ?;endpointsNamespace s p o ?
core.v1.GlusterfsVolumeSource|endpoints s;path s;readOnly b o ?
core.v1.HTTPGetAction|path s o ?;port x;host s o ?;scheme s o ?;httpHeaders []@HTTPHeader o ? Latomic
core.v1.HTTPHeader|name s;value s
core.v1.HostAlias|ip s !;hostnames []s o Latomic
core.v1.HostIP|ip s !
core.v1.HostPathVolumeSource|path s;type s p o ?
core.v1.ISCSIPersistentVolumeSource|targetPortal s;iqn s;lun i;iscsiInterface s o ? ="default";fsType s o ?;readOnly b o ?;portals []s o ? Latomic;chapAuthDiscovery b o ?;chapAuthSession b #11 o ?;secretRef @SecretReference #10 p o ?;initiatorName s #12 p o ?
core.v1.ISCSIVolumeSource|targetPortal s;iqn s;lun i;iscsiInterface s o ? ="default";fsType s o ?;readOnly b o ?;portals []s o ? Latomic;chapAuthDiscovery b o ?;chapAuthSession b #11 o ?;secretRef @LocalObjectReference #10 p o ?;initiatorName s #12 p o ?
core.v1.ImageVolumeSource|reference s o ?;pullPolicy s o ?
core.v1.ImageVolumeStatus|imageRef s o !
core.v1.KeyToPath|key s;path s;mode i p o ?
core.v1.LifecycleHandler|exec @ExecAction p o ?;httpGet @HTTPGetAction p o ?;tcpSocket @TCPSocketAction p o ?;sleep @SleepAction p o ?
core.v1.Lifecycle|postStart @LifecycleHandler p o ?;preStop @LifecycleHandler p o ?;stopSignal s p o ?
core.v1.LimitRangeItem|type s;max {}q o ?;min {}q o ?;default {}q o ?;defaultRequest {}q o ?;maxLimitRequestRatio {}q o ?
core.v1.LimitRangeSpec|limits []@LimitRangeItem Latomic
core.v1.LimitRange|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @LimitRangeSpec o ?
core.v1.LinuxContainerUser|uid l;gid l;supplementalGroups []l o ? Latomic
core.v1.LoadBalancerIngress|ip s o ?;hostname s o ?;ipMode s p o ?;ports []@PortStatus o ? Latomic
core.v1.LoadBalancerStatus|ingress []@LoadBalancerIngress o ? Latomic
core.v1.LocalObjectReference|name s o ? =""
core.v1.LocalVolumeSource|path s;fsType s p o ?
core.v1.ModifyVolumeStatus|targetVolumeAttributesClassName s o;status s
core.v1.NFSVolumeSource|server s;path s;readOnly b o ?
core.v1.NamespaceCondition|type s;status s;lastTransitionTime t #4 o ?;reason s o ?;message s o ?
core.v1.NamespaceSpec|finalizers []s o ? Latomic
core.v1.NamespaceStatus|phase s o ?;conditions []@NamespaceCondition o ? Lmap Ktype Smerge ktype
core.v1.Namespace|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @NamespaceSpec o ?;status @NamespaceStatus o ?
core.v1.NodeAddress|type s;address s
core.v1.NodeAffinity|requiredDuringSchedulingIgnoredDuringExecution @NodeSelector p o ?;preferredDuringSchedulingIgnoredDuringExecution []@PreferredSchedulingTerm o ? Latomic
core.v1.NodeAllocatableResourceClaimStatus|resourceClaimName s !;containers []s o ? Lset;resources {}q !
core.v1.NodeCondition|type s;status s;lastHeartbeatTime t o ?;lastTransitionTime t o ?;reason s o ?;message s o ?
core.v1.NodeConfigSource|configMap @ConfigMapNodeConfigSource #2 p o
core.v1.NodeConfigStatus|assigned @NodeConfigSource p o ?;active @NodeConfigSource p o ?;lastKnownGood @NodeConfigSource p o ?;error s o ?
core.v1.NodeDaemonEndpoints|kubeletEndpoint @DaemonEndpoint o ?
core.v1.NodeFeatures|supplementalGroupsPolicy b p o ?
core.v1.NodeRuntimeHandlerFeatures|recursiveReadOnlyMounts b p o ?;userNamespaces b p o ?
core.v1.NodeRuntimeHandler|name s ?;features @NodeRuntimeHandlerFeatures p o ?
core.v1.NodeSelectorRequirement|key s;operator s;values []s o ? Latomic
core.v1.NodeSelectorTerm|matchExpressions []@NodeSelectorRequirement o ? Latomic;matchFields []@NodeSelectorRequirement o ? Latomic
core.v1.NodeSelector|nodeSelectorTerms []@NodeSelectorTerm Latomic
core.v1.NodeSpec|podCIDR s o ?;podCIDRs []s #7 o ? Lset Smerge;providerID s #3 o ?;unschedulable b o ?;taints []@Taint o ? Latomic;configSource @NodeConfigSource p o ?;externalID s #2 o ?
core.v1.NodeStatus|capacity {}q o ?;allocatable {}q o ?;phase s o ?;conditions []@NodeCondition o ? Lmap Ktype Smerge ktype;addresses []@NodeAddress o ? Lmap Ktype Smerge ktype;daemonEndpoints @NodeDaemonEndpoints o ?;nodeInfo @NodeSystemInfo o ?;images []@ContainerImage o ? Latomic;volumesInUse []s o ? Latomic;volumesAttached []@AttachedVolume o ? Latomic;config @NodeConfigStatus p o ?;runtimeHandlers []@NodeRuntimeHandler o ? Latomic;features @NodeFeatures p o ?;declaredFeatures []s o ? Latomic
core.v1.NodeSwapStatus|capacity l p o ?
core.v1.NodeSystemInfo|machineID s;systemUUID s;bootID s;kernelVersion s;osImage s;containerRuntimeVersion s;kubeletVersion s;kubeProxyVersion s;operatingSystem s;architecture s;swap @NodeSwapStatus p o
core.v1.Node|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @NodeSpec o ?;status @NodeStatus o ?
core.v1.ObjectFieldSelector|apiVersion s o ?;fieldPath s
core.v1.ObjectReference|kind s o ?;namespace s o ?;name s o ?;uid s o ?;apiVersion s o ?;resourceVersion s o ?;fieldPath s o ?
core.v1.PersistentVolumeClaimCondition|type s;status s;lastProbeTime t o ?;lastTransitionTime t o ?;reason s o ?;message s o ?
core.v1.PersistentVolumeClaimSpec|accessModes []s o ? Latomic;selector @meta.v1.LabelSelector #4 p o ?;resources @VolumeResourceRequirements #2 o ?;volumeName s o ?;storageClassName s #5 p o ?;volumeMode s p o ?;dataSource @TypedLocalObjectReference p o ?;dataSourceRef @TypedObjectReference p o ?;volumeAttributesClassName s p o ?
core.v1.PersistentVolumeClaimStatus|phase s o ?;accessModes []s o ? Latomic;capacity {}q o ?;conditions []@PersistentVolumeClaimCondition o ? Lmap Ktype Smerge ktype;allocatedResources {}q o ?;allocatedResourceStatuses {}s #7 o ? Mgranular;currentVolumeAttributesClassName s p o ?;modifyVolumeStatus @ModifyVolumeStatus p o ?
core.v1.PersistentVolumeClaimTemplate|metadata @meta.v1.ObjectMeta o ?;spec @PersistentVolumeClaimSpec
core.v1.PersistentVolumeClaimVolumeSource|claimName s;readOnly b o ?
core.v1.PersistentVolumeClaim|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @PersistentVolumeClaimSpec o ?;status @PersistentVolumeClaimStatus o ?
core.v1.PersistentVolumeSpec|capacity {}q o ?;gcePersistentDisk @GCEPersistentDiskVolumeSource #2/1 p o ?;awsElasticBlockStore @AWSElasticBlockStoreVolumeSource p o ?;hostPath @HostPathVolumeSource p o ?;glusterfs @GlusterfsPersistentVolumeSource p o ?;nfs @NFSVolumeSource p o ?;rbd @RBDPersistentVolumeSource p o ?;iscsi @ISCSIPersistentVolumeSource p o ?;cinder @CinderPersistentVolumeSource p o ?;cephfs @CephFSPersistentVolumeSource p o ?;fc @FCVolumeSource p o ?;flocker @FlockerVolumeSource p o ?;flexVolume @FlexPersistentVolumeSource p o ?;azureFile @AzureFilePersistentVolumeSource p o ?;vsphereVolume @VsphereVirtualDiskVolumeSource p o ?;quobyte @QuobyteVolumeSource p o ?;azureDisk @AzureDiskVolumeSource p o ?;photonPersistentDisk @PhotonPersistentDiskVolumeSource p o;portworxVolume @PortworxVolumeSource p o ?;scaleIO @ScaleIOPersistentVolumeSource p o ?;local @LocalVolumeSource p o ?;storageos @StorageOSPersistentVolumeSource p o ?;csi @CSIPersistentVolumeSource p o ?;accessModes []s #3 o ? Latomic;claimRef @ObjectReference p o ? Mgranular;persistentVolumeReclaimPolicy s o ?;storageClassName s o ?;mountOptions []s o ? Latomic;volumeMode s p o ?;nodeAffinity @VolumeNodeAffinity p o ?;volumeAttributesClassName s p o ?
core.v1.PersistentVolumeStatus|phase s o ?;message s o ?;reason s o ?;lastPhaseTransitionTime t p o ?
core.v1.PersistentVolume|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @PersistentVolumeSpec o ?;status @PersistentVolumeStatus o ?
core.v1.PhotonPersistentDiskVolumeSource|pdID s;fsType s o
core.v1.PodAffinityTerm|labelSelector @meta.v1.LabelSelector p o ?;namespaces []s o ? Latomic;topologyKey s;namespaceSelector @meta.v1.LabelSelector p o ?;matchLabelKeys []s o ? Latomic;mismatchLabelKeys []s o ? Latomic
core.v1.PodAffinity|requiredDuringSchedulingIgnoredDuringExecution []@PodAffinityTerm o ? Latomic;preferredDuringSchedulingIgnoredDuringExecution []@WeightedPodAffinityTerm o ? Latomic
core.v1.PodAntiAffinity|requiredDuringSchedulingIgnoredDuringExecution []@PodAffinityTerm o ? Latomic;preferredDuringSchedulingIgnoredDuringExecution []@WeightedPodAffinityTerm o ? Latomic
core.v1.PodCertificateProjection|signerName s o !;keyType s o !;maxExpirationSeconds i p o ?;credentialBundlePath s o ?;keyPath s o ?;certificateChainPath s o ?;userAnnotations {}s o
core.v1.PodCondition|type s;observedGeneration l #7 o ?;status s #2;lastProbeTime t o ?;lastTransitionTime t o ?;reason s o ?;message s o ?
core.v1.PodDNSConfigOption|name s o;value s p o ?
core.v1.PodDNSConfig|nameservers []s o ? Latomic;searches []s o ? Latomic;options []@PodDNSConfigOption o ? Latomic
core.v1.PodExtendedResourceClaimStatus|requestMappings []@ContainerExtendedResourceRequest Latomic;resourceClaimName s
core.v1.PodIP|ip s !
core.v1.PodOS|name s
core.v1.PodReadinessGate|conditionType s
core.v1.PodResourceClaimStatus|name s;resourceClaimName s p o ?
core.v1.PodResourceClaim|name s;resourceClaimName s #3 p o;resourceClaimTemplateName s p o
core.v1.PodSchedulingGate|name s
core.v1.PodSchedulingGroup|podGroupName s p o ?
core.v1.PodSecurityContext|seLinuxOptions @SELinuxOptions p o ?;windowsOptions @WindowsSecurityContextOptions #8 p o ?;runAsUser l #2 p o ?;runAsGroup l #6 p o ?;runAsNonRoot b #3 p o ?;supplementalGroups []l o ? Latomic;supplementalGroupsPolicy s #12 p o ?;fsGroup l #5 p o ?;sysctls []@Sysctl #7 o ? Latomic;fsGroupChangePolicy s #9 p o ?;seccompProfile @SeccompProfile p o ?;appArmorProfile @AppArmorProfile p o ?;seLinuxChangePolicy s #13 p o ?
core.v1.PodSpec|volumes []@Volume o ? Lmap Kname Smerge,retainKeys kname;initContainers []@Container #20 o Lmap Kname Smerge kname;containers []@Container #2 Lmap Kname Smerge kname;ephemeralContainers []@EphemeralContainer #34 o ? Lmap Kname Smerge kname;restartPolicy s #3 o ?;terminationGracePeriodSeconds l p o ?;activeDeadlineSeconds l p o ?;dnsPolicy s o ?;nodeSelector {}s o ? Matomic;serviceAccountName s o ?;serviceAccount s o ?;automountServiceAccountToken b #21 p o ?;nodeName s #10 o ?;hostNetwork b o ?;hostPID b o ?;hostIPC b o ?;shareProcessNamespace b #27 p o ?;securityContext @PodSecurityContext #14 p o ?;imagePullSecrets []@LocalObjectReference o ? Lmap Kname Smerge kname;hostname s o ?;subdomain s o ?;affinity @Affinity p o ?;schedulerName s o ?;tolerations []@Toleration #22 o ? Latomic;hostAliases []@HostAlias o ? Lmap Kip Smerge kip;priorityClassName s o ?;priority i p o ?;dnsConfig @PodDNSConfig p o ?;readinessGates []@PodReadinessGate #28 o ? Latomic;runtimeClassName s p o ?;enableServiceLinks b p o ?;preemptionPolicy s p o ?;overhead {}q o ?;topologySpreadConstraints []@TopologySpreadConstraint o ? Lmap KtopologyKey,whenUnsatisfiable Smerge ktopologyKey;setHostnameAsFQDN b #35 p o ?;os @PodOS p o ?;hostUsers b p o ?;schedulingGates []@PodSchedulingGate o ? Lmap Kname Smerge kname;resourceClaims []@PodResourceClaim o ? Lmap Kname Smerge,retainKeys kname;resources @ResourceRequirements p o ?;hostnameOverride s p o ?;schedulingGroup @PodSchedulingGroup #43 p o ?
core.v1.PodStatus|observedGeneration l #17 o ?;phase s #1 o ?;conditions []@PodCondition o ? Lmap Ktype Smerge ktype;message s o ?;reason s o ?;nominatedNodeName s #11 o ?;hostIP s #5 o ?;hostIPs []@HostIP #16 o ? Latomic Smerge kip;podIP s #6 o ?;podIPs []@PodIP #12 o ? Lmap Kip Smerge kip;startTime t #7 p o ?;initContainerStatuses []@ContainerStatus #10 o Latomic;containerStatuses []@ContainerStatus #8 o ? Latomic;qosClass s o ?;ephemeralContainerStatuses []@ContainerStatus #13 o ? Latomic;resize s o ?;resourceClaimStatuses []@PodResourceClaimStatus o ? Lmap Kname Smerge,retainKeys kname;extendedResourceClaimStatus @PodExtendedResourceClaimStatus #18 p o ?;allocatedResources {}q o ?;resources @ResourceRequirements p o ?;nodeAllocatableResourceClaimStatuses []@NodeAllocatableResourceClaimStatus o ? Latomic
core.v1.PodTemplateSpec|metadata @meta.v1.ObjectMeta o ?;spec @PodSpec o ?
core.v1.PodTemplate|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;template @PodTemplateSpec o ?
core.v1.Pod|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @PodSpec o ?;status @PodStatus o ?
core.v1.PortStatus|port i;protocol s;error s p o ?
core.v1.PortworxVolumeSource|volumeID s;fsType s o;readOnly b o ?
core.v1.PreferredSchedulingTerm|weight i;preference @NodeSelectorTerm
core.v1.Probe|exec @ExecAction #1/1 p o ?;httpGet @HTTPGetAction p o ?;tcpSocket @TCPSocketAction p o ?;grpc @GRPCAction p o ?;initialDelaySeconds i #2 o ?;timeoutSeconds i o ?;periodSeconds i o ?;successThreshold i o ?;failureThreshold i o ?;terminationGracePeriodSeconds l p o ?
core.v1.ProjectedVolumeSource|sources []@VolumeProjection ? Latomic;defaultMode i p o ?
core.v1.QuobyteVolumeSource|registry s;volume s;readOnly b o ?;user s o ?;group s o ?;tenant s o ?
core.v1.RBDPersistentVolumeSource|monitors []s Latomic;image s;fsType s o ?;pool s o ? ="rbd";user s o ? ="admin";keyring s o ? ="/etc/ceph/keyring";secretRef @SecretReference p o ?;readOnly b o ?
core.v1.RBDVolumeSource|monitors []s Latomic;image s;fsType s o ?;pool s o ? ="rbd";user s o ? ="admin";keyring s o ? ="/etc/ceph/keyring";secretRef @LocalObjectReference p o ?;readOnly b o ?
core.v1.ReplicationControllerCondition|type s;status s;lastTransitionTime t o ?;reason s o ?;message s o ?
core.v1.ReplicationControllerSpec|replicas i p o ? =1;minReadySeconds i #4 o ? =0;selector {}s #2 o ? Matomic;template @PodTemplateSpec p o ?
core.v1.ReplicationControllerStatus|replicas i;fullyLabeledReplicas i o ?;readyReplicas i #4 o ?;availableReplicas i o ?;observedGeneration l #3 o ?;conditions []@ReplicationControllerCondition #6 o ? Lmap Ktype Smerge ktype
core.v1.ReplicationController|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ReplicationControllerSpec o ?;status @ReplicationControllerStatus o ?
core.v1.ResourceClaim|name s;request s o ?
core.v1.ResourceFieldSelector|containerName s o ?;resource s;divisor q o ?
core.v1.ResourceHealth|resourceID s;health s o;message s #6 p o ?
core.v1.ResourceQuotaSpec|hard {}q o ?;scopes []s o ? Latomic;scopeSelector @ScopeSelector p o ?
core.v1.ResourceQuotaStatus|hard {}q o ?;used {}q o ?
core.v1.ResourceQuota|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceQuotaSpec o ?;status @ResourceQuotaStatus o ?
core.v1.ResourceRequirements|limits {}q o ?;requests {}q o ?;claims []@ResourceClaim o ? Lmap Kname
core.v1.ResourceStatus|name s !;resources []@ResourceHealth o Lmap KresourceID
core.v1.SELinuxOptions|user s o ?;role s o ?;type s o ?;level s o ?
core.v1.ScaleIOPersistentVolumeSource|gateway s;system s;secretRef @SecretReference p;sslEnabled b o ?;protectionDomain s o ?;storagePool s o ?;storageMode s o ? ="ThinProvisioned";volumeName s o;fsType s o ? ="xfs";readOnly b o ?
core.v1.ScaleIOVolumeSource|gateway s;system s;secretRef @LocalObjectReference p;sslEnabled b o ?;protectionDomain s o ?;storagePool s o ?;storageMode s o ? ="ThinProvisioned";volumeName s o;fsType s o ? ="xfs";readOnly b o ?
core.v1.ScopeSelector|matchExpressions []@ScopedResourceSelectorRequirement o ? Latomic
core.v1.ScopedResourceSelectorRequirement|scopeName s;operator s;values []s o ? Latomic
core.v1.SeccompProfile|type s;localhostProfile s p o ?
core.v1.SecretEnvSource|name s #1/1 o ? ="";optional b #2 p o ?
core.v1.SecretKeySelector|name s #1/1 o ? ="";key s #2;optional b p o ?
core.v1.SecretProjection|name s #1/1 o ? ="";items []@KeyToPath #2 o ? Latomic;optional b #4 p o ?
core.v1.SecretReference|name s o ?;namespace s o ?
core.v1.SecretVolumeSource|secretName s o ?;items []@KeyToPath o ? Latomic;defaultMode i p o ?;optional b p o ?
core.v1.Secret|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;immutable b #5 p o ?;data {}y #2 o ?;stringData {}s #4 o ?;type s #3 o ?
core.v1.SecurityContext|capabilities @Capabilities p o ?;privileged b p o ?;seLinuxOptions @SELinuxOptions p o ?;windowsOptions @WindowsSecurityContextOptions #10 p o ?;runAsUser l #4 p o ?;runAsGroup l #8 p o ?;runAsNonRoot b #5 p o ?;readOnlyRootFilesystem b p o ?;allowPrivilegeEscalation b p o ?;procMount s #9 p o ?;seccompProfile @SeccompProfile #11 p o ?;appArmorProfile @AppArmorProfile p o ?
core.v1.ServiceAccountTokenProjection|audience s o ?;expirationSeconds l p o ?;path s
core.v1.ServiceAccount|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;secrets []@ObjectReference o ? Lmap Kname Smerge kname;imagePullSecrets []@LocalObjectReference o ? Latomic;automountServiceAccountToken b p o ?
core.v1.ServicePort|name s o ?;protocol s o ? ="TCP";appProtocol s #6 p o ?;port i #3;targetPort x o ?;nodePort i o ?
core.v1.ServiceSpec|ports []@ServicePort o Lmap Kport,protocol Smerge kport;selector {}s o ? Matomic;clusterIP s o ?;clusterIPs []s #18 o ? Latomic;type s #4 o ?;externalIPs []s o ? Latomic;sessionAffinity s #7 o ?;loadBalancerIP s o ?;loadBalancerSourceRanges []s o ? Latomic;externalName s o ?;externalTrafficPolicy s o ?;healthCheckNodePort i o ?;publishNotReadyAddresses b o ?;sessionAffinityConfig @SessionAffinityConfig p o ?;ipFamilies []s #19 o ? Latomic;ipFamilyPolicy s #17 p o ?;allocateLoadBalancerNodePorts b #20 p o ?;loadBalancerClass s p o ?;internalTrafficPolicy s p o ?;trafficDistribution s p o ?
core.v1.ServiceStatus|loadBalancer @LoadBalancerStatus o ?;conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype
core.v1.Service|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ServiceSpec o ?;status @ServiceStatus o ?
core.v1.SessionAffinityConfig|clientIP @ClientIPConfig p o ?
core.v1.SleepAction|seconds l
core.v1.StorageOSPersistentVolumeSource|volumeName s o;volumeNamespace s o ?;fsType s o ?;readOnly b o ?;secretRef @ObjectReference p o ?
core.v1.StorageOSVolumeSource|volumeName s o;volumeNamespace s o ?;fsType s o ?;readOnly b o ?;secretRef @LocalObjectReference p o ?
core.v1.Sysctl|name s;value s
core.v1.TCPSocketAction|port x;host s o ?
core.v1.Taint|key s;value s o ?;effect s;timeAdded t p o ?
core.v1.Toleration|key s o ?;operator s o ?;value s o ?;effect s o ?;tolerationSeconds l p o ?
core.v1.TopologySelectorLabelRequirement|key s;values []s Latomic
core.v1.TopologySelectorTerm|matchLabelExpressions []@TopologySelectorLabelRequirement o ? Latomic
core.v1.TopologySpreadConstraint|maxSkew i;topologyKey s;whenUnsatisfiable s;labelSelector @meta.v1.LabelSelector p o ?;minDomains i p o ?;nodeAffinityPolicy s p o ?;nodeTaintsPolicy s p o ?;matchLabelKeys []s o ? Latomic
core.v1.TypedLocalObjectReference|apiGroup s p ?;kind s;name s
core.v1.TypedObjectReference|apiGroup s p ?;kind s;name s;namespace s p o ?
core.v1.VolumeDevice|name s;devicePath s
core.v1.VolumeMountStatus|name s;mountPath s;readOnly b o ?;recursiveReadOnly s p o ?;volumeStatus @VolumeStatus p o ?
core.v1.VolumeMount|name s;readOnly b o ?;recursiveReadOnly s #7 p o ?;mountPath s #3;subPath s o ?;mountPropagation s p o ?;subPathExpr s o ?
core.v1.VolumeNodeAffinity|required @NodeSelector p o
core.v1.VolumeProjection|secret @SecretProjection p o ?;downwardAPI @DownwardAPIProjection p o ?;configMap @ConfigMapProjection p o ?;serviceAccountToken @ServiceAccountTokenProjection p o ?;clusterTrustBundle @ClusterTrustBundleProjection p o ?;podCertificate @PodCertificateProjection p o ?
core.v1.VolumeResourceRequirements|limits {}q o ?;requests {}q o ?
core.v1.VolumeStatus|image @ImageVolumeStatus p o ?
core.v1.Volume|name s;hostPath @HostPathVolumeSource #2/1 p o ?;emptyDir @EmptyDirVolumeSource p o ?;gcePersistentDisk @GCEPersistentDiskVolumeSource p o ?;awsElasticBlockStore @AWSElasticBlockStoreVolumeSource p o ?;gitRepo @GitRepoVolumeSource p o ?;secret @SecretVolumeSource p o ?;nfs @NFSVolumeSource p o ?;iscsi @ISCSIVolumeSource p o ?;glusterfs @GlusterfsVolumeSource p o ?;persistentVolumeClaim @PersistentVolumeClaimVolumeSource p o ?;rbd @RBDVolumeSource p o ?;flexVolume @FlexVolumeSource p o ?;cinder @CinderVolumeSource p o ?;cephfs @CephFSVolumeSource p o ?;flocker @FlockerVolumeSource p o ?;downwardAPI @DownwardAPIVolumeSource p o ?;fc @FCVolumeSource p o ?;azureFile @AzureFileVolumeSource p o ?;configMap @ConfigMapVolumeSource p o ?;vsphereVolume @VsphereVirtualDiskVolumeSource p o ?;quobyte @QuobyteVolumeSource p o ?;azureDisk @AzureDiskVolumeSource p o ?;photonPersistentDisk @PhotonPersistentDiskVolumeSource p o;projected @ProjectedVolumeSource #2/26 p o;portworxVolume @PortworxVolumeSource #2/24 p o ?;scaleIO @ScaleIOVolumeSource p o ?;storageos @StorageOSVolumeSource #2/27 p o ?;csi @CSIVolumeSource p o ?;ephemeral @EphemeralVolumeSource p o ?;image @ImageVolumeSource p o ?
core.v1.VsphereVirtualDiskVolumeSource|volumePath s;fsType s o ?;storagePolicyName s o ?;storagePolicyID s o ?
core.v1.WeightedPodAffinityTerm|weight i;podAffinityTerm @PodAffinityTerm
core.v1.WindowsSecurityContextOptions|gmsaCredentialSpecName s p o ?;gmsaCredentialSpec s p o ?;runAsUserName s p o ?;hostProcess b p o ?
discovery.v1.EndpointConditions|ready b p o ?;serving b p o ?;terminating b p o ?
discovery.v1.EndpointHints|forZones []@ForZone o Latomic;forNodes []@ForNode o Latomic
discovery.v1.EndpointPort|name s p o;protocol s p o;port i p o;appProtocol s p o ?
discovery.v1.EndpointSlice|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;addressType s #4 !;endpoints []@Endpoint #2 ? Latomic;ports []@EndpointPort ? Latomic
discovery.v1.Endpoint|addresses []s ! Lset;conditions @EndpointConditions o;hostname s p o ?;targetRef @core.v1.ObjectReference p o ?;deprecatedTopology {}s o ?;nodeName s p o ?;zone s p o ?;hints @EndpointHints p o ?
discovery.v1.ForNode|name s
discovery.v1.ForZone|name s
events.v1.EventSeries|count i;lastObservedTime u
events.v1.Event|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta ?;eventTime u;series @EventSeries p o ?;reportingController s o;reportingInstance s o;action s o;reason s o;regarding @core.v1.ObjectReference o ?;related @core.v1.ObjectReference p o ?;note s o ?;type s o;deprecatedSource @core.v1.EventSource o ?;deprecatedFirstTimestamp t o ?;deprecatedLastTimestamp t o ?;deprecatedCount i o ?
flowcontrol.v1.ExemptPriorityLevelConfiguration|nominalConcurrencyShares i p o ?;lendablePercent i p o ?
flowcontrol.v1.FlowDistinguisherMethod|type s
flowcontrol.v1.FlowSchemaCondition|type s o;status s o;lastTransitionTime t o;reason s o;message s o
flowcontrol.v1.FlowSchemaSpec|priorityLevelConfiguration @PriorityLevelConfigurationReference;matchingPrecedence i ?;distinguisherMethod @FlowDistinguisherMethod p o ?;rules []@PolicyRulesWithSubjects o ? Latomic
flowcontrol.v1.FlowSchemaStatus|conditions []@FlowSchemaCondition o ? Lmap Ktype Smerge ktype
flowcontrol.v1.FlowSchema|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @FlowSchemaSpec o ?;status @FlowSchemaStatus o ?
flowcontrol.v1.GroupSubject|name s
flowcontrol.v1.LimitResponse|type s;queuing @QueuingConfiguration p o ?
flowcontrol.v1.LimitedPriorityLevelConfiguration|nominalConcurrencyShares i p ?;limitResponse @LimitResponse o;lendablePercent i p o ?;borrowingLimitPercent i p o ?
flowcontrol.v1.NonResourcePolicyRule|verbs []s Lset;nonResourceURLs []s #6 Lset
flowcontrol.v1.PolicyRulesWithSubjects|subjects []@Subject Latomic;resourceRules []@ResourcePolicyRule o ? Latomic;nonResourceRules []@NonResourcePolicyRule o ? Latomic
flowcontrol.v1.PriorityLevelConfigurationCondition|type s o;status s o;lastTransitionTime t o;reason s o;message s o
flowcontrol.v1.PriorityLevelConfigurationReference|name s
flowcontrol.v1.PriorityLevelConfigurationSpec|type s;limited @LimitedPriorityLevelConfiguration p o ?;exempt @ExemptPriorityLevelConfiguration p o ?
flowcontrol.v1.PriorityLevelConfigurationStatus|conditions []@PriorityLevelConfigurationCondition o ? Lmap Ktype Smerge ktype
flowcontrol.v1.PriorityLevelConfiguration|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @PriorityLevelConfigurationSpec o ?;status @PriorityLevelConfigurationStatus o ?
flowcontrol.v1.QueuingConfiguration|queues i ?;handSize i ?;queueLengthLimit i ?
flowcontrol.v1.ResourcePolicyRule|verbs []s Lset;apiGroups []s Lset;resources []s Lset;clusterScope b o ?;namespaces []s ? Lset
flowcontrol.v1.ServiceAccountSubject|namespace s;name s
flowcontrol.v1.Subject|kind s;user @UserSubject p o ?;group @GroupSubject p o ?;serviceAccount @ServiceAccountSubject p o ?
flowcontrol.v1.UserSubject|name s
meta.v1.Condition|type s !;status s !;observedGeneration l o ?;lastTransitionTime t !;reason s !;message s !
meta.v1.CreateOptions|kind s #- o ?;apiVersion s #- o ?;dryRun []s o ? Latomic;fieldManager s #3 o ?;fieldValidation s o ?
meta.v1.DeleteOptions|kind s #- o ?;apiVersion s #- o ?;gracePeriodSeconds l p o ?;preconditions @Preconditions p o ?;orphanDependents b p o ?;propagationPolicy s p o ?;dryRun []s o ? Latomic;ignoreStoreReadErrorWithClusterBreakingPotential b p o ?
meta.v1.FieldSelectorRequirement|key s;operator s;values []s o ? Latomic
meta.v1.GroupResource|group s;resource s
meta.v1.GroupVersionKind|group s;version s;kind s
meta.v1.GroupVersionResource|group s;version s;resource s
meta.v1.LabelSelectorRequirement|key s;operator s;values []s o ? Latomic
meta.v1.LabelSelector|matchLabels {}s o ?;matchExpressions []@LabelSelectorRequirement o ? Latomic
meta.v1.ListMeta|selfLink s o ?;resourceVersion s o ?;continue s o;remainingItemCount l p o ?;shardInfo @ShardInfo p o ?
meta.v1.ListOptions|kind s #- o ?;apiVersion s #- o ?;labelSelector s o ?;fieldSelector s o ?;watch b o ?;allowWatchBookmarks b #9 o ?;resourceVersion s #4 o ?;resourceVersionMatch s #10 o ?;timeoutSeconds l #5 p o ?;limit l #7 o;continue s o;sendInitialEvents b #11 p o ?;shardSelector s #15 o ?
meta.v1.ManagedFieldsEntry|manager s o;operation s o;apiVersion s o;time t p o ?;fieldsType s #6 o;fieldsV1 j p o ?;subresource s o
meta.v1.ObjectMeta|name s o ?;generateName s o ?;namespace s o ?;selfLink s o ?;uid s o ?;resourceVersion s o ?;generation l o ?;creationTimestamp t o ?;deletionTimestamp t p o ?;deletionGracePeriodSeconds l p o ?;labels {}s o ?;annotations {}s o ?;ownerReferences []@OwnerReference o ? Lmap Kuid Smerge kuid;finalizers []s o ? Lset Smerge;managedFields []@ManagedFieldsEntry #17 o ? Latomic
meta.v1.OwnerReference|apiVersion s #5;kind s #1;name s #3;uid s;controller b #6 p o ?;blockOwnerDeletion b p o ?
meta.v1.PatchOptions|kind s #- o ?;apiVersion s #- o ?;dryRun []s o ? Latomic;force b p o ?;fieldManager s o ?;fieldValidation s o ?
meta.v1.Preconditions|uid s p o ?;resourceVersion s p o ?
meta.v1.ShardInfo|selector s !
meta.v1.StatusCause|reason s o ?;message s o ?;field s o ?
meta.v1.StatusDetails|name s o ?;group s o ?;kind s o ?;uid s #6 o ?;causes []@StatusCause #4 o ? Latomic;retryAfterSeconds i o ?
meta.v1.Status|kind s #- o ?;apiVersion s #- o ?;metadata @ListMeta o ?;status s o ?;message s o ?;reason s o ?;details @StatusDetails p o ?;code i o ?
meta.v1.UpdateOptions|kind s #- o ?;apiVersion s #- o ?;dryRun []s o ? Latomic;fieldManager s o ?;fieldValidation s o ?
metrics.v1beta1.ContainerMetrics|name s;usage {}q
metrics.v1beta1.NodeMetrics|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;timestamp t;window d;usage {}q
metrics.v1beta1.PodMetrics|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;timestamp t;window d;containers []@ContainerMetrics Latomic
networking.v1.HTTPIngressPath|path s o ?;pathType s #3 p;backend @IngressBackend #2
networking.v1.HTTPIngressRuleValue|paths []@HTTPIngressPath Latomic
networking.v1.IPAddressSpec|parentRef @ParentReference p o !
networking.v1.IPAddress|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @IPAddressSpec o !
networking.v1.IPBlock|cidr s !;except []s o ? Latomic
networking.v1.IngressBackend|service @IngressServiceBackend #4 p o ?;resource @core.v1.TypedLocalObjectReference #3 p o ?
networking.v1.IngressClassParametersReference|apiGroup s p o ?;kind s !;name s !;scope s p ?;namespace s p o ?
networking.v1.IngressClassSpec|controller s o;parameters @IngressClassParametersReference p o ?
networking.v1.IngressClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @IngressClassSpec o ?
networking.v1.IngressLoadBalancerIngress|ip s o ?;hostname s o ?;ports []@IngressPortStatus #4 o ? Latomic
networking.v1.IngressLoadBalancerStatus|ingress []@IngressLoadBalancerIngress o ? Latomic
networking.v1.IngressPortStatus|port i;protocol s;error s p o ?
networking.v1.IngressRule|host s o ?;http @HTTPIngressRuleValue #2/1 p o ?
networking.v1.IngressServiceBackend|name s;port @ServiceBackendPort o
networking.v1.IngressSpec|ingressClassName s #4 p o ?;defaultBackend @IngressBackend #1 p o ?;tls []@IngressTLS o ? Latomic;rules []@IngressRule o ? Latomic
networking.v1.IngressStatus|loadBalancer @IngressLoadBalancerStatus o ?
networking.v1.IngressTLS|hosts []s o ? Latomic;secretName s o ?
networking.v1.Ingress|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @IngressSpec o ?;status @IngressStatus o ?
networking.v1.NetworkPolicyEgressRule|ports []@NetworkPolicyPort o ? Latomic;to []@NetworkPolicyPeer o ? Latomic
networking.v1.NetworkPolicyIngressRule|ports []@NetworkPolicyPort o ? Latomic;from []@NetworkPolicyPeer o ? Latomic
networking.v1.NetworkPolicyPeer|podSelector @meta.v1.LabelSelector p o ?;namespaceSelector @meta.v1.LabelSelector p o ?;ipBlock @IPBlock p o ?
networking.v1.NetworkPolicyPort|protocol s p o ?;port x p o ?;endPort i p o ?
networking.v1.NetworkPolicySpec|podSelector @meta.v1.LabelSelector ?;ingress []@NetworkPolicyIngressRule o ? Latomic;egress []@NetworkPolicyEgressRule o ? Latomic;policyTypes []s o ? Latomic
networking.v1.NetworkPolicy|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @NetworkPolicySpec o ?
networking.v1.ParentReference|group s o ?;resource s o !;namespace s o ?;name s o !
networking.v1.ServiceBackendPort|name s o ?;number i o ?
networking.v1.ServiceCIDRSpec|cidrs []s o ? Latomic
networking.v1.ServiceCIDRStatus|conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype
networking.v1.ServiceCIDR|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ServiceCIDRSpec o ?;status @ServiceCIDRStatus o ?
networking.v1beta1.IPAddressSpec|parentRef @ParentReference p o !
networking.v1beta1.IPAddress|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @IPAddressSpec o !
networking.v1beta1.ParentReference|group s o ?;resource s o !;namespace s o ?;name s o !
networking.v1beta1.ServiceCIDRSpec|cidrs []s o ? Latomic
networking.v1beta1.ServiceCIDRStatus|conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype
networking.v1beta1.ServiceCIDR|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ServiceCIDRSpec o ?;status @ServiceCIDRStatus o ?
node.v1.Overhead|podFixed {}q o ?
node.v1.RuntimeClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;handler s !;overhead @Overhead p o ?;scheduling @Scheduling p o ?
node.v1.Scheduling|nodeSelector {}s o ? Matomic;tolerations []@core.v1.Toleration o ? Latomic
policy.v1.Eviction|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;deleteOptions @meta.v1.DeleteOptions p o ?
policy.v1.PodDisruptionBudgetSpec|minAvailable x p o ?;selector @meta.v1.LabelSelector p o ? Sreplace;maxUnavailable x p o ?;unhealthyPodEvictionPolicy s p o ?
policy.v1.PodDisruptionBudgetStatus|observedGeneration l o ?;disruptedPods {}t o ?;disruptionsAllowed i ?;currentHealthy i ?;desiredHealthy i ?;expectedPods i ?;conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype
policy.v1.PodDisruptionBudget|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @PodDisruptionBudgetSpec o ?;status @PodDisruptionBudgetStatus o ?
rbac.v1.AggregationRule|clusterRoleSelectors []@meta.v1.LabelSelector o ? Latomic
rbac.v1.ClusterRoleBinding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;subjects []@Subject o ? Latomic;roleRef @RoleRef !
rbac.v1.ClusterRole|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;rules []@PolicyRule ? Latomic;aggregationRule @AggregationRule p o ?
rbac.v1.PolicyRule|verbs []s ! Latomic;apiGroups []s o ? Latomic;resources []s o ? Latomic;resourceNames []s o ? Latomic;nonResourceURLs []s o ? Latomic
rbac.v1.RoleBinding|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;subjects []@Subject o ? Latomic;roleRef @RoleRef !
rbac.v1.RoleRef|apiGroup s ?;kind s !;name s !
rbac.v1.Role|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;rules []@PolicyRule ? Latomic
rbac.v1.Subject|kind s !;apiGroup s o ?;name s !;namespace s o ?
resource.v1.AllocatedDeviceStatus|driver s !;pool s !;device s !;shareID s #7 p o ?;conditions []@meta.v1.Condition #4 ? Lmap Ktype;data j p o ?;networkData @NetworkDeviceData p o ?
resource.v1.AllocationResult|devices @DeviceAllocationResult o ?;nodeSelector @core.v1.NodeSelector #3 p o ?;allocationTimestamp t #5 p o ?
resource.v1.CELDeviceSelector|expression s !
resource.v1.CapacityRequestPolicyRange|min q p o !;max q p o ?;step q p o ?
resource.v1.CapacityRequestPolicy|default q p ?;validValues []q #3 o ? Latomic;validRange @CapacityRequestPolicyRange p o ?
resource.v1.CapacityRequirements|requests {}q o ?
resource.v1.CounterSet|name s !;counters {}@Counter o !
resource.v1.Counter|value q !
resource.v1.DeviceAllocationConfiguration|source s !;requests []s o ? Latomic;opaque @OpaqueDeviceConfiguration #3/1 p o ?
resource.v1.DeviceAllocationResult|results []@DeviceRequestAllocationResult o ? Latomic;config []@DeviceAllocationConfiguration o ? Latomic
resource.v1.DeviceAttribute|int l #2 p o ?;bool b p o ?;string s p o ?;version s p o ?;ints []l o ? Latomic;bools []b o ? Latomic;strings []s o ? Latomic;versions []s o ? Latomic
resource.v1.DeviceCapacity|value q !;requestPolicy @CapacityRequestPolicy p o ?
resource.v1.DeviceClaimConfiguration|requests []s o ? Latomic;opaque @OpaqueDeviceConfiguration #2/1 p o ?
resource.v1.DeviceClaim|requests []@DeviceRequest ? Latomic;constraints []@DeviceConstraint o ? Latomic;config []@DeviceClaimConfiguration o ? Latomic
resource.v1.DeviceClassConfiguration|opaque @OpaqueDeviceConfiguration #1/1 p o ?
resource.v1.DeviceClassSpec|selectors []@DeviceSelector o ? Latomic;config []@DeviceClassConfiguration o ? Latomic;extendedResourceName s #4 p o ?
resource.v1.DeviceClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @DeviceClassSpec
resource.v1.DeviceConstraint|requests []s o ? Latomic;matchAttribute s p o ?;distinctAttribute s p o ?
resource.v1.DeviceCounterConsumption|counterSet s !;counters {}@Counter o !
resource.v1.DeviceRequestAllocationResult|request s !;driver s !;pool s !;device s !;adminAccess b p o ?;tolerations []@DeviceToleration o ? Latomic;bindingConditions []s o ? Latomic;bindingFailureConditions []s o ? Latomic;shareID s p o ?;consumedCapacity {}q o ?
resource.v1.DeviceRequest|name s !;exactly @ExactDeviceRequest p o ?;firstAvailable []@DeviceSubRequest o ? Latomic
resource.v1.DeviceSelector|cel @CELDeviceSelector p o ?
resource.v1.DeviceSubRequest|name s !;deviceClassName s !;selectors []@DeviceSelector o ? Latomic;allocationMode s o ?;count l o ?;tolerations []@DeviceToleration o ? Latomic;capacity @CapacityRequirements p o ?
resource.v1.DeviceTaint|key s !;value s o ?;effect s !;timeAdded t p o ?
resource.v1.DeviceToleration|key s o ?;operator s o ? ="Equal";value s o ?;effect s o ?;tolerationSeconds l p o ?
resource.v1.Device|name s !;attributes {}@DeviceAttribute o ?;capacity {}@DeviceCapacity o ?;consumesCounters []@DeviceCounterConsumption o ? Latomic;nodeName s p o ?;nodeSelector @core.v1.NodeSelector p o ?;allNodes b p o ?;taints []@DeviceTaint o ? Latomic;bindsToNode b p o ?;bindingConditions []s o ? Latomic;bindingFailureConditions []s o ? Latomic;allowMultipleAllocations b p o ?;nodeAllocatableResourceMappings {}@NodeAllocatableResourceMapping o ?
resource.v1.ExactDeviceRequest|deviceClassName s !;selectors []@DeviceSelector o ? Latomic;allocationMode s o ?;count l o ?;adminAccess b p o ?;tolerations []@DeviceToleration o ? Latomic;capacity @CapacityRequirements p o ?
resource.v1.NetworkDeviceData|interfaceName s o ?;ips []s o ? Latomic;hardwareAddress s o ?
resource.v1.NodeAllocatableResourceMapping|capacityKey s p o ?;allocationMultiplier q p o ?
resource.v1.OpaqueDeviceConfiguration|driver s !;parameters j !
resource.v1.ResourceClaimConsumerReference|apiGroup s o ?;resource s #3 !;name s !;uid s !
resource.v1.ResourceClaimSpec|devices @DeviceClaim ?
resource.v1.ResourceClaimStatus|allocation @AllocationResult p o ?;reservedFor []@ResourceClaimConsumerReference o ? Lmap Kuid Smerge kuid;devices []@AllocatedDeviceStatus #4 o ? Lmap Kdriver,device,pool,shareID
resource.v1.ResourceClaimTemplateSpec|metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimSpec
resource.v1.ResourceClaimTemplate|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimTemplateSpec
resource.v1.ResourceClaim|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimSpec;status @ResourceClaimStatus o ?
resource.v1.ResourcePool|name s !;generation l !;resourceSliceCount l !
resource.v1.ResourceSliceSpec|driver s !;pool @ResourcePool !;nodeName s p o ?;nodeSelector @core.v1.NodeSelector p o ?;allNodes b p o ?;devices []@Device o ? Latomic;perDeviceNodeSelection b p o ?;sharedCounters []@CounterSet o ? Latomic
resource.v1.ResourceSlice|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceSliceSpec !
resource.v1alpha3.DeviceTaintRuleSpec|deviceSelector @DeviceTaintSelector p o ?;taint @DeviceTaint o !
resource.v1alpha3.DeviceTaintRuleStatus|conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype
resource.v1alpha3.DeviceTaintRule|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @DeviceTaintRuleSpec !;status @DeviceTaintRuleStatus o ?
resource.v1alpha3.DeviceTaintSelector|driver s #2 p o ?;pool s p o ?;device s p o ?
resource.v1alpha3.DeviceTaint|key s !;value s o ?;effect s !;timeAdded t p o ?
resource.v1alpha3.PoolStatus|driver s o !;poolName s o !;generation l #9 !;resourceSliceCount i #8 p o ?;totalDevices i #4 p o ?;allocatedDevices i p o ?;availableDevices i p o ?;unavailableDevices i p o ?;nodeName s #3 p o ?;validationError s #10 p o ?
resource.v1alpha3.ResourcePoolStatusRequestSpec|driver s !;poolName s p o ?;limit i p o ? =100
resource.v1alpha3.ResourcePoolStatusRequestStatus|poolCount i #6 p o !;pools []@PoolStatus #2 o ? Latomic;conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype
resource.v1alpha3.ResourcePoolStatusRequest|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o !;spec @ResourcePoolStatusRequestSpec !;status @ResourcePoolStatusRequestStatus p o ?
resource.v1beta1.AllocatedDeviceStatus|driver s !;pool s !;device s !;shareID s #7 p o ?;conditions []@meta.v1.Condition #4 ? Lmap Ktype;data j p o ?;networkData @NetworkDeviceData p o ?
resource.v1beta1.AllocationResult|devices @DeviceAllocationResult o ?;nodeSelector @core.v1.NodeSelector #3 p o ?;allocationTimestamp t #5 p o ?
resource.v1beta1.BasicDevice|attributes {}@DeviceAttribute o ?;capacity {}@DeviceCapacity o ?;consumesCounters []@DeviceCounterConsumption o ? Latomic;nodeName s p o ?;nodeSelector @core.v1.NodeSelector p o ?;allNodes b p o ?;taints []@DeviceTaint o ? Latomic;bindsToNode b p o ?;bindingConditions []s o ? Latomic;bindingFailureConditions []s o ? Latomic;allowMultipleAllocations b p o ?;nodeAllocatableResourceMappings {}@NodeAllocatableResourceMapping o ?
resource.v1beta1.CELDeviceSelector|expression s !
resource.v1beta1.CapacityRequestPolicyRange|min q p o !;max q p o ?;step q p o ?
resource.v1beta1.CapacityRequestPolicy|default q p ?;validValues []q #3 o ? Latomic;validRange @CapacityRequestPolicyRange p o ?
resource.v1beta1.CapacityRequirements|requests {}q o ?
resource.v1beta1.CounterSet|name s !;counters {}@Counter o !
resource.v1beta1.Counter|value q !
resource.v1beta1.DeviceAllocationConfiguration|source s !;requests []s o ? Latomic;opaque @OpaqueDeviceConfiguration #3/1 p o ?
resource.v1beta1.DeviceAllocationResult|results []@DeviceRequestAllocationResult o ? Latomic;config []@DeviceAllocationConfiguration o ? Latomic
resource.v1beta1.DeviceAttribute|int l #2 p o ?;bool b p o ?;string s p o ?;version s p o ?;ints []l o ? Latomic;bools []b o ? Latomic;strings []s o ? Latomic;versions []s o ? Latomic
resource.v1beta1.DeviceCapacity|value q !;requestPolicy @CapacityRequestPolicy p o ?
resource.v1beta1.DeviceClaimConfiguration|requests []s o ? Latomic;opaque @OpaqueDeviceConfiguration #2/1 p o ?
resource.v1beta1.DeviceClaim|requests []@DeviceRequest ? Latomic;constraints []@DeviceConstraint o ? Latomic;config []@DeviceClaimConfiguration o ? Latomic
resource.v1beta1.DeviceClassConfiguration|opaque @OpaqueDeviceConfiguration #1/1 p o ?
resource.v1beta1.DeviceClassSpec|selectors []@DeviceSelector o ? Latomic;config []@DeviceClassConfiguration o ? Latomic;extendedResourceName s #4 p o ?
resource.v1beta1.DeviceClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @DeviceClassSpec
resource.v1beta1.DeviceConstraint|requests []s o ? Latomic;matchAttribute s p o ?;distinctAttribute s p o ?
resource.v1beta1.DeviceCounterConsumption|counterSet s !;counters {}@Counter o !
resource.v1beta1.DeviceRequestAllocationResult|request s !;driver s !;pool s !;device s !;adminAccess b p o ?;tolerations []@DeviceToleration o ? Latomic;bindingConditions []s o ? Latomic;bindingFailureConditions []s o ? Latomic;shareID s p o ?;consumedCapacity {}q o ?
resource.v1beta1.DeviceRequest|name s !;deviceClassName s ?;selectors []@DeviceSelector o ? Latomic;allocationMode s o ?;count l o ?;adminAccess b p o ?;firstAvailable []@DeviceSubRequest o ? Latomic;tolerations []@DeviceToleration o ? Latomic;capacity @CapacityRequirements p o ?
resource.v1beta1.DeviceSelector|cel @CELDeviceSelector p o ?
resource.v1beta1.DeviceSubRequest|name s !;deviceClassName s !;selectors []@DeviceSelector o ? Latomic;allocationMode s o ?;count l o ?;tolerations []@DeviceToleration #7 o ? Latomic;capacity @CapacityRequirements p o ?
resource.v1beta1.DeviceTaint|key s !;value s o ?;effect s !;timeAdded t p o ?
resource.v1beta1.DeviceToleration|key s o ?;operator s o ? ="Equal";value s o ?;effect s o ?;tolerationSeconds l p o ?
resource.v1beta1.Device|name s !;basic @BasicDevice p o ?
resource.v1beta1.NetworkDeviceData|interfaceName s o ?;ips []s o ? Latomic;hardwareAddress s o ?
resource.v1beta1.NodeAllocatableResourceMapping|capacityKey s p o ?;allocationMultiplier q p o ?
resource.v1beta1.OpaqueDeviceConfiguration|driver s !;parameters j !
resource.v1beta1.ResourceClaimConsumerReference|apiGroup s o ?;resource s #3 !;name s !;uid s !
resource.v1beta1.ResourceClaimSpec|devices @DeviceClaim ?
resource.v1beta1.ResourceClaimStatus|allocation @AllocationResult p o ?;reservedFor []@ResourceClaimConsumerReference o ? Lmap Kuid Smerge kuid;devices []@AllocatedDeviceStatus #4 o ? Lmap Kdriver,device,pool,shareID
resource.v1beta1.ResourceClaimTemplateSpec|metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimSpec
resource.v1beta1.ResourceClaimTemplate|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimTemplateSpec
resource.v1beta1.ResourceClaim|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimSpec;status @ResourceClaimStatus o ?
resource.v1beta1.ResourcePool|name s !;generation l !;resourceSliceCount l !
resource.v1beta1.ResourceSliceSpec|driver s !;pool @ResourcePool !;nodeName s o ?;nodeSelector @core.v1.NodeSelector p o ?;allNodes b o ?;devices []@Device o ? Latomic;perDeviceNodeSelection b p o ?;sharedCounters []@CounterSet o ? Latomic
resource.v1beta1.ResourceSlice|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceSliceSpec !
resource.v1beta2.AllocatedDeviceStatus|driver s !;pool s !;device s !;shareID s #7 p o ?;conditions []@meta.v1.Condition #4 ? Lmap Ktype;data j p o ?;networkData @NetworkDeviceData p o ?
resource.v1beta2.AllocationResult|devices @DeviceAllocationResult o ?;nodeSelector @core.v1.NodeSelector #3 p o ?;allocationTimestamp t #5 p o ?
resource.v1beta2.CELDeviceSelector|expression s !
resource.v1beta2.CapacityRequestPolicyRange|min q p o !;max q p o ?;step q p o ?
resource.v1beta2.CapacityRequestPolicy|default q p ?;validValues []q #3 o ? Latomic;validRange @CapacityRequestPolicyRange p o ?
resource.v1beta2.CapacityRequirements|requests {}q o ?
resource.v1beta2.CounterSet|name s !;counters {}@Counter o !
resource.v1beta2.Counter|value q !
resource.v1beta2.DeviceAllocationConfiguration|source s !;requests []s o ? Latomic;opaque @OpaqueDeviceConfiguration #3/1 p o ?
resource.v1beta2.DeviceAllocationResult|results []@DeviceRequestAllocationResult o ? Latomic;config []@DeviceAllocationConfiguration o ? Latomic
resource.v1beta2.DeviceAttribute|int l #2 p o ?;bool b p o ?;string s p o ?;version s p o ?;ints []l o ? Latomic;bools []b o ? Latomic;strings []s o ? Latomic;versions []s o ? Latomic
resource.v1beta2.DeviceCapacity|value q !;requestPolicy @CapacityRequestPolicy p o ?
resource.v1beta2.DeviceClaimConfiguration|requests []s o ? Latomic;opaque @OpaqueDeviceConfiguration #2/1 p o ?
resource.v1beta2.DeviceClaim|requests []@DeviceRequest ? Latomic;constraints []@DeviceConstraint o ? Latomic;config []@DeviceClaimConfiguration o ? Latomic
resource.v1beta2.DeviceClassConfiguration|opaque @OpaqueDeviceConfiguration #1/1 p o ?
resource.v1beta2.DeviceClassSpec|selectors []@DeviceSelector o ? Latomic;config []@DeviceClassConfiguration o ? Latomic;extendedResourceName s #4 p o ?
resource.v1beta2.DeviceClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @DeviceClassSpec
resource.v1beta2.DeviceConstraint|requests []s o ? Latomic;matchAttribute s p o ?;distinctAttribute s p o ?
resource.v1beta2.DeviceCounterConsumption|counterSet s !;counters {}@Counter o !
resource.v1beta2.DeviceRequestAllocationResult|request s !;driver s !;pool s !;device s !;adminAccess b p o ?;tolerations []@DeviceToleration o ? Latomic;bindingConditions []s o ? Latomic;bindingFailureConditions []s o ? Latomic;shareID s p o ?;consumedCapacity {}q o ?
resource.v1beta2.DeviceRequest|name s !;exactly @ExactDeviceRequest p o ?;firstAvailable []@DeviceSubRequest o ? Latomic
resource.v1beta2.DeviceSelector|cel @CELDeviceSelector p o ?
resource.v1beta2.DeviceSubRequest|name s !;deviceClassName s !;selectors []@DeviceSelector o ? Latomic;allocationMode s o ?;count l o ?;tolerations []@DeviceToleration o ? Latomic;capacity @CapacityRequirements p o ?
resource.v1beta2.DeviceTaintRuleSpec|deviceSelector @DeviceTaintSelector p o ?;taint @DeviceTaint o !
resource.v1beta2.DeviceTaintRuleStatus|conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype
resource.v1beta2.DeviceTaintRule|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @DeviceTaintRuleSpec !;status @DeviceTaintRuleStatus o ?
resource.v1beta2.DeviceTaintSelector|driver s #2 p o ?;pool s p o ?;device s p o ?
resource.v1beta2.DeviceTaint|key s !;value s o ?;effect s !;timeAdded t p o ?
resource.v1beta2.DeviceToleration|key s o ?;operator s o ? ="Equal";value s o ?;effect s o ?;tolerationSeconds l p o ?
resource.v1beta2.Device|name s !;attributes {}@DeviceAttribute o ?;capacity {}@DeviceCapacity o ?;consumesCounters []@DeviceCounterConsumption o ? Latomic;nodeName s p o ?;nodeSelector @core.v1.NodeSelector p o ?;allNodes b p o ?;taints []@DeviceTaint o ? Latomic;bindsToNode b p o ?;bindingConditions []s o ? Latomic;bindingFailureConditions []s o ? Latomic;allowMultipleAllocations b p o ?;nodeAllocatableResourceMappings {}@NodeAllocatableResourceMapping o ?
resource.v1beta2.ExactDeviceRequest|deviceClassName s !;selectors []@DeviceSelector o ? Latomic;allocationMode s o ?;count l o ?;adminAccess b p o ?;tolerations []@DeviceToleration o ? Latomic;capacity @CapacityRequirements p o ?
resource.v1beta2.NetworkDeviceData|interfaceName s o ?;ips []s o ? Latomic;hardwareAddress s o ?
resource.v1beta2.NodeAllocatableResourceMapping|capacityKey s p o ?;allocationMultiplier q p o ?
resource.v1beta2.OpaqueDeviceConfiguration|driver s !;parameters j !
resource.v1beta2.ResourceClaimConsumerReference|apiGroup s o ?;resource s #3 !;name s !;uid s !
resource.v1beta2.ResourceClaimSpec|devices @DeviceClaim ?
resource.v1beta2.ResourceClaimStatus|allocation @AllocationResult p o ?;reservedFor []@ResourceClaimConsumerReference o ? Lmap Kuid Smerge kuid;devices []@AllocatedDeviceStatus #4 o ? Lmap Kdriver,device,pool,shareID
resource.v1beta2.ResourceClaimTemplateSpec|metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimSpec
resource.v1beta2.ResourceClaimTemplate|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimTemplateSpec
resource.v1beta2.ResourceClaim|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceClaimSpec;status @ResourceClaimStatus o ?
resource.v1beta2.ResourcePool|name s !;generation l !;resourceSliceCount l !
resource.v1beta2.ResourceSliceSpec|driver s !;pool @ResourcePool !;nodeName s p o ?;nodeSelector @core.v1.NodeSelector p o ?;allNodes b p o ?;devices []@Device o ? Latomic;perDeviceNodeSelection b p o ?;sharedCounters []@CounterSet o ? Latomic
resource.v1beta2.ResourceSlice|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @ResourceSliceSpec !
scheduling.v1.PriorityClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;value i ?;globalDefault b o ?;description s o ?;preemptionPolicy s p o ?
scheduling.v1alpha2.BasicSchedulingPolicy|
scheduling.v1alpha2.GangSchedulingPolicy|minCount i !
scheduling.v1alpha2.PodGroupResourceClaimStatus|name s !;resourceClaimName s p o ?
scheduling.v1alpha2.PodGroupResourceClaim|name s !;resourceClaimName s p o ?;resourceClaimTemplateName s p o ?
scheduling.v1alpha2.PodGroupSchedulingConstraints|topology []@TopologyConstraint o ? Latomic
scheduling.v1alpha2.PodGroupSchedulingPolicy|basic @BasicSchedulingPolicy p o ?;gang @GangSchedulingPolicy p o ?
scheduling.v1alpha2.PodGroupSpec|podGroupTemplateRef @PodGroupTemplateReference p ?;schedulingPolicy @PodGroupSchedulingPolicy !;schedulingConstraints @PodGroupSchedulingConstraints p o ?;resourceClaims []@PodGroupResourceClaim o ? Lmap Kname Smerge,retainKeys kname;disruptionMode s p o ? ="Pod";priorityClassName s o ?;priority i p o ?
scheduling.v1alpha2.PodGroupStatus|conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype;resourceClaimStatuses []@PodGroupResourceClaimStatus o ? Lmap Kname Smerge,retainKeys kname
scheduling.v1alpha2.PodGroupTemplateReference|workload @WorkloadPodGroupTemplateReference p ?
scheduling.v1alpha2.PodGroupTemplate|name s !;schedulingPolicy @PodGroupSchedulingPolicy !;schedulingConstraints @PodGroupSchedulingConstraints p ?;resourceClaims []@PodGroupResourceClaim o ? Lmap Kname Smerge,retainKeys kname;disruptionMode s p o ?;priorityClassName s o ?;priority i p o ?
scheduling.v1alpha2.PodGroup|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @PodGroupSpec !;status @PodGroupStatus o ?
scheduling.v1alpha2.TopologyConstraint|key s !
scheduling.v1alpha2.TypedLocalObjectReference|apiGroup s o ?;kind s !;name s !
scheduling.v1alpha2.WorkloadPodGroupTemplateReference|workloadName s !;podGroupTemplateName s !
scheduling.v1alpha2.WorkloadSpec|controllerRef @TypedLocalObjectReference p o ?;podGroupTemplates []@PodGroupTemplate ! Lmap Kname
scheduling.v1alpha2.Workload|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @WorkloadSpec !
storage.v1.CSIDriverSpec|attachRequired b p o ?;podInfoOnMount b p o ?;volumeLifecycleModes []s o ? Lset;storageCapacity b p o ?;fsGroupPolicy s p o ?;tokenRequests []@TokenRequest o ? Latomic;requiresRepublish b p o ?;seLinuxMount b p o ?;nodeAllocatableUpdatePeriodSeconds l p o ?;serviceAccountTokenInSecrets b p o ?;preventPodSchedulingIfMissing b p o ?
storage.v1.CSIDriver|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o;spec @CSIDriverSpec
storage.v1.CSINodeDriver|name s;nodeID s;topologyKeys []s ? Latomic;allocatable @VolumeNodeResources p o ?
storage.v1.CSINodeSpec|drivers []@CSINodeDriver Lmap Kname Smerge kname
storage.v1.CSINode|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o;spec @CSINodeSpec
storage.v1.CSIStorageCapacity|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;nodeTopology @meta.v1.LabelSelector p o ?;storageClassName s;capacity q p o ?;maximumVolumeSize q p o ?
storage.v1.StorageClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;provisioner s !;parameters {}s o ?;reclaimPolicy s p o ?;mountOptions []s o ? Latomic;allowVolumeExpansion b p o ?;volumeBindingMode s p o ?;allowedTopologies []@core.v1.TopologySelectorTerm o ? Latomic
storage.v1.TokenRequest|audience s;expirationSeconds l p o ?
storage.v1.VolumeAttachmentSource|persistentVolumeName s p o ?;inlineVolumeSpec @core.v1.PersistentVolumeSpec p o ?
storage.v1.VolumeAttachmentSpec|attacher s !;source @VolumeAttachmentSource;nodeName s
storage.v1.VolumeAttachmentStatus|attached b;attachmentMetadata {}s o ?;attachError @VolumeError p o ?;detachError @VolumeError p o ?
storage.v1.VolumeAttachment|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @VolumeAttachmentSpec !;status @VolumeAttachmentStatus o ?
storage.v1.VolumeAttributesClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;driverName s;parameters {}s o
storage.v1.VolumeError|time t o ?;message s o ?;errorCode i p o ?
storage.v1.VolumeNodeResources|count i p o ?
storage.v1alpha1.VolumeAttributesClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;driverName s;parameters {}s o
storage.v1beta1.VolumeAttributesClass|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;driverName s;parameters {}s o
storagemigration.v1beta1.StorageVersionMigrationSpec|resource @meta.v1.GroupResource
storagemigration.v1beta1.StorageVersionMigrationStatus|conditions []@meta.v1.Condition o ? Lmap Ktype Smerge ktype;resourceVersion s o
storagemigration.v1beta1.StorageVersionMigration|kind s #- o ?;apiVersion s #- o ?;metadata @meta.v1.ObjectMeta o ?;spec @StorageVersionMigrationSpec o ?;status @StorageVersionMigrationStatus o ?`;
