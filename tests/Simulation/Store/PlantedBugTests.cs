namespace MiniKube.Simulation.Tests.Store;

/// <summary>Proves that the simulation finds typical bugs, and that the same seed passes without the bug.</summary>
public sealed class PlantedBugTests
{
    private const int MostSeeds = 300;

    /// <summary>The quick budget has one bug that takes few seeds.</summary>
    public static TheoryData<StoreBug> Bugs => new(Budget.Of<StoreBug[]>(
        quick: [StoreBug.AckBeforeSync], rest: [.. Enum.GetValues<StoreBug>().Except([StoreBug.None, StoreBug.AckBeforeSync])]));

    [Theory]
    [Trait("Budget", "Seeds")]
    [MemberData(nameof(Bugs))]
    public void A_planted_bug_is_found(StoreBug bug)
    {
        Finding? found = new Batch(0, MostSeeds, seed => StoreSettings.ForBug(bug, seed)).Run();
        Assert.True(found is not null, $"{bug} was not found within {MostSeeds} seeds");
        string replayed = found.Replay()[^1];
        Assert.True(replayed.StartsWith("again: ", StringComparison.Ordinal), replayed);
        StoreWorld.Run(found.Settings with { Bug = StoreBug.None });
    }
}
