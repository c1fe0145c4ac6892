using MiniKube.Testing;

namespace Databases.Tests;

public sealed class OperatorTests(ITestOutputHelper output)
{
    [Fact]
    public async Task The_fixed_operator_survives_every_fault()
    {
        var result = await ExploreAsync((kubeconfig, stop) => new FixedDatabaseOperator(kubeconfig).RunAsync(stop));

        result.ThrowIfFound();
    }

    [Fact]
    public async Task The_search_finds_the_three_bugs()
    {
        // This only saves time: the other faults show the same bugs, or none.
        string[] skip = ["lost *", "error *", "conflict *", "expired *", "restart *", "stale databases*", "* patch *", "* update *"];

        var result = await ExploreAsync((kubeconfig, stop) => new DatabaseOperator(kubeconfig).RunAsync(stop), skip);

        AssertFound("crash after create secrets default/orders", "data.orders is missing");
        AssertFound("stale pods from", "pods default/orders-*: found 2, expected 1");
        AssertFound("operator down during the scenario's delete", "data.billing is \"secret/billing\", expected nothing");

        void AssertFound(string fault, string problem) => Assert.Contains(result.Findings, finding =>
            finding.Problem.Contains(problem, StringComparison.Ordinal)
            && finding.Faults.Any(name => name.StartsWith(fault, StringComparison.Ordinal)));
    }

    private async Task<ExploreResult> ExploreAsync(Func<string, CancellationToken, Task> run, params string[] skip)
    {
        // This operator never waits for its pods, so the runs can save the time of starting nodes and most controllers.
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 0,
            Scheduler = false,
            Controllers = ["garbage-collector-controller", "serviceaccount-controller"],
            WaitTimeout = TimeSpan.FromMinutes(2),
        });
        await cluster.ApplyAsync("config");
        var account = await cluster.CreateServiceAccountAsync("database-operator");
        var options = new ExploreOptions { User = account, Skip = skip };

        var result = await cluster.ExploreAsync(TestOperator.InProcess(run), Scenario.RunAsync, options);

        output.WriteLine(result.ToString());
        return result;
    }
}
