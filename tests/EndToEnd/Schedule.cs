namespace MiniKube.EndToEnd.Tests;

/// <summary>The order of the tests on the shared cluster. The lanes of a stage run side by side, and the classes of a lane one after the
/// other. Classes that are not named here, and tests with <see cref="AloneAttribute"/>, run afterwards, one at a time.</summary>
internal static class Schedule
{
    public static IReadOnlyList<Type[][]> Stages { get; } =
    [
        // These list all pods and nodes, and expect the first revision of the example.
        [[typeof(SameWordsTests)]],

        // These stop no process, and change no node. Only the first lane uses the example, and only the second one has volumes.
        [
            [typeof(DnsTests), typeof(NetworkPolicyTests), typeof(StreamTests), typeof(WorkloadTests)],
            [typeof(AlertTests), typeof(StorageTests), typeof(NodeTests), typeof(OperatorTests)],
            [typeof(ImageLoadTests), typeof(BadInputTests), typeof(PodCertificateTests)],
            [typeof(MysteryTests)],
        ],

        // Pepr runs on node-1, and its webhooks see Namespaces, ConfigMaps and Secrets. The devices need none of these, and restart node-3.
        [[typeof(PeprTests)], [typeof(DeviceTests)]],
    ];
}

/// <summary>Takes a test out of the lane of its class, because it stops a process or changes a node.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class AloneAttribute : Attribute;
