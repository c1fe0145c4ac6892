namespace MiniKube.Machinery.Hosting.Features;

/// <summary>The feature gates with and without which MiniKube works, so that <c>--feature-gates</c> can switch them.</summary>
public static class Gates
{
    public const string AllowParsingUserUIDFromCertAuth = nameof(AllowParsingUserUIDFromCertAuth);
    public const string AllowUnsafeMalformedObjectDeletion = nameof(AllowUnsafeMalformedObjectDeletion);
    public const string ConstrainedImpersonation = nameof(ConstrainedImpersonation);
    public const string CRDObservedGenerationTracking = nameof(CRDObservedGenerationTracking);
    public const string ExcludeAdmissionWebhookVirtualResources = nameof(ExcludeAdmissionWebhookVirtualResources);
    public const string HPAGeneration = nameof(HPAGeneration);
    public const string HPAScaleToZero = nameof(HPAScaleToZero);
    public const string ManifestBasedAdmissionControlConfig = nameof(ManifestBasedAdmissionControlConfig);
    public const string MaxUnavailableStatefulSet = nameof(MaxUnavailableStatefulSet);
    public const string NominatedNodeNameForExpectation = nameof(NominatedNodeNameForExpectation);
    public const string PersistentVolumeClaimUnusedSinceTime = nameof(PersistentVolumeClaimUnusedSinceTime);
    public const string PodLevelResourcesFixDefaulting = nameof(PodLevelResourcesFixDefaulting);
    public const string StorageCapacityScoring = nameof(StorageCapacityScoring);
    public const string VolumeLimitScaling = nameof(VolumeLimitScaling);
    public const string WatchListCompression = nameof(WatchListCompression);

    /// <summary>The names of all constants of this class.</summary>
    public static IReadOnlySet<string> Switchable { get; } = new HashSet<string>(StringComparer.Ordinal)
    {
        AllowParsingUserUIDFromCertAuth, AllowUnsafeMalformedObjectDeletion, ConstrainedImpersonation, CRDObservedGenerationTracking,
        ExcludeAdmissionWebhookVirtualResources, HPAGeneration, HPAScaleToZero, ManifestBasedAdmissionControlConfig,
        MaxUnavailableStatefulSet, NominatedNodeNameForExpectation, PersistentVolumeClaimUnusedSinceTime, PodLevelResourcesFixDefaulting,
        StorageCapacityScoring, VolumeLimitScaling, WatchListCompression,
    };
}
