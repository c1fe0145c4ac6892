using Xunit.Abstractions;

// Most of these tests wait for processes, so more of them run at once than there are processors.
[assembly: CollectionBehavior(MaxParallelThreads = 6)]
[assembly: TestCollectionOrderer("MiniKube.Integration.Tests.LongestFirst", "MiniKube.Integration.Tests")]

namespace MiniKube.Integration.Tests;

/// <summary>Starts the classes that take longest first, so that none of them is left over at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest = ["EtcdctlCheckTests", "SameAsKubectlTests", "BackupScheduleTests", "NodeTests",
        "StoredFormatTests", "MkStoreTests", "SnapshotFileTests", "BucketRestoreTests", "AuthBackupTests", "OurClusterTests",
        "FullDiskTests", "RecoverTests", "PausedLeaderTests"];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(
            c => Array.FindIndex(Longest, name => c.DisplayName.EndsWith('.' + name, StringComparison.Ordinal)) is >= 0 and var place
                ? place
                : Longest.Length);
}
