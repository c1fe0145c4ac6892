using Xunit.Sdk;
using Xunit.v3;

// Most of these tests wait for processes, so more of them run at once than there are processors.
[assembly: Parallelization(MaxThreads = 6)]
[assembly: TestCollectionOrderer(typeof(MiniKube.Integration.Tests.LongestFirst))]

namespace MiniKube.Integration.Tests;

/// <summary>Starts the classes that take longest first, so that none of them is left over at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest = ["EtcdctlCheckTests", "SameAsKubectlTests", "BackupScheduleTests", "NodeTests",
        "StoredFormatTests", "MkStoreTests", "SnapshotFileTests", "BucketRestoreTests", "AuthBackupTests", "OurClusterTests",
        "FullDiskTests", "RecoverTests", "PausedLeaderTests"];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection => [.. testCollections.OrderBy(collection => PlaceOf(collection.TestCollectionDisplayName))];

    /// <param name="collection">Contains the full name of its class.</param>
    private static int PlaceOf(string collection)
    {
        var place = Array.FindIndex(Longest, name => collection.Contains('.' + name, StringComparison.Ordinal));
        return place >= 0 ? place : Longest.Length;
    }
}
