using System.Collections.Frozen;

namespace MiniKube.ControlPlane.ApiServer.Configuration;

/// <summary>The feature gates of Kubernetes 1.36, by the values that this server accepts for them.</summary>
internal static class KnownGates
{
    /// <summary>The gates that can have either value. Kubernetes disables both by default.</summary>
    public const string MaxUnavailableStatefulSet = "MaxUnavailableStatefulSet", VolumeLimitScaling = "VolumeLimitScaling";

    /// <summary>Features that are always enabled here, and that Kubernetes does not allow to be disabled.</summary>
    public static FrozenSet<string> LockedOn { get; } = Names("""
        APIServerTracing AggregatedDiscoveryRemoveBetaType AnonymousAuthConfigurableEndpoints AnyVolumeDataSource
        AuthorizeNodeWithSelectors AuthorizeWithSelectors BtreeWatchCache CRDValidationRatcheting CSIServiceAccountTokenSecrets
        ConsistentListFromCache CustomResourceFieldSelectors DRAAdminAccess DeclarativeValidation DisableAllocatorDualWrite
        DisableNodeKubeProxyVersion DynamicResourceAllocation ExecProbeTimeout ImageMaximumGCAge ImageVolume InOrderInformers
        InPlacePodVerticalScaling JobBackoffLimitPerIndex JobManagedBy JobPodReplacementPolicy JobSuccessPolicy KubeletCgroupDriverFromCRI
        KubeletFineGrainedAuthz KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet KubeletTracing LogarithmicScaleDown
        MatchLabelKeysInPodAffinity MultiCIDRServiceAllocator MutableCSINodeAllocatableCount NFTablesProxyMode
        NodeInclusionPolicyInPodTopologySpread OrderedNamespaceDeletion PodLifecycleSleepAction PodLifecycleSleepActionAllowZero
        PodObservedGenerationTracking PodSchedulingReadiness PreferSameTrafficDistribution ProcMountType RecoverVolumeExpansionFailure
        RecursiveReadOnlyMounts RelaxedDNSSearchValidation RelaxedEnvironmentVariableValidation ResilientWatchCacheInitialization
        RetryGenerateName SchedulerQueueingHints SeparateTaintEvictionController ServiceAccountTokenJTI ServiceAccountTokenNodeBinding
        ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo SidecarContainers StreamingCollectionEncodingToJSON
        StreamingCollectionEncodingToProtobuf StructuredAuthenticationConfiguration SupplementalGroupsPolicy UserNamespacesSupport
        VolumeAttributesClass
        """);

    /// <summary>Kubernetes does not allow these to be enabled.</summary>
    public static FrozenSet<string> LockedOff { get; } = Names("""
        AllowOverwriteTerminationGracePeriodSeconds GitRepoVolumeDriver SeparateCacheWatchRPC
        """);

    /// <summary>Features that are always enabled here, and by default in Kubernetes.</summary>
    public static FrozenSet<string> On { get; } = Names("""
        APIResponseCompression AuthorizePodWebsocketUpgradeCreatePermission ClearingNominatedNodeNameAfterBinding ContainerRestartRules
        DRAConsumableCapacity DRADeviceBindingConditions DRADeviceTaints DRAExtendedResource DRAPartitionableDevices DRAPrioritizedList
        DRAResourceClaimDeviceStatus DRAResourceClaimGranularStatusAuthorization DeclarativeValidationBeta
        DeploymentReplicaSetTerminatingReplicas EnvFiles ExtendWebSocketsToKubelet HPAConfigurableTolerance HostnameOverride
        InPlacePodLevelResourcesVerticalScaling InPlacePodVerticalScalingInitContainers KubeletServiceAccountTokenForCredentialProviders
        ListFromCacheSnapshot MatchLabelKeysInPodTopologySpread MatchLabelKeysInPodTopologySpreadSelectorMerge
        MutablePodResourcesForSuspendedJobs MutableSchedulingDirectivesForSuspendedJobs MutatingAdmissionPolicy OpenAPIEnums
        PodDeletionCost PodLevelResources PodTopologyLabelsAdmission PortForwardWebsockets PreventStaticPodAPIReferences
        RelaxedServiceNameValidation RemoteRequestHeaderUID ResourceHealthStatus ResourceHealthStatusMessage
        RestartAllContainersOnContainerExits ServiceAccountNodeAudienceRestriction ServiceCIDRStatusFieldWiping StorageNamespaceIndex
        StorageVersionHash StrictIPCIDRValidation TokenRequestServiceAccountUIDValidation TranslateStreamCloseWebsocketRequests
        UnauthenticatedHTTP2DOSMitigation WatchCacheInitializationPostStartHook WatchList
        """);

    /// <summary>Features that are disabled by default in Kubernetes, and cannot be enabled here.</summary>
    public static FrozenSet<string> Off { get; } = Names("""
        APIServingWithRoutine AllAlpha AllowInsecureKubeletCertificateSigningRequests AllowUnsafeMalformedObjectDeletion
        CBORServingAndStorage ClusterTrustBundle ClusterTrustBundleProjection ConcurrentWatchObjectDecode ContainerStopSignals
        CoordinatedLeaderElection CrossNamespaceVolumeDataSource DRADeviceTaintRules DRAListTypeAttributes DRANodeAllocatableResources
        DRAResourcePoolStatus DRAWorkloadResourceClaims GenericWorkload HPAScaleToZero ImageVolumeWithDigest KMSv1 LoggingAlphaOptions
        ManifestBasedAdmissionControlConfig MutablePVNodeAffinity NativeHistograms PodCertificateRequest PodLogsQuerySplitStreams
        SELinuxMount ShardedListAndWatch StorageVersionAPI StorageVersionMigrator TaintTolerationComparisonOperators
        TopologyAwareWorkloadScheduling UserNamespacesHostNetworkSupport WorkloadAwarePreemption WorkloadWithJob
        """);

    /// <summary>Features that are enabled by default in Kubernetes, but that this server lacks.</summary>
    public static FrozenSet<string> Missing { get; } = Names("""
        APIServerIdentity ComponentFlagz ComponentStatusz ConstrainedImpersonation ContextualLogging DetectCacheInconsistency
        LoggingBetaOptions UnknownVersionInteroperabilityProxy
        """);

    /// <summary>Features that MiniKube lacks, wholly or in part, and that Kubernetes enables by default. Unlike those that are
    /// <see cref="Missing"/>, they can be set to true, with a warning, because test suites and configurations name them.</summary>
    public static FrozenSet<string> Tolerated { get; } = Names("""
        AllowParsingUserUIDFromCertAuth CPUManagerPolicyOptions CRDObservedGenerationTracking ExternalServiceAccountTokenSigner
        NodeDeclaredFeatures NodeLogQuery NodeSwap SELinuxChangePolicy SELinuxMountReadWriteOncePod SizeBasedListCostEstimate
        StructuredAuthenticationConfigurationEgressSelector StructuredAuthenticationConfigurationJWKSMetrics SystemdWatchdog
        TopologyManagerPolicyOptions WinDSR WinOverlay
        """);

    /// <summary>Gates of other components and of clients. kube-apiserver accepts either value, which has no effect on its API.</summary>
    public static FrozenSet<string> OfOthers { get; } = Names("""
        AllowDNSOnlyNodeCSR AllowServiceExternalIPs AtomicFIFO CPUManagerPolicyAlphaOptions CPUManagerPolicyBetaOptions CRIListStreaming
        CSIVolumeHealth ChangeContainerStatusOnKubeletRestart ClientsAllowCARotation ClientsAllowCBOR ClientsAllowTLSCacheGC
        ClientsPreferCBOR CloudControllerManagerWatchBasedRoutesReconciliation CloudControllerManagerWebhook ContainerCheckpoint
        CustomCPUCFSQuotaPeriod DRASchedulerFilterTimeout DeclarativeValidationTakeover DisableCPUQuotaWithExclusiveCPUs EventedPLEG
        GangScheduling GracefulNodeShutdown GracefulNodeShutdownBasedOnPodPriority InOrderInformersBatchProcess
        InPlacePodVerticalScalingExclusiveCPUs InPlacePodVerticalScalingExclusiveMemory InformerResourceVersion KubeletCrashLoopBackOffMax
        KubeletEnsureSecretPulledImages KubeletInUserNamespace KubeletPodResourcesListUseActivePods KubeletRegistrationGetOnExistsOnly
        KubeletSeparateDiskGC LocalStorageCapacityIsolationFSQuotaMonitoring MemoryQoS NominatedNodeNameForExpectation
        OpportunisticBatching PLEGOnDemandRelist PersistentVolumeClaimUnusedSinceTime PodAndContainerStatsFromCRI PodLevelResourceManagers
        PodReadyToStartContainersCondition PodsAPI QOSReserved ReduceDefaultCrashLoopBackOffDecay ReloadKubeletClientCAFile
        ReloadKubeletServerCertificateFile RotateKubeletServerCertificate RuntimeClassInImageCriApi SchedulerAsyncAPICalls
        SchedulerAsyncPreemption SchedulerPopFromBackoffQ StaleControllerConsistencyDaemonSet StaleControllerConsistencyJob
        StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet StatefulSetSemanticRevisionComparison
        StorageCapacityScoring TopologyManagerPolicyAlphaOptions TopologyManagerPolicyBetaOptions UnlockWhileProcessingFIFO
        WatchListClient WindowsCPUAndMemoryAffinity WindowsGracefulNodeShutdown WindowsHostNetwork
        """);

    private static FrozenSet<string> Names(string text) =>
        text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
}
