using MiniKube.Testing;
using Xunit.Abstractions;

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
        var result = await ExploreAsync((kubeconfig, stop) => new DatabaseOperator(kubeconfig).RunAsync(stop));

        AssertFound("crash after create secrets default/orders", "data.orders is missing");
        AssertFound("stale pods from", "pods default/orders-*: found 2, expected 1");
        AssertFound("operator down during the scenario's delete", "data.billing is \"secret/billing\", expected nothing");

        void AssertFound(string fault, string problem) => Assert.Contains(result.Findings, finding =>
            finding.Problem.Contains(problem, StringComparison.Ordinal)
            && finding.Faults.Any(name => name.StartsWith(fault, StringComparison.Ordinal)));
    }

    /// <summary>What a user does. It says nothing about faults, or about what the operator should write.</summary>
    private static async Task ScenarioAsync(TestCluster cluster, CancellationToken cancellationToken)
    {
        await SetVersionAsync(cluster, "orders", "16", cancellationToken);
        await SetVersionAsync(cluster, "billing", "16", cancellationToken);
        await SetVersionAsync(cluster, "orders", "17", cancellationToken);
        await cluster.DeleteAsync("database/billing", cancellationToken: cancellationToken);
    }

    private static async Task SetVersionAsync(TestCluster cluster, string name, string version, CancellationToken cancellationToken)
    {
        await cluster.ApplyAsync($"""
            apiVersion: example.com/v1
            kind: Database
            metadata:
              name: {name}
            spec:
              version: "{version}"
            """, cancellationToken: cancellationToken);
        await cluster.WaitForAsync($"database/{name}", database => (string?)database["status"]?["version"] == version,
            cancellationToken: cancellationToken);
    }

    private async Task<ExploreResult> ExploreAsync(Func<string, CancellationToken, Task> run)
    {
        await using var cluster = await TestCluster.StartAsync();
        await cluster.ApplyAsync("config");
        var account = await cluster.CreateServiceAccountAsync("database-operator");

        var result = await cluster.ExploreAsync(TestOperator.InProcess(run), ScenarioAsync, new ExploreOptions { User = account });

        output.WriteLine(result.ToString());
        return result;
    }
}
