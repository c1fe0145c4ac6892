namespace MiniKube.Machinery.Hosting.Features;

/// <summary>The feature gates with and without which MiniKube works, so that <c>--feature-gates</c> can switch them.</summary>
public static class Gates
{
    public const string ExcludeAdmissionWebhookVirtualResources = nameof(ExcludeAdmissionWebhookVirtualResources);
    public const string HPAGeneration = nameof(HPAGeneration);
    public const string HPAScaleToZero = nameof(HPAScaleToZero);
    public const string MaxUnavailableStatefulSet = nameof(MaxUnavailableStatefulSet);
    public const string PersistentVolumeClaimUnusedSinceTime = nameof(PersistentVolumeClaimUnusedSinceTime);
    public const string PodLevelResourcesFixDefaulting = nameof(PodLevelResourcesFixDefaulting);
    public const string StorageCapacityScoring = nameof(StorageCapacityScoring);
    public const string VolumeLimitScaling = nameof(VolumeLimitScaling);

    internal static bool IsSwitchable(string name) => name is ExcludeAdmissionWebhookVirtualResources or HPAGeneration or HPAScaleToZero
        or MaxUnavailableStatefulSet or PersistentVolumeClaimUnusedSinceTime or PodLevelResourcesFixDefaulting or StorageCapacityScoring
        or VolumeLimitScaling;
}
