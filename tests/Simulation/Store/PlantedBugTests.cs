namespace MiniKube.Simulation.Tests.Store;

/// <summary>Proves that the simulation finds typical bugs, and that the same seed passes without the bug.</summary>
public sealed class PlantedBugTests
{
    private const int MostSeeds = 300;

    [Theory]
    [InlineData(StoreBug.VoteNotPersisted)]
    [InlineData(StoreBug.OldTermCommittedByCount)]
    [InlineData(StoreBug.AckBeforeSync)]
    [InlineData(StoreBug.StaleReadAfterPause)]
    [InlineData(StoreBug.WatchEventLostAtCompaction)]
    [InlineData(StoreBug.LeaseRevivedByNewLeader)]
    [InlineData(StoreBug.RightsLostInSnapshot)]
    [InlineData(StoreBug.LeaseForgottenInSnapshot)]
    public void A_planted_bug_is_found(StoreBug bug)
    {
        Finding? found = new Batch(0, MostSeeds, seed => StoreSettings.ForBug(bug, seed)).Run();
        Assert.True(found is not null, $"{bug} was not found within {MostSeeds} seeds");
        string replayed = found.Replay()[^1];
        Assert.True(replayed.StartsWith("again: ", StringComparison.Ordinal), replayed);
        StoreWorld.Run(found.Settings with { Bug = StoreBug.None });
    }
}
